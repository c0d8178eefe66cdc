//go:build cluster && verify

package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// The oldest and the newest release are covered by the tests without the build tag verify.

func TestGroupsConsumers_AllReleases(t *testing.T) {
	t.Parallel()
	onReleases(t, testConsumerGroups, "2.8.2", "3.9.2")
}

func TestGroupsConsumers_TransactionsAllReleases(t *testing.T) {
	t.Parallel()
	onReleases(t, transactions, "2.8.2", "3.9.2")
}

func TestGroupsConsumers_DuringOutageAllReleases(t *testing.T) {
	t.Parallel()
	onReleases(t, testConsumerGroupsDuringOutage, "0.9.0.1", "2.8.2", "3.9.2")
}

// TestGroupsConsumers_DuringOutage kills a broker that is the coordinator of some groups and the
// leader of some partitions. Nothing is written or committed meanwhile, so the metrics that remain
// must not change.
func TestGroupsConsumers_DuringOutage(t *testing.T) {
	t.Parallel()
	testConsumerGroupsDuringOutage(t, "4.4.0")
}

const outageGroups = 9

func testConsumerGroupsDuringOutage(t *testing.T, release string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: release, Brokers: 3})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}}))
	for p := range int32(3) {
		must(t, c.Produce(ctx, "test", p, 10))
		for g := range outageGroups {
			must(t, c.CommitOffset(ctx, fmt.Sprintf("group-%d", g), "test", p, int64(g)))
		}
	}
	var all, names []string
	for g := range outageGroups {
		name := fmt.Sprintf("group-%d", g)
		names = append(names, name)
		for partition := range 3 {
			all = append(all, lagOf(name, partition, 10-g))
		}
		all = append(all, fmt.Sprintf(`kafka_consumergroup_lag_sum{consumergroup=%q,topic="test"} %d`, name, 3*(10-g)))
	}
	p := startWithGroups(t, c, "{interval: 500ms, timeout: 5s}", "{watch: ["+strings.Join(names, ", ")+"]}")
	before := p.waitForMetrics(
		"every group",
		30*time.Second,
		append(all, partitionSample("kafka_topic_partition_leader", 0, 0), partitionSample("kafka_topic_partition_leader", 1, 1))...,
	)
	const victim = 1
	var theirs, others int
	for g := range outageGroups {
		if before.values[fmt.Sprintf(`kafka_consumergroup_coordinator{consumergroup="group-%d"}`, g)] == victim {
			theirs++
		} else {
			others++
		}
	}
	t.Logf("broker %d coordinates %d groups, the others %d", victim, theirs, others)

	must(t, c.Broker(victim).Kill())
	var during []samples
	sampleUntil := func(what string, want ...string) {
		t.Helper()
		p.waitFor(what, 90*time.Second, func() error {
			s, err := p.scrape()
			if err != nil {
				return err
			}
			during = append(during, s)
			return s.missing(want...)
		})
	}
	sampleUntil("the broker is down", `kafka_broker_up{broker="1"} 0`)
	must(t, c.Broker(victim).ExpireSession(ctx))
	sampleUntil("all is as before, but for the broker",
		append(all, `kafka_broker_up{broker="1"} 0`, partitionSample("kafka_topic_partition_leader", 1, 2))...)
	absent := 0
	sums := 0
	for _, s := range during {
		for _, w := range all {
			series, _, _ := strings.Cut(w, "} ")
			value, there := s.values[series+"}"]
			if there && value != before.values[series+"}"] {
				t.Errorf("%s} is %v in the outage, %v before", series, value, before.values[series+"}"])
			}
			if !there {
				absent++
				if strings.HasPrefix(w, "kafka_consumergroup_lag_sum") {
					sums++
				}
			}
		}
		// Groups and partitions on the other brokers must always be present.
		for g := range outageGroups {
			name := fmt.Sprintf("group-%d", g)
			if before.values[fmt.Sprintf("kafka_consumergroup_coordinator{consumergroup=%q}", name)] != victim {
				if err := s.missing(lagOf(name, 0, 10-g), lagOf(name, 2, 10-g)); err != nil {
					t.Errorf("after %v: %v", s.at.Sub(during[0].at), err)
				}
			}
		}
	}
	if absent == 0 || sums == 0 {
		t.Errorf("%d series and %d sums were absent in %d samples, want more during the outage", absent, sums, len(during))
	}
	t.Logf("%d samples in %v; %d times a series was unknown", len(during), during[len(during)-1].at.Sub(during[0].at), absent)
}

