package page

import (
	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// shownChanges is how many changes the page of a topic or group lists.
const shownChanges = 20

// changesOf returns the recent changes of the topic or group in a filter, unless it belongs to another owner. A group
// also has those of the topics that it reads, whoever owns them.
func (c *current) changesOf(f incidents.Filter) shortList[incidents.Event] {
	owners := c.watcher.Config.Owners
	var owner string
	var topics []string
	switch {
	case f.Topic != "":
		owner = owners.OfTopic(f.Topic)
		topics = []string{f.Topic}
	case f.Group != "":
		owner = owners.OfGroup(f.Group)
		topics = c.topicsOf(f.Group)
	}
	if c.Owner != "" && c.Owner != owner {
		return shortList[incidents.Event]{}
	}
	return shorten(c.watcher.Incidents().Recent(c.Now).ChangesOf(f.Group, topics), shownChanges)
}

// topicsOf returns the topics that a group was last known to read.
func (c *current) topicsOf(group string) []string {
	s, _ := c.lastGroups()
	if s == nil {
		return nil
	}
	if g := cluster.KnownGroup(s, group); g != nil {
		return incidents.TopicsOf(g)
	}
	return nil
}
