package api

import (
	"io"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/encodings"
	"github.com/evenkeel/evenkeel/internal/util/memory"
)

// lazyMap describes its topics or groups on demand, so that only one of them has to be in memory.
type lazyMap[T any] map[string]func() T

// writeDetails writes a Cluster with all details as JSON. Topics and groups are limited to an owner, unless it is empty.
func writeDetails(w io.Writer, s *cluster.Snapshot, owner string) error {
	c := DescribeSnapshot(s)
	addSmallDetails(&c, s)
	topics := describeTopics(s)
	groups := describeGroups(s)
	oldGroups := describeOldGroups(s)
	if owner != "" {
		keepOwned(topics, s.Owners.Topics, owner)
		keepOwned(groups, s.Owners.Groups, owner)
		keepOwned(oldGroups, s.Owners.Groups, owner)
	}
	out := encodings.NewJSONWriter(w, "")
	out.Begin(filterByOwner(c, owner))
	writeField(out, "topics", topics)
	writeField(out, "groups", groups)
	writeField(out, "old_groups", oldGroups)
	out.End()
	return out.Finish()
}

// writeField adds a map to the open object, unless the map is empty.
func writeField[T any](out *encodings.JSONWriter, field string, lazy lazyMap[T]) {
	if len(lazy) == 0 {
		return
	}
	out.Key(field)
	out.Begin(struct{}{})
	for _, name := range slices.Sorted(maps.Keys(lazy)) {
		out.Key(name)
		out.Value(lazy[name]())
		// The heap only has room for the garbage of a poll, which may be running.
		memory.LimitGarbage()
	}
	out.End()
}
