package usage

import (
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
)

// In a handover, one group starts to consume the same topics when another one stops. That may be chance, so the
// stopped group only counts as replaced with more evidence: both have the same generated name, as the groups of
// successive pods do, or they have taken turns before, as in a blue-green deployment.

// maxSuccessors limits the groups that start with the same topics at a time. More are no evidence.
const maxSuccessors = 32

// Peer is a group that may hand its work over to another one.
type Peer struct {
	Name string
	*Usage
	*commits.Memory
}

// FindHandovers updates the usage of the groups that have just stopped. It compares groups, so it runs after all of them.
func FindHandovers(groups iter.Seq[Peer], now time.Time, metadata *cluster.TopicMetadata) {
	started := map[string][]Peer{}
	for m := range groups {
		if now.Sub(m.ActiveSince) > 2*commits.HandoverTime {
			continue
		}
		if topics := joinExisting(m.Consumed, metadata); topics != "" {
			started[topics] = append(started[topics], m)
		}
	}
	for m := range groups {
		if idle := now.Sub(m.LastActive()); idle > 0 && idle <= commits.HandoverTime {
			findSuccessors(m, started[joinExisting(m.Consumed, metadata)])
		}
	}
}

// joinExisting joins the names of the topics that exist. Old releases keep the offsets in deleted topics, which a
// successor never consumes.
func joinExisting(topics []string, metadata *cluster.TopicMetadata) string {
	isDeleted := func(name string) bool { return metadata.Topic(name) == nil }
	return strings.Join(slices.DeleteFunc(slices.Clone(topics), isDeleted), " ")
}

// findSuccessors sets the successors of a stopped group. The candidates have lately started to consume its topics.
func findSuccessors(m Peer, candidates []Peer) {
	m.Successors = nil
	if len(candidates) > maxSuccessors {
		return
	}
	slices.SortFunc(candidates, func(a, b Peer) int { return strings.Compare(a.Name, b.Name) })
	for _, successor := range candidates {
		if !successor.ActiveSince.After(m.ActiveSince) || successor.ActiveSince.Sub(m.LastActive()).Abs() > commits.HandoverTime {
			continue
		}
		m.Successors = append(m.Successors, successor.Name)
		switch {
		case haveSameGeneratedName(m.Name, successor.Name):
			m.ReplacedBy = successor.Name
			successor.Established = successor.Established || m.Established
		case slices.Contains(successor.Successors, m.Name):
			m.ReplacedBy = successor.Name
		}
	}
}
