//go:build cluster

package acceptance

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// leaderOf waits for a leader of the ensemble and returns it and the other servers. While there is
// none, followers may still report that they follow.
func leaderOf(t *testing.T, p *program, c *testbed.Cluster) (leader *testbed.Server, others []*testbed.Server) {
	t.Helper()
	p.waitFor("a leader of the ensemble", 30*time.Second, func() error {
		s, err := p.scrape()
		leader = nil
		others = nil
		for _, z := range c.ZooKeepers() {
			if s.values[fmt.Sprintf(`zk_server_mode{mode="leader",zk_server=%q}`, z.Addr())] == 1 {
				leader = z
			} else {
				others = append(others, z)
			}
		}
		if err == nil && leader == nil {
			err = errors.New("no server is leader")
		}
		return err
	})
	return leader, others
}

func mode(z *testbed.Server, mode string) string {
	return fmt.Sprintf(`zk_server_mode{mode="%s",zk_server=%q} 1`, mode, z.Addr())
}

// TestZooKeeperFailures kills the leader of the ensemble, and then enough servers to lose the
// quorum.
func TestZooKeeperFailures(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{})
	must(t, c.CreateTopic(ctx, "test", assignment))
	recorder := record(t, c, readZooKeeper)
	p := start(t, pollFlags("--zookeeper.servers="+c.ZooKeeperConnect())...)
	checker := startChecker(t, p, recorder) // Kafka's metrics must be correct during all failures
	kafka := []string{
		"kafka_brokers 2", "kafka_offline_partitions 0", "kafka_active_controllers 1", partitionSample("kafka_topic_partition_leader", 0, 0),
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 2), `kafka_broker_registered{broker="0"} 1`,
	}
	all := p.waitForMetrics(
		"all in order",
		30*time.Second,
		append(
			kafka,
			"zk_ensemble_leaders 1",
			"zk_ensemble_has_quorum 1",
			"zk_ensemble_serving_voters 3",
			`kafka_cluster_health{shard=""} 0`,
			`kafka_topic_partition_current_offset{partition="1",topic="test"} 0`,
			// This is the last series to appear, because it needs two polls.
			`kafka_topic_messages_in_per_second{topic="test"} 0`,
		)...,
	)
	leader, _ := leaderOf(t, p, c)

	must(t, leader.Kill())
	p.waitForMetrics(
		"another server leads",
		30*time.Second,
		append(kafka, "zk_ensemble_leaders 1", "zk_ensemble_serving_voters 2", "zk_ensemble_has_quorum 1",
			mode(leader, "unreachable"),
			fmt.Sprintf(`zk_server_status{status="refused",zk_server=%q} 1`, leader.Addr()),
			fmt.Sprintf("zk_up{zk_server=%q} 0", leader.Addr()))...,
	)
	p.waitFor("only modes have moved", 30*time.Second, func() error {
		now, err := p.scrape()
		if moved := now.differences(all, "kafka_"); err == nil && len(moved) > 0 {
			err = fmt.Errorf("moved as well: %s", strings.Join(moved, "; "))
		}
		return err
	})
	second, rest := leaderOf(t, p, c)
	s := p.waitForMetrics("the new leader", 30*time.Second, mode(second, "leader"))
	if changes := s.values[fmt.Sprintf("zk_mode_changes_total{zk_server=%q}", second.Addr())]; changes != 1 {
		t.Errorf("%v mode changes of the new leader, want 1", changes)
	}

	must(t, second.Kill())
	var survivor *testbed.Server
	for _, z := range rest {
		if z != leader {
			survivor = z
		}
	}
	s = p.waitForMetrics("no quorum, and no Kafka metrics from ZooKeeper", 30*time.Second,
		"zk_ensemble_has_quorum 0",
		mode(survivor, "not_serving"),
		mode(leader, "unreachable"),
		mode(second, "unreachable"),
		"zk_ensemble_serving_voters 0",
		"!zk_ensemble_leaders",
		"kafka_cluster_reachable 1",
		"!kafka_offline_partitions",
		"!kafka_active_controllers",
		"!kafka_broker_registered",
		"!kafka_topic_partition_leader",
		"!kafka_topic_partition_in_sync_replica",
		"!kafka_brokers",
		`!kafka_broker_up{broker="0"}`,
		`kafka_broker_status{broker="0",status="unknown"} 1`,
		`kafka_cluster_health{shard=""} 3`,
		`kafka_stuck_consumergroups{shard=""} 0`,
		partitionSample("kafka_topic_partition_current_offset", 1, 0),
		`evenkeel_collector_success{collector="isr"} 0`,
		`evenkeel_collector_success{collector="zookeeper"} 1`,
	)
	for name := range s.names {
		if strings.HasPrefix(name, "kafka_") && !slices.Contains(withoutRegistry, name) && !slices.Contains(verdictMetrics, name) {
			t.Errorf("%s is present without ZooKeeper", name)
		}
	}
	p.checkPageReports("ZooKeeperQuorumLost")

	must(t, leader.Start(ctx))
	must(t, second.Start(ctx))
	p.waitForMetrics(
		"all is right again, without a restart",
		60*time.Second,
		append(kafka, "zk_ensemble_leaders 1", "zk_ensemble_has_quorum 1", "zk_ensemble_serving_voters 3",
			`evenkeel_collector_success{collector="isr"} 1`, `kafka_cluster_health{shard=""} 0`)...,
	)
	checker.finish(
		3,
		"kafka_offline_partitions",
		`kafka_topic_partition_leader{partition="0",topic="test"}`,
		`kafka_broker_registered{broker="0"}`,
	)
}

