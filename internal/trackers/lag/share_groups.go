package lag

import "github.com/evenkeel/evenkeel/internal/cluster"

// sharedHistory contains the progress of a share group. Its members process messages in any order,
// so the start offset may stay the same while they work. Therefore the position also advances by
// each decrease of the lag.
type sharedHistory struct {
	// These values are from the previous snapshot.
	start, position, lag, end int64
	// finished is an upper bound for how many messages after the start offset were finished when it was first seen.
	finished int64
	// isHeld is true if the start offset has stayed the same while more messages were finished. Otherwise the message
	// there may be finished too, because Kafka stores a new start offset only with the next acknowledgement.
	isHeld bool
	// lags contains the lag for each slot of partitionHistory.commits.
	lags [windowSlots]int64
}

// recordShared adds the start offset and lag of a share group and reports whether its position
// changed.
func (t *topicHistory) recordShared(log *cluster.Partition, slot int, startOffset cluster.Offset, lag int64) (changed bool) {
	id := log.ID
	p := &t.partitions[id]
	if !startOffset.Known() || lag < 0 {
		p.commits[slot] = -1
		return false
	}
	start := startOffset.Int()
	end := log.End.Int()
	if t.shared[id] == nil {
		t.shared = put(t.shared, id, &sharedHistory{start: start, position: start, lag: lag, finished: end - start - lag})
	}
	s := t.shared[id]
	position := max(start, s.position+max(s.lag-lag, 0))
	// The start offset only moves back if the offsets were reset.
	if start < s.start {
		position = start
	}
	changed = position != s.position
	s.observeHold(start, lag, end)
	s.start = start
	s.end = end
	s.position = position
	s.lag = lag
	p.commits[slot] = position
	s.lags[slot] = lag
	return changed
}

// observeHold updates isHeld. A poll reads the lag before the end of the log, so only the previous end shows how many
// messages are certainly finished.
func (s *sharedHistory) observeHold(start, lag, end int64) {
	if start != s.start || lag == 0 {
		s.finished = end - start - lag
		s.isHeld = false
		return
	}
	s.isHeld = s.isHeld || s.end-start-lag > s.finished
}

// holdsStart reports whether a share group is known not to have finished the message at its start offset.
func (t *topicHistory) holdsStart(id int32, start cluster.Offset) bool {
	if t == nil || t.shared[id] == nil {
		return false
	}
	return t.shared[id].isHeld && start == cluster.OffsetAt(t.shared[id].start)
}

// shareLag returns the lag of a share group, or -1 if it is unknown. Kafka may count messages that
// are already deleted.
func shareLag(g *cluster.GroupOffsets, p *cluster.Partition) int64 {
	lag, lagKnown := g.ShareLags[p.ID]
	size, sizeKnown := cluster.Lag(p.End, p.Start)
	if !lagKnown || !sizeKnown {
		return -1
	}
	return min(lag, size)
}
