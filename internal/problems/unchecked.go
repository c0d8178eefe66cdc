package problems

import (
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// unchecked contains the problems that a snapshot has no data for. It does not refer to the snapshot.
type unchecked struct {
	kinds map[cluster.ProblemKind]bool
	// keys have no item: they stand for all items of their subject.
	keys map[cluster.ProblemKey]bool

	// foundGroups are the groups of the snapshot. Any other group may still exist if its partition of the offsets
	// topic is set in unreadPartitions.
	foundGroups      map[string]bool
	unreadPartitions []bool
}

func newUnchecked() *unchecked {
	return &unchecked{kinds: map[cluster.ProblemKind]bool{}, keys: map[cluster.ProblemKey]bool{}}
}

func (u *unchecked) add(keys ...cluster.ProblemKey) {
	for _, key := range keys {
		u.keys[key] = true
	}
}

// addKind adds the problems of all subjects of a kind.
func (u *unchecked) addKind(kind cluster.ProblemKind) { u.kinds[kind] = true }

// contains returns true for all problems if u is nil, because no snapshot was checked.
func (u *unchecked) contains(key cluster.ProblemKey) bool {
	if u == nil {
		return true
	}
	if key.Kind == cluster.KindGroup && u.mayMissGroup(key.Subject) {
		return true
	}
	key.Item = ""
	return u.kinds[key.Kind] || u.keys[key]
}

// hasJustLost reports whether a problem is that of a group which the snapshot lacks, and the one before did not. While
// a coordinator moves, a poll may find its groups neither at the old broker nor at the new one.
func (u *unchecked) hasJustLost(key cluster.ProblemKey, before *unchecked) bool {
	if key.Kind != cluster.KindGroup || before == nil || u.foundGroups[key.Subject] {
		return false
	}
	return before.foundGroups[key.Subject] || before.contains(key)
}

// mayMissGroup reports whether a group may exist although the snapshot does not have it.
func (u *unchecked) mayMissGroup(name string) bool {
	if u.foundGroups[name] || len(u.unreadPartitions) == 0 {
		return false
	}
	return u.unreadPartitions[kafka.CoordinatorPartition(name, int32(len(u.unreadPartitions)))]
}
