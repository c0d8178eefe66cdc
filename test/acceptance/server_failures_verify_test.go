//go:build cluster && verify

package acceptance

import (
	"fmt"
	"math"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBrokersRestarts_FrozenBroker suspends a broker with SIGSTOP: it accepts connections but does not respond.
func TestBrokersRestarts_FrozenBroker(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{OneJVM: true, SessionTimeout: testbed.ShortSession})
	must(t, c.CreateTopic(ctx, "test", assignment))
	p := start(t, "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=200ms", "--poll.timeout=3s")
	p.waitForMetrics("all in order", 30*time.Second, "kafka_brokers 2", `evenkeel_collector_success{collector="lag"} 1`)

	must(t, c.Broker(1).Freeze())
	p.waitForMetrics(
		"the frozen broker",
		30*time.Second,
		`kafka_broker_up{broker="1"} 0`,
		`kafka_broker_up{broker="0"} 1`,
		"kafka_cluster_reachable 1",
	)
	p.waitForMetrics(
		"its session has expired",
		30*time.Second,
		`kafka_broker_status{broker="1",status="unregistered"} 1`,
		partitionSample("kafka_topic_partition_leader", 1, 0),
	)
	polls := map[float64]bool{}
	p.waitFor("five more polls", 60*time.Second, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		polls[s.values["evenkeel_poll_timestamp_seconds"]] = true
		if d := s.values["evenkeel_poll_duration_seconds"]; d > 3.2 {
			t.Errorf("a poll took %v s, its deadline is 3 s", d)
		}
		if up, there := s.values[`kafka_broker_up{broker="1"}`]; !there || up != 0 {
			t.Errorf("the frozen broker is up: %v (%v)", up, there)
		}
		if len(polls) <= 5 {
			return fmt.Errorf("%d polls", len(polls))
		}
		return nil
	})
	// Many short polls must not leak goroutines that wait for the frozen broker.
	hasty := start(t, "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=200ms", "--poll.timeout=200ms")
	hasty.waitForPolls(10)
	early := hasty.goroutines()
	hasty.waitForPolls(100)
	if late := hasty.goroutines(); late > early+maxConnectionGoroutines {
		t.Errorf("%v goroutines at first, %v after 100 polls of a frozen broker", early, late)
	}

	must(t, c.Broker(1).Thaw())
	p.waitForMetrics("it is back", 60*time.Second, "kafka_brokers 2", `kafka_broker_status{broker="1",status="alive"} 1`,
		partitionSample("kafka_topic_partition_in_sync_replica", 1, 2), `kafka_under_replicated_partitions{reason="lagging"} 0`)

	p.waitForPolls(10)
	was := p.goroutines()
	p.waitForPolls(100)
	if is := p.goroutines(); is > was+maxConnectionGoroutines {
		t.Errorf("%v goroutines before, %v after 100 polls", was, is)
	}
}

// maxConnectionGoroutines allows for connections that come and go when short polls time out. A leak adds a goroutine
// with each of the 100 polls.
const maxConnectionGoroutines = 20

// goroutines returns the minimum of several scrapes, to exclude goroutines of polls and of the
// HTTP server.
func (p *program) goroutines() float64 {
	p.t.Helper()
	lowest := math.Inf(1)
	for range 20 {
		s, err := p.scrape()
		must(p.t, err)
		lowest = min(lowest, s.values["go_goroutines"])
		time.Sleep(25 * time.Millisecond)
	}
	return lowest
}

// TestCollectorsPolling_StartBeforeCluster starts evenkeel before Kafka and ZooKeeper.
func TestCollectorsPolling_StartBeforeCluster(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{})
	must(t, c.CreateTopic(ctx, "test", assignment))
	servers := append(c.Brokers(), c.ZooKeepers()...)
	for _, s := range servers {
		must(t, s.Kill())
	}
	p := start(
		t,
		"--zookeeper.servers="+c.ZooKeeperConnect(),
		"--kafka.brokers="+strings.Join(c.Bootstrap(), ","),
		"--poll.interval=1s",
		"--poll.timeout=1s",
	)
	p.waitForMetrics(
		"nothing is there",
		15*time.Second,
		"kafka_cluster_reachable 0",
		"!kafka_brokers",
		"!kafka_offline_partitions",
		"!zk_ensemble_has_quorum",
		`evenkeel_collector_success{collector="isr"} 0`,
		`evenkeel_collector_success{collector="zookeeper"} 1`,
	)
	if _, err := p.get("/-/healthy"); err != nil {
		t.Error(err)
	}
	_, err := p.get("/-/ready")
	if err == nil || !strings.Contains(err.Error(), "503") {
		t.Errorf("/-/ready without a broker: got error %v, want status 503", err)
	}
	var started sync.WaitGroup
	for _, z := range c.ZooKeepers() { // the servers wait for each other
		started.Go(func() {
			if err := z.Start(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	started.Wait()
	p.waitForMetrics("the ensemble came", 60*time.Second, "zk_ensemble_has_quorum 1", "zk_ensemble_serving_voters 3")
	for _, b := range c.Brokers() {
		must(t, b.ExpireSession(ctx))
	}
	for _, b := range c.Brokers() {
		must(t, b.Start(ctx))
	}
	p.waitForMetrics("the brokers came", 60*time.Second, "kafka_cluster_reachable 1", "kafka_brokers 2", "kafka_offline_partitions 0")
	p.waitFor("it is ready", 15*time.Second, func() error {
		_, err := p.get("/-/ready")
		return err
	})
}

// TestBrokersRestarts_UnresolvableAdvertisedListener covers a broker that advertises a name that clients cannot
// resolve.
func TestBrokersRestarts_UnresolvableAdvertisedListener(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{
		OneJVM:           true,
		BrokerProperties: map[int]map[string]string{1: {"advertised.host.name": "broker1.invalid"}},
	})
	// CreateTopic cannot be used: it waits for a full ISR, but the brokers cannot reach each
	// other.
	_, err := c.ZK().Create(
		c.Path("/brokers/topics/test"),
		[]byte(`{"version":1,"partitions":{"0":[0,1],"1":[1,0]}}`),
		0,
		zk.WorldACL(zk.PermAll),
	)
	must(t, err)
	p := start(t, "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=1s", "--poll.timeout=1s")
	p.waitForMetrics("one name does not resolve", 30*time.Second,
		`kafka_broker_status{broker="1",status="unresolvable"} 1`, `kafka_broker_registered{broker="1"} 1`, `kafka_broker_up{broker="1"} 0`,
		`kafka_broker_up{broker="0"} 1`, "kafka_brokers 1", "kafka_leader_unreachable_partitions 1",
		partitionSample("kafka_topic_partition_leader", 1, 1), partitionSample("kafka_topic_partition_current_offset", 0, 0),
		`!kafka_topic_partition_current_offset{partition="1",topic="test"}`,
		`evenkeel_collector_success{collector="brokers"} 1`, `evenkeel_collector_success{collector="lag"} 1`)
	p.checkPageReports("KafkaBrokerUnreachable")
}
