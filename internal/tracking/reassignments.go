package tracking

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// AddReassignments marks the partitions that a controller up to Kafka 2.3 is moving. It assigns all
// requested replicas at once, in addition to the old ones, and removes these at the end. A request
// whose replicas are not all assigned is therefore ignored by the controller. Later controllers record
// in the topic what they are moving.
//
// Only the metadata of the poll before, which may be nil, shows which replicas are new. Without it, all
// requested ones that are out of sync are.
func AddReassignments(metadata, before *cluster.TopicMetadata, requested cluster.Reassignments) {
	for name, replicas := range requested {
		topic := metadata.Topic(name.Topic)
		moved := topic.Partition(name.Partition)
		if moved == nil || moved.Reassigning {
			continue
		}
		if slices.ContainsFunc(replicas, func(r int32) bool { return !slices.Contains(moved.Replicas, r) }) {
			continue
		}
		moved.Reassigning = true
		oldTopic, _ := sameTopic(before, topic)
		old := oldTopic.Partition(moved.ID)
		for _, r := range replicas {
			isNew := old == nil || !slices.Contains(old.Replicas, r) || slices.Contains(old.Adding, r)
			if isNew && !moved.InISR(r) {
				moved.Adding = append(moved.Adding, r)
			}
		}
	}
}

// How long a reassignment may go without progress. Without the sizes of its replicas, only one that joins the ISR
// shows progress.
const (
	maxStall          = 15 * time.Minute
	maxUnmeasuredCopy = 6 * time.Hour
)

// FollowReassignments returns the progress of the partitions that are being moved, sorted by name.
// A controller up to Kafka 2.3 waits for all requested replicas, also for those that are not new.
func FollowReassignments(s *cluster.Snapshot, requested cluster.Reassignments, before []cluster.Reassignment) (all []cluster.Reassignment) {
	metadata, ok := s.Metadata.Get()
	if !ok || metadata.ReassignmentsUnknown || metadata.StatesUnknown {
		return before
	}
	if s.Summary.Reassigning == 0 {
		return nil
	}
	for t, p := range metadata.Partitions() {
		if !p.Reassigning || t.Deleting {
			continue
		}
		name := cluster.PartitionName{Topic: t.Name, Partition: p.ID}
		move := cluster.Reassignment{PartitionName: name, Replicas: p.Replicas, Copying: len(p.Replicas), Progressed: s.Finished}
		i, found := slices.BinarySearchFunc(before, name, cluster.Reassignment.Compare)
		if found && slices.Equal(before[i].Replicas, p.Replicas) && !before[i].Progressed.After(s.Finished) {
			move = before[i]
		}
		if p.State == cluster.StateRecorded {
			isAwaited := func(id int32) bool { return slices.Contains(p.Adding, id) || slices.Contains(requested[name], id) }
			move.Awaited = slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return p.InISR(id) || !isAwaited(id) })
			observeCopy(s, p, &move)
		}
		all = append(all, move)
	}
	return all
}

// observeCopy looks for progress. A replica that grows more slowly than its leader makes none.
func observeCopy(s *cluster.Snapshot, p *cluster.Partition, move *cluster.Reassignment) {
	copying := slices.DeleteFunc(slices.Clone(p.Adding), p.InISR)
	copied, left, isMeasured := measureCopy(s, move.PartitionName, p.Leader, copying)
	// If the sizes show the progress, a replica that stays must not hide a stall by failing and returning.
	needed := move.Awaited
	if isMeasured {
		needed = copying
	}
	isBlocked := p.Leader == cluster.NoLeader || slices.ContainsFunc(needed, func(id int32) bool { return isOffline(s, p, id) })
	// After an outage or with a new disk, the copy has more to catch up than before.
	hasResumed := move.IsBlocked && !isBlocked
	hasRestarted := isMeasured && copied < move.BytesCopied/2
	if hasResumed || hasRestarted {
		move.BytesLeft = nil
	}
	hasProgressed := hasResumed || len(copying) < move.Copying
	if isMeasured {
		if move.BytesLeft == nil || left < *move.BytesLeft {
			// Retention shrinks the log of the leader, also while nothing is copied.
			hasProgressed = hasProgressed || move.BytesLeft == nil || copied > move.BytesCopied
			move.BytesLeft = &left
		}
		move.BytesCopied = copied
	}
	// Without sizes, the copy may have progressed until it was blocked.
	if isBlocked && !move.IsBlocked && move.BytesLeft == nil && !move.IsStalled {
		hasProgressed = true
	}
	move.Copying = min(move.Copying, len(copying))
	move.IsBlocked = isBlocked
	limit := maxUnmeasuredCopy
	if isMeasured || isBlocked {
		limit = maxStall
	}
	switch {
	case hasProgressed:
		move.Progressed = s.Finished
		move.IsStalled = false
	case s.Finished.Sub(move.Progressed) >= limit:
		move.IsStalled = true
	}
}

// measureCopy returns the size of some followers, and how much smaller they are than their leader.
func measureCopy(s *cluster.Snapshot, name cluster.PartitionName, leader int32, followers []int32) (copied, left int64, known bool) {
	whole, known := s.Broker(leader).ReplicaSize(name)
	for _, id := range followers {
		size, isKnown := s.Broker(id).ReplicaSize(name)
		known = known && isKnown
		copied += size
		left += max(whole-size, 0)
	}
	return copied, left, known
}
