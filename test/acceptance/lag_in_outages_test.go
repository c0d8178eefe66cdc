//go:build cluster && verify

package acceptance

import (
	"regexp"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestGroupsConsumers_LagWithoutZooKeeper writes and commits while ZooKeeper hangs, and then stops committing.
func TestGroupsConsumers_LagWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, release string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{Kafka: release, Brokers: 2, ZooKeepers: 1})
		must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}, {1, 0}}))
		must(t, c.Produce(ctx, "test", 1, 10))
		must(t, c.CommitOffset(ctx, "billing", "test", 1, 10))
		p := startWithGroups(t, c, "{interval: 500ms, timeout: 4s}", "{watch: [billing], objectives: [{match: billing, max_lag: 10s}]}")
		p.waitForMetrics("no lag", time.Minute, lagOf("billing", 1, 0))

		must(t, c.ZooKeeper(0).Freeze())
		p.waitForMetrics("only the leaders are unknown", time.Minute, "!kafka_topic_partition_leader", lagOf("billing", 1, 0))
		must(t, c.Produce(ctx, "test", 1, 5))
		p.waitForMetrics("new messages", time.Minute, lagOf("billing", 1, 5))
		must(t, c.CommitOffset(ctx, "billing", "test", 1, 13))
		p.waitForMetrics("a new commit", time.Minute, lagOf("billing", 1, 2))
		p.awaitProblem("billing is lagging", true, 2*time.Minute)

		// A new instance has no configs, and asking for them would block the broker's threads.
		fresh := start(t, "--kafka.brokers="+c.Bootstrap()[0], "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=500ms", "--poll.timeout=4s")
		fresh.waitForPolls(5)
		must(t, c.Produce(ctx, "test", 0, 3))
		fresh.waitForMetrics("offsets", time.Minute, partitionSample("kafka_topic_partition_current_offset", 0, 3))
	}, "0.9.0.1", "3.9.2")
}

func TestGroupsConsumers_GroupWithOfflineOffsets(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, release string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{Kafka: release, Brokers: 3, Properties: map[string]string{"offsets.topic.replication.factor": "1"}})
		must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}}))
		must(t, c.Produce(ctx, "test", 0, 10))
		must(t, c.CommitOffset(ctx, "billing", "test", 0, 10))
		p := startWithGroups(t, c, pollConfig, "{watch: [billing]}")
		before := p.waitForMetrics("no lag", time.Minute, lagOf("billing", 0, 0))

		coordinator := c.Broker(int(before.values[`kafka_consumergroup_coordinator{consumergroup="billing"}`]))
		must(t, coordinator.Kill())
		must(t, coordinator.ExpireSession(ctx))
		p.waitForMatch("/metrics", regexp.MustCompile(`(consumer group is waiting[^"]*billing)`))
		p.waitForMetrics("the group stays", time.Minute, statusOf("billing", "unknown"), "!kafka_consumergroup_coordinator")
		must(t, coordinator.Start(ctx))
		p.waitForMetrics("the group is back", 2*time.Minute, statusOf("billing", "ok"))
	}, "0.9.0.1", "4.4.0")
}
