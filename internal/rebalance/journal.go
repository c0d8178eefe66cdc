package rebalance

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// Result is the result of a run. It is the value of the label result of
// evenkeel_rebalance_runs_total.
type Result string

// The results of a run.
const (
	// Success means that all elected leaders were verified.
	Success Result = "success"
	// Partial means that the run has changed something, but less than planned.
	Partial Result = "partial"
	// Failed means that the run has changed nothing.
	Failed Result = "failed"
	// Unknown means that the cluster could not be read after a request.
	Unknown Result = "unknown"
	// DryRun means that the run was only recorded.
	DryRun Result = "dry_run"
)

// Results lists all results.
var Results = []Result{Success, Partial, Failed, Unknown, DryRun}

// PartitionResult is the result of one partition. It is the value of the label result of
// evenkeel_rebalance_partitions_total.
type PartitionResult string

// The results of a partition.
const (
	Restored     PartitionResult = "restored"      // the preferred leader leads again
	NotNeeded    PartitionResult = "not_needed"    // it already did, or the topic was deleted before the request
	NotAvailable PartitionResult = "not_available" // the controller reports that it cannot lead
	NotRestored  PartitionResult = "failed"
	Unverified   PartitionResult = "unknown" // the leader has not been read since the request
	Planned      PartitionResult = "planned" // in a dry run
)

// PartitionResults lists the results that are counted.
var PartitionResults = []PartitionResult{Restored, NotNeeded, NotAvailable, NotRestored}

// ModeManual is the mode of a manual run.
const ModeManual = "elect"

// Run is a run in the journal. It is immutable.
type Run struct {
	// ID identifies a manual run.
	ID string `json:"id,omitempty"`
	// Cluster is the name of the cluster.
	Cluster string `json:"cluster"`
	// Mode is `auto`, `dry_run`, or `elect` for a manual run.
	Mode string `json:"mode"`
	// Started is the start of the run.
	Started time.Time `json:"started"`
	// Ended is the end of the run.
	Ended time.Time `json:"ended"`
	// Seconds is the duration of the run.
	Seconds float64 `json:"duration_seconds"`
	// Result is the [result of the run].
	Result Result `json:"result"`
	// Reason is why the run ended early.
	Reason string `json:"reason,omitempty"`
	// Forced reports whether the run was started with `--force`.
	Forced bool `json:"forced,omitempty"`
	// LimitAssumed holds the brokers that passed their trial without a replicated message, while their
	// `replica.lag.time.max.ms` was unknown.
	LimitAssumed []int32 `json:"limit_assumed,omitempty"`
	// LockError is why the run did without the election lock.
	LockError string `json:"lock_error,omitempty"`
	// LockLost reports whether the election lock was unavailable when the run ended.
	LockLost bool `json:"lock_lost,omitempty"`
	// Batches is the number of batches.
	Batches int `json:"batches"`
	// Counts holds the partition counts by result.
	Counts map[PartitionResult]int `json:"counts"`
	// Partitions holds the per-partition results, in batch order.
	Partitions []Outcome `json:"partitions,omitempty"`
	// Moving is the number of partitions that `--wait` skipped because they were being reassigned.
	Moving int `json:"moving,omitempty"`
	// Reordered is the number of partitions whose replicas [`--reorder`] has put in another order.
	Reordered int `json:"reordered,omitempty"`
	// MaybeReordered holds the partitions whose replicas have not been read since evenkeel asked to reorder them.
	MaybeReordered []Change `json:"maybe_reordered,omitempty"`
	// LeftOut is the number of partitions omitted from `partitions` to save space.
	LeftOut int `json:"partitions_left_out,omitempty"`
	// Repaired is when the preferred leaders were restored after a failed run, whoever elected them; only set if they
	// were restored within an hour.
	Repaired time.Time `json:"repaired,omitzero"`
}

