package cluster

// Replication is what the brokers have reported about their logs, apart from the offsets that consumers see.
type Replication struct {
	// EpochEnds contains where a past leader epoch ends, for the partitions whose epoch has risen. An offset is unknown
	// if the leader has answered that it does not know.
	EpochEnds map[PartitionName]Offset
}
