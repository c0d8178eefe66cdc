//go:build cluster && verify

package acceptance

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestLeadersUnclean_EligibleLeaders stops the replicas of a partition one after the other. Evenkeel must know
// which of them can lead it (KIP-966), and detect the election of another one.
func TestLeadersUnclean_EligibleLeaders(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 4, Controllers: 1,
		BrokerProperties: map[int]map[string]string{1: {"replica.fetch.max.bytes": "2000", "replica.fetch.response.max.bytes": "8000"}},
	})
	must(t, c.CreateTopicWith(ctx, "test", [][]int32{{0, 1, 2}}, map[string]string{"min.insync.replicas": "2"}))
	must(t, c.Produce(ctx, "test", 0, 10))
	throttle(t, c, "1", "1") // in-sync replicas are not affected
	p := start(t, "--kafka.brokers="+strings.Join(c.Bootstrap(), ","), "--poll.interval=500ms", "--cluster.name=elr")
	mayRestart := func(broker string, code int) {
		t.Helper()
		got, out, errs := run(t, "check", "--restart="+broker, "--log.level=error", "--kafka.brokers="+strings.Join(c.Bootstrap(), ","))
		if got != code {
			t.Errorf("--restart=%s: got status %d, want %d:\n%s%s", broker, got, code, out, errs)
		}
	}

	must(t, c.Broker(2).Terminate(ctx)) // leaves the ISR, but the minimum remains
	p.waitForMetrics("the ISR is at its minimum", time.Minute, partitionSample("kafka_topic_partition_in_sync_replica", 0, 2))
	mayRestart("1", 2)
	must(t, c.Broker(1).Terminate(ctx))
	p.waitForMetrics(
		"only the leader is left",
		time.Minute,
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		`kafka_broker_stop_would_offline_partitions{broker="0"} 1`,
	)
	mayRestart("0", 2)

	// Broker 1 returns and cannot catch up, but has all committed messages.
	produceUncommitted(t, c)
	must(t, c.Broker(0).Restart(ctx))
	must(t, c.Broker(1).Start(ctx))
	p.waitForMetrics(
		"broker 1 can take over",
		time.Minute,
		`kafka_broker_registered{broker="1"} 1`,
		partitionSample("kafka_topic_partition_leader", 0, 0),
		partitionSample("kafka_topic_partition_in_sync_replica", 0, 1),
		`kafka_broker_stop_would_offline_partitions{broker="0"} 0`,
	)
	mayRestart("0", 0)
	must(t, c.Broker(0).Terminate(ctx))
	p.waitForMetrics(
		"broker 1 has taken over",
		time.Minute,
		partitionSample("kafka_topic_partition_leader", 0, 1),
		"kafka_offline_partitions 0",
	)

	must(t, c.Broker(1).Terminate(ctx))
	p.waitForMetrics("no leader", time.Minute, "kafka_offline_partitions 1")
	must(t, c.Broker(2).Start(ctx)) // does not help
	p.waitForMetrics(
		"still no leader",
		time.Minute,
		`kafka_broker_registered{broker="2"} 1`,
		"kafka_offline_partitions 1",
		"kafka_unclean_leader_elections_total 0",
	)
	var state struct {
		Topics map[string][]struct{ Electable []int32 }
	}
	p.getJSON("/api/v1/clusters/elr", &state)
	electable := state.Topics["test"][0].Electable
	slices.Sort(electable)
	if !slices.Equal(electable, []int32{0, 1}) {
		t.Errorf("brokers %v can lead the partition, want 0 and 1", electable)
	}

	_, err := newAdmin(t, c).ElectLeaders(sarama.UncleanElection, map[string][]int32{"test": {0}})
	must(t, err)
	p.waitForMetrics(
		"an unclean election",
		time.Minute,
		partitionSample("kafka_topic_partition_leader", 0, 2),
		"kafka_unclean_leader_elections_total 1",
	)
}

// produceUncommitted writes messages with acks=1 to a partition below its minimum ISR, which does
// not commit them.
func produceUncommitted(t *testing.T, c *testbed.Cluster) {
	t.Helper()
	conf := sarama.NewConfig()
	conf.Producer.RequiredAcks = sarama.WaitForLocal
	conf.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(c.Bootstrap(), conf)
	must(t, err)
	defer producer.Close()
	for range 1000 { // each is a fetch of its own, and the first ones are not throttled
		_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "test", Value: sarama.StringEncoder(strings.Repeat("x", 4000))})
		must(t, err)
	}
}