// Outcome is the result of one partition in a run.
type Outcome struct {
	Partition
	// Before is the leader before the election; null if there was none.
	Before *int32 `json:"before"`
	// After is the leader after the election; null if there is none or it is unknown.
	After *int32 `json:"after"`
	// Result is the [result for the partition].
	Result PartitionResult `json:"result"`
	// Error is why the election failed for this partition.
	Error string `json:"error,omitempty"`
}

// Note is a decision that differs from the previous one.
type Note struct {
	// Cluster is the name of the cluster.
	Cluster string `json:"cluster"`
	// At is the time of the decision.
	At time.Time `json:"at"`
	// Candidates is the number of partitions not led by their preferred replica.
	Candidates int `json:"candidates"`
	// Plan is the number of candidates that were eligible for election.
	Plan int `json:"plan"`
	// Blocked reports what blocked the other candidates.
	Blocked []Block `json:"blocked,omitempty"`
}

// Limits of the journal.
const (
	journalPeriod = 90 * 24 * time.Hour
	maxNotes      = 200
	detailedRuns  = 20    // the latest runs, which keep their partitions
	maxOutcomes   = 5_000 // partitions of one run
)

// Journal contains the runs of the last 90 days and the latest decisions. It is safe for
// concurrent use.
type Journal struct {
	mu    sync.Mutex
	runs  []Run // newest first
	notes []Note
	// current is the run in progress as it is to be saved, or nil.
	current *Run
	// currentFailure is what the run in progress has failed to restore, as of the last poll, or nil.
	currentFailure *cluster.FailedElection
	// sighting is what polls have shown so far of the last run, while its outcome is unknown.
	sighting sighting
	// regained is when each partition of a recent failure was last led by its preferred leader.
	regained map[Partition]time.Time

	// saving keeps an older list of runs from replacing a newer one.
	saving sync.Mutex
	save   func([]Run)
}

// NewJournal returns a journal with saved runs, newest first. Save may be nil. It is called with
// all runs when one was added, or has made progress, and must not change them.
func NewJournal(runs []Run, save func([]Run)) *Journal {
	return &Journal{runs: slices.Clone(runs), regained: map[Partition]time.Time{}, save: save}
}

// Add adds a run.
func (j *Journal) Add(r Run) {
	r.limit()
	j.mu.Lock()
	j.runs = slices.DeleteFunc(j.runs, func(old Run) bool { return r.Ended.Sub(old.Ended) > journalPeriod })
	j.runs = slices.Insert(j.runs, 0, r)
	if r.Result != DryRun {
		j.current = nil
		j.currentFailure = nil
	}
	if len(j.runs) > detailedRuns {
		old := &j.runs[detailedRuns]
		old.LeftOut += len(old.Partitions)
		old.Partitions = nil
	}
	j.mu.Unlock()
	j.flush()
}

// saveProgress saves a run that has not ended, in case this process is killed. Add replaces it.
func (j *Journal) saveProgress(r Run) {
	r.limit()
	j.mu.Lock()
	j.current = nil
	if len(r.Partitions)+len(r.MaybeReordered)+r.Reordered > 0 {
		j.current = &r
	}
	j.mu.Unlock()
	j.flush()
}

// flush saves all runs, including the one in progress.
func (j *Journal) flush() {
	if j.save == nil {
		return
	}
	j.saving.Lock()
	defer j.saving.Unlock()
	j.mu.Lock()
	runs := slices.Clone(j.runs)
	if j.current != nil {
		runs = slices.Insert(runs, 0, *j.current)
	}
	j.mu.Unlock()
	j.save(runs)
}

// limit keeps the last partitions, since those of the last batch may still be unknown.
func (r *Run) limit() {
	if n := len(r.Partitions); n > maxOutcomes {
		r.Partitions = slices.Clone(r.Partitions[n-maxOutcomes:])
		r.LeftOut = n - maxOutcomes
	}
}

func (j *Journal) addNote(n Note) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.notes = slices.Insert(j.notes, 0, n)
	j.notes = j.notes[:min(len(j.notes), maxNotes)]
}

