package cluster

import (
	"fmt"
	"slices"
	"time"
)

// Announcement says that a node is expected to be down or catching up.
type Announcement struct {
	// Node is the ID of a broker or KRaft controller, or the address of a ZooKeeper server.
	Node string `json:"node"`
	// Since is when the maintenance was announced.
	Since time.Time `json:"since"`
	// Until is the deadline. If it has passed, the node is overdue.
	Until time.Time `json:"until"`
	// By is who announced the maintenance.
	By string `json:"by,omitempty"`
	// Reason is the reason given in the announcement.
	Reason string `json:"reason,omitempty"`
	// HeldSince is when `--hold` was given. A restart of the node does not end a held maintenance.
	HeldSince time.Time `json:"held_since,omitzero"`
	// Done is when `--done` ended the maintenance.
	Done time.Time `json:"-"`
	// HasEnded is true if the work was reported done, or if the node is running after the deadline. Without a hold, it
	// is also true once the node has restarted and is back in sync.
	HasEnded bool `json:"-"`
}

// Announcements returns the maintenance that has not ended, including what is overdue.
func Announcements(s *Snapshot) []Announcement {
	return slices.DeleteFunc(slices.Clone(s.Maintenance), func(a Announcement) bool { return a.HasEnded })
}

// AnnouncementOf returns the maintenance of a node, or nil if there is none or it has ended. It may be overdue.
func AnnouncementOf(s *Snapshot, node string) *Announcement {
	for i := range s.Maintenance {
		if a := &s.Maintenance[i]; a.Node == node && !a.HasEnded {
			return a
		}
	}
	return nil
}

// InMaintenance reports whether a node is in maintenance, and its deadline has not passed.
func InMaintenance(s *Snapshot, node string) bool {
	a := AnnouncementOf(s, node)
	return a != nil && s.Finished.Before(a.Until)
}

// DescribeAnnouncement returns "in maintenance until 2026-03-04 12:00 UTC (by ann: new disk)".
func DescribeAnnouncement(a *Announcement) string {
	return "in maintenance until " + DescribeEnd(a) + ByAndReason(a)
}

// DescribeEnd returns the deadline of a maintenance, and says if it is held.
func DescribeEnd(a *Announcement) string {
	if a.HeldSince.IsZero() {
		return InUTC(a.Until)
	}
	return InUTC(a.Until) + ", held for --done"
}

// ByAndReason returns " (by ann: new disk)", or less if these are unknown.
func ByAndReason(a *Announcement) string {
	switch {
	case a.By != "" && a.Reason != "":
		return fmt.Sprintf(" (by %s: %s)", Printable(a.By), Printable(a.Reason))
	case a.By != "":
		return " (by " + Printable(a.By) + ")"
	case a.Reason != "":
		return " (" + Printable(a.Reason) + ")"
	default:
		return ""
	}
}

// otherAnnouncedNodes returns the brokers and controllers in maintenance, apart from some nodes.
func otherAnnouncedNodes(s *Snapshot, nodes []int32) (others []int32) {
	add := func(id int32) {
		if InMaintenance(s, NodeName(id)) && !slices.Contains(nodes, id) && !slices.Contains(others, id) {
			others = append(others, id)
		}
	}
	for i := range s.Brokers {
		if b := &s.Brokers[i]; !s.IsDecommissioned(b) {
			add(b.ID)
		}
	}
	if q, ok := s.Quorum.Get(); ok {
		for _, v := range q.Voters {
			add(v.ID)
		}
	}
	return others
}

func whyAnnounced(s *Snapshot, node int32) string {
	role := "Broker"
	if s.Broker(node) == nil {
		role = "Controller"
	}
	return fmt.Sprintf("%s %d is %s", role, node, DescribeAnnouncement(AnnouncementOf(s, NodeName(node))))
}

// maintenanceConflict returns why some nodes must not stop while others are in maintenance, or "". Those may still be
// running, but can stop at any moment.
func maintenanceConflict(s *Snapshot, topics []Topic, nodes []int32) string {
	others := otherAnnouncedNodes(s, nodes)
	together := slices.Concat(nodes, others)
	q, _ := s.Quorum.Get()
	isVoter := func(id int32) bool { return q.Voter(id) != nil }
	if i := slices.IndexFunc(others, isVoter); i >= 0 && slices.ContainsFunc(nodes, isVoter) && s.LosesQuorum(together, AsItIs) {
		return whyAnnounced(s, others[i]) + ", and the controllers would lose their quorum"
	}
	// The brokers that are down already count as such.
	others = slices.DeleteFunc(others, s.IsUnregistered)
	if len(others) == 0 {
		return ""
	}
	for harm := range s.Harms(topics, [][]int32{together}, AsItIs) {
		i := slices.IndexFunc(others, func(id int32) bool { return slices.Contains(harm.Partition.Electable(), id) })
		if i >= 0 && slices.ContainsFunc(nodes, harm.Partition.InISR) && !isAccepted(s, harm, together) {
			return whyAnnounced(s, others[i]) + ", and " + describeHarm(harm)
		}
	}
	return ""
}

func describeHarm(h Harm) string {
	if h.IsOffline {
		return fmt.Sprintf("%s would go offline", h.Name())
	}
	return fmt.Sprintf("%s would be below min ISR", h.Name())
}
