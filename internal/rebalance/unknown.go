package rebalance

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/timeouts"
)

// resolvePeriod is how long the cluster shows what a run did. Later, others may have changed the same partitions.
const resolvePeriod = time.Hour

// withIntent returns a run as it is to be reported if nothing more is learned about some requests.
func withIntent(run Run, changes []Change, elections []Candidate) Run {
	run.MaybeReordered = slices.Concat(run.MaybeReordered, changes)
	run.Partitions = slices.Clone(run.Partitions)
	run.Counts = maps.Clone(run.Counts)
	for _, c := range elections {
		run.Partitions = append(run.Partitions, Outcome{Partition: c.Partition, Before: c.leader(), Result: Unverified})
		run.Counts[Unverified]++
	}
	run.end()
	return run
}

// LostRun returns a run that may have carried out any part of a plan.
func LostRun(run Run, d Decision) Run {
	var changes []Change
	if d.Reordering != nil {
		changes = d.Reordering.Changes
	}
	run.Mode = ModeManual
	run.Counts = map[PartitionResult]int{}
	return withIntent(run, changes, d.Plan())
}

// FindRun returns the run with an ID, or nil if the journal has none. It first polls until its outcome is known, for
// up to a minute.
func FindRun(ctx context.Context, r *Runner, id string) *Run {
	ctx, cancel := context.WithTimeout(ctx, unreadableTimeout)
	defer cancel()
	for pause := time.Duration(0); ; pause = verifyTimeout / 5 {
		runs := r.Journal.Runs()
		i := slices.IndexFunc(runs, func(run Run) bool { return run.ID == id })
		if i < 0 {
			return nil
		}
		if runs[i].Result != Unknown || !timeouts.Sleep(ctx, pause) {
			return &runs[i]
		}
		if s, err := r.opts.Poll(ctx); err == nil {
			r.resolveRuns(s)
		}
	}
}

// resolveRuns replaces what is unknown about recent runs by what a snapshot shows.
func (r *Runner) resolveRuns(s *cluster.Snapshot) {
	if s == nil || unreadable(s) != "" {
		return
	}
	var events []Event
	hasChanged := false
	j := r.Journal
	j.mu.Lock()
	for i, run := range j.runs {
		age := s.Started.Sub(run.Ended)
		if run.Result != Unknown || age < 0 || age >= resolvePeriod {
			continue
		}
		if resolved, found, ok := resolve(run, s, age >= verifyTimeout); ok {
			j.runs[i] = resolved
			events = append(events, found...)
			hasChanged = true
		}
	}
	j.mu.Unlock()
	if hasChanged && j.save != nil {
		j.save(j.Runs())
	}
	r.record(events)
}

// resolve returns a run without unknown outcomes, and the events that it adds. Unless it is late, it fails if a
// request has had no effect yet.
func resolve(run Run, s *cluster.Snapshot, isLate bool) (resolved Run, events []Event, ok bool) {
	metadata, _ := s.Metadata.Get()
	isComplete := true
	reordered := 0
	for _, c := range run.MaybeReordered {
		p := metadata.Topic(c.Topic).Partition(c.ID)
		if p == nil {
			// The topic may only be hidden.
			return run, nil, false
		}
		if c.isDone(p) {
			reordered++
		} else {
			isComplete = false
		}
	}
	var restored []Candidate
	var outcomes []Outcome
	run.Counts = maps.Clone(run.Counts)
	for _, o := range run.Partitions {
		if o.Result != Unverified {
			outcomes = append(outcomes, o)
			continue
		}
		p := metadata.Topic(o.Topic).Partition(o.ID)
		if p == nil {
			return run, nil, false
		}
		o.After = leaderOf(metadata, o.Partition)
		preferred, _ := p.Preferred()
		hasMoved := o.Before == nil || *o.Before != preferred
		switch {
		case hasMoved && p.Leader == preferred:
			o.Result = Restored
			o.Error = ""
			restored = append(restored, Candidate{Partition: o.Partition, Preferred: preferred})
		case o.Error == "":
			// Only the intent was recorded, so the request may never have been sent.
			isComplete = false
			continue
		default:
			isComplete = false
			o.Result = NotRestored
			o.Error = "the preferred leader has not taken over"
		}
		run.Counts[o.Result]++
		outcomes = append(outcomes, o)
	}
	delete(run.Counts, Unverified)
	run.Partitions = outcomes
	run.Reordered += reordered
	run.MaybeReordered = nil
	run.Result = runResult(&run)
	return run, changeEvents(run.Ended, run.Mode, reordered, restored), isComplete || isLate
}
