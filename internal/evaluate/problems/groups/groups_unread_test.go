package groups_test

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/alertstate"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
	"github.com/evenkeel/evenkeel/internal/testutil/problemstest"
)

// TestQuietResolvesEveryAlert has the problems that outlast what a poll shows of their group.
func TestQuietResolvesEveryAlert(t *testing.T) {
	for name, c := range map[string]struct {
		groups cluster.Groups
		lasts  time.Duration
	}{
		"lost messages":          {lasts: cluster.DataLossPeriod},
		"expired offsets":        {groups: cluster.Groups{Expired: []cluster.ExpiredGroup{{Name: "g"}}}},
		"unreadable coordinator": {groups: cluster.Groups{FailedCoordinators: []int32{0}}},
		"unreadable group":       {groups: cluster.Groups{Unread: map[string]error{"g": cluster.ErrDepends}}},
	} {
		for quiet, wantsProblem := range map[string]bool{"other": true, "g": false} {
			w := problemstest.NewWatched()
			w.Problems.Ignores = func(_ cluster.ProblemSubject, name string) bool { return name == quiet }
			saved := cluster.Problem{Key: cluster.GroupKey("g"), Severity: cluster.SeverityWarning, Since: clustertest.T0, Lasts: c.lasts}
			w.Problems.Restore(alertstate.Saved{At: clustertest.T0, Problems: []cluster.Problem{saved}}, clustertest.T0)
			for i := range 3 {
				s := clustertest.NewSnapshot(time.Duration(i)*time.Minute, clustertest.Metadata(), clustertest.Brokers("up")...)
				s.Groups = cluster.NewResult(&c.groups)
				w.Poll(s)
			}
			clustertest.Equal(t, name+" with quiet: "+quiet, w.Last.Problem(saved.Key) != nil, wantsProblem)
		}
	}
}
