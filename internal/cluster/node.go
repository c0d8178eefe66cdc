package cluster

import (
	"slices"
	"strconv"
	"strings"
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
