package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/trackers/lag"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// New credentials often come with a restart, so the first poll may already lack a topic.
func TestLaggingTopicsSurviveRestart(t *testing.T) {
	want := lag.LaggingTopics{Names: []string{"orders"}, Seen: time.Now()}
	p := NewReader(&config.Cluster{}, map[string]lag.GroupMemory{"billing": {Lagging: want}})
	saved := map[string]lag.GroupMemory{"billing": {}}
	p.Save(saved)
	if got := saved["billing"].Lagging; !slices.Equal(got.Names, want.Names) || !got.Seen.Equal(want.Seen) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// A group that has never committed lacks offsets in each poll, which must not cost a request each time.
func TestReadableTopicIsNotChecked(t *testing.T) {
	for end, want := range map[cluster.Offset]int{cluster.OffsetAt(100): 0, cluster.UnknownOffset: 1} {
		topic := clustertest.Topic("orders", clustertest.Part(0, []int32{0}, 0, []int32{0}))
		topic.Partitions[0].End = end
		r := &round.Round{Snapshot: clustertest.NewSnapshot(0, clustertest.Metadata(topic)), Config: &config.Cluster{}}
		h := hiddenTopics{lagging: map[string]lag.LaggingTopics{"billing": {Names: []string{"orders"}}}}
		vanished := h.vanished(r, &cluster.Groups{Groups: []cluster.Group{{Name: "billing"}}})
		clustertest.Equal(t, "topics to check", len(vanished), want)
	}
}
