// Package blocked counts the requests that may be blocking threads of the brokers. Closing a connection frees no thread,
// and neither does the end of evenkeel's process, so all instances and commands with one state directory count together.
package blocked

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// MaxPerBroker is how many threads of a broker one kind of request may block until something shows a recovery. A
	// broker has eight by default.
	MaxPerBroker = 2
	// RetryDelay is how long a request is held back once that many are unanswered.
	RetryDelay = 15 * time.Minute
	// MaxAge is when an unanswered request is forgotten.
	MaxAge = 7 * 24 * time.Hour
	// AnswerTime is how long a healthy broker may need to answer.
	AnswerTime = 3 * time.Second
	// TurnInterval is how often a process checks the limit again while requests within their AnswerTime use it up.
	TurnInterval = 50 * time.Millisecond
)

// Requests contains the unanswered requests to the brokers of one cluster.
type Requests struct {
	ZooKeeper ZooKeeperReads `json:"zookeeper,omitzero"`
	// LogDirs contains the requests for disk usage by broker.
	LogDirs map[int32]cluster.Unanswered `json:"log_dirs,omitempty"`
}

// ZooKeeperReads contains the requests that make a broker read ZooKeeper.
type ZooKeeperReads struct {
	// Waiting contains those that nothing shows to have ended, the oldest first.
	Waiting []Read `json:"waiting,omitempty"`
	// Suspect contains the requests that were waiting when ZooKeeper turned out to work, with that time. Their brokers
	// have not read it since, and may be cut off from it.
	Suspect []Read `json:"suspect,omitempty"`
	// Metadata contains a hash of the last metadata during the wait, for each pair of a broker and a user.
	Metadata map[uint32]uint64 `json:"metadata,omitempty"`
	// SawOutage is true if the servers of a found ensemble have failed during the wait.
	SawOutage bool `json:"saw_outage,omitempty"`
}

// Read is a request to a broker.
type Read struct {
	Broker int32     `json:"broker"`
	At     time.Time `json:"at"`
}

// Clone returns a copy that shares no memory.
func (z ZooKeeperReads) Clone() ZooKeeperReads {
	z.Waiting = slices.Clone(z.Waiting)
	z.Suspect = slices.Clone(z.Suspect)
	z.Metadata = maps.Clone(z.Metadata)
	return z
}

func (r Requests) isEmpty() bool {
	return len(r.ZooKeeper.Waiting)+len(r.ZooKeeper.Suspect)+len(r.LogDirs) == 0
}
