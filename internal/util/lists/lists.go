// Package lists has functions for slices that the standard library lacks.
package lists

import "sort"

// Count returns how many items match.
func Count[T any](items []T, matches func(T) bool) (n int) {
	for i := range items {
		if matches(items[i]) {
			n++
		}
	}
	return n
}

// Find returns the first item that matches, or nil. It copies no item.
func Find[T any](items []T, matches func(*T) bool) *T {
	for i := range items {
		if matches(&items[i]) {
			return &items[i]
		}
	}
	return nil
}

// FindSorted is Find for sorted items. Compare orders the wanted item relative to another one, as in [sort.Find].
func FindSorted[T any](items []T, compare func(*T) int) *T {
	i, found := sort.Find(len(items), func(i int) int { return compare(&items[i]) })
	if !found {
		return nil
	}
	return &items[i]
}