// Runs returns the runs, newest first. The caller owns the slice, but not what it refers to.
func (j *Journal) Runs() []Run {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.runs)
}

// Notes returns the decisions that differed from the previous one, newest first.
func (j *Journal) Notes() []Note {
	j.mu.Lock()
	defer j.mu.Unlock()
	return slices.Clone(j.notes)
}

// Elected returns when each broker last got leaders from a run of the last day.
func (j *Journal) Elected(now time.Time) map[int32]time.Time {
	j.mu.Lock()
	defer j.mu.Unlock()
	elected := map[int32]time.Time{}
	for _, run := range j.runs {
		if now.Sub(run.Ended) > 24*time.Hour {
			break
		}
		for _, o := range run.Partitions {
			if o.Result == Restored && o.After != nil && elected[*o.After].IsZero() {
				elected[*o.After] = run.Ended
			}
		}
	}
	return elected
}

// failurePeriod is how long a failed run is a problem, unless its partitions get their preferred leaders.
const failurePeriod = time.Hour

func (r *Run) needsRepair() bool {
	hasFailed := r.Result == Failed || r.Counts[NotRestored] > 0
	return hasFailed && r.Repaired.IsZero()
}

// markRepaired ends the failures of recent runs whose preferred leaders are back.
func (j *Journal) markRepaired(s *cluster.Snapshot) {
	if s == nil || unreadable(s) != "" {
		return
	}
	hasChanged := false
	j.mu.Lock()
	maps.DeleteFunc(j.regained, func(_ Partition, at time.Time) bool { return s.Finished.Sub(at) >= failurePeriod })
	for i := range j.runs {
		run := &j.runs[i]
		if run.needsRepair() && s.Finished.Sub(run.Ended) < failurePeriod && j.hasRegained(run, s) {
			run.Repaired = s.Finished
			hasChanged = true
		}
	}
	j.currentFailure = failureSoFar(j.current, s)
	j.mu.Unlock()
	if hasChanged {
		j.flush()
	}
}

// failureSoFar returns the failed elections of a run in progress that a snapshot still shows, or nil. The run may be nil.
func failureSoFar(r *Run, s *cluster.Snapshot) *cluster.FailedElection {
	if r == nil || r.Counts[NotRestored] == 0 {
		return nil
	}
	metadata, _ := s.Metadata.Get()
	restored := map[Partition]bool{}
	for _, o := range r.Partitions {
		p := metadata.Topic(o.Topic).Partition(o.ID)
		restored[o.Partition] = p == nil || isLedByPreferred(p)
	}
	if failure := r.failure(restored); len(failure.Partitions) > 0 {
		return failure
	}
	return nil
}

// hasRegained reports whether each failed partition has had its preferred leader since a run. Losing it again is not
// the fault of the run.
func (j *Journal) hasRegained(r *Run, s *cluster.Snapshot) bool {
	if r.LeftOut > 0 {
		return s.Summary.MaxImbalance() == 0
	}
	// A reordering that failed before its first election lists no partitions, so nothing can show a repair.
	if len(r.Partitions) == 0 {
		return false
	}
	metadata, _ := s.Metadata.Get()
	hasAll := true
	for _, o := range r.Partitions {
		p := metadata.Topic(o.Topic).Partition(o.ID)
		if p == nil || o.Result == Restored || o.Result == NotNeeded {
			continue
		}
		if isLedByPreferred(p) {
			j.regained[o.Partition] = s.Finished
		} else if !j.regained[o.Partition].After(r.Ended) {
			hasAll = false
		}
	}
	return hasAll
}

