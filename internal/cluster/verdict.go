package cluster

import (
	"slices"
	"time"
)

// Verdict is the overall health of a cluster.
type Verdict uint8

// The verdicts. Their values are the exit codes of `evenkeel check`.
const (
	Healthy  Verdict = 0
	Warning  Verdict = 1
	Critical Verdict = 2
	Unknown  Verdict = 3 // not enough data
)

func (v Verdict) String() string {
	return [...]string{"healthy", "warning", "critical", "unknown"}[v]
}

// Worse returns the more severe of two verdicts. Critical is more severe than
// Unknown, which is more severe than Warning.
func (v Verdict) Worse(o Verdict) Verdict {
	if o.Rank() > v.Rank() {
		return o
	}
	return v
}

// Rank returns a number that is higher for a worse verdict. The metric kafka_cluster_health exports it.
func (v Verdict) Rank() int {
	return [...]int{Healthy: 0, Warning: 1, Unknown: 2, Critical: 3}[v]
}

// Verdict returns the overall health of the cluster. Critical problems of the
// cluster itself take precedence over missing data.
func (s *Snapshot) Verdict() Verdict {
	worst := Healthy
	for _, p := range s.Problems {
		if p.Severity == SeverityCritical && s.isFault(&p) {
			return Critical
		}
		if p.Severity != SeverityInfo {
			worst = worst.Worse(Warning)
		}
		// A group has not caught up just because its coordinator is moving or unavailable.
		if p.Severity == SeverityCritical && p.Key.Kind == KindGroup {
			worst = Critical
		}
	}
	if !s.IsStatusKnown() {
		return Unknown
	}
	return worst
}

// FailoverEnd returns when the first of the partitions that may be failing over should have a leader. The verdict is
// provisional until then. It returns zero if there are none, or if other partitions are offline anyway.
func FailoverEnd(s *Snapshot) time.Time { return s.failoverEnd }

// SetFailoverEnd must be called before the snapshot is published.
func SetFailoverEnd(s *Snapshot, end time.Time) { s.failoverEnd = end }

// isFault reports whether the poll has shown a problem to be the cluster's own, and not only a limit of evenkeel's view.
func (s *Snapshot) isFault(p *Problem) bool {
	if p.Key == KeyUnreachable && p.Visibility {
		return slices.ContainsFunc(s.Problems, func(part Problem) bool { return part.Part && s.isFault(&part) })
	}
	return p.Observed && !p.Visibility
}

// IsStatusKnown reports whether the poll has read the brokers and the state of all partitions, as far as the release
// reports it.
func (s *Snapshot) IsStatusKnown() bool {
	metadata, ok := s.Metadata.Get()
	if !s.Registrations.OK() || !ok || s.ZooKeeper.IsUnread || s.Summary == nil || !s.Reachable() {
		return false
	}
	return s.Summary.StatesKnown || metadata.LeadersOnly
}
