package cluster

// TopicHealth is the state of a topic or of one of its partitions. A higher value is worse. The metric
// kafka_topic_health exports the values, so they must not change.
type TopicHealth uint8

// The states. TopicHasProblem is for a topic whose partitions are fine, but whose traffic is not.
const (
	TopicOK TopicHealth = iota
	TopicHasProblem
	TopicUnderReplicated
	TopicAtMinISR
	TopicUnknown
	TopicUnreachable
	TopicUnderMinISR
	TopicOffline
)

// HealthOfPartition returns the state of a partition. Registered is nil if the registered brokers are unknown.
func HealthOfPartition(s *Snapshot, t *Topic, p *Partition, registered map[int32]bool) TopicHealth {
	switch h := p.Health(t.MinISROf(p), registered); {
	case h == PartitionOffline:
		return TopicOffline
	case h == PartitionUnderMinISR:
		return TopicUnderMinISR
	case h == PartitionUnknown:
		return TopicUnknown
	case HasUnreachableLeader(s, p):
		return TopicUnreachable
	case h == PartitionAtMinISR:
		return TopicAtMinISR
	case h == PartitionUnderReplicated:
		return TopicUnderReplicated
	default:
		return TopicOK
	}
}

// HasOnlyHealthyPartitions reports whether the summary of a snapshot makes it unnecessary to look at each partition.
func HasOnlyHealthyPartitions(s *Snapshot) bool {
	z := s.Summary
	return z.Offline+z.UnderMinISR+z.LeaderUnreachable+z.TotalUnderReplicated()+len(s.History.DenyingSince) == 0
}

// HealthOfTopic returns the state of a topic's worst partition, and how many partitions are in that state.
func HealthOfTopic(s *Snapshot, t *Topic, registered map[int32]bool) (worst TopicHealth, affected int) {
	if t.Unreadable {
		return TopicUnknown, 0
	}
	for i := range t.Partitions {
		switch h := HealthOfPartition(s, t, &t.Partitions[i], registered); {
		case h > worst:
			worst = h
			affected = 1
		case h == worst:
			affected++
		}
	}
	return worst, affected
}
