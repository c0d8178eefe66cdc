package groups

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/trackers/lag"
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
