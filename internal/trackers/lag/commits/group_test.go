package commits

import (
	"fmt"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/timeline"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// A topic takes the place of a deleted one, and must not inherit what a stage remembers of that.
func TestPerTopic(t *testing.T) {
	var (
		h     History
		m     Memory
		polls PerTopic[int]
		clock window.Clock
	)
	logs := timeline.NewLogs(nil)
	// poll returns how many polls have found each topic.
	poll := func(topics ...cluster.Topic) (counts []int) {
		var found cluster.Group
		for _, topic := range topics {
			found.Topics = append(found.Topics, cluster.GroupOffsets{Topic: topic.Name})
		}
		clock.Advance(clustertest.T0)
		r := Recorder{Clock: &clock, Logs: logs, Metadata: &cluster.TopicMetadata{Topics: topics}, Groups: &cluster.Groups{}}
		g := r.Record(&found, &h, &m, Earlier{}, func(string) int64 { return 0 })
		for i := range g.Tracked {
			count := polls.Of(&g.Tracked[i])
			*count++
			counts = append(counts, *count)
		}
		return counts
	}
	a := cluster.Topic{Name: "a", Created: 1}
	b := cluster.Topic{Name: "b", Created: 1}
	c := cluster.Topic{Name: "c", Created: 1}
	poll(a, c)
	clustertest.Equal(t, "after a was deleted", fmt.Sprint(poll(c)), "[2]")
	clustertest.Equal(t, "after b was created", fmt.Sprint(poll(b, c)), "[1 3]")
	clustertest.Equal(t, "places", len(polls), 2)
	c.Created++
	clustertest.Equal(t, "after a and c were recreated", fmt.Sprint(poll(a, b, c)), "[1 2 1]")
}
