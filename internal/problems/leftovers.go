package problems

import (
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxMoves limits the partitions in a command. The next poll names the others.
const maxMoves = 10

// addLeftovers changes the problem of a broker that was probably removed.
func (d *detector) addLeftovers(p *cluster.Problem, b *cluster.Broker) {
	n := d.snapshot.Summary.Load(b.ID).Replicas
	p.Text = fmt.Sprintf("%s is down, and %s left on it", b.Name(), cluster.Plural(n, "replica is", "replicas are"))
	p.Reason = "it has far fewer replicas than other brokers, as if it was removed"
	p.Action = "Start the broker."
	if moves := d.moveAway(b.ID); len(moves) > 0 {
		p.Action += " If it was removed, move its replicas: " + d.snapshot.ReassignCommand(moves)
	}
}

// moveAway replaces a broker in the replicas of its partitions by those with the fewest replicas.
func (d *detector) moveAway(broker int32) (moves []cluster.Move) {
	metadata, _ := d.snapshot.Metadata.Get()
	plan := newPlanner(d.snapshot)
	for t, p := range metadata.Partitions() {
		at := slices.Index(p.Replicas, broker)
		if at < 0 || t.Deleting || len(moves) == maxMoves {
			continue
		}
		// The command would replace a running reassignment.
		if len(p.Adding) > 0 {
			continue
		}
		replicas := slices.Delete(slices.Clone(p.Replicas), at, at+1)
		if id, ok := plan.choose(replicas); ok {
			replicas = slices.Insert(replicas, at, id)
			plan.added[id]++
		}
		// Without a target, the command would lower the replication factor although a broker only lacks space.
		if len(replicas) < len(p.Replicas) && d.hasOtherBroker(p.Replicas) {
			continue
		}
		moves = append(moves, cluster.Move{PartitionName: partitionName(t, p), Replicas: replicas})
	}
	return moves
}

// hasOtherBroker reports whether a running broker has none of some replicas.
func (d *detector) hasOtherBroker(replicas []int32) bool {
	return slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool {
		return b.Status() == cluster.BrokerAlive && !slices.Contains(replicas, b.ID)
	})
}
