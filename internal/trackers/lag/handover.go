package lag

import (
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// In a handover, one group starts to consume the same topics when another one stops. That may be chance, so the
// stopped group only counts as replaced with more evidence: both have the same generated name, as the groups of
// successive pods do, or they have taken turns before, as in a blue-green deployment.

const (
	// handoverTime is the longest time between the stop of one group and the start of the other.
	handoverTime = 10 * time.Minute
	// maxSuccessors limits the groups that start with the same topics at a time. More are no evidence.
	maxSuccessors = 32
)

// findHandovers updates the usage of the groups that have just stopped. It compares groups, so it runs after all of them.
func findHandovers(memories map[string]*GroupMemory, now time.Time, metadata *cluster.TopicMetadata) {
	started := map[string][]string{}
	for name, m := range memories {
		if now.Sub(m.ActiveSince) > 2*handoverTime {
			continue
		}
		if topics := joinExisting(m.Consumed, metadata); topics != "" {
			started[topics] = append(started[topics], name)
		}
	}
	for name, m := range memories {
		if idle := now.Sub(m.lastActive()); idle > 0 && idle <= handoverTime {
			findSuccessors(memories, name, started[joinExisting(m.Consumed, metadata)])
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
func findSuccessors(memories map[string]*GroupMemory, name string, candidates []string) {
	m := memories[name]
	m.Successors = nil
	if len(candidates) > maxSuccessors {
		return
	}
	slices.Sort(candidates)
	for _, other := range candidates {
		successor := memories[other]
		if !successor.ActiveSince.After(m.ActiveSince) || successor.ActiveSince.Sub(m.lastActive()).Abs() > handoverTime {
			continue
		}
		m.Successors = append(m.Successors, other)
		switch {
		case haveSameGeneratedName(name, other):
			m.ReplacedBy = other
			successor.Established = successor.Established || m.Established
		case slices.Contains(successor.Successors, name):
			m.ReplacedBy = other
		}
	}
}

// isReplaced reports whether another group does the work of this one.
func (g *group) isReplaced() bool {
	by := g.memory.ReplacedBy
	if by == "" {
		return false
	}
	// Nobody uses a generated name again.
	if haveSameGeneratedName(g.Name, by) {
		return true
	}
	successor := g.memories[by]
	if successor == nil {
		return false
	}
	// The successor may not have been evaluated in this poll yet.
	return successor.Seen.Sub(successor.lastActive()) <= handoverTime && g.previous.Sub(successor.Seen) <= handoverTime
}

// haveSameGeneratedName reports whether two names differ only in their generated parts.
func haveSameGeneratedName(a, b string) bool {
	areGenerated := generatedName.MatchString(a) && generatedName.MatchString(b)
	return areGenerated && generatedName.ReplaceAllString(a, "*") == generatedName.ReplaceAllString(b, "*")
}
