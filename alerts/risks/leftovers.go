package risks

import (
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxMoves limits the partitions in a command. The next poll names the others.
const maxMoves = 10

// MoveAway returns the steps that empty a removed broker, and how many bytes they copy to each other broker. It leaves
// room for the plans of other problems.
func MoveAway(s *cluster.Snapshot, metadata *cluster.TopicMetadata, broker int32, others []cluster.Problem) (steps advice.Advice, copies map[int32]int64) {
	if wait, isBlocked := cluster.ReassignmentObstacle(s); isBlocked {
		return wait, nil
	}
	p := newPlanner(s, metadata, others)
	var shrunk, unplaced cluster.Names
	for t, partition := range metadata.Partitions() {
		if !slices.Contains(partition.Replicas, broker) || t.Deleting || len(p.moves) == maxMoves {
			continue
		}
		// The reassignment could not end while the partition has a replica on another removed broker.
		replicas := slices.DeleteFunc(slices.Clone(partition.Replicas), p.isRemoved)
		if len(replicas) == 0 || !p.canMove(t, partition, replicas) {
			continue
		}
		name := cluster.NameOf(t, partition)
		replicas = p.refill(name, partition.Replicas, replicas)
		switch {
		case len(replicas) == len(partition.Replicas):
			p.move(t, partition, replicas)
		case p.hasOtherBroker(replicas), len(replicas) < t.MinISR:
			unplaced.Add(name.String())
		default:
			shrunk.Add(name.String())
			p.move(t, partition, replicas)
		}
	}
	steps = p.space.checks()
	emptied := cluster.BrokerNames(slices.DeleteFunc(slices.Collect(maps.Keys(p.added)), func(id int32) bool { return p.added[id] >= 0 }))
	if emptied.Count > 1 {
		steps.Add(advice.Do("confirm removals", "Because %s share partitions, continue only if they have all been removed.", emptied.Brokers()))
	}
	if shrunk.Count > 0 {
		steps.Add(advice.Do("accept fewer replicas", "Add a broker first, or accept fewer replicas for %s.", shrunk.Of("partition")))
	}
	steps.Add(p.reassignSteps())
	if unplaced.Count > 0 {
		steps.Add(advice.Do("make room", "Make sure that a running broker has enough free space for %s.%s", unplaced.Of("partition"), p.describeRefusals()))
	}
	return advice.Join(steps, p.skippedSteps()), p.space.copied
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

func (p *planner) isRemoved(broker int32) bool {
	b := p.snapshot.Broker(broker)
	return b != nil && p.snapshot.IsRemoved(b)
}

// hasOtherBroker reports whether a broker has none of some replicas. It may be down for now.
func (p *planner) hasOtherBroker(replicas []int32) bool {
	return slices.ContainsFunc(p.snapshot.Brokers, func(b cluster.Broker) bool {
		return !p.snapshot.IsRemoved(&b) && !slices.Contains(replicas, b.ID)
	})
}
