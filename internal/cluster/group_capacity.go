package cluster

import "time"

// CapacityVerdict says whether some number of consumers would keep up with the producers.
type CapacityVerdict string

// The verdicts on capacity. With HotPartition and TooFewPartitions, no number of consumers would keep up.
const (
	// EnoughConsumers means that each member that is behind reads faster than its partitions are written.
	EnoughConsumers CapacityVerdict = "enough_consumers"
	// TooFewConsumers means that more consumers would keep up.
	TooFewConsumers CapacityVerdict = "too_few_consumers"
	// HotPartition means that a partition receives more than a consumer reads, while others have room.
	HotPartition CapacityVerdict = "hot_partition"
	// TooFewPartitions means the same for a topic whose traffic is spread evenly.
	TooFewPartitions CapacityVerdict = "too_few_partitions"
)

// Capacity says how many consumers a slow group needs.
type Capacity struct {
	// Verdict is `too_few_consumers` or `enough_consumers`. If no number of consumers would keep up, it is
	// `hot_partition` or `too_few_partitions`.
	Verdict CapacityVerdict `json:"verdict"`
	// MeasuredAt is when the rates were measured.
	MeasuredAt time.Time `json:"measured_at"`
	// Members is the number of members at that time.
	Members int `json:"members"`
	// Needed is about how many consumers would keep up, for `too_few_consumers` only.
	Needed int `json:"needed,omitempty"`
	// ReadRate is the messages per second that one consumer reads while it has a backlog.
	ReadRate float64 `json:"read_rate"`
	// Topic is the topic of the busiest partition, if no number of consumers would keep up.
	Topic string `json:"topic,omitempty"`
	// Partitions holds the partitions of that topic that receive more than one consumer reads.
	Partitions []int32 `json:"partitions,omitempty"`
	// WriteRate is the messages per second that the busiest of these partitions receives.
	WriteRate float64 `json:"write_rate,omitempty"`
	// CatchUp is when the members are expected to have caught up, for `enough_consumers` only.
	CatchUp time.Time `json:"catch_up,omitzero"`
}
