package risks

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// minCopies is the lowest min.insync.replicas that a repair leaves behind. With one copy, a lost disk loses
// acknowledged messages.
const minCopies = 2

// lossRepair lets some topics survive the loss of a broker or rack.
type lossRepair struct {
	*planner
	// before and after change min.insync.replicas around the reassignment.
	before advice.Advice
	after  advice.Advice
	// isCut is true if there are too many partitions to move, and isIncomplete if the brokers allow no
	// better replicas for some partition.
	isCut        bool
	isIncomplete bool
}

// suggest adds the steps for the worst topics to the finding. What no command repairs has to wait until a condition is met.
func (a *assessment) suggest(all exposures, fix placement, condition string) {
	s := a.snapshot
	if wait, isBlocked := planObstacle(s); isBlocked {
		a.Finding.Advice.Add(wait)
		return
	}
	r := lossRepair{planner: newPlanner(s, a.allTopics, a.others)}
	for _, e := range all.worst() {
		r.addTopic(e, fix)
	}
	a.Finding.Copies = r.space.copied
	if steps := r.steps(); len(steps.Steps) > 0 {
		a.Finding.Advice.Add(steps, all.coverage())
	}
	if r.isIncomplete {
		a.Finding.Advice.Add(advice.Do("add brokers", "Some partitions will remain at risk until %s.%s", condition, r.describeRefusals()))
	}
	a.Finding.Advice.Add(r.skippedSteps())
}

// planObstacle returns a step that says why the repair of a risk has to wait, and whether it has to.
func planObstacle(s *cluster.Snapshot) (step advice.Advice, isBlocked bool) {
	// A plan without some brokers would be a worse one, and would copy data during an outage.
	for i := range s.Brokers {
		b := &s.Brokers[i]
		isReady := b.Status() == cluster.BrokerAlive && s.Summary.Load(b.ID).OutOfSync == 0
		if !isReady && !s.IsRemoved(b) {
			return advice.Do("await broker", "evenkeel will suggest a command once it can confirm that broker %d is running and in sync.", b.ID), true
		}
	}
	// Topics keep their last known settings while requests fail. Forbidden and damaged settings are unknown instead.
	for _, fault := range s.Outcomes[cluster.SourceConfigs].Faults {
		if fault.Reason != cluster.ReasonPermission && fault.Reason != cluster.ReasonDamaged {
			return advice.Do("await configs", "evenkeel will suggest a command when it can read min.insync.replicas again."), true
		}
	}
	return cluster.ReassignmentObstacle(s)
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
			if len(r.moves) == advice.MaxPartitions {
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
	case getsSecondReplica && (t.MinISR != 1 || t.IsMinISRAssumed):
		r.keepWriting(t, minISR)
	case minISR < t.MinISR && t.IsMinISRAssumed:
		r.before.Add(advice.Do("check min ISR", "Check that min.insync.replicas is at most %d for topic %s.", minISR, t.Name))
	case minISR < t.MinISR:
		r.before.Add(cluster.Tools(r.snapshot).LowerMinISR(t.Name, minISR))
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
	if t.MinISR == 0 || t.IsMinISRAssumed {
		r.before.Add(advice.Do("check min ISR", "Check that min.insync.replicas is 1 for topic %s. %s", t.Name, outage))
		return
	}
	tools := cluster.Tools(r.snapshot)
	r.before.Add(advice.Do("keep min ISR", "Set min.insync.replicas to 1 for topic %s (this is already the effective value for single-replica partitions). %s",
		t.Name, outage).Run(tools.SetConfig(t.Name, "min.insync.replicas", 1)))
	r.after.Add(tools.RestoreMinISR(t.Name, finalMinISR))
}

func (r *lossRepair) steps() advice.Advice {
	steps := advice.Join(r.space.checks(), r.before, r.reassignSteps())
	if len(r.after.Steps) > 0 {
		wait := advice.Do("await reassignment", "Wait for the reassignment to finish.").Run(cluster.Tools(r.snapshot).AwaitReassignments())
		steps = advice.Join(advice.KeepSteps, steps, wait, r.after)
	}
	if r.isCut {
		steps.Add(advice.Do("next batch", "After you complete these steps, evenkeel will suggest steps for the next batch of partitions."))
	}
	return steps
}
