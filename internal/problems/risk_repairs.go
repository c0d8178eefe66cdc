package problems

import (
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// minCopies is the lowest min.insync.replicas that a repair leaves behind. With one copy, a lost disk loses
	// acknowledged messages.
	minCopies = 2
	// maxRepairs limits the partitions in a command. The offsets topic has 50 by default.
	maxRepairs = 50

	minISRKey = "min.insync.replicas"
)

// lossRepair lets some topics survive the loss of a broker or rack.
type lossRepair struct {
	*planner
	// before and after change min.insync.replicas around the reassignment.
	before cluster.Steps
	after  cluster.Steps
	// isCut is true if there are more than maxRepairs partitions to move, and isIncomplete if the brokers allow no
	// better replicas for some partition.
	isCut        bool
	isIncomplete bool
}

// suggest adds the steps for the worst topics to the finding. Otherwise is the advice for what no command repairs.
func (a *assessment) suggest(all exposures, fix placement, otherwise string) {
	s := a.snapshot
	if wait := whyNoPlan(s); wait != "" {
		a.Finding.Advise(cluster.Step{Text: wait})
		return
	}
	r := lossRepair{planner: newPlanner(s, a.others)}
	for _, e := range all.worst() {
		r.addTopic(e, fix)
	}
	a.Finding.Copies = r.space.copied
	steps := r.steps()
	if len(steps) > 0 {
		steps = append(steps, all.coverage()...)
	}
	if r.isIncomplete {
		steps = append(steps, cluster.Step{Text: otherwise + r.describeRefusals()})
	}
	a.Finding.Advise(slices.Concat(steps, r.skippedSteps())...)
}

// whyNoPlan returns a sentence on why the repair of a risk has to wait, or "".
func whyNoPlan(s *cluster.Snapshot) string {
	// A plan without some brokers would be a worse one, and would copy data during an outage.
	for i := range s.Brokers {
		b := &s.Brokers[i]
		isReady := b.Status() == cluster.BrokerAlive && s.Summary.Load(b.ID).OutOfSync == 0
		if !isReady && !s.IsRemoved(b) {
			return fmt.Sprintf("evenkeel will suggest a command once it can confirm that broker %d is running and in sync.", b.ID)
		}
	}
	// Topics keep their last known settings while requests fail. Forbidden and damaged settings are unknown instead.
	for _, fault := range s.Outcomes[cluster.SourceConfigs].Faults {
		if fault.Reason != cluster.ReasonPermission && fault.Reason != cluster.ReasonDamaged {
			return "evenkeel will suggest a command when it can read min.insync.replicas again."
		}
	}
	return s.WhyNoReassignment()
}

// addTopic adds the moves of a topic, and lowers its minimum ISR if they are not enough.
func (r *lossRepair) addTopic(e exposure, fix placement) {
	t := e.topic
	minISR := t.MinISR
	getsSecondReplica := false
	for _, p := range e.partitions {
		if !r.canMove(t, p, p.Replicas) {
			continue
		}
		better, left := fix(r.planner, t, p)
		if !slices.Equal(better, p.Replicas) {
			if len(r.moves) == maxRepairs {
				r.isCut = true
				break
			}
			r.move(t, p, better)
			getsSecondReplica = getsSecondReplica || r.writesToOneReplica(t, p)
		}
		switch {
		case left >= minCopies:
			minISR = min(minISR, left)
		case left < max(t.MinISR, 1):
			r.isIncomplete = true
		}
	}
	switch {
	case getsSecondReplica && t.MinISR != 1:
		r.keepWriting(t, minISR)
	case minISR < t.MinISR:
		r.before = append(r.before, lowerMinISR(r.snapshot, t, minISR))
	}
}

// writesToOneReplica reports whether the only replica of a partition is enough, whatever the minimum ISR is. During an
// upgrade, that depends on the release of its leader.
func (r *lossRepair) writesToOneReplica(t *cluster.Topic, p *cluster.Partition) bool {
	if len(p.Replicas) > 1 {
		return false
	}
	if leader := r.snapshot.Broker(p.Leader); leader != nil && leader.Release != "" {
		return !cluster.OlderRelease(leader.Release, "3.7")
	}
	return !t.StrictMinISR
}

// keepWriting lowers the minimum ISR during the copy. From Kafka 3.7 on, the minimum is at most the number of replicas,
// which a reassignment raises at once.
func (r *lossRepair) keepWriting(t *cluster.Topic, finalMinISR int) {
	const outage = "Otherwise, reads and acks=all writes will be blocked during the reassignment."
	if t.MinISR == 0 {
		r.before = append(r.before, cluster.Step{Text: fmt.Sprintf("Check that min.insync.replicas is 1 for topic %s. %s", t.Name, outage)})
		return
	}
	r.before = append(r.before, cluster.Step{
		Text: fmt.Sprintf("Set min.insync.replicas to 1 for topic %s (this is already the effective value for single-replica partitions). %s",
			t.Name, outage),
		Command: r.snapshot.ConfigCommand(t.Name, minISRKey, 1),
	})
	r.after = append(r.after, restoreMinISR(r.snapshot, t, finalMinISR))
}

func restoreMinISR(s *cluster.Snapshot, t *cluster.Topic, to int) cluster.Step {
	return cluster.Step{
		Text: fmt.Sprintf("When the reassignment has finished or been rejected, raise min.insync.replicas to %d for topic %s. "+
			"Until you raise this setting, acknowledged messages may be stored on fewer replicas than intended.", to, t.Name),
		Command: s.ConfigCommand(t.Name, minISRKey, int64(to)),
	}
}

func lowerMinISR(s *cluster.Snapshot, t *cluster.Topic, to int) cluster.Step {
	return cluster.Step{
		Text: fmt.Sprintf("Lower min.insync.replicas to %d for topic %s. "+
			"Acknowledged messages may then be stored on fewer replicas than before.", to, t.Name),
		Command: s.ConfigCommand(t.Name, minISRKey, int64(to)),
	}
}

func (r *lossRepair) steps() cluster.Steps {
	steps := slices.Concat(r.space.checks(), r.before, r.reassignSteps())
	if len(r.after) > 0 {
		keep := cluster.Step{Text: keepSteps}
		wait := cluster.Step{Text: "Wait for the reassignment to finish.", Command: r.snapshot.AwaitReassignmentsCommand()}
		steps = slices.Concat(cluster.Steps{keep}, steps, cluster.Steps{wait}, r.after)
	}
	if r.isCut {
		steps = append(steps, cluster.Step{Text: "After you complete these steps, evenkeel will suggest steps for the next batch of partitions."})
	}
	return steps
}
