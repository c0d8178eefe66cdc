package lag

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestHandoverIgnoresDeletedTopics(t *testing.T) {
	now := time.Now()
	stopped := now.Add(-time.Minute)
	for other, want := range map[string]string{"deleted": "job-22222", "orders": ""} {
		memories := map[string]*GroupMemory{
			"job-11111": {consumption: consumption{Consumed: []string{other, "payments"}}, activity: activity{MembersSeen: stopped}},
			"job-22222": {consumption: consumption{Consumed: []string{"payments"}}, activity: activity{MembersSeen: now, ActiveSince: now}},
		}
		findHandovers(memories, now, &cluster.TopicMetadata{Topics: []cluster.Topic{{Name: "orders"}, {Name: "payments"}}})
		if got := memories["job-11111"].ReplacedBy; got != want {
			t.Errorf("the group that also consumed %s is replaced by %q, want %q", other, got, want)
		}
	}
}