// TestGroupsConsumers_Transactions checks the lag of consumers that wait for an open transaction, hanging
// transactions, and transaction markers.
func TestGroupsConsumers_Transactions(t *testing.T) {
	t.Parallel()
	transactions(t, "4.4.0")
}

func transactions(t *testing.T, release string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: release})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0, 1}}))
	producer, err := c.StartTransactions(ctx, "orders")
	must(t, err)
	must(t, producer.Begin())
	must(t, producer.Send(ctx, "test", 0, 20))
	must(t, producer.Commit(ctx)) // the marker is at offset 20
	must(t, c.CommitOffset(ctx, "careful", "test", 0, 20))
	_, err = c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: "readers", Topics: []string{"test"}, ReadCommitted: true})
	must(t, err)

	p := startWithGroups(t, c, pollConfig, "{}")
	p.waitForMetrics("all is consumed", time.Minute, statusOf("readers", "ok"), lagOf("readers", 0, 0), lagOf("careful", 0, 1))
	p.waitForMetrics("what is left may be a marker", time.Minute, statusOf("careful", "unknown"),
		`!kafka_consumergroup_lag_seconds{consumergroup="careful",partition="0",topic="test"}`, `evenkeel_polls_total{trigger="interval"} >12`)

	must(t, producer.Begin())
	must(t, producer.Send(ctx, "test", 0, 30))
	must(t, producer.Abandon())
	openSince := time.Now()
	must(t, c.CommitOffset(ctx, "idle", "test", 0, 5))
	startIdleConsumer(t, c, "idle", "test")
	s := p.waitForMetrics(
		"readers are blocked, and another group hangs",
		time.Minute,
		statusOf("readers", "blocked_by_transaction"),
		lagOf("readers", 0, 30),
		`kafka_topic_partition_last_stable_offset{partition="0",topic="test"} 21`,
		statusOf("idle", "stalled"),
		statusOf("careful", "blocked_by_transaction"),
	)
	age := s.values[`kafka_consumergroup_lag_seconds{consumergroup="readers",partition="0",topic="test"}`]
	if age <= 0 || age > time.Since(openSince).Seconds()+2 {
		t.Errorf("the readers are behind by %v s, the transaction hangs for %v", age, time.Since(openSince))
	}
	p.checkPageReports("KafkaConsumerGroupLagging")

	// Starting a producer with the same transactional ID aborts the hanging transaction.
	successor, err := c.StartTransactions(ctx, "orders")
	must(t, err)
	must(t, successor.Begin())
	must(t, successor.Send(ctx, "test", 0, 1))
	must(t, successor.Commit(ctx))
	p.waitForMetrics("the transaction was aborted", time.Minute,
		statusOf("readers", "ok"), lagOf("readers", 0, 0), "!kafka_topic_partition_last_stable_offset")

	// Records of one minute may all be aborted. A later one shows that the other group still hangs.
	time.Sleep(time.Until(openSince.Add(time.Minute)))
	must(t, successor.Begin())
	must(t, successor.Send(ctx, "test", 0, 1))
	must(t, successor.Commit(ctx))
	polls := `evenkeel_polls_total{trigger="interval"}`
	before := p.waitForMetrics("a poll", time.Second, polls+" >0").values[polls]
	p.waitForMetrics("the group hangs in an idle partition", time.Minute,
		fmt.Sprintf("%s >%v", polls, before+3), statusOf("idle", "stalled"), statusOf("readers", "ok"))
}
