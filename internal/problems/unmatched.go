package problems

import (
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// listSetting is a list in the configuration whose entries should each match something in the cluster. An entry that
// does not is only a notice, because what it names may not exist yet.
type listSetting struct {
	// text is the format of the notice for an entry.
	text   string
	reason string
	advice advice.Advice
	// unmatched returns the entries that match nothing in the snapshot. It returns false if nothing was read.
	unmatched func(*cluster.Snapshot) ([]string, bool)
	// isPartial reports whether an entry may match something that could not be read. It may be nil.
	isPartial func(*cluster.Snapshot) bool
}

var checkGroupPattern = advice.Do("check pattern", "Check that the pattern is spelled correctly and that the consumers are running. "+
	"Kafka 0.10.1 and earlier do not list stopped groups, so on those versions add the groups to groups.watch.")

var groupObjectives = listSetting{
	text:      "The pattern %s in groups.objectives does not apply to any consumer group",
	reason:    "the intended groups do not exist, are excluded or hidden from evenkeel, or match an earlier objective",
	advice:    checkGroupPattern,
	unmatched: inGroups(func(g *cluster.Groups) []string { return g.UnmatchedObjectives }),
	isPartial: lacksGroups,
}

var groupOwners = listSetting{
	text:      "The pattern %s in owners does not apply to any consumer group",
	reason:    "the intended groups do not exist, are excluded or hidden from evenkeel, or belong to an earlier owner",
	advice:    checkGroupPattern,
	unmatched: inGroups(func(g *cluster.Groups) []string { return g.UnmatchedOwners }),
	isPartial: lacksGroups,
}

var topicOwners = listSetting{
	text:      "The pattern %s in owners does not apply to any topic",
	reason:    "the intended topics do not exist, are excluded or hidden from evenkeel, or belong to an earlier owner",
	advice:    advice.Do("check pattern", "Check that the pattern is spelled correctly."),
	unmatched: inMetadata(func(m *cluster.TopicMetadata) []string { return m.UnmatchedOwners }),
}

var topicConfigs = listSetting{
	text:   "No topic has a value for %s in topics.configs (--topic.config)",
	reason: "the brokers do not know this topic config, or they run Kafka 0.10 or earlier and no topic overrides its default",
	advice: advice.Do("check config name", "Check that the name is spelled correctly, and that it is a topic config: "+
		"for example, retention.ms instead of log.retention.ms."),
	unmatched: inMetadata(func(m *cluster.TopicMetadata) []string { return m.UnmatchedConfigs }),
}

func (l listSetting) check(d *detector) {
	entries, ok := l.unmatched(d.snapshot)
	if !ok {
		return
	}
	if l.isPartial != nil && l.isPartial(d.snapshot) {
		return
	}
	for _, entry := range slices.Compact(slices.Sorted(slices.Values(entries))) {
		d.add(cluster.Problem{
			Key:      cluster.ProblemKey{Subject: entry},
			Severity: cluster.SeverityInfo,
			Text:     fmt.Sprintf(l.text, cluster.Printable(entry)),
			Reason:   l.reason,
			Advice:   l.advice,
		})
	}
}

func (l listSetting) sees(d *detector, p *cluster.Problem) bool {
	entries, ok := l.unmatched(d.snapshot)
	return ok && !slices.Contains(entries, p.Key.Subject)
}

func inGroups(field func(*cluster.Groups) []string) func(*cluster.Snapshot) ([]string, bool) {
	return func(s *cluster.Snapshot) ([]string, bool) {
		groups, ok := s.Groups.Get()
		if !ok {
			return nil, false
		}
		return field(groups), true
	}
}

func inMetadata(field func(*cluster.TopicMetadata) []string) func(*cluster.Snapshot) ([]string, bool) {
	return func(s *cluster.Snapshot) ([]string, bool) {
		metadata, ok := s.Metadata.Get()
		if !ok {
			return nil, false
		}
		return field(metadata), true
	}
}

// lacksGroups reports whether the snapshot has only some of the groups.
func lacksGroups(s *cluster.Snapshot) bool {
	groups, _ := s.Groups.Get()
	return groups.OldUnknown || slices.Contains(s.UnreadGroupPartitions(), true)
}
