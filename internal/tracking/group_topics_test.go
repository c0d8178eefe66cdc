package tracking

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestForgetDeletedTopic(t *testing.T) {
	for _, isOmitted := range []bool{false, true} {
		e := groupEvaluator{
			observation: &observation{metadata: &cluster.TopicMetadata{}},
			group:       &cluster.Group{OmitsDeletedTopics: isOmitted},
			history:     &groupHistory{lost: map[string]int{"orders": 5}},
			memory:      &GroupMemory{Consumed: []string{"orders"}},
		}
		e.forgetTopics()
		if got := e.memory.hasConsumed("orders"); got != isOmitted {
			t.Errorf("OmitsDeletedTopics is %t, and the topic counts as consumed: %t", isOmitted, got)
		}
		if len(e.history.lost) > 0 {
			t.Errorf("OmitsDeletedTopics is %t, and lost messages remain: %v", isOmitted, e.history.lost)
		}
	}
}
