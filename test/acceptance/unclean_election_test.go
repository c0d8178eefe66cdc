//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestLeadersUnclean_ElectionDuringRestart gives two offline partitions a leader while evenkeel is not running. Only one of
// them loses messages.
func TestLeadersUnclean_ElectionDuringRestart(t *testing.T) {
	t.Parallel()
	for _, spec := range []testbed.Spec{
		{Kafka: "2.8.2", Brokers: 3, ZooKeepers: 1},
		{Kafka: "4.4.0", Brokers: 3, Controllers: 1},
	} {
		t.Run(spec.Kafka, func(t *testing.T) {
			t.Parallel()
			testUncleanElectionDuringRestart(t, testbed.StartT(t, spec))
		})
	}
}

func testUncleanElectionDuringRestart(t *testing.T, c *testbed.Cluster) {
	ctx := t.Context()
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}}))
	must(t, c.CreateTopic(ctx, "single", [][]int32{{2}}))
	file := tempFile(t, fmt.Sprintf("state_file: %s\nclusters: [{name: c, kafka: {brokers: [%s]}, poll: %s}]\n",
		filepath.Join(t.TempDir(), "state.json"), strings.Join(c.Bootstrap(), ", "), pollConfig))
	must(t, c.Broker(1).Terminate(ctx))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.Broker(0).Terminate(ctx))
	must(t, c.Broker(1).Start(ctx))
	must(t, c.Broker(2).Terminate(ctx))
	p := start(t, "--config.file="+file)
	p.waitForMetrics("no leaders", time.Minute, "kafka_offline_partitions 2", "kafka_unclean_leader_elections_total 0")
	p.waitForPolls(2)
	p.stop()

	must(t, c.Broker(2).Start(ctx))
	_, err := newAdmin(t, c).ElectLeaders(sarama.UncleanElection, map[string][]int32{"test": {0}})
	must(t, err)
	must(t, c.WaitForTopic(ctx, "test", func(p []testbed.Partition) bool { return p[0].Leader == 1 }))
	must(t, c.WaitForTopic(ctx, "single", func(p []testbed.Partition) bool { return p[0].Leader == 2 }))

	p = start(t, "--config.file="+file)
	p.awaitSeverity("KafkaUncleanElection", "critical")
	p.waitForMetrics("one election was unclean", time.Minute, "kafka_offline_partitions 0", "kafka_unclean_leader_elections_total 1")
}

// TestLeadersUnclean_LostLogDuringRestart lets the last leaders of two partitions return after a crash, while evenkeel
// is not running. With eligible leader replicas, Kafka elects both. Only one of them has lost its log.
func TestLeadersUnclean_LostLogDuringRestart(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1})
	topics := []string{"lost", "intact"}
	for _, topic := range topics {
		must(t, c.CreateTopic(ctx, topic, [][]int32{{0, 1}}))
		must(t, c.Produce(ctx, topic, 0, 45))
	}
	must(t, c.Broker(1).Terminate(ctx))
	file := tempFile(t, fmt.Sprintf("state_file: %s\nclusters: [{name: c, kafka: {brokers: [%s]}, poll: %s}]\n",
		filepath.Join(t.TempDir(), "state.json"), strings.Join(c.Bootstrap(), ", "), pollConfig))
	p := start(t, "--config.file="+file)
	p.waitForMetrics("the end offsets", time.Minute,
		`kafka_topic_partition_current_offset{partition="0",topic="lost"} 45`,
		`kafka_topic_partition_current_offset{partition="0",topic="intact"} 45`)
	must(t, c.Broker(0).Kill())
	p.waitForMetrics("no leaders", time.Minute, "kafka_offline_partitions 2")
	p.waitForPolls(2)
	p.stop()

	must(t, os.RemoveAll(filepath.Join(c.Broker(0).LogDirs()[0], "lost-0")))
	must(t, c.Broker(0).Start(ctx))
	for _, topic := range topics {
		must(t, c.WaitForTopic(ctx, topic, func(p []testbed.Partition) bool { return p[0].Leader == 0 }))
	}

	p = start(t, "--config.file="+file)
	p.awaitSeverity("KafkaUncleanElection", "critical")
	p.waitForMetrics("one log was lost", time.Minute,
		`kafka_log_truncations_total{topic="lost"} 1`,
		`kafka_log_truncations_total{topic="intact"} 0`)
}