// LastFailure returns the last run that failed and is still a problem, or nil.
func (j *Journal) LastFailure(now time.Time) *cluster.FailedElection {
	j.mu.Lock()
	defer j.mu.Unlock()
	// Trials can keep a run going long after one of its elections has failed.
	if j.currentFailure != nil {
		return j.currentFailure
	}
	restored := map[Partition]bool{}
	for i := range j.runs {
		run := &j.runs[i]
		age := now.Sub(run.Ended)
		if age < 0 || age >= failurePeriod { // the clock may have been wrong
			continue
		}
		if run.needsRepair() {
			if failure := run.failure(restored); failure.Count > 0 {
				return failure
			}
		}
		for _, o := range run.Partitions {
			if o.Result == Restored || o.Result == NotNeeded {
				restored[o.Partition] = true
			}
		}
	}
	return nil
}

// failure returns what a run did not restore, and later runs have not restored either.
func (r *Run) failure(restored map[Partition]bool) *cluster.FailedElection {
	f := &cluster.FailedElection{Ended: r.Ended, Count: r.Counts[NotRestored] + r.Counts[NotAvailable]}
	for _, o := range r.Partitions {
		switch {
		case o.Result != NotRestored && o.Result != NotAvailable:
		case restored[o.Partition]:
			f.Count--
		default:
			f.Partitions = append(f.Partitions, cluster.PartitionName{Topic: o.Topic, Partition: o.ID}.String())
			f.Reason = cmp.Or(f.Reason, o.Error)
		}
	}
	f.Reason = cmp.Or(f.Reason, r.Reason)
	return f
}

// lastDryRun returns the partitions of the last dry run, so that it is not repeated after a
// restart.
func (j *Journal) lastDryRun() map[Partition]bool {
	recorded := map[Partition]bool{}
	if runs := j.Runs(); len(runs) > 0 && runs[0].Result == DryRun {
		for _, o := range runs[0].Partitions {
			recorded[o.Partition] = true
		}
	}
	return recorded
}

// note adds a decision to the journal and the log if it differs from the previous one.
func (r *Runner) note(d Decision) {
	var b strings.Builder
	fmt.Fprint(&b, len(d.Candidates) > 0)
	blocks := d.Blocks()
	for _, block := range blocks {
		fmt.Fprint(&b, "; ", block.Reason, ": ", block.Message)
	}
	r.mu.Lock()
	same := r.noted == b.String()
	r.noted = b.String()
	r.mu.Unlock()
	if same {
		return
	}
	r.Journal.addNote(Note{
		Cluster: r.opts.Cluster, At: d.At, Candidates: len(d.Candidates), Plan: len(d.Plan()),
		Blocked: blocks,
	})
	for _, block := range blocks {
		r.log.Info("Elections blocked", "reason", block.Reason, "partitions", block.Partitions, "message", block.Message)
	}
}

// recordDryRun adds what mode auto would elect now to the journal, once for each outage.
func (r *Runner) recordDryRun(d Decision) {
	r.mu.Lock()
	plan := slices.DeleteFunc(slices.Clone(d.Plan()), func(c Candidate) bool { return r.observer.recorded[c.Partition] })
	for _, c := range plan {
		r.observer.recorded[c.Partition] = true
	}
	r.mu.Unlock()
	if len(plan) == 0 {
		return
	}
	now := time.Now()
	run := Run{
		Cluster: r.opts.Cluster, Mode: string(config.ModeDryRun), Started: now, Ended: now, Result: DryRun,
		Batches: (len(plan) + r.opts.Policy.BatchSize - 1) / r.opts.Policy.BatchSize, Counts: map[PartitionResult]int{Planned: len(plan)},
	}
	for _, c := range plan {
		run.Partitions = append(run.Partitions, Outcome{Partition: c.Partition, Before: c.leader(), Result: Planned})
	}
	r.count(&run)
	r.log.Info("Dry run: preferred leaders would be elected now", "partitions", len(plan), "batches", run.Batches)
}

// count adds a run to the journal and the counters.
func (r *Runner) count(run *Run) {
	r.Journal.Add(*run)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.status.Runs[run.Result]++
	for result, n := range run.Counts {
		r.status.Partitions[result] += n
	}
}
