package reorder

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// score returns what Plan minimizes, in order: the unevenness of the cluster and of large topics, and the changes.
func score(topics []Topic, leaders []int32) []int {
	var total [256]int
	var exists [256]bool
	brokers := 0
	for _, id := range slices.Concat(slices.Concat(topics...)...) {
		if !exists[id] {
			brokers++
		}
		exists[id] = true
	}
	s := make([]int, 3)
	for _, t := range topics {
		var own [256]int
		for _, candidates := range t {
			id := leaders[0]
			leaders = leaders[1:]
			s[0] += total[id]
			total[id]++
			if len(t) > brokers {
				s[1] += own[id]
			}
			own[id]++
			if id != candidates[0] {
				s[2]++
			}
		}
	}
	return s
}

// bestScore tries every choice.
func bestScore(topics []Topic) (best []int) {
	partitions := slices.Concat(topics...)
	var try func(leaders []int32)
	try = func(leaders []int32) {
		if len(leaders) < len(partitions) {
			for _, id := range partitions[len(leaders)] {
				try(append(leaders, id))
			}
		} else if s := score(topics, leaders); best == nil || slices.Compare(s, best) < 0 {
			best = s
		}
	}
	try(nil)
	return best
}

// randomTopics returns topics whose replicas crowd on the first brokers.
func randomTopics(r *rand.Rand, brokers, topics, partitions int) []Topic {
	all := make([]Topic, topics)
	for range partitions {
		var candidates []int32
		for range 1 + r.IntN(3) {
			if id := int32(min(r.IntN(brokers), r.IntN(2*brokers))); !slices.Contains(candidates, id) {
				candidates = append(candidates, id)
			}
		}
		i := min(r.IntN(topics), r.IntN(topics))
		all[i] = append(all[i], candidates)
	}
	return all
}

// checkFixedPoint panics if a leader is not a candidate.
func checkFixedPoint(t *testing.T, seed uint64, topics []Topic, leaders []int32) {
	t.Helper()
	after := withLeaders(topics, leaders)
	if again := Plan(after); !slices.Equal(again, leaders) {
		t.Fatalf("seed %d: a second plan changes %d partitions", seed, score(after, again)[2])
	}
}

func TestPlanIsOptimal(t *testing.T) {
	for seed := range uint64(2000) {
		r := rand.New(rand.NewPCG(seed, 0))
		topics := randomTopics(r, 2+r.IntN(4), 1+r.IntN(3), r.IntN(14))
		leaders := Plan(topics)
		if got, want := score(topics, leaders), bestScore(topics); !slices.Equal(got, want) {
			t.Fatalf("seed %d: %v gets %v with score %v, want %v", seed, topics, leaders, got, want)
		}
		checkFixedPoint(t, seed, topics, leaders)
	}
}

func TestSecondPlanChangesNothing(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 1))
		topics := randomTopics(r, 2+r.IntN(20), 1+r.IntN(12), r.IntN(1500))
		// Partitions that cannot change force the large topics far from their fair numbers.
		topics = append(topics, slices.Repeat(Topic{{1}}, r.IntN(300)))
		checkFixedPoint(t, seed, topics, Plan(topics))
	}
}

func TestPlanBeyondTheLimit(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	topics := make([]Topic, 100)
	for i := range 12_000 {
		id := int32(min(r.IntN(98), r.IntN(196)))
		topics[i%100] = append(topics[i%100], []int32{id, id + 1, id + 2})
	}
	if solve(topics, maxShares, maxSteps) != nil {
		t.Fatal("the layout does not reach the limit")
	}
	leaders := Plan(topics)
	if got, want := score(topics, leaders)[0], score(topics, solve(topics, 0, math.MaxInt))[0]; got != want {
		t.Errorf("the cluster has score %d, want %d", got, want)
	}
	checkFixedPoint(t, 1, topics, leaders)
}

func TestPlanPassesLeadersOn(t *testing.T) {
	// No single change helps, because broker 0 shares no partition with broker 3.
	got := Plan([]Topic{{{0}, {0, 1}}, {{1, 2}}, {{2, 3}}})
	if want := []int32{0, 1, 2, 3}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func BenchmarkPlan(b *testing.B) {
	const partitions = 200_000
	r := rand.New(rand.NewPCG(1, 2))
	pick := func(brokers int) []int32 {
		ids := r.Perm(brokers)
		return []int32{int32(ids[0]), int32(ids[1]), int32(ids[2])}
	}
	lowestFirst := func(brokers int) func(int) []int32 {
		return func(int) []int32 { return slices.Sorted(slices.Values(pick(brokers))) }
	}
	chain := func(int) []int32 {
		id := int32(min(r.IntN(98), r.IntN(196)))
		return []int32{id, id + 1, id + 2}
	}
	newBrokers := func(i int) []int32 {
		if r.IntN(20) == 0 {
			return pick(60)
		}
		return lowestFirst(30)(i)
	}
	pinned := func(i int) []int32 {
		if i < partitions/4 {
			return []int32{int32(r.IntN(3))}
		}
		return pick(12)
	}
	for _, layout := range []struct {
		name      string
		topicSize int
		replicas  func(partition int) []int32
	}{
		{"random", 120, func(int) []int32 { return pick(100) }},
		{"3 brokers, tiny topics", 4, lowestFirst(3)},
		{"30 brokers", 50, lowestFirst(30)},
		{"100 brokers, small topics", 10, lowestFirst(100)},
		{"100 brokers, large topics", 120, lowestFirst(100)},
		{"100 brokers, huge topics", 2000, lowestFirst(100)},
		{"one topic", partitions, lowestFirst(100)},
		{"chain, small topics", 10, chain},
		{"chain, large topics", 120, chain},
		{"chain, huge topics", 2000, chain},
		{"new brokers", 100, newBrokers},
		{"pinned, large topics", 50, pinned},
		{"pinned, huge topics", partitions / 4, pinned},
	} {
		b.Run(layout.name, func(b *testing.B) {
			topics := make([]Topic, partitions/layout.topicSize+1)
			for i := range partitions {
				topics[i/layout.topicSize] = append(topics[i/layout.topicSize], layout.replicas(i))
			}
			for b.Loop() {
				Plan(topics)
			}
		})
	}
}
