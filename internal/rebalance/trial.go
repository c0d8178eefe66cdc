package rebalance

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxTrialPeriods limits how long a run waits for trials, which start over whenever a leader epoch changes.
const maxTrialPeriods = 3

// Trials are the brokers that must prove that they can lead before they get more than one partition.
type Trials struct {
	Brokers []int32 `json:"brokers"`
	// Seconds is how long that takes.
	Seconds float64 `json:"seconds"`
}

// runTrials is what a run remembers about its trials.
type runTrials struct {
	// awaited contains the brokers that have yet to pass, and given those for which an election was requested.
	awaited map[int32]bool
	given   map[int32]bool
	// lastBatch is when the last batch ended, or zero.
	lastBatch time.Time
}

// needsProof reports whether an election depends on a trial. A partition without a leader cannot get worse.
func needsProof(s *cluster.Snapshot, p *Policy, c Candidate) bool {
	isForced := p.Manual != nil && p.Manual.Force
	return !isForced && c.Leader != cluster.NoLeader && s.History.Leadership[c.Preferred].Proof != cluster.Proven
}

// findTrials returns nil if no candidate depends on a trial.
func findTrials(s *cluster.Snapshot, p *Policy, candidates []Candidate) *Trials {
	brokers := map[int32]bool{}
	for _, c := range candidates {
		if needsProof(s, p, c) {
			brokers[c.Preferred] = true
		}
	}
	if len(brokers) == 0 {
		return nil
	}
	return &Trials{Brokers: slices.Sorted(maps.Keys(brokers)), Seconds: cluster.TrialPeriod(s).Seconds()}
}

// failedTrial returns why a broker has failed its trial, or "".
func failedTrial(s *cluster.Snapshot, broker int32) string {
	l := s.History.Leadership[broker]
	if l.Proof != cluster.FailedTrial {
		return ""
	}
	return fmt.Sprintf("broker %d has lost the followers of %s, which may be unable to reach it", broker, l.Partition)
}

// firstFailedTrial returns why the first such broker has failed its trial, or "".
func firstFailedTrial(s *cluster.Snapshot) string {
	for i := range s.Brokers {
		if cause := failedTrial(s, s.Brokers[i].ID); cause != "" {
			return cause
		}
	}
	return ""
}

// awaitProof blocks a plan with nothing to elect while its broker is on trial, or has failed. Kafka's own balancer may
// have handed the leadership back, and a rolling restart must not go on before the result is known.
func (e *evaluation) awaitProof(d *Decision) {
	m := e.p.Manual
	if m == nil || !m.AwaitsProof || m.Broker == nil || m.Force || len(d.Candidates)+len(d.Waiting) > 0 {
		return
	}
	id := *m.Broker
	// A killed broker keeps its partitions and its proof until its session expires.
	if b := e.s.Broker(id); b != nil && !b.Contact().Answered() {
		d.wait(Block{Reason: ReplicaUnavailable, Message: fmt.Sprintf("broker %d is not responding", id)})
		return
	}
	switch e.s.History.Leadership[id].Proof {
	case cluster.OnTrial:
		d.wait(Block{Reason: Settling, Message: fmt.Sprintf("broker %d has not yet proved that it can lead", id)})
	case cluster.FailedTrial:
		d.wait(Block{Reason: BrokerProblem, Message: failedTrial(e.s, id)})
	}
}

// limitToTrials removes the candidates that have to wait for a trial. An untried broker keeps one, once per run.
func (w *run) limitToTrials(d Decision, s *cluster.Snapshot) Decision {
	metadata, _ := s.Metadata.Get()
	chosen := map[int32]Candidate{}
	for _, c := range d.Plan() {
		if !needsProof(s, &w.policy, c) || !w.isOpen(c) {
			continue
		}
		w.trials.awaited[c.Preferred] = true
		if s.History.Leadership[c.Preferred].Proof != cluster.Untried || w.trials.given[c.Preferred] {
			continue
		}
		if best, ok := chosen[c.Preferred]; !ok || compareForTrial(metadata, c, best) < 0 {
			chosen[c.Preferred] = c
		}
	}
	d.Candidates = slices.DeleteFunc(slices.Clone(d.Candidates), func(c Candidate) bool {
		return needsProof(s, &w.policy, c) && c != chosen[c.Preferred]
	})
	return d
}

// noteBatch remembers which brokers have had their trial.
func (w *run) noteBatch(batch []Candidate) {
	w.trials.lastBatch = time.Now()
	for _, c := range batch {
		if c.Leader != cluster.NoLeader {
			w.trials.given[c.Preferred] = true
		}
	}
}

// compareForTrial sorts partitions by the harm that a failed trial would do. The end offset stands in for the write
// rate, which a command may not know yet.
func compareForTrial(metadata *cluster.TopicMetadata, a, b Candidate) int {
	return slices.Compare(trialHarm(metadata, a), trialHarm(metadata, b))
}

// trialHarm returns the criteria in the order of their importance. What is unknown counts as the worst.
func trialHarm(metadata *cluster.TopicMetadata, c Candidate) []float64 {
	p := metadata.Topic(c.Topic).Partition(c.ID)
	if p == nil {
		return []float64{math.Inf(1)}
	}
	internal := 0.0
	if isInternal(c.Topic) {
		internal = 1
	}
	rate := math.Inf(1)
	if p.WriteRateKnown {
		rate = p.WriteRate
	}
	end := math.Inf(1)
	if p.End.Known() {
		end = float64(p.End.Int())
	}
	return []float64{internal, float64(len(p.MissingReplicas())), rate, end}
}

// awaitTrials is called when nothing can be elected now. It waits for the next poll while a broker is on trial, even
// if no partition is left for it: the result of a run says whether its brokers can lead.
func (w *run) awaitTrials(ctx context.Context, d Decision, s *cluster.Snapshot) (more bool, err error) {
	period := cluster.TrialPeriod(s)
	isOverdue := time.Since(cmp.Or(w.trials.lastBatch, w.result.Started)) > maxTrialPeriods*period
	var wait time.Duration
	for _, id := range slices.Sorted(maps.Keys(w.trials.awaited)) {
		switch l := s.History.Leadership[id]; {
		case l.Proof == cluster.Proven:
			delete(w.trials.awaited, id)
		case l.Proof == cluster.FailedTrial:
			err = fmt.Errorf("%w: %s; run evenkeel check", ErrBlocked, failedTrial(s, id))
		case d.Blocked != nil:
			err = cmp.Or(err, fmt.Errorf("%w: %s", ErrBlocked, d.Blocked.Message))
		case l.Proof != cluster.OnTrial, isOverdue:
			err = cmp.Or(err, fmt.Errorf("%w: broker %d has not proved that it can lead", ErrBlocked, id))
		default:
			wait = max(wait, period-time.Since(l.Since), minVerifyPause)
		}
	}
	if err != nil || wait == 0 {
		return false, cmp.Or(err, w.remaining(d, s), w.unfinished(d))
	}
	// The observer of a command only counts time in which this run polls.
	select {
	case <-ctx.Done():
		return false, errStopping
	case <-time.After(min(wait, w.policy.MaxAge/3)):
	case <-w.ordered:
	}
	return true, nil
}
