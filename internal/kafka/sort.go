package kafka

import (
	"cmp"
	"slices"
)

// sortByPartition sorts the elements of a topic, which brokers return in the order of a hash table. Usually there is
// one for each partition, so that its ID is its index. BenchmarkSortByPartition measures what that saves.
func sortByPartition[T any](s []T, id func(*T) int32) {
	isPlaced := true
	for i := range s {
		j := int(id(&s[i]))
		for j >= 0 && j < len(s) && int(id(&s[j])) != j {
			s[i], s[j] = s[j], s[i]
			j = int(id(&s[i]))
		}
		isPlaced = isPlaced && j == i
	}
	if !isPlaced {
		sortByComparison(s, id)
	}
}

func sortByComparison[T any](s []T, id func(*T) int32) {
	// Pointers to the arguments of the comparison would be allocated for each call.
	var x, y T
	slices.SortFunc(s, func(a, b T) int {
		x = a
		y = b
		return cmp.Compare(id(&x), id(&y))
	})
}
