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

// IsBroker reports whether the name of a node is that of a known broker.
func IsBroker(s *Snapshot, node string) bool {
	id, err := strconv.ParseInt(node, 10, 32)
	return err == nil && s.Broker(int32(id)) != nil
}

// NameNodes returns a name such as "broker 1", or "brokers 1, 2 and controller 101".
func NameNodes(s *Snapshot, nodes []string) string {
	byRole := map[string][]string{}
	for _, node := range nodes {
		role := "controller"
		switch {
		case IsBroker(s, node):
			role = "broker"
		case strings.Contains(node, ":"):
			role = "ZooKeeper server"
		}
		byRole[role] = append(byRole[role], node)
	}
	var parts []string
	for _, role := range []string{"broker", "controller", "ZooKeeper server"} {
		if names := byRole[role]; len(names) > 0 {
			parts = append(parts, Names{First: names, Count: len(names)}.Of(role))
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

	// IsAnnounced is true if the node was in maintenance.
	IsAnnounced bool `json:"announced,omitempty"`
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
		if !IsOrderly(r) && !r.IsAnnounced {
			return false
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

// LastRestart returns the latest restart of a broker, if it had one within the last day.
func LastRestart(s *Snapshot, broker int32) (r Restart, found bool) {
	all := s.Restarts[NodeName(broker)]
	if len(all) == 0 {
		return r, false
	}
	return all[len(all)-1], true
}
