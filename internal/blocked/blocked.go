// Package blocked counts the requests that may be blocking threads of the brokers. Closing a connection frees no thread,
// and neither does the end of evenkeel's process, so all instances and commands with one state directory count together.
package blocked

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Requests contains the unanswered requests to the brokers of one cluster.
type Requests struct {
	TopicConfigs TopicConfigs `json:"topic_configs,omitzero"`
	// LogDirs contains the requests for disk usage by broker.
	LogDirs map[int32]cluster.Unanswered `json:"log_dirs,omitempty"`
}

// TopicConfigs contains the requests that may be waiting for a ZooKeeper that evenkeel cannot see.
type TopicConfigs struct {
	// Brokers have got one each, the first of them at Since.
	Brokers []int32   `json:"brokers"`
	Since   time.Time `json:"since"`
	// Metadata contains a hash of the cluster's metadata at that time, for each pair of a broker and a user.
	Metadata map[uint32]uint64 `json:"metadata,omitempty"`
}

func (r Requests) isEmpty() bool {
	return len(r.TopicConfigs.Brokers)+len(r.LogDirs) == 0
}
