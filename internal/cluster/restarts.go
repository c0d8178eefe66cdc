package cluster

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// NodeName returns the name of a broker or KRaft controller in [Snapshot.Restarts] and [Snapshot.Maintenance]. A
// ZooKeeper server has its configured address as its name.
func NodeName(id int32) string { return strconv.Itoa(int(id)) }

// Role is what a node is called in texts. A node that is both a broker and a KRaft controller counts as a broker.
type Role string

// The roles.
const (
	BrokerRole     Role = "broker"
	ControllerRole Role = "controller"
	ServerRole     Role = "ZooKeeper server"
)

// RoleOf returns the role of a node.
func RoleOf(s *Snapshot, node string) Role {
	id, err := strconv.ParseInt(node, 10, 32)
	switch {
	case err != nil:
		return ServerRole
	case s.Broker(int32(id)) == nil:
		return ControllerRole
	default:
		return BrokerRole
	}
}

// NameNodes returns a name such as "broker 1", or "brokers 1, 2 and controller 101".
func NameNodes(s *Snapshot, nodes []string) string {
	var parts []string
	for _, role := range []Role{BrokerRole, ControllerRole, ServerRole} {
		names := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return RoleOf(s, node) != role })
		if len(names) > 0 {
			parts = append(parts, Names{First: names, Count: len(names)}.Of(string(role)))
		}
	}
	return strings.Join(parts, " and ")
}

// Restart is a period in which a broker, KRaft controller or ZooKeeper server was down, and then caught up. Its times
// are the ends of polls.
type Restart struct {
	Stopped time.Time `json:"stopped"`
	// Started is zero while the node is down.
	Started time.Time `json:"started,omitzero"`
	// Ended is zero until the node is back in sync, or has had enough time for that.
	Ended time.Time `json:"ended,omitzero"`

	// Announced and Deadline are the start and the end of the node's maintenance. They are zero if it had none.
	Announced time.Time `json:"announced,omitzero"`
	Deadline  time.Time `json:"deadline,omitzero"`

	// IsSuspect is true if the node may have crashed, if clients were harmed, or if the node stayed away for too long.
	IsSuspect bool `json:"suspect,omitempty"`
	// IsOutOfTurn is true if the node has restarted more often than a rolling restart explains.
	IsOutOfTurn bool `json:"out_of_turn,omitempty"`
	// IsPast is true once the roll that the restart belongs to is over. Its verdict is then final.
	IsPast bool `json:"past,omitempty"`
}

// ShutdownPeriod is how long before its stop a broker may begin to hand over its partitions.
const ShutdownPeriod = time.Minute

// IsOrderly reports whether a restart looks like a part of a rolling restart that is going well.
func IsOrderly(r Restart) bool { return !r.IsSuspect && !r.IsOutOfTurn }

// IsPlanned reports whether an orderly or announced restart of a node explains an event, which has happened between
// two times. Such an event adds to no counter.
func IsPlanned(s *Snapshot, node string, from, to time.Time) bool {
	isExplained := false
	for _, r := range s.Restarts[node] {
		hasEnded := !r.Ended.IsZero() && r.Ended.Before(from)
		if hasEnded || to.Before(r.Stopped.Add(-ShutdownPeriod)) {
			continue
		}
		// An announcement does not explain what happened well before it.
		isAnnounced := !to.Before(r.Announced.Add(-ShutdownPeriod)) && from.Before(r.Deadline)
		if !IsOrderly(r) && !isAnnounced {
			return false
		}
		// A later crash does not explain what happened before this restart was over.
		if !to.After(r.Ended) {
			return true
		}
		isExplained = true
	}
	return isExplained
}

// Unplanned returns the events that no planned restart of a broker explains. Each has happened at its time, or within
// a period before it.
func Unplanned(s *Snapshot, broker int32, times []time.Time, period time.Duration) []time.Time {
	return slices.DeleteFunc(slices.Clone(times), func(t time.Time) bool { return IsPlanned(s, NodeName(broker), t.Add(-period), t) })
}

// LastRestart returns the latest restart of a node, if it had one within the last day.
func LastRestart(s *Snapshot, node string) (r Restart, found bool) {
	all := s.Restarts[node]
	if len(all) == 0 {
		return r, false
	}
	return all[len(all)-1], true
}
