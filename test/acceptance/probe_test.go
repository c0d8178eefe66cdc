//go:build cluster && verify

package acceptance

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// probeConfig returns the flag for a configuration with the probe enabled.
func probeConfig(t *testing.T, c *testbed.Cluster) string {
	t.Helper()
	source := fmt.Sprintf("zookeeper: {servers: [%s]}, kafka: {listener: %q}", c.ZooKeeperConnect(), c.ProxyListener())
	if len(c.ZooKeepers()) == 0 {
		brokers := c.ProxiedBootstrap()
		if brokers == nil {
			brokers = c.Bootstrap()
		}
		source = fmt.Sprintf("kafka: {brokers: [%s], listener: %q}", strings.Join(brokers, ", "), c.ProxyListener())
	}
	return "--config.file=" + tempFile(t, "clusters: [{name: c, "+source+", poll: {interval: 2s, timeout: 2s}, probe: {enabled: true}}]\n")
}

// startProbing starts evenkeel with the probe enabled, and waits until it checks brokers 0 to 2.
func startProbing(t *testing.T, c *testbed.Cluster) *program {
	t.Helper()
	p := startWithUser(t, probeConfig(t, c))
	p.waitForMetrics("every broker has acknowledged records", time.Minute,
		`kafka_probe_records_read_total{broker="0"} >5`,
		`kafka_probe_records_read_total{broker="1"} >5`,
		`kafka_probe_records_read_total{broker="2"} >5`)
	return p
}

// checkNothingLost fails the test if records of the probe are lost, or if brokers 0 to 2 acknowledge none.
func checkNothingLost(t *testing.T, p *program) {
	t.Helper()
	s, err := p.scrape()
	must(t, err)
	for id := range 3 {
		value := func(name string) float64 { return s.values[fmt.Sprintf(`kafka_probe_%s{broker="%d"}`, name, id)] }
		t.Logf("broker %d: %v sent, %v acknowledged, %v read, %v lost, %v repeated, %v s typical", id, value("records_sent_total"),
			value("records_acknowledged_total"), value("records_read_total"), value("records_lost_total"), value("records_repeated_total"),
			value("recent_acknowledgment_seconds"))
		if value("records_acknowledged_total") == 0 || value("records_lost_total") != 0 {
			t.Errorf("broker %d: no record was acknowledged, or one was lost", id)
		}
	}
}

// problems returns the current problems with their reasons, one a line.
func (p *program) problems() string {
	p.t.Helper()
	var c api.Cluster
	p.getJSON("/api/v1/clusters/c", &c)
	var texts strings.Builder
	for _, problem := range c.Troubles {
		texts.WriteString(problem.Text + ": " + problem.Reason + "\n")
	}
	return texts.String()
}

// awaitProblem waits until a problem starts or ends, and logs how long it took.
func (p *program) awaitProblem(text string, starts bool, limit time.Duration) {
	p.t.Helper()
	began := time.Now()
	texts := ""
	p.waitFor(fmt.Sprintf("%q is %v", text, starts), limit, func() error {
		texts = p.problems()
		if strings.Contains(texts, text) != starts {
			return fmt.Errorf("the problems are %q", texts)
		}
		return nil
	})
	p.t.Logf("after %v, the problems are %q", time.Since(began).Round(time.Second), texts)
}

const acceptsNothing = "is not accepting messages"

// onThreeBrokers is an assignment that makes the probe check brokers 0 to 2.
var onThreeBrokers = [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}

// TestCollectorsWriteprobe_Basics lets brokers fail in the ways that the probe is for, and in those that it must not
// misunderstand.
func TestCollectorsWriteprobe_Basics(t *testing.T) {
	t.Parallel()
	onReleases(t, testProbe, "0.9.0.1", "3.9.2", "4.4.0")
}

