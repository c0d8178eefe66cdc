//go:build cluster && verify

package acceptance

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

var harmlessTopics = []string{"busy", "rare", "transactions", "moved"}

// testHarmless plays what must count neither as flapping nor as lost messages. The transaction stays open until the
// end, and the reassignment lasts until the rolls.
func (c *truthCluster) testHarmless() {
	for _, topic := range harmlessTopics {
		replicas := onThreeBrokers
		if topic == "moved" {
			replicas = assignment
		}
		must(c.t, c.CreateTopic(c.t.Context(), topic, replicas))
	}
	c.startInstances()
	c.startInstance("fast", pollConfig)
	for _, step := range []struct {
		name string
		play func()
		// mayStall is false where a single stall is wrong. These steps are too short to reach the alert's threshold.
		mayStall bool
	}{
		{"rare writes", c.writeRarely, false},
		{"an open transaction", c.openTransaction, false},
		{"a throttled reassignment", c.reassignSlowly, false},
		{"heavy traffic", c.writeHeavily, false},
		{"three rolls", c.rollThreeTimes, true},
		{"a crash", c.crashBroker, true},
	} {
		step.play()
		c.awaitPolls()
		for _, in := range c.instances {
			c.t.Logf("%s instance after %s: stalls %v, shrinks %v",
				in.name, step.name, in.perBroker("kafka_replication_stalls_total"), in.perBroker("kafka_isr_shrinks_total"))
			if !step.mayStall {
				in.expect(noStalls(0), noStalls(1), noStalls(2))
			}
		}
	}
	for _, in := range c.instances {
		in.expectNever("KafkaISRFlapping", "KafkaBrokerFlapping", "KafkaControllerFlapping", "KafkaUncleanElection")
		in.expect("kafka_unclean_leader_elections_total 0")
		for _, topic := range harmlessTopics {
			in.expect(truncations(topic, 0))
		}
	}
}

func (c *truthCluster) writeRarely() {
	for partition := range int32(len(onThreeBrokers)) {
		time.Sleep(c.randomDuration(defaultPollInterval))
		must(c.t, c.Produce(c.t.Context(), "rare", partition, 1))
	}
}

// openTransaction holds back the last stable offsets, while the high watermarks keep rising.
func (c *truthCluster) openTransaction() {
	transactions, err := c.StartTransactions(c.t.Context(), "open")
	must(c.t, err)
	must(c.t, transactions.Begin())
	for partition := range int32(len(onThreeBrokers)) {
		must(c.t, transactions.Send(c.t.Context(), "transactions", partition, 5))
	}
	c.startProducer("transactions", 10)
	c.awaitPolls()
}

func (c *truthCluster) reassignSlowly() {
	must(c.t, c.ProduceBytes(c.t.Context(), "moved", 0, 4<<20))
	c.startProducer("moved", 20)
	must(c.t, c.StartReassignment(c.t.Context(), "moved", 0, []int32{0, 1, 2}, 1))
	c.awaitPolls()
}

func (c *truthCluster) writeHeavily() {
	const duration = 4 * defaultPollInterval
	producer := c.startProducer("busy", 0)
	time.Sleep(duration)
	must(c.t, producer.Stop(c.t.Context()))
	c.t.Logf("wrote %.0f messages per second", float64(producer.Acked())/duration.Seconds())
}

func (c *truthCluster) rollThreeTimes() {
	must(c.t, c.FinishReassignment(c.t.Context(), "moved"))
	for _, broker := range slices.Repeat(c.Brokers(), 3) {
		must(c.t, broker.Terminate(c.t.Context()))
		// An idle machine restarts a broker in two seconds. A stop that no poll has seen may count as a crash.
		c.awaitPolls()
		must(c.t, broker.Start(c.t.Context()))
		must(c.t, c.WaitForTopic(c.t.Context(), "__transaction_state", haveFullISRs))
		c.restoreLeaders(harmlessTopics...)
	}
}

// crashBroker lets the session expire by itself. Until then, the broker holds back the high watermarks.
func (c *truthCluster) crashBroker() {
	broker := c.Broker(c.random.IntN(len(c.Brokers())))
	must(c.t, broker.Kill())
	must(c.t, c.WaitForTopic(c.t.Context(), "busy", func(partitions []testbed.Partition) bool { return !haveFullISRs(partitions) }))
	c.awaitPolls()
	must(c.t, broker.Start(c.t.Context()))
	c.restoreLeaders(harmlessTopics...)
}
