//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsNotifications_SecondFailure breaks a cluster whose first alert is silenced. Settings, rules and routes are
// the defaults.
func TestAlertsNotifications_SecondFailure(t *testing.T) {
	t.Parallel()
	minISR := map[string]string{"min.insync.replicas": "2"}
	t.Run("the same alert", func(t *testing.T) {
		t.Parallel()
		c := testbed.StartT(t, testbed.Spec{Kafka: "2.8.2", Brokers: 3, ZooKeepers: 1})
		must(t, c.CreateTopicWith(t.Context(), "orders", onThreeBrokers, minISR))
		must(t, c.CreateTopicWith(t.Context(), "test", [][]int32{{0}}, minISR))
		s := silenceFirstAlert(t, "KafkaUnderMinISR", "--zookeeper.servers="+c.ZooKeeperConnect())
		must(t, c.Broker(2).Kill())
		must(t, c.Broker(1).Kill())
		s.await("/alertmanager", "KafkaNewFailure", "severity:critical", "New: broker 1, broker 2.", "orders-0")
		s.expectOneNewAlert()
	})
	t.Run("a worse alert", func(t *testing.T) {
		t.Parallel()
		c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1})
		must(t, c.CreateTopicWith(t.Context(), "orders", onThreeBrokers, minISR))
		must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0}}))
		must(t, c.Broker(0).KillAndExpire(t.Context()))
		s := silenceFirstAlert(t, "KafkaOfflinePartitions", "--kafka.brokers="+strings.Join(c.Bootstrap(), ","))
		must(t, c.Broker(2).Kill())
		s.await("/alertmanager", "alertname:KafkaUnderMinISR", "New: broker 2.", "Effect: producers with acks=all fail")
		s.expectOneNewAlert()
	})
}

// silencedCluster is a cluster whose first alert has been silenced.
type silencedCluster struct {
	*program
	inbox *inbox
	since time.Time
}

func silenceFirstAlert(t *testing.T, name string, flags ...string) *silencedCluster {
	s := &silencedCluster{program: start(t, flags...), since: time.Now()}
	rules := t.TempDir()
	if status, _, errs := run(t, "rules", "--output="+rules); status != 0 {
		t.Fatal(errs)
	}
	root, err := filepath.Abs("../..")
	must(t, err)
	example, err := os.ReadFile(root + "/deploy/alertmanager.yml")
	must(t, err)
	routes := strings.Replace(string(example), "[evenkeel.tmpl]", fmt.Sprintf("[%q]", root+"/deploy/evenkeel.tmpl"), 1)
	s.inbox = startInboxWith(t, routes)
	startPrometheus(t, s.url, s.inbox.alertmanager.url, "15s", []string{rules + "/*.yml"})
	s.await("/alertmanager", name)
	for _, a := range s.inbox.unsilenced(t) {
		s.inbox.silence(t, a.Labels)
	}
	s.since = time.Now()
	return s
}

func (s *silencedCluster) await(texts ...string) {
	message := ""
	s.waitFor(fmt.Sprintf("a notification says %q", texts), 5*time.Minute, func() (err error) {
		message, err = s.inbox.find(texts)
		return err
	})
	s.t.Logf("after %s: %s", time.Since(s.since).Round(time.Second), message)
}

func (s *silencedCluster) expectOneNewAlert() {
	_, text, _ := run(s.t, "check", "--url="+s.url)
	s.t.Log(text)
	if all := s.inbox.unsilenced(s.t); len(all) != 1 {
		s.t.Errorf("want one new alert, got %v", all)
	}
}

func (in *inbox) unsilenced(t *testing.T) (all []struct{ Labels map[string]string }) {
	response, err := http.Get(in.alertmanager.url + "/api/v2/alerts?silenced=false")
	must(t, err)
	defer response.Body.Close()
	must(t, json.NewDecoder(response.Body).Decode(&all))
	return all
}

// silence does what the button in Alertmanager does.
func (in *inbox) silence(t *testing.T, labels map[string]string) {
	var matchers []map[string]any
	for name, value := range labels {
		matchers = append(matchers, map[string]any{"name": name, "value": value, "isRegex": false})
	}
	body, err := json.Marshal(map[string]any{
		"matchers": matchers, "startsAt": time.Now(), "endsAt": time.Now().Add(time.Hour), "createdBy": "test", "comment": "known",
	})
	must(t, err)
	response, err := http.Post(in.alertmanager.url+"/api/v2/silences", "application/json", strings.NewReader(string(body)))
	must(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatalf("the silence was refused: %s", response.Status)
	}
}