func testProbe(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 3, HangingDisks: true, Proxies: true, Properties: map[string]string{"num.io.threads": "8"},
	})
	must(t, c.CreateTopic(ctx, "test", onThreeBrokers))
	createsTopics := kafka != "0.9.0.1"
	if !createsTopics {
		must(t, c.CreateTopic(ctx, "evenkeel-probe", onThreeBrokers))
	}
	p := startProbing(t, c)

	t.Log("a disk hangs")
	must(t, c.Broker(1).HangDisk())
	p.awaitProblem("Broker 1 ("+c.Proxy(1).Addr()+") "+acceptsNothing, true, 100*time.Second)
	c.Proxy(1).Blackhole()
	p.awaitProblem(c.Proxy(1).Addr()+") is not responding", true, 30*time.Second)
	p.waitForPolls(2)
	if texts := p.problems(); !strings.Contains(texts, acceptsNothing) {
		t.Errorf("the problem has resolved while the broker is unreachable: %q", texts)
	}
	c.Proxy(1).Restore()
	// By now, the hung disk may block the broker's network threads.
	must(t, c.Broker(1).RecoverDisk())
	p.awaitProblem("is not responding", false, 30*time.Second)
	p.awaitProblem(acceptsNothing, false, time.Minute)
	checkNothingLost(t, p)

	t.Log("a follower is slow")
	ended := slowDisk(t, c.Broker(1))
	p.awaitProblem("Writes through", true, 100*time.Second)
	ended()
	p.awaitProblem("Writes through", false, time.Minute)

	t.Log("packets are dropped")
	c.Proxy(2).Blackhole()
	p.awaitProblem("is not responding", true, 30*time.Second)
	time.Sleep(time.Minute) // longer than a broker may accept nothing
	if texts := p.problems(); strings.Contains(texts, acceptsNothing) {
		t.Errorf("the problems are %q", texts)
	}
	c.Proxy(2).Restore()
	p.awaitProblem("is not responding", false, 30*time.Second)
	checkNothingLost(t, p)

	t.Log("the topic is deleted")
	before, err := p.scrape()
	must(t, err)
	must(t, c.DeleteTopic(ctx, "evenkeel-probe"))
	if !createsTopics {
		pasteAction(t, c, p, "Run: ")
	}
	awaitRecords(t, p, before)

	t.Log("a broker is killed")
	before, err = p.scrape()
	must(t, err)
	must(t, c.Broker(2).KillAndExpire(ctx))
	must(t, c.Broker(2).Start(ctx))
	restoreLeaders(t, c)
	awaitRecords(t, p, before)
	checkNothingLost(t, p)
	if n := strings.Count(p.log.String(), acceptsNothing); n != 2 { // started and resolved
		t.Errorf("the log names the problem %d times, want 2:\n%s", n, p.log)
	}
}

// TestCollectorsWriteprobe_NamesSlowBroker checks that a slow broker is named if some leaders do not wait for it.
func TestCollectorsWriteprobe_NamesSlowBroker(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 4, HangingDisks: true, Properties: map[string]string{"num.io.threads": "8"}})
	p := startProbing(t, c)
	ended := slowDisk(t, c.Broker(3))
	defer ended()
	p.awaitProblem("Writes through", true, 100*time.Second)
	p.awaitProblem("broker 3 is slow", true, 30*time.Second)
}

// slowDisk makes each write to the disk of a broker wait for up to 6 s, until the returned function is called.
func slowDisk(t *testing.T, s *testbed.Server) (end func()) {
	stop := make(chan struct{})
	done := make(chan error)
	go func() {
		for {
			err := s.HangDisk()
			select {
			case <-stop:
				done <- errors.Join(err, s.RecoverDisk())
				return
			case <-time.After(6 * time.Second):
			}
			err = errors.Join(err, s.RecoverDisk())
			time.Sleep(100 * time.Millisecond)
			if err != nil {
				t.Error(err)
			}
		}
	}()
	return func() {
		close(stop)
		must(t, <-done)
	}
}

// restoreLeaders elects the preferred leaders of the probe's topic on releases where evenkeel leaves this to
// the brokers.
func restoreLeaders(t *testing.T, c *testbed.Cluster) {
	t.Helper()
	if kafka, _ := c.Releases(); kafka != "0.9.0.1" {
		return
	}
	must(t, c.WaitForTopic(t.Context(), "evenkeel-probe", func(partitions []testbed.Partition) bool {
		return !slices.ContainsFunc(partitions, func(p testbed.Partition) bool { return len(p.ISR) < 3 })
	}))
	must(t, c.ElectPreferred(t.Context(), "evenkeel-probe"))
}

var probeFor = flag.Duration("probe.duration", time.Minute, "how long TestCollectorsWriteprobe_DuringRestarts restarts brokers")

