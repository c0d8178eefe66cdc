package tracking

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestHandoverIgnoresDeletedTopics(t *testing.T) {
	now := time.Now()
	stopped := now.Add(-time.Minute)
	for other, want := range map[string]string{"deleted": "job-22222", "orders": ""} {
		p := NewProgress(time.Second)
		p.Restore(map[string]GroupMemory{
			"job-11111": {Consumed: []string{other, "payments"}, SavedGroup: cluster.SavedGroup{MembersSeen: stopped}},
			"job-22222": {Consumed: []string{"payments"}, SavedGroup: cluster.SavedGroup{MembersSeen: now}, ActiveSince: now},
		})
		p.findHandovers(now, &cluster.TopicMetadata{Topics: []cluster.Topic{{Name: "orders"}, {Name: "payments"}}})
		if got := p.Memory()["job-11111"].ReplacedBy; got != want {
			t.Errorf("the group that also consumed %s is replaced by %q, want %q", other, got, want)
		}
	}
}
