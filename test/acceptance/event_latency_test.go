//go:build cluster && verify

package acceptance

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// eventTimeout is the maximum delay until an event is reported: the timeout of the poll that it
// starts, plus a margin for a busy machine. Without a controller, the poll takes long.
const eventTimeout = 7 * time.Second

// eventFlags set the longest poll interval, which is too long to report events in time.
var eventFlags = []string{"--poll.interval=1m", "--poll.timeout=5s"}

// waitForEvent waits until /metrics has all wanted samples and logs the delay.
func (p *program) waitForEvent(what string, want ...string) {
	p.t.Helper()
	started := time.Now()
	waitForStrict(p.t, what, eventTimeout, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		return s.missing(want...)
	})
	p.t.Logf("%s: shown after %v", what, time.Since(started).Round(time.Millisecond))
}

// waitUntilIdle waits until the last poll and all its connection deadlines have passed.
func (p *program) waitUntilIdle() {
	p.t.Helper()
	p.waitFor("a while without a poll", time.Minute, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		if last := time.UnixMilli(int64(1000 * s.values["evenkeel_poll_timestamp_seconds"])); time.Since(last) < 5*time.Second {
			return fmt.Errorf("the last one ended at %v", last)
		}
		return nil
	})
}

func TestCollectorsTiming_EventLatency(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{SessionTimeout: testbed.ShortSession})
	ctx := t.Context()
	must(t, c.CreateTopic(ctx, "test", assignment))
	p := start(t, append(eventFlags, "--zookeeper.servers="+c.ZooKeeperConnect())...)
	p.waitForMetrics(
		"all in order",
		30*time.Second,
		"kafka_brokers 2",
		"kafka_offline_partitions 0",
		`evenkeel_polls_total{trigger="interval"} 1`,
	)

	must(t, c.CreateTopic(ctx, "another", [][]int32{{1, 0}}))
	p.waitForEvent("a topic was made", `kafka_topic_partitions{topic="another"} 1`)

	controller, err := c.Controller(ctx)
	must(t, err)
	other := 1 - controller.ID()
	p.waitUntilIdle()
	must(t, controller.Kill())
	p.waitForEvent("a broker was killed, and is registered still", fmt.Sprintf(`kafka_broker_up{broker="%d"} 0`, controller.ID()),
		fmt.Sprintf(`kafka_broker_up{broker="%d"} 1`, other), "kafka_brokers 1")
	p.waitFor("the other broker is the controller", time.Minute, func() error {
		if now, err := c.Controller(ctx); err != nil || now.ID() != other {
			return fmt.Errorf("it is %v, %w", now, err)
		}
		return nil
	})
	p.waitForEvent("the controller moved", fmt.Sprintf(`kafka_broker_is_controller{broker="%d"} 1`, other),
		fmt.Sprintf(`kafka_broker_status{broker="%d",status="unregistered"} 1`, controller.ID()))
	must(t, controller.Start(ctx))
	p.waitForEvent("the broker is back", fmt.Sprintf(`kafka_broker_up{broker="%d"} 1`, controller.ID()))

	leader, err := c.ZooKeeperLeader(ctx)
	must(t, err)
	must(t, leader.Kill())
	p.waitForMetrics(
		"the leader of the ensemble was killed",
		20*time.Second,
		fmt.Sprintf(`zk_server_mode{mode="unreachable",zk_server="%s"} 1`, leader.Addr()),
	)
	now, err := c.ZooKeeperLeader(ctx)
	must(t, err)
	p.waitForMetrics(
		"another one leads",
		20*time.Second,
		fmt.Sprintf(`zk_server_mode{mode="leader",zk_server="%s"} 1`, now.Addr()),
		"zk_ensemble_has_quorum 1",
	)
	p.waitForMetrics("no event may be detected by a regular poll", time.Minute, `evenkeel_polls_total{trigger="interval"} 1`,
		`evenkeel_polls_total{trigger="zookeeper_watch"} >0`, `evenkeel_polls_total{trigger="followup"} >0`)
}

// TestCollectorsTiming_EventLatencyKRaft covers KRaft, where events are detected only by closed connections. The
// controller stays, because the registered brokers are unknown for a while after its loss.
func TestCollectorsTiming_EventLatencyKRaft(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{2, 1, 0}}))
	p := start(t, append(eventFlags, "--kafka.brokers="+c.Bootstrap()[0])...)
	p.waitForMetrics("all in order", 30*time.Second, "kafka_brokers 3", "kafka_offline_partitions 0")
	for id := range 2 { // including the bootstrap broker
		p.waitUntilIdle()
		must(t, c.Broker(id).Kill())
		p.waitForEvent("a broker was killed", fmt.Sprintf(`kafka_broker_up{broker="%d"} 0`, id), fmt.Sprintf("kafka_brokers %d", 2-id))
	}
}
