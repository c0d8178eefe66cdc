package activity

import (
	"maps"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Counters updates the history of one cluster. It is not safe for concurrent use.
type Counters struct {
	// Excluded reports whether somebody has excluded a preferred leader from elections. It may be nil.
	Excluded func(topic string, preferred int32) bool
	// SlowQueue is the number of waiting requests above which a ZooKeeper server is slow.
	SlowQueue float64
	// SlowResponse is by how much a slow response exceeds the broker's fastest.
	SlowResponse time.Duration
	// Interval is the poll interval.
	Interval time.Duration

	// before is the activity of the last snapshot. It must not be changed.
	before      cluster.Activity
	modes       map[string]cluster.ServerMode           // last serving mode of each server
	controller  cluster.Controller                      // last known active controller
	ends        *cluster.TopicMetadata                  // last metadata that was read
	rated       *cluster.TopicMetadata                  // the last one with new write rates
	ratedAt     time.Time                               // when it was read
	regressions map[cluster.PartitionName]endRegression // possible truncations
	// ratedRegressions are the possible truncations at the time of rated.
	ratedRegressions map[cluster.PartitionName]endRegression
	window           rateWindow
	// restoredEnds are from the state file, and have not been compared yet.
	restoredEnds []SavedEnd
	watermarks   Watermarks
	// uncleanEpochs contains the epoch in which each recent unclean election was counted.
	uncleanEpochs map[cluster.PartitionName]topicEpoch
	// notLeading contains the leaders that deny leading their partitions.
	notLeading map[cluster.Replica]notLeading
	// electableSince is nil until a poll has read the leaders.
	electableSince map[cluster.PartitionName]time.Time
	// reordered contains when each partition got another preferred leader, until reorderTime has passed.
	reordered map[cluster.PartitionName]time.Time
}

// NewCounters returns counters without history.
func NewCounters() *Counters {
	return &Counters{
		modes:         map[string]cluster.ServerMode{},
		regressions:   map[cluster.PartitionName]endRegression{},
		uncleanEpochs: map[cluster.PartitionName]topicEpoch{},
	}
}

// Restore restores the history of an earlier process before the first Observe. After a long time
// without polls, or if a clock was wrong, only the last copies and the digests are valid.
func (c *Counters) Restore(saved cluster.SavedHistory, now time.Time) {
	if age := now.Sub(saved.At); age < 0 || age > cluster.MaxSavedAge {
		saved = cluster.SavedHistory{LastCopies: saved.LastCopies, Digests: saved.Digests}
	}
	c.before.SavedActivity = saved.SavedActivity
	c.electableSince = nil
}

// Observe returns the activity up to a snapshot. It also adds the write rates to its partitions.
func (c *Counters) Observe(next *cluster.Snapshot, changes Changes) cluster.Activity {
	h := &cluster.Activity{}
	c.observePoll(h, &next.Observed)
	c.observeModes(h, next.Ensemble)
	c.observeController(h, &next.Observed)
	c.observeImbalance(h, next)
	c.observeRates(&next.Observed)
	h.Elections = c.before.Elections + changes.Elections
	h.Takeovers = followTakeovers(c.before.Takeovers, &next.Observed, changes)
	c.observeLosses(h, next, changes.Losses)
	c.observeResponses(h, &next.Observed)
	h.BadSpells = followBadSpells(c.before.BadSpells, next, h.ResponsesByBuiltInThreshold())
	c.observeLeaderReplies(h, next)
	h.Terms = followTerms(c.before.Terms, next)
	h.SlowSince = followQueues(c.before.SlowSince, &next.Observed, c.SlowQueue)
	h.Fsyncs = followStreaks(c.before.Fsyncs, &next.Observed, sampleFsyncs)
	h.Rejections = followStreaks(c.before.Rejections, &next.Observed, sampleRejections)
	h.Znodes = followZnodes(c.before.Znodes, &next.Observed)
	h.Digests = followDigests(c.before.Digests, &next.Observed)
	c.before = *h
	return *h
}

// followTakeovers returns when each broker of a snapshot last took over a partition.
func followTakeovers(before map[int32]time.Time, next *cluster.Observed, changes Changes) map[int32]time.Time {
	all := map[int32]time.Time{}
	for i := range next.Brokers {
		id := next.Brokers[i].ID
		if changes.NewLeaders[id] > 0 {
			all[id] = next.Finished
		} else if at, isKnown := before[id]; isKnown {
			all[id] = at
		}
	}
	return all
}

func (c *Counters) observePoll(h *cluster.Activity, next *cluster.Observed) {
	// Round drops the monotonic clock.
	h.At = next.Finished.Round(0)
	if h.At.Before(c.before.At) {
		h.At = c.before.At
	}
	h.Polls = map[cluster.Trigger]int{}
	for _, trigger := range cluster.Triggers {
		h.Polls[trigger] = c.before.Polls[trigger]
	}
	h.Polls[next.Trigger]++
	h.Faults = cloneCounts(c.before.Faults)
	for source, o := range next.Outcomes {
		for _, f := range o.Faults {
			h.Faults[cluster.FaultKey{Source: source, Reason: f.Reason}]++
		}
	}
}

// observeModes counts changes between serving modes. A server that was down and
// returns in the same mode does not count.
func (c *Counters) observeModes(h *cluster.Activity, e *cluster.Ensemble) {
	h.ModeChanges = cloneCounts(c.before.ModeChanges)
	if e == nil {
		return
	}
	for i := range e.Servers {
		s := &e.Servers[i]
		h.ModeChanges[s.Name] += 0 // creates the counter
		if s.Mode == cluster.ModeShared {
			delete(c.modes, s.Name) // the modes of different servers
			continue
		}
		if !s.Mode.Serving() {
			continue
		}
		if last, ok := c.modes[s.Name]; ok && last != s.Mode {
			h.ModeChanges[s.Name]++
		}
		c.modes[s.Name] = s.Mode
	}
}

// observeController counts changes of the controller. A broker that is elected again counts as well.
func (c *Counters) observeController(h *cluster.Activity, next *cluster.Observed) {
	h.ControllerChanges = c.before.ControllerChanges
	active := activeController(next)
	if !active.Exists || !active.Named {
		return
	}
	if c.controller.Exists && isAnotherTerm(c.controller, active) {
		h.ControllerChanges++
	}
	c.controller = active
}

// isAnotherTerm reports whether a controller was elected in between. Not every source reports terms.
func isAnotherTerm(before, after cluster.Controller) bool {
	if before.Election == 0 || after.Election == 0 {
		after.Election = before.Election
	}
	return before != after
}

// cloneCounts never returns nil.
func cloneCounts[K comparable](counts map[K]int) map[K]int {
	if counts == nil {
		return map[K]int{}
	}
	return maps.Clone(counts)
}
