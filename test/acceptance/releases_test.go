//go:build cluster && verify

package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsReleases_BrokerRestart covers the releases that make test leaves out.
func TestCollectorsReleases_BrokerRestart(t *testing.T) {
	t.Parallel()
	onReleases(t, testBrokerRestart, releasesInBetween()...)
}

// releasesInBetween returns all Kafka releases except the oldest and the newest.
func releasesInBetween() []string {
	all := testbed.KafkaReleases()
	return all[1 : len(all)-1]
}

// TestQuorumTransitions_RollingUpgradeToMetadata upgrades a cluster from 2.8.2 to 3.9.2.
func TestQuorumTransitions_RollingUpgradeToMetadata(t *testing.T) {
	t.Parallel()
	rollingUpgrade(t, testbed.Spec{Kafka: "2.8.2", ZooKeeper: "3.9.5", OneJVM: true}, "3.9.2", "2.8", "3.9")
}

// TestCollectorsReleases_BrokerRestartOnOldKRaft covers releases that support both ZooKeeper and KRaft.
func TestCollectorsReleases_BrokerRestartOnOldKRaft(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		testBrokerRestartKRaft(t, kafka, "unregistered")
	}, "3.3.2", "3.9.2")
}

// TestCollectorsReleases_BootstrapServersOnly covers all other releases with ZooKeeper.
func TestCollectorsReleases_BootstrapServersOnly(t *testing.T) {
	t.Parallel()
	onReleases(t, testBootstrapServersOnly, releasesInBetween()...)
}

// TestCollectorsReleases_Authentication covers releases with different authentication requests, with and
// without ZooKeeper addresses in the configuration.
func TestCollectorsReleases_Authentication(t *testing.T) {
	t.Parallel()
	onReleases(t, testAuthentication, "1.1.1", "2.1.1", "2.4.1", "2.8.2", "3.3.2", "3.9.2")
}

func testAuthentication(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: kafka, Brokers: 1, ZooKeepers: 1, Authorizer: true,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_SSL", Mechanisms: []string{"PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"}}},
		Users:     map[string]string{"alice": "right", "nogroups": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "billing", "test", 0, 4))
	leastPrivileges(t, c, "alice")
	must(t, c.Allow(ctx, "nogroups", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationDescribe))
	must(t, c.Allow(ctx, "nogroups", sarama.AclResourceTopic, "*", sarama.AclOperationDescribe, sarama.AclOperationDescribeConfigs))

	tls := fmt.Sprintf("tls: {enabled: true, ca_file: %q}", c.PKI().CAFile)
	login := func(mechanism, user, password string) string {
		return fmt.Sprintf("{mechanism: %s, username: %s, password: %s}", mechanism, user, password)
	}
	var logins config
	logins.add(c, "PLAIN", "SECURE", tls, login("PLAIN", "alice", "right"))
	logins.add(c, "SCRAM", "SECURE", tls, login("SCRAM-SHA-256", "alice", "right"))
	logins.add(c, "wrong-PLAIN", "SECURE", tls, login("PLAIN", "alice", "wrong"))
	logins.add(c, "wrong-SCRAM", "SECURE", tls, login("SCRAM-SHA-256", "alice", "wrong"))
	logins.add(c, "nogroups", "SECURE", tls, login("SCRAM-SHA-256", "nogroups", "right"))
	for name, password := range map[string]string{"registry": "right", "wrong-registry": "wrong"} {
		fmt.Fprintf(&logins, "  - name: %s\n    poll: {interval: 5s, timeout: 5s}\n    zookeeper: {servers: [%s]}\n    kafka:\n      %s\n      sasl: %s\n",
			name, c.ZooKeeperConnect(), tls, login("SCRAM-SHA-512", "alice", password))
	}
	file := tempFile(t, "clusters:\n"+logins.String())

	p := start(t, "--config.file="+file)
	broker := []string{
		"kafka_brokers 1",
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		partitionSample("kafka_topic_partition_current_offset", 0, 10),
	}
	for _, name := range []string{"registry", "PLAIN", "SCRAM"} {
		p.waitForClusterMetrics(name, "everything", 60*time.Second, append(broker,
			`kafka_consumergroup_lag{consumergroup="billing",partition="0",topic="test"} 6`, "kafka_under_min_isr_partitions 0",
			`evenkeel_collector_errors_total{collector="isr",reason="permission"} 0`, `evenkeel_collector_errors_total{collector="lag",reason="permission"} 0`)...)
	}
	p.waitForClusterMetrics("nogroups", "that groups are missing", 60*time.Second, append(broker,
		"!kafka_consumergroup_lag", `evenkeel_collector_errors_total{collector="lag",reason="permission"} >0`)...)
	for _, name := range []string{"wrong-PLAIN", "wrong-SCRAM"} {
		p.waitForClusterMetrics(
			name,
			"a refused login",
			60*time.Second,
			"kafka_cluster_reachable 0",
			`evenkeel_collector_errors_total{collector="brokers",reason="auth_error"} >0`,
		)
	}
	p.waitForClusterMetrics(
		"wrong-registry",
		"a refused login",
		60*time.Second,
		`kafka_broker_status{broker="0",status="auth_error"} 1`,
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
	)
}

