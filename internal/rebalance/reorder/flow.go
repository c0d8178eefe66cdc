package reorder

import (
	"math"
	"math/bits"
)

// Each cost outweighs all smaller ones on a path. The cost of a hop keeps paths short and free of cycles.
const (
	hopCost     int64 = 1
	changeCost  int64 = 1 << 18
	topicCost   int64 = 1 << 36
	clusterCost int64 = 1 << 60
	unreachable int64 = math.MaxInt64
)

type graph struct {
	nodes      []*node
	partitions []*partition
	arcs       map[arcKey]*arc
	regions    int
	stepsLeft  int
}

type partition struct {
	// The first candidate is the leader before the plan.
	candidates []*node
	leader     *node
}

type node struct {
	id    int32
	index int32
	// broker is nil for the nodes that are being evened out. Paths only pass through the others.
	broker  *node
	arcs    []*arc
	leaders int
	// fair is the number of leaders that a share has if only its own topic counts. It may have one more.
	fair int

	// A search stays within a region.
	region   int
	distance int64
	isQueued bool
	// tried counts the arcs that are of no more use at the current distances.
	tried int
}

type arc struct {
	to *node
	// A link connects a share and its broker. Any other arc hands over one of its partitions.
	isLink bool
	// changes is 1 if the partitions leave their original leader, and -1 if they return to it.
	changes int32
	// partitions may contain some that have another leader by now.
	partitions []*partition
}

type arcKey struct{ from, to, changes int32 }

// give makes a node the leader of a partition.
func (g *graph) give(p *partition, n *node) {
	if p.leader != nil {
		p.leader.add(-1)
	}
	p.leader = n
	n.add(1)
	for _, to := range p.candidates {
		key := arcKey{from: n.index, to: to.index}
		switch p.candidates[0] {
		case n:
			key.changes = 1
		case to:
			key.changes = -1
		}
		if to == n {
			continue
		}
		a := g.arcs[key]
		if a == nil {
			a = &arc{to: to, changes: key.changes}
			g.arcs[key] = a
			n.arcs = append(n.arcs, a)
		}
		a.partitions = append(a.partitions, p)
	}
}

// even moves leaders towards the average. Nodes that cannot get there form a region with an average of its own.
func (g *graph) even(nodes []*node) {
	g.regions++
	var ends []*node
	total := 0
	for _, n := range nodes {
		n.region = g.regions
		if n.broker == nil {
			ends = append(ends, n)
			total += n.leaders
		}
	}
	if len(ends) == 0 {
		return
	}
	average := total / len(ends)
	for hasMoved := true; hasMoved; {
		if g.stepsLeft < 0 {
			return
		}
		g.measure(nodes, average)
		hasMoved = g.moveSurplus(ends, average)
	}
	most := average
	fewest := average
	for _, n := range ends {
		n.fair = average
		most = max(most, n.leaders)
		fewest = min(fewest, n.leaders)
	}
	if fewest == average && most <= average+1 {
		return
	}
	var crowded, others []*node
	for _, n := range nodes {
		// No leader can leave the nodes that the largest surplus reaches.
		if n.distance < urge(most-average)+clusterCost/2 {
			crowded = append(crowded, n)
		} else {
			others = append(others, n)
		}
	}
	g.even(crowded)
	g.even(others)
}

// urge returns the distance at which paths from a node with a surplus start. A surplus of one may be unavoidable.
func urge(surplus int) int64 {
	if surplus <= 0 {
		return unreachable
	}
	return -clusterCost * int64(min(surplus, 2))
}

// measure sets the cost of the cheapest path from a surplus to each node, with the Bellman-Ford algorithm.
func (g *graph) measure(nodes []*node, average int) {
	var queue []*node
	for _, n := range nodes {
		n.tried = 0
		n.distance = unreachable
		if n.broker == nil && n.leaders > average {
			n.distance = urge(n.leaders - average)
			n.isQueued = true
			queue = append(queue, n)
		}
	}
	for ; len(queue) > 0; queue = queue[1:] {
		n := queue[0]
		n.isQueued = false
		g.stepsLeft -= len(n.arcs)
		for _, a := range n.arcs {
			distance := n.distance + cost(n, a)
			if distance >= a.to.distance || !isOpen(n, a) {
				continue
			}
			a.to.distance = distance
			if !a.to.isQueued {
				a.to.isQueued = true
				queue = append(queue, a.to)
			}
		}
	}
}

// isOpen reports whether a path may use an arc. If so, the last partition of the arc is one that it can hand over.
func isOpen(from *node, a *arc) bool {
	for len(a.partitions) > 0 && a.partitions[len(a.partitions)-1].leader != from {
		a.partitions = a.partitions[:len(a.partitions)-1]
	}
	return (a.isLink || len(a.partitions) > 0) && a.to.region == from.region
}

func cost(from *node, a *arc) int64 {
	switch {
	case !a.isLink:
		return hopCost + changeCost*int64(a.changes)
	case from.broker != nil:
		return hopCost + price(from, from.leaders)
	default:
		return hopCost - price(a.to, a.to.leaders-1)
	}
}

// price returns the cost of one more leader in a share. It rises with each leader near the fair number. Further away
// it rises in larger steps, because each step takes another search.
func price(share *node, leaders int) int64 {
	const exactBits = 2
	offset := leaders - share.fair
	step := 1 << max(bits.Len(uint(max(offset, -offset)))-exactBits, 0)
	return topicCost * int64(share.fair+offset/step*step)
}

// moveSurplus moves as many leaders as the measured paths can take, and reports whether there were any.
func (g *graph) moveSurplus(ends []*node, average int) (hasMoved bool) {
	for _, n := range ends {
		for n.leaders > average {
			// The last leader above the average only moves on a path that starts here.
			if n.leaders == average+1 && n.distance != urge(1) {
				break
			}
			if !g.pass(n, average) {
				break
			}
			hasMoved = true
		}
	}
	return hasMoved
}

// pass moves one leader from a node, along a cheapest path, to a node that takes it.
func (g *graph) pass(n *node, average int) bool {
	for ; n.tried < len(n.arcs); n.tried++ {
		a := n.arcs[n.tried]
		if n.distance+cost(n, a) != a.to.distance || !isOpen(n, a) {
			continue
		}
		if !takes(a.to, average) && !g.pass(a.to, average) {
			continue
		}
		if !a.isLink {
			g.give(a.partitions[len(a.partitions)-1], a.to)
		}
		return true
	}
	return false
}

// takes reports whether ending the path at a node is an improvement.
func takes(n *node, average int) bool {
	if n.broker != nil || n.leaders > average {
		return false
	}
	return n.leaders < average || n.distance < urge(1)
}

func (n *node) add(leaders int) {
	n.leaders += leaders
	if n.broker != nil {
		n.broker.leaders += leaders
	}
}
