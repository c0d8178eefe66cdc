package retention

import (
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
)

func TestForgetDeletedTopic(t *testing.T) {
	for _, isOmitted := range []bool{false, true} {
		m := commits.Memory{Consumed: []string{"orders"}}
		r := commits.Recorder{Clock: &window.Clock{}, Metadata: &cluster.TopicMetadata{}, Groups: &cluster.Groups{}}
		g := r.Record(&cluster.Group{OmitsDeletedTopics: isOmitted}, &commits.History{}, &m, commits.Earlier{}, nil)
		new(Losses).Count(&Input{Group: g}, &History{lost: map[string]int{"orders": 5}}, true)
		if got := slices.Contains(m.Consumed, "orders"); got != isOmitted {
			t.Errorf("OmitsDeletedTopics is %t, and the topic counts as consumed: %t", isOmitted, got)
		}
		if len(g.Lost) > 0 {
			t.Errorf("OmitsDeletedTopics is %t, and lost messages remain: %v", isOmitted, g.Lost)
		}
	}
}
