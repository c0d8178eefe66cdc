package kafka

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// TestSortByPartition has IDs that are missing, repeated, negative or too large.
func TestSortByPartition(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		var ids []int32
		for _, id := range random.Perm(random.IntN(12)) {
			if random.IntN(8) == 0 {
				id = random.IntN(20) - 4
			}
			ids = append(ids, int32(id))
		}
		want := slices.Sorted(slices.Values(ids))
		sortByPartition(ids, func(id *int32) int32 { return *id })
		if !slices.Equal(ids, want) {
			t.Fatalf("got %v, want %v", ids, want)
		}
	}
}

func BenchmarkSortByPartition(b *testing.B) {
	var shuffled []cluster.Partition
	for _, id := range rand.New(rand.NewPCG(1, 2)).Perm(70) {
		shuffled = append(shuffled, cluster.Partition{ID: int32(id)})
	}
	for name, sort := range map[string]func([]cluster.Partition, func(*cluster.Partition) int32){
		"placing":   sortByPartition[cluster.Partition],
		"comparing": sortByComparison[cluster.Partition],
	} {
		b.Run(name, func(b *testing.B) {
			partitions := slices.Clone(shuffled)
			for b.Loop() {
				copy(partitions, shuffled)
				sort(partitions, func(p *cluster.Partition) int32 { return p.ID })
			}
		})
	}
}
