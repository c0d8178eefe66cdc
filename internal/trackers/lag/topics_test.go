package lag

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestForgetDeletedTopic(t *testing.T) {
	for _, isOmitted := range []bool{false, true} {
		m := &GroupMemory{consumption: consumption{Consumed: []string{"orders"}}}
		g := &group{
			poll:    &poll{Tracker: NewTracker(interval), metadata: &cluster.TopicMetadata{}},
			Group:   &cluster.Group{OmitsDeletedTopics: isOmitted},
			history: &history{lost: map[string]int{"orders": 5}},
			memory:  m,
		}
		m.consumption.observe(g)
		m.losses.observe(g)
		if got := m.hasConsumed("orders"); got != isOmitted {
			t.Errorf("OmitsDeletedTopics is %t, and the topic counts as consumed: %t", isOmitted, got)
		}
		if len(g.Lost) > 0 {
			t.Errorf("OmitsDeletedTopics is %t, and lost messages remain: %v", isOmitted, g.Lost)
		}
	}
}
