//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// inbox is behind an Alertmanager. It has what each path has received.
type inbox struct {
	alertmanager *service

	mu       sync.Mutex
	messages []string
}

// startInbox applies pairs of old and new text to the example configuration.
func startInbox(t *testing.T, replacements ...string) *inbox {
	example, err := os.ReadFile("../../deploy/alertmanager.yml")
	must(t, err)
	template, err := filepath.Abs("../../deploy/evenkeel.tmpl")
	must(t, err)
	text := strings.NewReplacer(append(replacements, "[evenkeel.tmpl]", fmt.Sprintf("[%q]", template))...).Replace(string(example))
	text = regexp.MustCompile(`group_wait: \w+`).ReplaceAllString(text, "group_wait: 1s")
	// A webhook gets all alerts, too.
	text = strings.Replace(text, "  routes:\n", "  routes:\n    - {receiver: pager, group_by: [alertname], continue: true}\n", 1)
	text = strings.Replace(text, "\nreceivers:", "    - receiver: chat\nreceivers:", 1)
	return startInboxWith(t, text)
}

// startInboxWith takes a configuration whose receivers are below example.org.
func startInboxWith(t *testing.T, text string) *inbox {
	in := &inbox{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		var decoded any
		_ = json.Unmarshal(body, &decoded)
		in.mu.Lock()
		defer in.mu.Unlock()
		in.messages = append(in.messages, fmt.Sprint(r.URL.Path, " ", decoded))
		fmt.Fprint(w, "ok")
	}))
	t.Cleanup(server.Close)
	text = regexp.MustCompile(`http://\w+\.example\.org`).ReplaceAllString(text, server.URL)
	address := testbed.FreeAddress(t)
	in.alertmanager = newService(t, "Alertmanager", address, "alertmanager", "--config.file="+tempFile(t, text),
		"--storage.path="+t.TempDir(), "--web.listen-address="+address, "--cluster.listen-address=")
	return in
}

// find returns the message that has all of some texts.
func (in *inbox) find(texts []string) (string, error) {
	var patterns []string
	for _, text := range texts {
		patterns = append(patterns, regexp.QuoteMeta(text))
	}
	return in.match(patterns)
}

// match returns the first message that matches all regular expressions.
func (in *inbox) match(patterns []string) (string, error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, message := range in.messages {
		if !slices.ContainsFunc(patterns, func(pattern string) bool { return !regexp.MustCompile(pattern).MatchString(message) }) {
			return message, nil
		}
	}
	return "", fmt.Errorf("got %s", strings.Join(in.messages, "\n"))
}

// TestAlertsNotifications_Delivery checks what people get for a dead broker and a stalled group, by both ways of
// evaluation.
func TestAlertsNotifications_Delivery(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 3, ZooKeepers: 1})
	must(t, c.CreateTopic(ctx, "orders", onThreeBrokers))
	_, err := c.StartProducer(ctx, "orders", 20)
	must(t, err)
	must(t, c.CreateTopic(ctx, "clicks", onThreeBrokers))
	must(t, c.CreateTopic(ctx, "orders.DLT", onThreeBrokers))
	clicks, err := c.StartProducer(ctx, "clicks", 20)
	must(t, err)
	// The consumer joins before evenkeel starts, or the first notification may be about a group without members.
	const group = "billing <!here>"
	must(t, c.CommitOffset(ctx, group, "orders", 0, 7))
	_, err = c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: group, Topics: []string{"orders"}, NeverCommits: true})
	must(t, err)
	own := startInbox(t)
	ofPrometheus := startInbox(t)
	address := testbed.FreeAddress(t)
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: prod
    labels: {env: production}
    zookeeper: {servers: [%s]}
    poll: {interval: 2s}
    owners: [{name: billing, groups: ^billing}]
    groups: {objectives: [{max_lag: 30s}]}
    topics: {per_partition: false, objectives: [{match: DLT, expect: nothing}, {match: '.*', max_silence: 30s}]}
alerts:
  evaluate: true
  alertmanagers: [{url: %q}]
  overrides: {KafkaBrokerDown: {for: 30s}, KafkaConsumerGroupLagging: {for: 30s}, KafkaTopicSilent: {for: 10s}}
web: {external_url: "http://%s/"}
`, c.ZooKeeperConnect(), own.alertmanager.url, address))
	p := &program{t: t, url: "http://" + address, log: &logBuffer{}, cmd: newCommand(t, "--config.file="+file, "--web.listen-address="+address)}
	p.cmd.Stderr = p.log
	p.start()
	rules := t.TempDir()
	if status, _, errs := run(t, "rules", "--config.file="+file, "--output="+rules); status != 0 {
		t.Fatal(errs)
	}
	startPrometheus(t, p.url, ofPrometheus.alertmanager.url, "2s", []string{filepath.Join(rules, "*.yml")})
	p.waitForMetrics("clicks arrive", time.Minute, `kafka_topic_last_message_timestamp_seconds{env="production",topic="clicks"} >0`)
	must(t, clicks.Stop(ctx))
	must(t, c.Produce(ctx, "orders.DLT", 0, 1))
	must(t, c.Broker(2).KillAndExpire(ctx))
	links := regexp.MustCompile(`_url:(http://\S+?)[ \]]`)
	for way, in := range map[string]*inbox{"evenkeel": own, "Prometheus": ofPrometheus} {
		for _, texts := range [][]string{
			{"/alertmanager", "KafkaBrokerDown", "env:production", "Why: it is not registered", "Do: Start broker 2", "under-replicated (clicks-"},
			{"/alertmanager", "KafkaConsumerGroupLagging", "env:production", "Why: partitions orders-0", "Do: Read the consumers", " waiting"},
			{"/kafka", "Broker 2 (", "Why: it is not registered", "Do: Start broker 2", "/clusters/prod/brokers/2|"},
			{"/kafka", "Topic clicks is not receiving messages", "/clusters/prod/topics/clicks|"},
			{"/kafka", "Topic orders.DLT received ", "unexpected message"},
			{"/billing", "billing &lt;!here> is lagging", "Do: Read the consumers"},
		} {
			message := ""
			p.waitFor(fmt.Sprintf("%s notifies %q", way, texts), 4*time.Minute, func() (err error) {
				message, err = in.find(texts)
				return err
			})
			t.Logf("by %s: %s", way, message)
			for _, link := range links.FindAllStringSubmatch(message, -1) {
				if page, err := p.get(strings.TrimPrefix(link[1], "http://"+address)); err != nil || !strings.Contains(page, "<b>Why:</b>") {
					t.Errorf("%s does not show the problem: %v", link[1], err)
				}
			}
		}
	}
}
