package activity

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// minRateInterval is the minimum time over which rates are computed.
const minRateInterval = 5 * time.Second

// maxRateGap is how long end offsets are kept for the next rate while no new ones can be read. They keep all partitions
// of their poll in memory.
const maxRateGap = 5 * time.Minute

// observeRates sets how much is written to the partitions, from the end offsets of two polls. A poll soon
// after another one, as after an event, has the same rates.
func (c *Counters) observeRates(next *cluster.Snapshot) {
	metadata, ok := next.Metadata.Get()
	if !ok {
		return
	}
	isRead := next.Outcomes[cluster.SourceOffsets].Err == nil
	// The rest of a poll takes a varying time.
	readAt := cmp.Or(next.Outcomes[cluster.SourceOffsets].Finished, next.Finished)
	elapsed := readAt.Sub(c.ratedAt)
	if !isRead && elapsed > maxRateGap {
		c.rated = nil
	}
	if !isRead || elapsed >= 0 && elapsed < minRateInterval {
		cluster.ForEachCommonPartition(c.ends, metadata, func(_ *cluster.Topic, old, cur *cluster.Partition) {
			cur.WriteRate = old.WriteRate
			cur.WriteRateKnown = old.WriteRateKnown && isRead
		})
		return
	}
	cluster.ForEachCommonPartition(c.rated, metadata, func(t *cluster.Topic, old, cur *cluster.Partition) {
		// A new leader may briefly report an older end offset. Its return to the true one would look like a spike.
		regression, wasBehind := c.ratedRegressions[cluster.PartitionName{Topic: t.Name, Partition: cur.ID}]
		if wasBehind && cur.End.Known() && !cur.End.Before(regression.Before) {
			return
		}
		messages, known := cluster.Lag(cur.End, old.End)
		isOffline := cur.State == cluster.StateAbsent || cur.State == cluster.StateRecorded && cur.Leader == cluster.NoLeader
		cur.WriteRate = float64(messages) / elapsed.Seconds()
		cur.WriteRateKnown = known || isOffline // nobody can write to it
	})
	c.rated = metadata
	c.ratedAt = readAt
}
