package cluster

import (
	"cmp"
	"slices"
	"time"
)

// Restart is a period in which a broker, KRaft controller or ZooKeeper server was down, and then caught up. Its times
// are the ends of polls.
type Restart struct {
	Stopped time.Time `json:"stopped"`
	// Started is zero while the node is down.
	Started time.Time `json:"started,omitzero"`
	// Ended is zero until the node is back in sync, or its next restart begins.
	Ended time.Time `json:"ended,omitzero"`

	// Announced and Deadline are the start and the end of the node's maintenance. They are zero if it had none.
	Announced time.Time `json:"announced,omitzero"`
	Deadline  time.Time `json:"deadline,omitzero"`

	// IsSuspect is true if the node may have crashed, if clients were harmed, or if the node stayed away for too long.
	IsSuspect bool `json:"suspect,omitempty"`
	// IsOutOfTurn is true if the node has restarted more often than a rolling restart explains.
	IsOutOfTurn bool `json:"out_of_turn,omitempty"`
	// IsPast is true once the roll that the restart belongs to is over.
	IsPast bool `json:"past,omitempty"`
}

// ShutdownPeriod is how long before its stop a broker may begin to hand over its partitions.
const ShutdownPeriod = time.Minute

// EndlessRounds is the round in which a rolling restart gets a warning, however orderly it is.
const EndlessRounds = 6

// IsOrderly reports whether a restart looks like a part of a rolling restart that is going well.
func (r Restart) IsOrderly() bool { return !r.IsSuspect && !r.IsOutOfTurn }

// IsUnderway reports whether a node is down at some time, or has neither caught up nor had enough time for that.
func (r Restart) IsUnderway(at time.Time) bool {
	if !r.Ended.IsZero() && at.After(r.Ended) {
		return false
	}
	return r.Started.IsZero() || at.Sub(r.Started) < CatchUpPeriod
}

// InOrderlyRestart reports whether an orderly restart of a node explains an event. Such an event counts for nothing.
func InOrderlyRestart(s *Snapshot, node string, at time.Time) bool {
	for _, r := range s.Restarts[node] {
		if r.IsUnderway(at) {
			return r.IsOrderly() && r.Stopped.Sub(at) <= ShutdownPeriod
		}
	}
	return false
}

// InAnnouncedRestart reports whether a node was restarting in its maintenance at the time of an event. Such an event
// causes no alert, but still counts for elections and restart checks. A restart explains nothing if the node was still
// down at the deadline.
func InAnnouncedRestart(s *Snapshot, node string, at time.Time) bool {
	for _, r := range s.Restarts[node] {
		if r.Ended.IsZero() || !at.After(r.Ended) {
			isOverdue := cmp.Or(r.Started, s.Finished).After(r.Deadline)
			return max(r.Stopped.Sub(at), r.Announced.Sub(at)) <= ShutdownPeriod && at.Before(r.Deadline) && !isOverdue
		}
	}
	return false
}

// KnowsISRs reports whether a poll has read the registered brokers and the ISRs of all partitions.
func KnowsISRs(s *Snapshot) bool {
	return s.Summary != nil && s.Summary.StatesKnown && s.Summary.RegistryKnown
}

// RestartingNodes returns the nodes that are down or catching up, sorted by name.
func RestartingNodes(s *Snapshot) (nodes []string) {
	for node := range s.Restarts {
		if r, found := LastRestart(s, node); found && r.IsUnderway(s.Finished) {
			nodes = append(nodes, node)
		}
	}
	slices.Sort(nodes)
	return nodes
}

// LastRestart returns the latest restart of a node, if it had one within the last day.
func LastRestart(s *Snapshot, node string) (r Restart, found bool) {
	all := s.Restarts[node]
	if len(all) == 0 {
		return r, false
	}
	return all[len(all)-1], true
}
