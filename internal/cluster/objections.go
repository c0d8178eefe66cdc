package cluster

import "slices"

// Forbidden is a set of things that an objection forbids.
type Forbidden uint8

const (
	// ForbidLeading keeps a broker from getting more leaders.
	ForbidLeading Forbidden = 1 << iota
	// ForbidReplicas keeps partitions from depending on the replicas of a broker.
	ForbidReplicas
	// ForbidVoting keeps the quorum from depending on a KRaft controller.
	ForbidVoting
	// ForbidElections blocks all elections, and all suggested reassignments.
	ForbidElections
	// ForbidRestarts blocks all restarts, except that of the node with the problem.
	ForbidRestarts
)

// NoNode stands for the whole cluster where the ID of a broker or a KRaft controller is expected.
const NoNode int32 = -1

// Objection is what a problem forbids. Elections, restart checks and suggested commands read objections instead of
// problems, because alert overrides change only the problems.
type Objection struct {
	Forbids Forbidden
	// Node has the problem. It may be NoNode.
	Node     int32
	Reason   string
	Severity Severity
	// StillServes is true if the broker serves its in-sync replicas despite the problem.
	StillServes bool
	// IsFlapping is true if the problem only counts past restarts or ISR changes.
	IsFlapping bool
	// IsLag is true if the problem is that replication links of the broker fail.
	IsLag bool
}

// SetObjections must be called before the snapshot is published.
func SetObjections(s *Snapshot, all []Objection) { s.objections = all }

// Objections returns the objections of a snapshot. They must not be changed.
func Objections(s *Snapshot) []Objection { return s.objections }

// WhyForbidden returns why something is forbidden for a node, or "". IsWaived may be nil.
func WhyForbidden(s *Snapshot, what Forbidden, node int32, isWaived func(*Objection) bool) string {
	for i := range s.objections {
		o := &s.objections[i]
		if o.Forbids&what == 0 || o.Node != node {
			continue
		}
		if isWaived == nil || !isWaived(o) {
			return o.Reason
		}
	}
	return ""
}

// IsForbidden reports whether something is forbidden for a node.
func IsForbidden(s *Snapshot, what Forbidden, node int32) bool {
	return WhyForbidden(s, what, node, nil) != ""
}

// withoutOwnLinks returns a snapshot without the objections that only the links of one stopping broker cause, or s if
// there are none. A restart is often the fix for a leader that keeps losing its followers.
func withoutOwnLinks(s *Snapshot, stopping []int32) *Snapshot {
	isOwn := func(o Objection) bool {
		leader, isFound := s.History.OnlyBehind[o.Node]
		return o.IsLag && isFound && slices.Equal(stopping, []int32{leader})
	}
	if !slices.ContainsFunc(s.objections, isOwn) {
		return s
	}
	copied := *s
	copied.objections = slices.DeleteFunc(slices.Clone(s.objections), isOwn)
	return &copied
}

// handoverObjection returns why some nodes must not stop, or "". Without nodes, it returns why no leader may be elected.
func handoverObjection(s *Snapshot, stopping []int32) string {
	what := ForbidElections
	if len(stopping) > 0 {
		what = ForbidRestarts
	}
	for _, o := range s.objections {
		if o.Forbids&what != 0 && !slices.Contains(stopping, o.Node) {
			return o.Reason
		}
	}
	return ""
}
