//go:build cluster && verify

package acceptance

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

var truthSeed = flag.Uint64("truth.seed", 0, "decides when TestReplicationTruth polls and how long its faults last; 0: another seed each time")

const defaultPollInterval = 15 * time.Second

// TestReplicationTruth compares what evenkeel counts with what happened between its polls. The poll interval and
// replica.lag.time.max.ms keep their defaults, because their ratio decides what a poll can see.
func TestReplicationTruth(t *testing.T) {
	seed := cmp.Or(*truthSeed, uint64(time.Now().Unix()))
	t.Logf("to replay: -truth.seed %d", seed)
	for _, kafka := range []string{"3.9.2", "4.4.0"} {
		t.Run(kafka, func(t *testing.T) {
			t.Run("flapping", func(t *testing.T) { startTruthCluster(t, kafka, 4, seed).testFlapping() })
			t.Run("losses", func(t *testing.T) { startTruthCluster(t, kafka, 3, seed).testLosses() })
			t.Run("harmless", func(t *testing.T) { startTruthCluster(t, kafka, 3, seed).testHarmless() })
		})
	}
}

// truthCluster replicates through proxies. Its clients and instances connect to the brokers directly.
type truthCluster struct {
	*testbed.Cluster
	t         *testing.T
	random    *rand.Rand
	instances []*truthInstance
}

func startTruthCluster(t *testing.T, kafka string, brokers int, seed uint64) *truthCluster {
	spec := testbed.Spec{
		Kafka: kafka, Brokers: brokers, ZooKeepers: 1, Proxies: true,
		Properties:    map[string]string{"inter.broker.listener.name": "PROXY"},
		BrokerOptions: []string{"-Xmx128m"},
	}
	if kafka == "4.4.0" {
		spec.Controllers = 1
	}
	return &truthCluster{Cluster: testbed.StartT(t, spec), t: t, random: rand.New(rand.NewPCG(seed, 0))}
}

func (c *truthCluster) hasZooKeeper() bool { return len(c.ZooKeepers()) > 0 }

func (c *truthCluster) randomDuration(limit time.Duration) time.Duration {
	return time.Duration(c.random.Int64N(int64(limit)))
}

// startInstances starts three instances whose polls are spread evenly over the interval.
func (c *truthCluster) startInstances() {
	const spacing = defaultPollInterval / 3
	next := time.Now().Add(c.randomDuration(spacing))
	for _, name := range []string{"first", "second", "third"} {
		time.Sleep(time.Until(next))
		c.startInstance(name, "{}")
		next = next.Add(spacing)
	}
}

func (c *truthCluster) startInstance(name, poll string) *truthInstance {
	addresses := fmt.Sprintf("kafka: {brokers: [%s]}", strings.Join(c.Bootstrap(), ", "))
	if c.hasZooKeeper() {
		addresses += fmt.Sprintf(", zookeeper: {servers: [%s]}", c.ZooKeeperConnect())
	}
	in := &truthInstance{name: name, inbox: startInbox(c.t)}
	in.program = start(c.t, "--config.file="+tempFile(c.t, fmt.Sprintf(
		"{clusters: [{name: prod, %s, poll: %s}], alerts: {evaluate: true, alertmanagers: [{url: %q}]}}",
		addresses, poll, in.inbox.alertmanager.url)))
	in.waitForMetrics("the first poll", time.Minute, "kafka_cluster_reachable 1")
	c.instances = append(c.instances, in)
	return in
}

// awaitPolls waits until every instance has completed a poll that began after the call.
func (c *truthCluster) awaitPolls() {
	now := time.Now()
	for _, in := range c.instances {
		in.waitFor("the next poll", defaultPollInterval, func() error {
			if started, _ := pollTime(in.metrics()); started.Before(now) {
				return fmt.Errorf("the last poll of the %s instance began at %s", in.name, started)
			}
			return nil
		})
	}
}

func (c *truthCluster) startProducer(topic string, perSecond int) *testbed.Producer {
	producer, err := c.StartProducer(c.t.Context(), topic, perSecond)
	must(c.t, err)
	return producer
}

// restoreLeaders elects the preferred leaders as soon as all replicas are in sync.
func (c *truthCluster) restoreLeaders(topics ...string) {
	for _, topic := range topics {
		must(c.t, c.WaitForTopic(c.t.Context(), topic, haveFullISRs))
		must(c.t, c.ElectPreferred(c.t.Context(), topic))
		awaitPreferredLeaders(c.t, c.Cluster, topic)
	}
}

func haveFullISRs(partitions []testbed.Partition) bool {
	return !slices.ContainsFunc(partitions, func(p testbed.Partition) bool { return len(p.ISR) < len(p.Replicas) })
}

// truthInstance is an evenkeel with an Alertmanager of its own, so that no other instance can alert in its place.
type truthInstance struct {
	*program
	name  string
	inbox *inbox
}

func (in *truthInstance) metrics() samples {
	s, err := in.scrape()
	must(in.t, err)
	return s
}

// expect reports unmet expectations without ending the test. See program.waitForMetrics for the syntax.
func (in *truthInstance) expect(want ...string) {
	in.t.Helper()
	if err := in.metrics().missing(want...); err != nil {
		in.t.Errorf("%s instance: %v", in.name, err)
	}
}

// perBroker returns the values of a counter, indexed by broker ID.
func (in *truthInstance) perBroker(counter string) []int {
	s := in.metrics()
	counts := make([]int, int(s.values["kafka_brokers_expected"]))
	for id := range counts {
		counts[id] = int(s.values[fmt.Sprintf(`%s{broker="%d"}`, counter, id)])
	}
	return counts
}

// firing returns the annotations of Alertmanager's alerts with a name, by their broker label.
func (in *truthInstance) firing(name string) map[string]string {
	response, err := http.Get(in.inbox.alertmanager.url + "/api/v2/alerts")
	must(in.t, err)
	defer response.Body.Close()
	var alerts []struct{ Labels, Annotations map[string]string }
	must(in.t, json.NewDecoder(response.Body).Decode(&alerts))
	texts := map[string]string{}
	for _, a := range alerts {
		if a.Labels["alertname"] == name {
			texts[a.Labels["broker"]] = fmt.Sprint(a.Annotations)
		}
	}
	return texts
}

// awaitAlert waits until Alertmanager has an alert whose annotations match a pattern, and returns the submatches.
func (in *truthInstance) awaitAlert(name, broker, pattern string) (match []string) {
	in.t.Helper()
	waitForStrict(in.t, fmt.Sprintf("the %s instance fires %s", in.name, name), 90*time.Second, func() error {
		texts := in.firing(name)
		match = regexp.MustCompile(pattern).FindStringSubmatch(texts[broker])
		if match == nil {
			return fmt.Errorf("got %q, want %q for broker %q", texts, pattern, broker)
		}
		in.t.Logf("%s instance: %s: %s", in.name, name, match[0])
		return nil
	})
	return match
}

// expectNever fails the test if the instance has logged a problem with one of the alerts, or has sent one.
func (in *truthInstance) expectNever(alerts ...string) {
	in.t.Helper()
	for _, name := range alerts {
		logged := regexp.MustCompile(`.* alert=` + name + ` .*`).FindString(in.log.String())
		sent, _ := in.inbox.find([]string{"alertname:" + name + " "})
		if evidence := cmp.Or(logged, sent); evidence != "" {
			in.t.Errorf("%s instance: unexpected %s: %s", in.name, name, evidence)
		}
	}
}
