package tracking

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// firstReadings is how long it takes to read the sizes of all brokers again. Leaders and followers are read in turn, so
// even a constant gap seems to shrink once within this time.
const firstReadings = cluster.StuckPeriod / 2

// laggingSizes sums up the out-of-sync replicas of a broker.
type laggingSizes struct {
	replicas  int
	bytes     int64
	gap       int64
	isUnknown bool
}

// observeCatchUps follows the gap between each lagging broker and its leaders.
func observeCatchUps(h *cluster.History, next *cluster.Snapshot) {
	if next.Summary == nil || !next.Summary.StatesKnown || !next.Summary.RegistryKnown {
		return
	}
	before := h.CatchUps
	h.CatchUps = map[int32]cluster.CatchUp{}
	for id, sizes := range measureLagging(next) {
		c, found := before[id]
		// The clock may have been wrong.
		if !found || c.Since.After(next.Finished) || c.Progressed.After(next.Finished) {
			c = cluster.CatchUp{Since: next.Finished}
		}
		if !sizes.isUnknown {
			advanceCatchUp(&c, sizes, next.Finished)
		}
		h.CatchUps[id] = c
	}
}

func measureLagging(s *cluster.Snapshot) map[int32]laggingSizes {
	if len(s.Summary.LaggingLinks) == 0 {
		return nil
	}
	all := map[int32]laggingSizes{}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		for _, id := range p.MissingReplicas() {
			if t.Deleting || s.Summary.LaggingLinks[cluster.Link{Leader: p.Leader, Follower: id}] == 0 {
				continue
			}
			copied, left, isKnown := measureCopy(s, cluster.NameOf(t, p), p.Leader, []int32{id})
			// Sizes are read at different times, and can show a gap where the offsets show none.
			if isComplete(s, t, p, id) {
				left = 0
			}
			sum := all[id]
			sum.replicas++
			sum.bytes += copied
			sum.gap += left
			sum.isUnknown = sum.isUnknown || !isKnown || hasStaleSizes(s, id) || hasStaleSizes(s, p.Leader)
			all[id] = sum
		}
	}
	return all
}

func advanceCatchUp(c *cluster.CatchUp, sizes laggingSizes, now time.Time) {
	isNew := now.Sub(c.Measured) < firstReadings
	// After a quick restart, the first sizes may be those of the old disk.
	wasEmptied := isNew && sizes.bytes < c.Bytes/2 && sizes.gap > c.Gap
	// Retention shrinks the logs of the leaders, also while nothing is copied.
	hasCopied := sizes.bytes > c.Bytes || sizes.replicas < c.Replicas
	switch {
	case c.Measured.IsZero(), wasEmptied:
		c.Measured = now
		c.FirstGap = sizes.gap
		c.Gap = sizes.gap
	case sizes.gap < c.Gap && hasCopied && !isNew:
		c.Progressed = now
	}
	c.Gap = min(c.Gap, sizes.gap)
	c.Replicas = sizes.replicas
	c.Bytes = sizes.bytes
}

// hasStaleSizes reports whether the log directories of a broker cannot be read. It keeps its last sizes for some minutes.
func hasStaleSizes(s *cluster.Snapshot, broker int32) bool {
	isAtBroker := func(f cluster.Fault) bool { return f.Target == cluster.BrokerTarget(broker) }
	return slices.ContainsFunc(s.Outcomes[cluster.SourceLogDirs].Faults, isAtBroker)
}
