package problems

import (
	"cmp"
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
	added := map[int32]int{}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		for j := range t.Partitions {
			p := &t.Partitions[j]
			at := slices.Index(p.Replicas, broker)
			if at < 0 || t.Deleting || len(moves) == maxMoves {
				continue
			}
			// The command would replace a running reassignment.
			if len(p.Adding) > 0 {
				continue
			}
			replicas := slices.Delete(slices.Clone(p.Replicas), at, at+1)
			if id, ok := d.leastLoaded(replicas, added); ok {
				replicas = slices.Insert(replicas, at, id)
				added[id]++
			}
			moves = append(moves, cluster.Move{PartitionName: cluster.PartitionName{Topic: t.Name, Partition: p.ID}, Replicas: replicas})
		}
	}
	return moves
}

// leastLoaded returns the running broker for another replica of a partition: in the rack that has the fewest of them,
// and with the fewest replicas of all topics.
func (d *detector) leastLoaded(others []int32, added map[int32]int) (id int32, ok bool) {
	var running []int32
	for i := range d.snapshot.Brokers {
		b := &d.snapshot.Brokers[i]
		if b.Status() == cluster.BrokerAlive && !slices.Contains(others, b.ID) {
			running = append(running, b.ID)
		}
	}
	if len(running) == 0 {
		return 0, false
	}
	replicas := func(id int32) int { return d.snapshot.Summary.Load(id).Replicas + added[id] }
	inRack := func(id int32) int { return d.snapshot.CountInRack(others, d.snapshot.Broker(id).Rack) }
	return slices.MinFunc(running, func(a, b int32) int { return cmp.Or(inRack(a)-inRack(b), replicas(a)-replicas(b), int(a-b)) }), true
}
