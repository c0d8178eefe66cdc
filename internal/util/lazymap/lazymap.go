// Package lazymap adds entries to maps that stay nil until they are needed.
package lazymap

// Put sets a value in a map that may still be nil, and returns the map.
func Put[K comparable, V any](m map[K]V, key K, value V) map[K]V {
	if m == nil {
		m = map[K]V{}
	}
	m[key] = value
	return m
}
