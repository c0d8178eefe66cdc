package cluster

import "time"

// Transactions is what the last scan of all partitions has found.
type Transactions struct {
	// Open counts the partitions with an open transaction. Lasting contains the transactions that were already open in
	// an earlier scan.
	Open    int
	Lasting []OpenTransaction
	// MaxTimeout is transaction.max.timeout.ms, or 0 if the brokers do not report it.
	MaxTimeout time.Duration
	// Err is why some partitions were not scanned.
	Err error
}

// OpenTransaction is the oldest open transaction of a partition.
type OpenTransaction struct {
	PartitionName
	// TopicID distinguishes a recreated topic.
	TopicID string `json:"topic_id"`
	// Offset is the last stable offset.
	Offset int64 `json:"offset"`
	// Since and Seen are the first and the last scan that found it open.
	Since time.Time `json:"since"`
	Seen  time.Time `json:"seen"`
}
