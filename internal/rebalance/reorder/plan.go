// Package reorder chooses preferred leaders among the existing replicas of partitions.
//
// The choice is a minimum-cost flow. A node is a broker, or the share that a broker has of a large topic. An arc hands
// a partition from one node to another. A path of arcs moves one leader between two brokers that may have no
// partition in common. Leaders only move along cheapest paths, so the choice is always the cheapest one for the
// current number of leaders per broker.
package reorder

import (
	"math"
	"slices"
)

// Limits of the effort to even out large topics. Evenness across the cluster does not depend on them.
const (
	// maxShares limits the number of large topics times the number of brokers.
	maxShares = 10_000
	// maxSteps limits the arcs that are examined to reconcile large topics with the cluster.
	maxSteps = 3_000_000
)

// Topic lists the brokers that may be the preferred leader of each partition, the current one first. A partition that
// must not change lists only that one.
type Topic [][]int32

// Plan returns the preferred leader of each partition, topic after topic. Its goals, in order, are even numbers of
// leaders across the cluster, even numbers within each topic that has more partitions than there are brokers, and few
// changes. Planning again from the result changes nothing.
func Plan(topics []Topic) []int32 {
	if leaders := solve(topics, maxShares, maxSteps); leaders != nil {
		return leaders
	}
	leaders := solve(topics, 0, math.MaxInt)
	// The next plan starts from these leaders, and may stay within the limit. It must find nothing left to do.
	if better := solve(withLeaders(topics, leaders), maxShares, maxSteps); better != nil {
		return better
	}
	return leaders
}

// solve returns nil if it needs more steps.
func solve(topics []Topic, shares, steps int) []int32 {
	g := &graph{arcs: map[arcKey]*arc{}, stepsLeft: math.MaxInt}
	brokers := map[int32]*node{}
	for _, t := range topics {
		for _, candidates := range t {
			for _, id := range candidates {
				g.node(brokers, id)
			}
		}
	}
	isLarge := largeTopics(topics, len(brokers), shares)
	for i, t := range topics {
		if isLarge[i] {
			g.addLargeTopic(t, brokers)
		} else {
			g.addPartitions(t, brokers)
		}
	}
	g.stepsLeft = steps
	g.even(g.nodes)
	if g.stepsLeft < 0 {
		return nil
	}
	leaders := make([]int32, len(g.partitions))
	for i, p := range g.partitions {
		leaders[i] = p.leader.id
	}
	return leaders
}

// largeTopics returns the indexes of the large topics. If there are too many, it returns the largest ones.
func largeTopics(topics []Topic, brokers, shares int) map[int]bool {
	var large []int
	for i, t := range topics {
		if len(t) > brokers {
			large = append(large, i)
		}
	}
	slices.SortStableFunc(large, func(a, b int) int { return len(topics[b]) - len(topics[a]) })
	isLarge := map[int]bool{}
	for rank, i := range large {
		isLarge[i] = rank < shares/brokers
	}
	return isLarge
}

// withLeaders returns the topics as they are after a plan has been carried out.
func withLeaders(topics []Topic, leaders []int32) []Topic {
	after := make([]Topic, len(topics))
	for i, t := range topics {
		for _, candidates := range t {
			after[i] = append(after[i], WithFirst(candidates, leaders[0]))
			leaders = leaders[1:]
		}
	}
	return after
}

// WithFirst returns a copy of replicas in which one of them comes first. The others keep their order.
func WithFirst(replicas []int32, first int32) []int32 {
	i := slices.Index(replicas, first)
	return slices.Concat(replicas[i:i+1], replicas[:i], replicas[i+1:])
}

// node returns the node of a broker in a set, and adds it if it is missing.
func (g *graph) node(set map[int32]*node, id int32) *node {
	n := set[id]
	if n == nil {
		n = &node{id: id, index: int32(len(g.nodes))}
		set[id] = n
		g.nodes = append(g.nodes, n)
	}
	return n
}

// addLargeTopic evens out a topic on its own, and then connects its shares to their brokers.
func (g *graph) addLargeTopic(t Topic, brokers map[int32]*node) {
	first := len(g.nodes)
	g.addPartitions(t, map[int32]*node{})
	shares := g.nodes[first:]
	g.even(shares)
	for _, share := range shares {
		b := brokers[share.id]
		b.leaders += share.leaders
		b.arcs = append(b.arcs, &arc{to: share, isLink: true})
		share.arcs = append(share.arcs, &arc{to: b, isLink: true})
		share.broker = b
	}
}

func (g *graph) addPartitions(t Topic, set map[int32]*node) {
	for _, candidates := range t {
		p := &partition{candidates: make([]*node, len(candidates))}
		for i, id := range candidates {
			p.candidates[i] = g.node(set, id)
		}
		g.partitions = append(g.partitions, p)
		g.give(p, p.candidates[0])
	}
}