// TestCollectorsWriteprobe_DuringRestarts restarts one broker after another. No record may seem to be lost, and no
// broker to accept nothing.
func TestCollectorsWriteprobe_DuringRestarts(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Brokers: 3, OneJVM: kafka != "4.4.0"})
		must(t, c.CreateTopic(ctx, "test", onThreeBrokers))
		if kafka == "0.9.0.1" {
			must(t, c.CreateTopic(ctx, "evenkeel-probe", onThreeBrokers))
		}
		p := startProbing(t, c)
		restarts := 0
		for began := time.Now(); restarts < 3 || time.Since(began) < *probeFor; restarts++ {
			before, err := p.scrape()
			must(t, err)
			must(t, c.Broker(restarts%3).Terminate(ctx))
			must(t, c.Broker(restarts%3).Start(ctx))
			restoreLeaders(t, c)
			awaitRecords(t, p, before)
			time.Sleep(*probeFor / 60)
		}
		t.Logf("%d restarts", restarts)
		checkNothingLost(t, p)
		if strings.Contains(p.log.String(), acceptsNothing) {
			t.Errorf("a broker seemed to accept nothing:\n%s", p.log)
		}
	}, "0.9.0.1", "3.9.2", "4.4.0")
}

// TestCollectorsWriteprobe_Privileges checks that the documented privileges suffice, that missing ones are named, and that
// only the instance that runs the elections writes.
func TestCollectorsWriteprobe_Privileges(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 3, Authorizer: true, Users: map[string]string{"alice": "right", "bob": "right"},
		Listeners: []testbed.Listener{{Name: "LOGIN", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
	})
	must(t, c.CreateTopic(ctx, "test", onThreeBrokers))
	leastPrivileges(t, c, "alice")
	leastPrivileges(t, c, "bob")
	must(t, c.Allow(ctx, "alice", sarama.AclResourceGroup, "evenkeel", sarama.AclOperationRead))
	must(t, c.Allow(ctx, "alice", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationAlter))
	must(t, c.Allow(ctx, "alice", sarama.AclResourceTopic, "evenkeel-probe", sarama.AclOperationCreate, sarama.AclOperationAlter,
		sarama.AclOperationDescribe, sarama.AclOperationWrite, sarama.AclOperationRead))
	clusterOf := func(user, more string) string {
		return fmt.Sprintf(
			"  - {name: %s, kafka: {brokers: [%s], sasl: {mechanism: PLAIN, username: %s, password: right}}, poll: {interval: 2s, timeout: 2s}, %s}\n",
			user, strings.Join(c.Listener("LOGIN"), ", "), user, more,
		)
	}
	file := tempFile(t, "clusters:\n"+
		clusterOf("alice", "rebalance: {mode: auto}, probe: {enabled: true}")+
		clusterOf("bob", "probe: {enabled: true, topic: probe-of-bob}"))
	all := []*program{start(t, "--config.file="+file), start(t, "--config.file="+file)}
	for _, p := range all {
		p.cluster = "alice"
	}

	leader, others := awaitLeader(t, all)
	read := `kafka_probe_records_read_total{broker="2"} >5`
	leader.waitForMetrics("the leader probes", time.Minute, read)
	others[0].waitForMetrics("the other does not", 10*time.Second, "!kafka_probe_records_sent_total")
	leader.kill()
	others[0].waitForMetrics("the other takes over", time.Minute, read)
	checkNothingLost(t, others[0])

	others[0].cluster = "bob"
	awaitAction := func(action string) {
		others[0].waitFor("the page says "+action, time.Minute, func() error {
			if text, err := others[0].get("/api/v1/clusters/bob"); !strings.Contains(text, action) {
				return errors.Join(err, errors.New(text))
			}
			return nil
		})
	}
	awaitAction("Grant CREATE")
	must(t, c.CreateTopic(ctx, "probe-of-bob", [][]int32{{0}, {1}, {2}}))
	awaitAction("Grant WRITE and READ")
	others[0].waitForMetrics("the collector fails", time.Minute, `evenkeel_collector_success{collector="probe"} 0`)
}

// awaitRecords waits until more records were read through every broker.
func awaitRecords(t *testing.T, p *program, before samples) {
	t.Helper()
	var want []string
	for id := range 3 {
		name := fmt.Sprintf(`kafka_probe_records_read_total{broker="%d"}`, id)
		want = append(want, fmt.Sprintf("%s >%v", name, before.values[name]+5))
	}
	p.waitForMetrics("more records through every broker", 90*time.Second, want...)
}
