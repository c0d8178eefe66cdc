package age

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// A listener without its own group ID reads a topic and its retry topics in one group.
func TestRetryDelayAppliesToItsTopicOnly(t *testing.T) {
	g := measurement{Group: &commits.Group{Group: &cluster.Group{}}}
	g.addAge(&commits.Topic{RetryDelay: time.Hour}, Age{Least: time.Hour, Most: time.Hour})
	g.addAge(&commits.Topic{}, Age{Least: 20 * time.Minute, Most: 20 * time.Minute})
	clustertest.Equal(t, "age", g.ages.Age, Age{Least: 20 * time.Minute, Most: 20 * time.Minute})
	clustertest.Equal(t, "delay", g.RetryDelay, 0)
}

func TestMayBeInvisible(t *testing.T) {
	for name, c := range map[string]struct {
		// The log ends at offset 50, and has grown by so many records since the previous poll.
		committed, growth int64
		members           int
		lastStable        cluster.Offset
		want              bool
	}{
		"possibly one marker":                          {committed: 49, members: 1, lastStable: cluster.OffsetAt(50), want: true},
		"possibly markers, no members":                 {committed: 49, want: true},
		"more messages than markers":                   {committed: 50 - window.MaxMarkers - 1, members: 1, lastStable: cluster.OffsetAt(50)},
		"growing log":                                  {committed: 45, growth: 5, members: 1, lastStable: cluster.OffsetAt(50)},
		"open transaction with two messages":           {committed: 48, members: 1, lastStable: cluster.OffsetAt(48)},
		"open transaction after an uncommitted marker": {committed: 44, members: 1, lastStable: cluster.OffsetAt(45)},
	} {
		points := []window.Point{{Committed: c.committed, End: 50 - c.growth}, {Committed: c.committed, End: 50}}
		p := partition{window: window.Window{Points: points, Members: c.members, LastStable: c.lastStable}, mayStopAtMarkers: true}
		clustertest.Equal(t, name, p.mayBeInvisible(), c.want)
	}
}
