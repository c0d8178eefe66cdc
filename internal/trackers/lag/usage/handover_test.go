package usage

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
)

func TestHandoverIgnoresDeletedTopics(t *testing.T) {
	now := time.Now()
	stopped := now.Add(-time.Minute)
	for other, want := range map[string]string{"deleted": "job-22222", "orders": ""} {
		groups := []Peer{
			{"job-11111", &Usage{}, &commits.Memory{Consumed: []string{other, "payments"}, MembersSeen: stopped}},
			{"job-22222", &Usage{}, &commits.Memory{Consumed: []string{"payments"}, MembersSeen: now, ActiveSince: now}},
		}
		FindHandovers(slices.Values(groups), now, &cluster.TopicMetadata{Topics: []cluster.Topic{{Name: "orders"}, {Name: "payments"}}})
		if got := groups[0].ReplacedBy; got != want {
			t.Errorf("the group that also consumed %s is replaced by %q, want %q", other, got, want)
		}
	}
}
