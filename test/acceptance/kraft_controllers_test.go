//go:build cluster && verify

package acceptance

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestQuorumFailures_KRaftControllerOutage covers a KRaft cluster with separate controllers: a reassignment that
// does not complete, a group of the new protocol, and an outage of all controllers while the
// brokers keep running.
func TestQuorumFailures_KRaftControllerOutage(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Controllers: 3, Brokers: 2, SessionTimeout: testbed.ShortSession})
	must(t, c.CreateTopic(ctx, "test", assignment))
	must(t, c.CreateTopic(ctx, "move", [][]int32{{0}}))
	must(t, c.ProduceBytes(ctx, "move", 0, 4<<20))
	consumer, err := c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: "new", Protocol: "consumer", Topics: []string{"test"}})
	must(t, err)
	p := start(t, "--kafka.brokers="+c.Bootstrap()[0], "--poll.interval=900ms", "--poll.timeout=6s", "--cluster.name=kraft")
	p.waitForMetrics("a healthy cluster with controllers of its own", 30*time.Second,
		"kafka_active_controllers 1",
		`kafka_broker_is_controller{broker="0"} 0`,
		`kafka_broker_is_controller{broker="1"} 0`,
		"kafka_quorum_voters 3",
		"kafka_quorum_observers 2",
		`kafka_quorum_node_role{node="0",role="observer"} 1`,
		partitionSample("kafka_topic_partition_leader", 0, 0),
		partitionSample("kafka_topic_partition_in_sync_replica", 1, 2),
		"kafka_offline_partitions 0",
		`kafka_consumergroup_members{consumergroup="new"} 1`,
		"kafka_reassigning_partitions 0",
	)
	must(t, consumer.Stop())

	must(t, c.StartReassignment(ctx, "move", 0, []int32{1}, 1))
	p.waitForMetrics("a reassignment", 30*time.Second, "kafka_reassigning_partitions 1")
	p.waitForPolls(4)
	p.waitForMetrics("what is being moved is not under-replicated", time.Second, "kafka_reassigning_partitions 1",
		`kafka_under_replicated_partitions{reason="lagging"} 0`, `kafka_under_replicated_partitions{reason="broker_down"} 0`,
		`kafka_topic_partition_under_replicated_partition{partition="0",topic="move"} 0`, `kafka_topic_partition_replicas{partition="0",topic="move"} 2`)
	must(t, c.FinishReassignment(ctx, "move"))
	before := p.waitForMetrics("it is done", 60*time.Second, "kafka_reassigning_partitions 0",
		`kafka_topic_partition_leader{partition="0",topic="move"} 1`, `kafka_topic_partition_replicas{partition="0",topic="move"} 1`)

	for _, controller := range c.Controllers() {
		must(t, controller.Kill())
	}
	p.waitForMetrics("no controller, and stale metadata", 60*time.Second,
		"kafka_active_controllers 0",
		"kafka_cluster_reachable 1",
		`kafka_broker_status{broker="0",status="unknown"} 1`,
		absent(partitionSample("kafka_topic_partition_leader", 0, 0)),
		absent(partitionSample("kafka_topic_partition_in_sync_replica", 0, 2)),
		absent(partitionSample("kafka_topic_partition_leader_is_preferred", 0, 1)),
		"!kafka_offline_partitions",
		`!kafka_broker_registered{broker="0"}`,
		`!kafka_broker_leaders{broker="0"}`,
		`!kafka_broker_up{broker="0"}`,
		"!kafka_quorum_voters",
		partitionSample("kafka_topic_partition_replicas", 0, 2),
		before.increasedBy(`kafka_broker_preferred_leaders{broker="0"}`, 0),
		partitionSample("kafka_topic_partition_current_offset", 0, 0),
		`evenkeel_collector_success{collector="isr"} 0`,
		`evenkeel_collector_success{collector="lag"} 1`,
	)
	must(t, c.Broker(1).Kill())
	p.waitForMetrics(
		"a broker that failed meanwhile is not reported as alive",
		30*time.Second,
		`kafka_broker_up{broker="1"} 0`,
		`kafka_broker_status{broker="1",status="refused"} 1`,
	)
	for _, controller := range c.Controllers() {
		must(t, controller.Start(ctx))
	}
	s := p.waitForMetrics("the controllers are back, and found out about the dead broker", 90*time.Second,
		"kafka_active_controllers 1",
		partitionSample("kafka_topic_partition_leader", 0, 0),
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		partitionSample("kafka_topic_partition_leader", 1, 0),
		`kafka_broker_status{broker="1",status="fenced"} 1`,
		"kafka_offline_partitions 1",
		`evenkeel_collector_success{collector="isr"} 1`)
	if s.values[`kafka_under_replicated_partitions{reason="lagging"}`] != 0 {
		t.Error("the failed broker's replicas are reported as lagging")
	}
}