// withoutRegistry are Kafka metrics that do not depend on ZooKeeper.
var withoutRegistry = []string{
	"kafka_topic_partitions", "kafka_topic_info", "kafka_topic_health", "kafka_topic_messages_in_per_second", "kafka_log_truncations_total",
	"kafka_topic_current_offset", "kafka_topic_oldest_offset", "kafka_topic_partition_current_offset", "kafka_topic_partition_oldest_offset",
	"kafka_cluster_reachable",
	"kafka_broker_status",
	"kafka_broker_health",
	"kafka_broker_response_seconds",
	"kafka_problem_start_timestamp_seconds", "kafka_problem_diagnosis_timestamp_seconds",
	"kafka_isr_shrinks_total",
	"kafka_replication_stalls_total",
	"kafka_isr_expands_total",
	"kafka_leader_elections_total",
	"kafka_unclean_leader_elections_total",
	"kafka_controller_changes_total",
	"kafka_broker_log_dir_size_bytes",
	"kafka_broker_log_dir_total_bytes",
	"kafka_broker_log_dir_usable_bytes",
	"kafka_broker_log_dir_failed",
}

// waitForPolls waits for n more polls.
func (p *program) waitForPolls(n float64) {
	p.t.Helper()
	const series = `evenkeel_polls_total{trigger="interval"}`
	first := -1.0
	p.waitFor(fmt.Sprintf("%v more polls", n), 2*time.Minute, func() error {
		s, err := p.scrape()
		if err != nil {
			return err
		}
		if first < 0 {
			first = s.values[series]
		}
		if done := s.values[series] - first; done < n {
			return fmt.Errorf("%v polls", done)
		}
		return nil
	})
}

// TestFrozenBrokerBeforeSessionTimeout checks a broker that is registered but does not respond.
func TestFrozenBrokerBeforeSessionTimeout(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{ZooKeepers: 1, SessionTimeout: 5 * time.Minute})
	must(t, c.CreateTopic(t.Context(), "test", assignment))
	p := start(t, "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=900ms", "--poll.timeout=4s")
	p.waitForMetrics("all in order", 30*time.Second, "kafka_brokers 2")
	must(t, c.Broker(1).Freeze())
	p.waitForMetrics("registered, and silent", 30*time.Second, `kafka_broker_registered{broker="1"} 1`, `kafka_broker_up{broker="1"} 0`,
		`kafka_broker_status{broker="1",status="timeout"} 1`, "kafka_leader_unreachable_partitions 1", "kafka_offline_partitions 0",
		partitionSample("kafka_topic_partition_leader", 1, 1), `!kafka_topic_partition_current_offset{partition="1",topic="test"}`,
		partitionSample("kafka_topic_partition_current_offset", 0, 0))
	must(t, c.Broker(1).Thaw())
	p.waitForMetrics("alive", 30*time.Second, `kafka_broker_status{broker="1",status="alive"} 1`, "kafka_leader_unreachable_partitions 0")
}
