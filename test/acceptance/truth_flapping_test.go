//go:build cluster && verify

package acceptance

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"golang.org/x/sync/errgroup"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// stallEpisode holds back followers until their leader has dropped them from an ISR.
type stallEpisode struct {
	followers []int32
	// pause is the healthy time before the episode.
	pause time.Duration
	// hold is how long the followers are still held back after the shrink.
	hold time.Duration
}

// testFlapping makes broker 1 a bad leader and broker 3 a bad follower. Brokers 0 and 2 stall often, but only twice
// each by their own fault. They take turns at that, so that blaming the last culprit again gives wrong counts.
func (c *truthCluster) testFlapping() {
	t := c.t
	replicas := [][]int32{{0, 3, 2}, {1, 0, 2}, {2, 1, 3}, {3, 2, 0}}
	heldByLeader := [][][]int32{
		slices.Repeat([][]int32{{3}}, 5),
		slices.Repeat([][]int32{{0, 2}}, 5),
		slices.Repeat([][]int32{{3}}, 5),
		{{0}, {2}, {0}, {2}},
	}
	must(t, c.CreateTopic(t.Context(), "idle", replicas))
	for leader, brokers := range replicas {
		must(t, c.CreateTopic(t.Context(), topicLedBy(leader), [][]int32{brokers, brokers}))
		c.keepWriting(topicLedBy(leader))
	}
	c.startInstances()

	stalls := make([]int, len(replicas))
	leaders, ctx := errgroup.WithContext(t.Context())
	for leader, held := range heldByLeader {
		var episodes []stallEpisode
		for _, followers := range held {
			episodes = append(episodes, stallEpisode{
				followers: followers,
				pause:     2*time.Second + c.randomDuration(3*time.Second),
				hold:      c.randomDuration(8 * time.Second),
			})
			for _, id := range followers {
				stalls[id]++
			}
		}
		leaders.Go(func() error { return c.playStalls(ctx, leader, episodes) })
	}
	must(t, leaders.Wait())
	c.awaitPolls()

	c.compareCounts("kafka_replication_stalls_total", stalls, true)
	c.compareCounts("kafka_isr_shrinks_total", c.loggedShrinks(), c.hasZooKeeper())
	for _, in := range c.instances {
		in.awaitAlert("KafkaISRFlapping", "1", "from broker 1 to brokers 0, 2")
		in.awaitAlert("KafkaISRFlapping", "3", "from broker [02] to broker 3")
		if blamed := in.firing("KafkaISRFlapping"); len(blamed) != 2 {
			t.Errorf("%s instance: want only brokers 1 and 3 to be flapping, got %q", in.name, blamed)
		}
		in.expectNever("KafkaUncleanElection")
	}
}

func topicLedBy(leader int) string { return fmt.Sprint("led-by-", leader) }

// keepWriting produces with acks=1 until the test ends. A single producer with acks=all would block in a stall. If the
// follower had already received its last message, no offset would show who holds back the high watermark.
func (c *truthCluster) keepWriting(topic string) {
	conf := sarama.NewConfig()
	conf.Producer.RequiredAcks = sarama.WaitForLocal
	conf.Producer.Partitioner = sarama.NewRoundRobinPartitioner
	conf.Producer.Return.Successes = true
	producer, err := sarama.NewSyncProducer(c.Bootstrap(), conf)
	must(c.t, err)
	var writer sync.WaitGroup
	c.t.Cleanup(writer.Wait)
	writer.Go(func() {
		defer producer.Close()
		for c.t.Context().Err() == nil {
			if _, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder("message")}); err != nil {
				c.t.Logf("produce to %s: %v", topic, err)
			}
			time.Sleep(250 * time.Millisecond)
		}
	})
}

// playStalls returns nil only if the cluster has recorded a shrink and a recovery for every episode.
func (c *truthCluster) playStalls(ctx context.Context, leader int, episodes []stallEpisode) error {
	for _, e := range episodes {
		time.Sleep(e.pause)
		began := time.Now()
		c.Proxy(leader).HoldFollowers(e.followers...)
		hasShrunk := func(p testbed.Partition) bool {
			return !slices.ContainsFunc(p.ISR, func(id int32) bool { return slices.Contains(e.followers, id) })
		}
		err := c.WaitForTopic(ctx, topicLedBy(leader), func(all []testbed.Partition) bool { return slices.ContainsFunc(all, hasShrunk) })
		if err != nil {
			return err
		}
		dropped := time.Now()
		time.Sleep(e.hold)
		c.Proxy(leader).Restore()
		if err := c.WaitForTopic(ctx, topicLedBy(leader), haveFullISRs); err != nil {
			return err
		}
		c.t.Logf("%s: leader %d dropped %v after %.0f s, for %.1f s",
			dropped.Format(time.TimeOnly), leader, e.followers, dropped.Sub(began).Seconds(), time.Since(dropped).Seconds())
	}
	return nil
}

var shrinkLine = regexp.MustCompile(`Shrinking ISR from ([\d,]+) to ([\d,]+)`)

// loggedShrinks returns how often the leaders have dropped each broker from an ISR, indexed by broker ID.
// The IsrShrinksPerSec MBean does not name the follower, and misses shrinks with KRaft.
func (c *truthCluster) loggedShrinks() []int {
	shrinks := make([]int, len(c.Brokers()))
	for _, leader := range c.Brokers() {
		log, err := os.ReadFile(leader.LogFile())
		must(c.t, err)
		for _, match := range shrinkLine.FindAllStringSubmatch(string(log), -1) {
			before := strings.Split(match[1], ",")
			after := strings.Split(match[2], ",")
			for id := range shrinks {
				if slices.Contains(before, strconv.Itoa(id)) && !slices.Contains(after, strconv.Itoa(id)) {
					shrinks[id]++
				}
			}
		}
	}
	return shrinks
}

// compareCounts demands 95 % of the events from an exact counter, after subtracting those that it invented. Any other
// counter must be a lower bound.
func (c *truthCluster) compareCounts(counter string, happened []int, isExact bool) {
	for _, in := range c.instances {
		counted := in.perBroker(counter)
		var total, found, invented int
		for id, n := range happened {
			total += n
			found += min(counted[id], n)
			invented += max(counted[id]-n, 0)
		}
		isRight := invented == 0
		if isExact {
			isRight = 100*(found-invented) >= 95*total
		}
		c.t.Logf("%s instance: %s has %d of %d, and %d invented: %v of %v", in.name, counter, found, total, invented, counted, happened)
		if !isRight || total == 0 {
			c.t.Errorf("%s instance: %s is too far from what happened", in.name, counter)
		}
	}
}
