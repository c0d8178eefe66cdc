//go:build cluster && verify

package acceptance

import (
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsPolling_OnlyKafkaExportersFlag monitors a cluster with ZooKeeper through the address of a broker, with
// default settings. A second instance does not search for ZooKeeper, so only its restart check can notice the outage.
func TestCollectorsPolling_OnlyKafkaExportersFlag(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Properties: map[string]string{"num.io.threads": "8"}})
		must(t, c.CreateTopic(ctx, "orders", [][]int32{{0, 1}}))
		must(t, c.Produce(ctx, "orders", 0, 10))
		must(t, c.CommitOffset(ctx, "billing", "orders", 0, 10))
		flag := "--kafka.server=" + c.Bootstrap()[0]
		p := start(t, flag)
		receiver, _ := notifyFrom(t, p)
		p.waitForMetrics("ZooKeeper is found", time.Minute, "zk_ensemble_has_quorum 1", "zk_ensemble_servers 3")
		p.waitForVerdict("healthy")
		blind := start(t, flag, "--kafka.hide-zookeeper-note")
		blind.waitForVerdict("healthy")

		for _, server := range c.ZooKeepers() {
			must(t, server.Restart(ctx))
			p.waitForPolls(1)
		}
		if log := p.log.String() + blind.log.String(); strings.Contains(log, "ZooKeeperQuorumLost") {
			t.Errorf("a rolling restart counts as an outage:\n%s", log)
		}

		must(t, c.ZooKeeper(0).Kill())
		must(t, c.ZooKeeper(1).Kill())
		killed := time.Now()
		p.waitForVerdict("critical", "ZooKeeper has no quorum")
		t.Logf("critical after %s", time.Since(killed).Round(time.Second))
		p.waitForAlert(receiver, "ZooKeeperQuorumLost/critical", "no quorum")
		for _, args := range [][]string{{"check", flag}, {"check", "--restart=0", flag}, {"check", "--restart=0", "--url=" + blind.url}} {
			code, stdout, _ := run(t, args...)
			t.Logf("%s: exit status %d\n%s", args, code, stdout)
			if code == 0 {
				t.Errorf("%s succeeds without ZooKeeper", args)
			}
		}
		blind.waitForVerdict("warning", "ZooKeeper may be down")
		failed, err := c.TryProduce(ctx, []string{"orders"})
		must(t, err)
		must(t, failed["orders"])
		p.waitForMetrics("lag keeps working", time.Minute, `kafka_consumergroup_lag_sum{consumergroup="billing",topic="orders"} 1`)
		p.expectOnlyAlerts(0, "ZooKeeperQuorumLost")

		must(t, c.ZooKeeper(0).Start(ctx))
		blind.waitForVerdict("healthy")
		must(t, c.ZooKeeper(1).Start(ctx))
		p.waitForVerdict("healthy")
	}, "2.8.2", "3.9.2")
}

// TestCollectorsPolling_OnlyKafkaExportersACLs monitors a cluster as a user who may only describe topics and groups.
func TestCollectorsPolling_OnlyKafkaExportersACLs(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{
			Kafka: kafka, Brokers: 2, ZooKeepers: 1, Controllers: map[string]int{"4.4.0": 1}[kafka], Authorizer: true,
			Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
			Users:     map[string]string{"exporter": "right"},
		})
		must(t, c.CreateTopic(ctx, "orders", [][]int32{{0, 1}}))
		must(t, c.CreateTopic(ctx, "clicks", [][]int32{{1}}))
		must(t, c.Produce(ctx, "orders", 0, 10))
		must(t, c.Allow(ctx, "exporter", sarama.AclResourceTopic, "*", sarama.AclOperationDescribe))
		must(t, c.Allow(ctx, "exporter", sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
		p := start(t, "--kafka.server="+c.Listener("SECURE")[0], "--sasl.enabled", "--sasl.mechanism=plain", "--sasl.username=exporter", "--sasl.password=right")
		receiver, _ := notifyFrom(t, p)
		var want []string
		for name, value := range map[string]string{
			"current_offset": "10", "oldest_offset": "0", "leader": "0", "leader_is_preferred": "1",
			"replicas": "2", "in_sync_replica": "2", "under_replicated_partition": "0",
		} {
			want = append(want, "kafka_topic_partition_"+name+`{partition="0",topic="orders"} `+value)
		}
		p.waitForMetrics("has kafka_exporter's series", time.Minute, want...)

		must(t, c.Broker(1).Terminate(ctx))
		p.waitForVerdict("critical", "Broker 1")
		p.waitForAlert(receiver, "KafkaOfflinePartitions/critical", "Broker 1")
		must(t, c.Broker(1).Start(ctx))
		p.waitForMetrics("the partition is back", time.Minute, "kafka_offline_partitions 0")
	}, "3.9.2", "4.4.0")
}
