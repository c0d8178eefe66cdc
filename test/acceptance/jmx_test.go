//go:build cluster && verify

package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// partitionCounts are the values that both evenkeel and the brokers' MBeans report.
type partitionCounts struct {
	UnderReplicated, UnderMinISR, Offline, Controllers, NotPreferred float64
}

// TestCollectorsSidecars_MBeans compares evenkeel's metrics with the MBeans that they replace. The differences are
// those in from-jmx.md.
func TestCollectorsSidecars_MBeans(t *testing.T) {
	t.Parallel()
	onReleases(t, testMBeans, "3.9.2", "4.4.0")
}

func testMBeans(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 3, ZooKeepers: 1, JMX: true,
		Properties: map[string]string{"auto.leader.rebalance.enable": "false"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
	must(t, c.CreateTopicWith(ctx, "strict", [][]int32{{1, 0}}, map[string]string{"min.insync.replicas": "2"}))
	must(t, c.CreateTopic(ctx, "single", [][]int32{{1}}))
	p := startWithRebalancer(t, c, "mode: off")
	compare := func(state string, ours, theirs partitionCounts) {
		t.Helper()
		waitFor(t, state, time.Minute, func() error {
			s, err := p.scrape()
			if err != nil {
				return err
			}
			got := []partitionCounts{countsOfMetrics(s), countsOfMBeans(t, c)}
			if diff := cmp.Diff([]partitionCounts{ours, theirs}, got); diff != "" {
				return fmt.Errorf("wrong values of evenkeel and the brokers: %s", diff)
			}
			return nil
		})
	}
	healthy := partitionCounts{Controllers: 1}
	compare("healthy", healthy, healthy)

	must(t, c.Broker(1).KillAndExpire(ctx))
	down := partitionCounts{UnderReplicated: 4, UnderMinISR: 1, Offline: 1, Controllers: 1, NotPreferred: 3}
	ours := down
	// With eligible leader replicas, the ISR of the offline partition is empty. No broker counts that partition.
	if kafka == "4.4.0" {
		ours.UnderReplicated++
		ours.UnderMinISR++
	}
	compare("a broker is down", ours, down)

	must(t, c.Broker(1).Start(ctx))
	back := partitionCounts{Controllers: 1, NotPreferred: 2}
	compare("it is back", back, back)
}

// countsOfMetrics adds up the series of each metric. A metric that is absent counts as -1.
func countsOfMetrics(s samples) partitionCounts {
	sum := func(metric string) (total float64) {
		if !s.names[metric] {
			return -1
		}
		for series, value := range s.values {
			if name, _, _ := strings.Cut(series, "{"); name == metric {
				total += value
			}
		}
		return total
	}
	return partitionCounts{
		UnderReplicated: sum("kafka_under_replicated_partitions"),
		UnderMinISR:     sum("kafka_under_min_isr_partitions"),
		Offline:         sum("kafka_offline_partitions"),
		Controllers:     sum("kafka_active_controllers"),
		NotPreferred:    sum("kafka_not_preferred_partitions"),
	}
}

// countsOfMBeans adds up the gauges of the running brokers, and takes those about the cluster from the active controller.
func countsOfMBeans(t *testing.T, c *testbed.Cluster) (counts partitionCounts) {
	t.Helper()
	for _, b := range c.Brokers() {
		if !b.Running() {
			continue
		}
		gauges, err := b.Gauges(t.Context(), "kafka.server:type=ReplicaManager,name=Under*", "kafka.controller:type=KafkaController,name=*Count")
		must(t, err)
		active := gauges["ActiveControllerCount"]
		counts.UnderReplicated += gauges["UnderReplicatedPartitions"]
		counts.UnderMinISR += gauges["UnderMinIsrPartitionCount"]
		counts.Controllers += active
		counts.Offline += active * gauges["OfflinePartitionsCount"]
		counts.NotPreferred += active * gauges["PreferredReplicaImbalanceCount"]
	}
	return counts
}
