package replication

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// firstReadings is how long it takes to read the sizes of all brokers again. Leaders and followers are read in turn, so
// even a constant gap seems to shrink once within this time.
const firstReadings = cluster.StuckPeriod / 2

// copyRatePeriod is the least time over which the rate of a long copy is averaged. The average since its start would take
// hours to show that a copy has slowed down, or that a throttle was raised.
const copyRatePeriod = 15 * time.Minute

// laggingSizes sums up the out-of-sync replicas that a broker can copy.
type laggingSizes struct {
	replicas    int
	bytes       int64
	gap         int64
	topics      map[string]cluster.TopicCopy
	isUnknown   bool
	isThrottled bool
}

// followCatchUps follows the gap between each out-of-sync broker and its leaders.
func followCatchUps(before map[int32]cluster.CatchUp, next *cluster.Snapshot) map[int32]cluster.CatchUp {
	if !cluster.KnowsISRs(next) {
		return before
	}
	now := next.Finished
	all := map[int32]cluster.CatchUp{}
	for id, sizes := range measureLagging(next) {
		c, found := before[id]
		// The clock may have been wrong.
		if !found || c.Since.After(now) || c.Progressed.After(now) {
			c = cluster.CatchUp{Since: now}
		}
		c.LastInSync = cmp.Or(c.LastInSync, c.Since)
		cannotCopy := sizes.replicas == 0
		if cannotCopy || c.CannotCopy {
			c = cluster.CatchUp{LastInSync: c.LastInSync, CannotCopy: cannotCopy, Since: now}
		}
		if sizes.isThrottled {
			c.Throttled = now
		}
		if !cannotCopy && !sizes.isUnknown {
			advanceCatchUp(&c, sizes, now)
			advanceTopics(&c, sizes.topics, now)
		}
		all[id] = c
	}
	return all
}

// measureLagging returns all brokers with out-of-sync replicas, including those that cannot copy any.
func measureLagging(s *cluster.Snapshot) map[int32]*laggingSizes {
	all := map[int32]*laggingSizes{}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting || p.State != cluster.StateRecorded {
			continue
		}
		for _, id := range p.MissingReplicas() {
			if all[id] == nil {
				all[id] = &laggingSizes{topics: map[string]cluster.TopicCopy{}}
			}
			if s.Summary.LaggingLinks[cluster.Link{Leader: p.Leader, Follower: id}] > 0 {
				all[id].add(&s.Observed, t, p, id)
			}
		}
	}
	return all
}

func (l *laggingSizes) add(s *cluster.Observed, t *cluster.Topic, p *cluster.Partition, broker int32) {
	copied, left, isKnown := MeasureCopy(s, cluster.NameOf(t, p), p.Leader, []int32{broker})
	// Sizes are read at different times, and can show a gap where the offsets show none.
	if isComplete(s, t, p, broker) {
		left = 0
	}
	l.replicas++
	l.bytes += copied
	l.gap += left
	l.isUnknown = l.isUnknown || !isKnown || hasStaleSizes(s, broker) || hasStaleSizes(s, p.Leader)
	_, isThrottled := s.ThrottleOfCopy(t, p, broker)
	l.isThrottled = l.isThrottled || isThrottled

	end := s.Replication.LogEnds[cluster.ReplicaOf(t, p, broker)]
	topic := l.topics[t.Name]
	topic.Topic = t.Name
	topic.Replicas++
	topic.Bytes += copied
	topic.LogEnds += end.Int()
	topic.HasUnknownEnd = topic.HasUnknownEnd || !end.Known()
	l.topics[t.Name] = topic
}

func advanceCatchUp(c *cluster.CatchUp, sizes *laggingSizes, now time.Time) {
	isNew := now.Sub(c.Measured) < firstReadings
	// Retention shrinks the logs of the leaders, also while nothing is copied.
	hasCopied := sizes.bytes > c.Bytes || sizes.replicas < c.Replicas
	switch {
	case c.Measured.IsZero(), isFirstGapStale(c, sizes, now):
		c.Measured = now
		c.FirstGap = sizes.gap
		c.Gap = sizes.gap
	case sizes.gap < c.Gap && hasCopied && !isNew:
		c.Progressed = now
		if now.Sub(cmp.Or(c.NextRateFrom.At, c.Measured)) >= copyRatePeriod {
			c.RateFrom = c.NextRateFrom
			c.NextRateFrom = cluster.GapSample{At: now, Gap: sizes.gap}
		}
	}
	c.Gap = min(c.Gap, sizes.gap)
	c.Replicas = sizes.replicas
	c.Bytes = sizes.bytes
}

// isFirstGapStale reports whether the gap was first measured too small, so that a good copy would show no progress.
func isFirstGapStale(c *cluster.CatchUp, sizes *laggingSizes, now time.Time) bool {
	if !c.Progressed.IsZero() || sizes.gap <= c.Gap {
		return false
	}
	// The leaders may have grown since they were read, and the follower's sizes may be those of its old disk.
	return now.Sub(c.Since) < cluster.StuckPeriod || sizes.bytes < c.Bytes
}

// advanceTopics notes when each topic last advanced. It takes ownership of topics.
func advanceTopics(c *cluster.CatchUp, topics map[string]cluster.TopicCopy, now time.Time) {
	before := c.Topics
	if before == nil {
		before = map[string]cluster.TopicCopy{c.Slowest.Topic: c.Slowest}
	}
	c.Topics = topics
	c.Slowest = cluster.TopicCopy{}
	for name, topic := range topics {
		topic.Advanced = now
		if old, found := before[name]; found && !hasTopicAdvanced(old, topic) {
			topic.Advanced = old.Advanced
		}
		topics[name] = topic
		order := cmp.Or(topic.Advanced.Compare(c.Slowest.Advanced), cmp.Compare(name, c.Slowest.Topic))
		if c.Slowest.Topic == "" || order < 0 {
			c.Slowest = topic
		}
	}
}

func hasTopicAdvanced(old, cur cluster.TopicCopy) bool {
	if cur.Bytes > old.Bytes || cur.Replicas < old.Replicas {
		return true
	}
	// Compaction and retention can shrink a replica as fast as it is copied.
	return !old.HasUnknownEnd && !cur.HasUnknownEnd && cur.LogEnds > old.LogEnds
}

// hasStaleSizes reports whether the log directories of a broker cannot be read. It keeps its last sizes for some minutes.
func hasStaleSizes(s *cluster.Observed, broker int32) bool {
	isAtBroker := func(f cluster.Fault) bool { return f.Target == cluster.BrokerTarget(broker) }
	return slices.ContainsFunc(s.Outcomes[cluster.SourceLogDirs].Faults, isAtBroker)
}

// MeasureCopy returns the size of some followers, and how much smaller they are than their leader.
func MeasureCopy(s *cluster.Observed, name cluster.PartitionName, leader int32, followers []int32) (copied, left int64, known bool) {
	whole, known := s.Broker(leader).ReplicaSize(name)
	for _, id := range followers {
		size, isKnown := s.Broker(id).ReplicaSize(name)
		known = known && isKnown
		copied += size
		left += max(whole-size, 0)
	}
	return copied, left, known
}
