package rebalance

import (
	"slices"
	"testing"
	"time"
)

func TestLastFailure(t *testing.T) {
	now := time.Now()
	// run returns a run with a result for each partition of a topic.
	run := func(age time.Duration, result Result, partitions ...PartitionResult) Run {
		r := Run{Ended: now.Add(-age), Result: result, Counts: map[PartitionResult]int{}}
		for id, result := range partitions {
			o := Outcome{Topic: "t", ID: int32(id), Result: result}
			if result == NotRestored {
				o.Error = "timeout"
			}
			r.Partitions = append(r.Partitions, o)
			r.Counts[result]++
		}
		return r
	}
	failed := run(time.Minute, Partial, Restored, NotRestored, NotRestored)
	large := failed
	large.Partitions = nil
	large.LeftOut = 3
	large.Reason = "stopping"
	for name, c := range map[string]struct {
		runs       []Run // newest first
		count      int   // 0 if there is no failure
		partitions []string
		reason     string
	}{
		"no run":                     {},
		"a success":                  {runs: []Run{run(0, Success, Restored, NotNeeded)}},
		"a replica is not available": {runs: []Run{run(0, Partial, Restored, NotAvailable)}},
		"no replica is available":    {runs: []Run{run(0, Failed, NotAvailable)}, count: 1, partitions: []string{"t-0"}},
		"a failure":                  {runs: []Run{failed}, count: 2, partitions: []string{"t-1", "t-2"}, reason: "timeout"},
		"a failure without details":  {runs: []Run{large}, count: 2, reason: "stopping"},
		"almost an hour ago": {
			runs:       []Run{run(failurePeriod-1, Failed, NotRestored)},
			count:      1,
			partitions: []string{"t-0"},
			reason:     "timeout",
		},
		"an hour ago":   {runs: []Run{run(failurePeriod, Failed, NotRestored)}},
		"in the future": {runs: []Run{run(-time.Minute, Failed, NotRestored)}},
		"then one partition restored": {
			runs:       []Run{run(0, Success, Restored, Restored), failed},
			count:      1,
			partitions: []string{"t-2"},
			reason:     "timeout",
		},
		"then all restored": {runs: []Run{run(0, Success, NotNeeded, NotNeeded, Restored), failed}},
		"then a dry run": {
			runs:       []Run{run(0, DryRun, Planned, Planned, Planned), failed},
			count:      2,
			partitions: []string{"t-1", "t-2"},
			reason:     "timeout",
		},
		"failed after a success": {
			runs:       []Run{failed, run(2*time.Minute, Success, Restored, Restored, Restored)},
			count:      2,
			partitions: []string{"t-1", "t-2"},
			reason:     "timeout",
		},
	} {
		f := NewJournal(c.runs, nil).LastFailure(now)
		if f == nil {
			if c.count > 0 {
				t.Errorf("%s: no failure", name)
			}
			continue
		}
		if f.Count != c.count || !slices.Equal(f.Partitions, c.partitions) || f.Reason != c.reason {
			t.Errorf("%s: %+v, want %+v", name, f, c)
		}
	}
}

func TestJournalIsBounded(t *testing.T) {
	var saved []Run
	j := NewJournal(nil, func(all []Run) { saved = all })
	for i := range detailedRuns + 5 {
		j.Add(Run{Ended: t0.Add(time.Duration(i) * time.Hour), Partitions: make([]Outcome, maxOutcomes+3)})
	}
	runs := j.Runs()
	if newest := runs[0]; len(newest.Partitions) != maxOutcomes || newest.LeftOut != 3 {
		t.Errorf("the newest has %d partitions, %d left out", len(newest.Partitions), newest.LeftOut)
	}
	if oldest := runs[len(runs)-1]; len(runs) != detailedRuns+5 || oldest.Partitions != nil || oldest.LeftOut != maxOutcomes+3 {
		t.Errorf("%d runs, the oldest with %d partitions, %d left out", len(runs), len(oldest.Partitions), oldest.LeftOut)
	}
	j.Add(Run{Ended: t0.Add(journalPeriod + 3*time.Hour + time.Minute)})
	if n := len(j.Runs()); n != detailedRuns+5+1-4 || len(saved) != n {
		t.Errorf("%d runs, %d saved, after ninety days", n, len(saved))
	}
	for range maxNotes + 10 {
		j.addNote(Note{})
	}
	if n := len(j.Notes()); n != maxNotes {
		t.Errorf("%d notes", n)
	}
}

func TestFailureEndsWhenLeadersAreBack(t *testing.T) {
	saved := []Run{{
		Ended: t0, Result: Failed, Counts: map[PartitionResult]int{NotRestored: 1},
		Partitions: []Outcome{{Topic: "t00", ID: 2, Result: NotRestored}},
	}}
	for i, c := range []struct {
		leader    int32
		isProblem bool
	}{{1, true}, {0, false}, {1, false}} {
		scene := newScene(3, 4)
		scene.topics[0].Partitions[2].Leader = c.leader
		j := NewJournal(saved, func(runs []Run) { saved = runs })
		j.markRepaired(scene.snapshot(poll))
		if got := j.LastFailure(t0.Add(poll)); (got != nil) != c.isProblem {
			t.Errorf("poll %d: got failure %+v", i, got)
		}
	}
}

func TestFailureOfRunInProgress(t *testing.T) {
	run := Run{
		Started: t0, Ended: t0, Counts: map[PartitionResult]int{NotRestored: 1},
		Partitions: []Outcome{{Topic: "t00", ID: 2, Result: NotRestored}},
	}
	j := NewJournal(nil, nil)
	j.saveProgress(run)
	for i, c := range []struct {
		leader    int32
		isProblem bool
	}{{1, true}, {0, false}} {
		scene := newScene(3, 4)
		scene.topics[0].Partitions[2].Leader = c.leader
		j.markRepaired(scene.snapshot(poll))
		if got := j.LastFailure(t0.Add(poll)); (got != nil) != c.isProblem {
			t.Errorf("poll %d: got failure %+v", i, got)
		}
	}
}
