package zkcheck

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

type zooKeeperBrokers struct{ round.Kafka }

func (zooKeeperBrokers) Identity(kafka.Node) kafka.Identity {
	return kafka.Identity{Mode: cluster.ModeZooKeeper}
}

func newRound() *round.Round {
	return &round.Round{
		Snapshot: &cluster.Snapshot{Started: time.Now()},
		Prev:     &cluster.Snapshot{},
		Config:   &config.Cluster{},
		Kafka:    zooKeeperBrokers{},
		Blocked:  &blocked.Store{},
	}
}

var nodes = []kafka.Node{{ID: 0}, {ID: 1}, {ID: 2}}

// leaveUnanswered sends a request to each broker, and waits until they are overdue.
func leaveUnanswered(t *testing.T, c *Check, r *round.Round, brokers ...kafka.Node) (last blocked.Read) {
	for _, n := range brokers {
		var ok bool
		last, ok = c.reserve(t.Context(), r, n)
		if !ok {
			t.Fatalf("broker %d gets no request", n.ID)
		}
	}
	time.Sleep(answerWait)
	return last
}

func TestEachRequestChoosesItsBroker(t *testing.T) {
	c := &Check{brokers: nodes}
	r := newRound()
	chosen := make([]int, len(nodes))
	for i := range 300 {
		r.Started = time.Unix(0, int64(i))
		n, _ := c.choose(t.Context(), r)
		chosen[n.ID]++
	}
	if slices.Max(chosen) > 130 {
		t.Errorf("the brokers were chosen %v times", chosen)
	}
}

// Brokers freeze at different moments, and users see different topics. Neither must look like a change.
func TestOnlyTheSameViewShowsAChange(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Check
		r := newRound()
		leaveUnanswered(t, &c, r, nodes[:2]...)
		observe := func(n kafka.Node, user string, isr ...int32) {
			r.Config.Kafka.SASL.Username = user
			topics := []cluster.Topic{{Partitions: []cluster.Partition{{ISR: isr}}}}
			c.ObserveMetadata(r, n, &kafka.Metadata{TopicMetadata: &cluster.TopicMetadata{Topics: topics}})
		}
		for range 3 {
			observe(nodes[0], "a", 0, 1)
			observe(nodes[1], "a", 0)
			observe(nodes[0], "b", 1)
		}
		if len(c.reads.Waiting) != 2 {
			t.Fatalf("got %v without a change", c.reads)
		}
		observe(nodes[0], "a", 0)
		if c.IsWaiting(r) {
			t.Errorf("got %v after an ISR has changed", c.reads)
		}
	})
}

// Otherwise each answer of another broker would allow a further request to one that is cut off from ZooKeeper.
func TestBrokerThatHasNotAnsweredIsAvoided(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &Check{brokers: nodes[:2]}
		r := newRound()
		c.settle(r, leaveUnanswered(t, c, r, nodes[:2]...), time.Now().Add(answerWait), true, nil)
		if c.AllowsTopicConfigs(r, nodes[0]) || !c.AllowsTopicConfigs(r, nodes[1]) {
			t.Errorf("got %v", c.reads)
		}
		for i := range 20 {
			r.Started = time.Unix(0, int64(i))
			if n, _ := c.choose(t.Context(), r); n.ID != 1 {
				t.Fatalf("broker %d is chosen", n.ID)
			}
		}
		time.Sleep(suspectTime)
		c.choose(t.Context(), r)
		if !c.AllowsTopicConfigs(r, nodes[0]) {
			t.Error("the broker is avoided for ever")
		}
	})
}

func TestEnsembleReleasesOnlyRegisteredBrokers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Check
		r := newRound()
		leaveUnanswered(t, &c, r, nodes[:2]...)
		for _, isServed := range []bool{false, true} {
			c.ObserveEnsemble(r, isServed, func() []int32 { return []int32{1} })
		}
		if waiting := c.reads.Waiting; len(waiting) != 1 || waiting[0].Broker != 0 {
			t.Errorf("got %v", waiting)
		}
	})
}

func TestRequestWaitsForAnotherProcess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var other, c Check
		r := newRound()
		first, _ := other.reserve(t.Context(), r, nodes[0])
		other.reserve(t.Context(), r, nodes[1])
		time.AfterFunc(time.Second, func() { other.settle(r, first, time.Now(), true, nil) })
		if _, ok := c.reserve(t.Context(), r, nodes[2]); !ok || c.IsWaiting(r) {
			t.Errorf("got %v while ZooKeeper works", c.reads)
		}
	})
}
