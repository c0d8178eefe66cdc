package rebalance

import (
	"slices"
	"time"
)

// nextElection returns when the first partition can be elected, given the blocks of all elections. It returns zero if
// that is not only a matter of time.
func (e *evaluation) nextElection(d *Decision, ofAll []Block) time.Time {
	ready := e.firstReady
	if len(d.Candidates) > 0 {
		ready = e.now
	}
	end, hasEnd := lastEnd(ofAll)
	if ready.IsZero() || !hasEnd {
		return time.Time{}
	}
	next, err := e.p.NextWindow(latest(ready, end))
	if err != nil {
		return time.Time{}
	}
	return next
}

// noteReady notes when the blocks of a partition will have ended.
func (e *evaluation) noteReady(c Candidate, blocks []Block) {
	end, hasEnd := lastEnd(blocks)
	// An inconclusive trial may block the partition afterwards.
	if !hasEnd || e.s.History.Leadership[c.Preferred].IsInconclusive {
		return
	}
	if e.firstReady.IsZero() || end.Before(e.firstReady) {
		e.firstReady = end
	}
}

// lastEnd returns when the last of some blocks ends, unless one has no end.
func lastEnd(blocks []Block) (end time.Time, hasEnd bool) {
	for _, b := range blocks {
		if b.Until.IsZero() {
			return end, false
		}
		end = latest(end, b.Until)
	}
	return end, true
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