// TestCollectorsReleases_MinISRAboveReplicas compares evenkeel with what happens to a write. In 3.7 and
// later, Kafka requires no more in-sync replicas than the partition has replicas.
func TestCollectorsReleases_MinISRAboveReplicas(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		underMinISR := 1
		if kafka == "3.9.2" {
			underMinISR = 0
		}
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Brokers: 1, ZooKeepers: 1})
		must(t, c.CreateTopicWith(ctx, "test", [][]int32{{0}}, map[string]string{"min.insync.replicas": "2"}))
		p := start(t, "--kafka.brokers="+c.Bootstrap()[0], "--poll.interval=1s")
		p.waitForMetrics(
			"the minimum",
			time.Minute,
			`kafka_topic_min_in_sync_replicas{topic="test"} 2`,
			fmt.Sprintf("kafka_under_min_isr_partitions %d", underMinISR),
		)
		write, stop := context.WithTimeout(ctx, slowdown*5*time.Second)
		defer stop()
		if err := c.Produce(write, "test", 0, 1); (err != nil) != (underMinISR == 1) {
			t.Errorf("writing with acks=all: %v", err)
		}
	}, "1.1.1", "2.8.2", "3.3.2", "3.9.2")
}

// TestQuorumTransitions_RollingUpgrade upgrades a cluster from 0.9.0.1, in which unsupported requests affect other
// clients, to 0.10.2.2.
func TestQuorumTransitions_RollingUpgrade(t *testing.T) {
	t.Parallel()
	rollingUpgrade(t, testbed.Spec{Chroot: "/kafka", OneJVM: true}, "0.10.2.2", "0.9.0.1", "0.10.2")
}

// TestQuorumTransitions_RollingUpgradeKRaft checks what evenkeel shows of an upgrade: the brokers that are left, and then
// the features to finalize.
func TestQuorumTransitions_RollingUpgradeKRaft(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", KRaft: true, Brokers: 3})
	p := start(t, "--kafka.brokers="+strings.Join(c.Bootstrap(), ","), "--poll.interval=500ms", "--cluster.name=story")
	waitFor := func(what string, ok func(cluster.Upgrade) bool) {
		t.Helper()
		p.waitFor(what, time.Minute, func() error {
			text, err := p.get("/api/v1/clusters/story")
			if err != nil {
				return err
			}
			var state struct{ Upgrade cluster.Upgrade }
			if err := json.Unmarshal([]byte(text), &state); err != nil || ok(state.Upgrade) {
				return err
			}
			return fmt.Errorf("got %+v", state.Upgrade)
		})
	}
	must(t, c.Upgrade(ctx, 0, "4.4.0", nil))
	waitFor("one broker is upgraded", func(u cluster.Upgrade) bool {
		return slices.Equal(u.Releases["3.9"], []int32{1, 2}) && slices.Equal(u.Releases["4.4"], []int32{0})
	})
	must(t, c.Upgrade(ctx, 1, "4.4.0", nil))
	must(t, c.Upgrade(ctx, 2, "4.4.0", nil))
	waitFor("all brokers are upgraded", func(u cluster.Upgrade) bool {
		level := u.Features["metadata.version"]
		return len(u.Releases) == 0 && level.Finalized > 0 && level.Finalized < level.Supported && u.Features["group.version"] == cluster.Feature{Supported: 1}
	})
}

// rollingUpgrade restarts the brokers one by one, first with the new release and the old protocol,
// and then with the new protocol. It checks evenkeel's metrics and the requests of other clients
// throughout.
func rollingUpgrade(t *testing.T, spec testbed.Spec, to, oldProtocol, newProtocol string) {
	ctx := t.Context()
	c := testbed.StartT(t, spec)
	from, _ := c.Releases()
	must(t, c.CreateTopic(ctx, "test", assignment))
	must(t, c.Produce(ctx, "test", 0, 10))
	must(t, c.CommitOffset(ctx, "story", "test", 0, 4))
	recorder := record(t, c, readZooKeeper)
	p := start(t, "--zookeeper.servers="+c.ZooKeeperConnect(), "--poll.interval=900ms", "--poll.timeout=5s", "--cluster.name=story")
	checker := startChecker(t, p, recorder)
	if version := release(to); version[0] >= '3' {
		checker.lag = metadataLag
	}
	version := func(kafka string) string {
		return fmt.Sprintf(`kafka_cluster_info{cluster_id="%s",mode="zookeeper",version="%s"} 1`, clusterID(t, c), release(kafka))
	}
	p.waitForMetrics("the old release", 30*time.Second, version(from), "kafka_brokers 2")
	for round, protocol := range []string{oldProtocol, newProtocol} {
		for id := range c.Brokers() {
			work, stop := context.WithCancel(ctx)
			others := loop(work, c.Bootstrap()[1-id], metadataAnswered)
			checker.restarted(id)
			must(t, c.Upgrade(ctx, id, to, map[string]string{"inter.broker.protocol.version": protocol, "log.message.format.version": protocol}))
			expect := version(from)
			if round > 0 || id > 0 {
				expect = version(to)
			}
			p.waitForMetrics(fmt.Sprintf("round %d, broker %d", round, id), 60*time.Second, expect, "kafka_brokers 2", "kafka_brokers_expected 2",
				partitionSample("kafka_topic_partition_in_sync_replica", 0, 2), partitionSample("kafka_topic_partition_in_sync_replica", 1, 2),
				partitionSample("kafka_topic_partition_current_offset", 0, 10), `kafka_under_replicated_partitions{reason="broker_down"} 0`)
			p.waitForPolls(3)
			stop()
			if r := <-others; r.err != nil || r.done < 100 {
				t.Errorf("round %d: another client of broker %d: %d requests, %v", round, 1-id, r.done, r.err)
			}
		}
	}
	// 0.9 does not list groups without members; the new release does.
	p.waitForMetrics("a group that only commits", 30*time.Second, `kafka_consumergroup_current_offset{consumergroup="story",partition="0",topic="test"} 4`)
	checker.finish(12, "kafka_offline_partitions", `kafka_under_replicated_partitions{reason="broker_down"}`,
		`kafka_topic_partition_leader{partition="0",topic="test"}`, `kafka_topic_partition_in_sync_replica{partition="1",topic="test"}`)
}
