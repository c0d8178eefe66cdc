package problems

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// withLastCopy returns a cluster in which broker 2 is down.
func withLastCopy(holder int32) *cluster.Snapshot {
	s := clustertest.WithDown(clustertest.InRacks("---", clustertest.OnBrokers("t", 2, 1, 2, 3)), 2)
	s.History.LastCopies = cluster.LastCopies{holder: {"t"}}
	return s
}

func TestBackupComesFirst(t *testing.T) {
	var tracker Tracker
	beginsWithBackup := func(s *cluster.Snapshot) bool {
		current, _, _ := tracker.Update(s)
		i := slices.IndexFunc(current, func(p cluster.Problem) bool { return p.Key == cluster.BrokerKey(2) })
		clustertest.WantText(t, current[i].Action, "!Or: ")
		return current[i].Advice.Steps[0].ID == cluster.BackupID
	}
	clustertest.Equal(t, "another broker", beginsWithBackup(withLastCopy(3)), false)

	blind := clustertest.Unreadable(0, errors.New("timeout"))
	blind.History = withLastCopy(2).History
	clustertest.Equal(t, "unchecked", beginsWithBackup(blind), true)
	blind.History.LastCopies = nil
	clustertest.Equal(t, "unchecked, and the copy is gone", beginsWithBackup(blind), false)

	for name, left := range map[string]time.Duration{"in maintenance": time.Hour, "overdue": -time.Minute} {
		s := withLastCopy(2)
		s.Maintenance = []cluster.Announcement{{Node: "2", Until: s.Finished.Add(left)}}
		clustertest.Equal(t, name, beginsWithBackup(s), true)
	}
}

func TestRestartCheckAsksForBackup(t *testing.T) {
	for _, c := range []struct {
		holder  int32
		node    int32
		verdict cluster.Verdict
		repair  string
	}{
		{2, 2, cluster.Critical, "^On broker 2, back up"},
		{2, 1, cluster.Critical, "^On broker 2, back up"},
		{3, 2, cluster.Healthy, "^$"},
	} {
		s := withLastCopy(c.holder)
		impact := s.RestartImpact(c.node)
		verdict, _ := impact.Verdict()
		clustertest.Equal(t, "verdict", verdict, c.verdict)
		clustertest.WantText(t, s.RestartObstacle([]int32{c.node}, impact).Repair, c.repair)
	}
}
