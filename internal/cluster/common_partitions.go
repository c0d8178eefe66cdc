package cluster

// ForEachCommonPartition calls f for every partition that exists in both before and
// after. It skips topics that are being deleted or were recreated. Both arguments
// may be nil.
func ForEachCommonPartition(before, after *TopicMetadata, f func(t *Topic, old, cur *Partition)) {
	if after == nil {
		return
	}
	for i := range after.Topics {
		t := &after.Topics[i]
		if t.Deleting {
			continue
		}
		oldTopic, certain := SameTopic(before, t)
		for j := range t.Partitions {
			cur := &t.Partitions[j]
			if old := oldTopic.Partition(cur.ID); old != nil && (certain || maySucceed(old, cur)) {
				f(t, old, cur)
			}
		}
	}
}

// SameTopic returns a topic in earlier metadata. It returns nil if the topic is new, or was deleted and created
// again. If the release does not tell, certain is false.
func SameTopic(before *TopicMetadata, t *Topic) (old *Topic, certain bool) {
	old = before.Topic(t.Name)
	if old == nil {
		return nil, true
	}
	same, certain := old.Same(t)
	if !same {
		return nil, true
	}
	return old, certain
}

// maySucceed reports whether cur can be a later state of the same partition as old.
// It is used when topics have no IDs to compare. The leader epoch never decreases,
// and it increases with every leader change and before every truncation.
func maySucceed(old, cur *Partition) bool {
	if old.LeaderEpoch == cur.LeaderEpoch || old.LeaderEpoch < 0 || cur.LeaderEpoch < 0 {
		return old.Leader == cur.Leader && !cur.End.Before(old.LastKnownEnd)
	}
	return cur.LeaderEpoch > old.LeaderEpoch
}
