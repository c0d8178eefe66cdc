package config

import (
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"
	"weak"
)

const (
	// matchLifetime limits how long the names of deleted groups and topics take memory.
	matchLifetime = time.Hour
	// maxMatchBytes holds about 100,000 names per list. Further names are matched each time.
	maxMatchBytes = 8 << 20
	// matchOverhead is about what a map entry takes, in bytes.
	matchOverhead = 48
)

// matchCaches has a *matchCache per listKey, until the list is garbage. A reload creates new lists, and so starts with
// empty caches. They are not part of the configuration, because that is compared by value.
var matchCaches sync.Map

type listKey[T any] struct {
	first  weak.Pointer[T]
	length int
	field  string
}

// FirstMatch returns the index of the first entry that matches a name, or -1. It remembers the result, so the list must
// not change. Field is the key of the patterns that isMatch tries.
func FirstMatch[T any](list []T, field, name string, isMatch func(T) bool) int {
	find := func() int { return slices.IndexFunc(list, isMatch) }
	// A single pattern is about as fast as the cache.
	if len(list) <= 1 {
		return find()
	}
	return cacheOf(list, field).get(name, find)
}

func cacheOf[T any](list []T, field string) *matchCache {
	key := listKey[T]{first: weak.Make(&list[0]), length: len(list), field: field}
	if cache, ok := matchCaches.Load(key); ok {
		return cache.(*matchCache)
	}
	cache, _ := matchCaches.LoadOrStore(key, &matchCache{})
	runtime.AddCleanup(&list[0], matchCaches.Delete, any(key))
	return cache.(*matchCache)
}

// matchCache has the index of the first match for each name.
type matchCache struct {
	mu      sync.Mutex
	indexes map[string]int
	bytes   int
	created time.Time
}

func (c *matchCache) get(name string, find func() int) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if time.Since(c.created).Abs() > matchLifetime {
		c.indexes = map[string]int{}
		c.bytes = 0
		c.created = time.Now()
	}
	if i, ok := c.indexes[name]; ok {
		return i
	}
	i := find()
	if bytes := c.bytes + len(name) + matchOverhead; bytes <= maxMatchBytes {
		// The name may be part of a large response.
		c.indexes[strings.Clone(name)] = i
		c.bytes = bytes
	}
	return i
}
