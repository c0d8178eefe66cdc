//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"
)

const lossPartitions = 3

// testLosses cuts the power of broker 1, which leads four topics. "tail" loses the end of its only replica, and
// "unclean" gets a leader that is out of sync. "intact" and "clean" are their counterparts that lose nothing.
func (c *truthCluster) testLosses() {
	t := c.t
	ctx := t.Context()
	kept := 10 + c.random.IntN(40)
	lost := 2 + c.random.IntN(40)
	var topics []string
	for topic, replicas := range map[string][]int32{"tail": {1}, "intact": {1}, "unclean": {1, 0}, "clean": {1, 2}} {
		config := map[string]string{"unclean.leader.election.enable": strconv.FormatBool(len(replicas) > 1)}
		must(t, c.CreateTopicWith(ctx, topic, slices.Repeat([][]int32{replicas}, lossPartitions), config))
		topics = append(topics, topic)
	}
	c.produceToAll(topics, kept)
	dropTail := c.markSegments(1, "tail")
	c.Proxy(1).HoldFollowers(0)
	c.startInstances()
	restarted := c.startInstance("restarted", "{}")
	// These writes return once broker 0 has left the ISRs.
	c.produceToAll(topics, lost)
	c.awaitPolls()
	restarted.stop()

	time.Sleep(c.randomDuration(defaultPollInterval / 3))
	must(t, c.Broker(1).Kill())
	c.Proxy(1).Reset()
	c.Proxy(1).Restore()
	dropTail()
	// The producers retry, so they write past the old ends as soon as there is a leader.
	for _, topic := range topics {
		c.startProducer(topic, 100)
	}
	must(t, c.Broker(1).ExpireSession(ctx))
	must(t, c.Broker(1).Start(ctx))
	c.produceToAll(topics, lost)
	restarted.restart()
	c.awaitPolls()
	c.restoreLeaders("clean", "unclean")
	c.awaitPolls()

	c.compareLosses("tail", kept, lost)
	c.compareLosses("unclean", kept, lost)
	for _, in := range c.instances {
		in.expect(truncations("intact", 0), truncations("clean", 0), fmt.Sprint("kafka_unclean_leader_elections_total ", lossPartitions))
		// The alert keeps its text if only numbers change, so it may not include the later losses.
		reported, err := strconv.Atoi(in.awaitAlert("KafkaUncleanElection", "", `(?i)at least (\d+) messages`)[1])
		must(t, err)
		if total := 2 * lossPartitions * lost; reported < lost || reported > total {
			t.Errorf("%s instance: the alert reports %d lost messages, want %d to %d", in.name, reported, lost, total)
		}
	}
}

func truncations(topic string, n int) string {
	return fmt.Sprintf("kafka_log_truncations_total{topic=%q} %d", topic, n)
}

// produceToAll writes n messages to all partitions of the topics at once.
func (c *truthCluster) produceToAll(topics []string, n int) {
	var writes errgroup.Group
	for _, topic := range topics {
		for partition := range int32(lossPartitions) {
			writes.Go(func() error { return c.Produce(c.t.Context(), topic, partition, n) })
		}
	}
	must(c.t, writes.Wait())
}

func (c *truthCluster) partitionFile(broker int, topic string, partition int, name string) string {
	return filepath.Join(c.Broker(broker).LogDirs()[0], fmt.Sprint(topic, "-", partition), name)
}

// markSegments returns a function that removes all later writes to a topic, as if they had never left the page cache.
func (c *truthCluster) markSegments(broker int, topic string) (dropTail func()) {
	sizes := map[string]int64{}
	for partition := range lossPartitions {
		segment := c.partitionFile(broker, topic, partition, "00000000000000000000.log")
		info, err := os.Stat(segment)
		must(c.t, err)
		sizes[segment] = info.Size()
	}
	return func() {
		for segment, size := range sizes {
			must(c.t, os.Truncate(segment, size))
		}
	}
}

// compareLosses checks that broker 1 has recorded the loss in each partition of a topic, and that every instance has
// counted and logged it once.
func (c *truthCluster) compareLosses(topic string, kept, lost int) {
	t := c.t
	for partition := range lossPartitions {
		epochs, err := os.ReadFile(c.partitionFile(1, topic, partition, "leader-epoch-checkpoint"))
		must(t, err)
		if !strings.Contains(string(epochs), fmt.Sprintf(" %d\n", kept)) {
			t.Fatalf("no leader epoch of %s-%d starts at offset %d:\n%s", topic, partition, kept, epochs)
		}
	}
	// If the metadata shows an unclean election first, the offsets follow in a line about the truncation.
	const message = `msg="(Log truncated|Unclean leader election)"`
	line := regexp.MustCompile(fmt.Sprintf(`%s .* topic=%s .* offset_before=%d offset_after=%d messages=%d\b`, message, topic, kept+lost, kept, lost))
	for _, in := range c.instances {
		in.expect(truncations(topic, lossPartitions))
		logged := len(line.FindAllString(in.log.String(), -1))
		t.Logf("%s instance: logged %d of %d losses of %d messages in %s", in.name, logged, lossPartitions, lost, topic)
		if logged != lossPartitions {
			t.Errorf("%s instance: want %d log lines that match %s", in.name, lossPartitions, line)
		}
	}
}
