package lives

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// changeInvariants counts the true changes of topics, so that each event can be matched with one.
type changeInvariants struct {
	topics map[string]topicState
	// unreported counts the changes that no event has reported yet.
	unreported map[topicChange]int
	// checked is the time of the newest event that has been matched.
	checked time.Time
}

type topicState struct {
	topic      *simulation.Topic
	partitions int
	configs    string
}

type topicChange struct {
	topic  string
	change cluster.Change
}

// observeChanges follows the topics of the simulation.
func (l *life) observeChanges() {
	c := &l.changes
	if c.topics == nil {
		c.topics = map[string]topicState{}
		c.unreported = map[topicChange]int{}
	}
	for name, t := range l.Topics {
		configs := fmt.Sprint(t.MinISR, t.InheritsMinISR, t.Retention, t.RetentionBytes, t.SegmentBytes, t.Compacted > 0, t.AllowsUnclean)
		before := c.topics[name]
		c.topics[name] = topicState{t, len(t.Partitions), configs}
		if before.topic != t && time.Now().After(l.started) {
			c.unreported[topicChange{name, cluster.ChangeCreated}]++
		}
		if before.topic != nil && before.partitions < len(t.Partitions) {
			c.unreported[topicChange{name, cluster.ChangePartitions}]++
		}
		if before.topic != nil && before.configs != configs {
			c.unreported[topicChange{name, cluster.ChangeConfig}]++
		}
	}
}

// checkChanges checks that no change of a topic or group is invented.
func (l *life) checkChanges() {
	c := &l.changes
	checked := c.checked
	for _, e := range watcherOf(l.evenkeel.exporter).Incidents().SaveEvents() {
		if e.Change == "" || e.Change == cluster.ChangeDeleted || !e.At.After(checked) {
			continue
		}
		c.checked = e.At
		// The simulated members keep their IDs.
		if e.Change == cluster.ChangeMembers {
			l.violate("invented change", "%s", e.Text)
		}
		for _, topic := range e.Topics {
			change := topicChange{topic, e.Change}
			c.unreported[change]--
			if c.unreported[change] < 0 {
				l.violate("invented change", "%s, which is not true of %s", e.Text, topic)
			}
		}
	}
}
