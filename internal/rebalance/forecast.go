package rebalance

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// nextElection returns when the first partition can be elected, given the blocks of all elections. It returns zero if
// that is not only a matter of time.
func (e *evaluation) nextElection(d *Decision, ofAll []Block) time.Time {
	ready := e.firstReady
	switch {
	case slices.ContainsFunc(d.Candidates, e.isPredictable):
		ready = e.now
	// An unpredictable partition may be elected before or after all others.
	case len(d.Candidates) > 0, e.hasUnpredictable:
		return time.Time{}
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
	if !hasEnd {
		return
	}
	if !e.isPredictable(c) {
		e.hasUnpredictable = true
	}
	if e.firstReady.IsZero() || end.Before(e.firstReady) {
		e.firstReady = end
	}
}

// isPredictable reports whether a partition is elected soon after its blocks have ended. If replica.lag.time.max.ms is
// unknown, a trial of its broker lasts until the next replicated message, which may never come.
func (e *evaluation) isPredictable(c Candidate) bool {
	return e.s.History.Leadership[c.Preferred].Proof != cluster.OnTrial || cluster.IsLagTimeKnown(e.s, c.Preferred)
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
