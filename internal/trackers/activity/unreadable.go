package activity

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// KeepUnhealthy gives partitions whose entries are unreadable their last known state if they were not
// healthy: a damaged entry must not end a problem. Before is the last snapshot with metadata.
func KeepUnhealthy(s, before *cluster.Observed) {
	metadata, read := s.Metadata.Get()
	if !read {
		return
	}
	last, _ := before.Metadata.Get()
	registered := before.RegisteredBrokers()
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if t.Unreadable || slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool { return p.Unreadable }) {
			if old, _ := cluster.SameTopic(last, t); old != nil {
				keepUnhealthy(t, old, registered)
			}
		}
	}
}

func keepUnhealthy(t, before *cluster.Topic, registered map[int32]bool) {
	for i := range before.Partitions {
		old := &before.Partitions[i]
		health := old.Health(before.MinISROf(old), registered)
		if health == cluster.PartitionHealthy || health == cluster.PartitionUnknown {
			continue
		}
		if t.Unreadable {
			t.Partitions = append(t.Partitions, cluster.Partition{ID: old.ID, Unreadable: true, Replicas: old.Replicas, Observers: old.Observers})
		}
		p := t.Partition(old.ID)
		if p == nil || !p.Unreadable {
			continue
		}
		p.State = old.State
		p.Leader = old.Leader
		p.LeaderEpoch = old.LeaderEpoch
		p.Version = old.Version
		p.ISR = old.ISR
		p.ELR = old.ELR
		p.Offline = old.Offline
		p.Adding = old.Adding
	}
}

// FollowMinISR returns min.insync.replicas of the topics that have a partition below it. If the value of such a topic
// can no longer be read, it sets LastMinISR, so that the problem stays.
func FollowMinISR(metadata *cluster.TopicMetadata, before map[string]int) map[string]int {
	below := map[string]int{}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		last := before[t.Name]
		mayBeBelow := func(p cluster.Partition) bool { return len(p.ISR) < last }
		if t.MinISR == 0 && !t.Excluded && !t.Deleting && slices.ContainsFunc(t.Partitions, mayBeBelow) {
			t.LastMinISR = last
			below[t.Name] = last
		}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			counts := p.State == cluster.StateRecorded || last > 0
			if minISR := t.MinISROf(p); counts && len(p.ISR) < minISR {
				below[t.Name] = max(below[t.Name], minISR)
			}
		}
	}
	return below
}
