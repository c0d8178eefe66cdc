package problems

import (
	"fmt"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxMoves limits the partitions in a command. The next poll names the others.
const maxMoves = 10

// addLeftovers changes the problem of a broker that was probably removed.
func (d *detector) addLeftovers(p *cluster.Problem, b *cluster.Broker) {
	n := d.snapshot.Summary.Load(b.ID).Replicas
	p.Text = fmt.Sprintf("%s is down, and %s left on it", b.Name(), cluster.Plural(n, "replica is", "replicas are"))
	p.Reason = "it has far fewer replicas than other brokers, which suggests that it was removed"
	p.Advice.Add(advice.Do("move replicas", "If (and only if) the broker was removed permanently, move its replicas to other brokers."))
	if wait, isBlocked := cluster.ReassignmentObstacle(d.snapshot); isBlocked {
		p.Advice.Add(wait)
		return
	}
	plan := newPlanner(d.snapshot, d.problems)
	p.Advice.Add(d.moveAway(plan, b.ID))
	p.Copies = plan.space.copied
}

// moveAway returns the steps that replace a broker in the replicas of its partitions.
func (d *detector) moveAway(plan *planner, broker int32) advice.Advice {
	var shrunk, unplaced names
	for t, p := range d.metadata.Partitions() {
		if !slices.Contains(p.Replicas, broker) || t.Deleting || len(plan.moves) == maxMoves {
			continue
		}
		// The reassignment could not end while the partition has a replica on another removed broker.
		replicas := slices.DeleteFunc(slices.Clone(p.Replicas), d.isRemoved)
		if len(replicas) == 0 || !plan.canMove(t, p, replicas) {
			continue
		}
		name := partitionName(t, p)
		replicas = plan.refill(name, p.Replicas, replicas)
		switch {
		case len(replicas) == len(p.Replicas):
			plan.move(t, p, replicas)
		case d.hasOtherBroker(replicas), len(replicas) < t.MinISR:
			unplaced.add(name.String())
		default:
			shrunk.add(name.String())
			plan.move(t, p, replicas)
		}
	}
	steps := plan.space.checks()
	emptied := brokerNames(slices.DeleteFunc(slices.Collect(maps.Keys(plan.added)), func(id int32) bool { return plan.added[id] >= 0 }))
	if emptied.count > 1 {
		steps.Add(advice.Do("confirm removals", "Because %s share partitions, continue only if they have all been removed.", emptied.brokers()))
	}
	if shrunk.count > 0 {
		steps.Add(advice.Do("accept fewer replicas", "Add a broker first, or accept fewer replicas for %s.", shrunk.of("partition")))
	}
	steps.Add(plan.reassignSteps())
	if unplaced.count > 0 {
		steps.Add(advice.Do("make room", "Make sure that a running broker has enough free space for %s.%s", unplaced.of("partition"), plan.describeRefusals()))
	}
	return advice.Join(steps, plan.skippedSteps())
}

// refill puts other brokers in the places of the old replicas that are not kept, as far as there are any.
func (p *planner) refill(name cluster.PartitionName, old, kept []int32) []int32 {
	for at, gone := range old {
		if slices.Contains(kept, gone) {
			continue
		}
		id, ok := p.choose(name, kept)
		if !ok {
			break
		}
		kept = slices.Insert(kept, at, id)
	}
	return kept
}

func (d *detector) isRemoved(broker int32) bool {
	b := d.snapshot.Broker(broker)
	return b != nil && d.snapshot.IsRemoved(b)
}

// hasOtherBroker reports whether a broker has none of some replicas. It may be down for now.
func (d *detector) hasOtherBroker(replicas []int32) bool {
	return slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool {
		return !d.snapshot.IsRemoved(&b) && !slices.Contains(replicas, b.ID)
	})
}
