package quorum_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/problemstest"
)

// With KRaft controllers, an unknown quorum usually means that evenkeel cannot reach ZooKeeper at all, which pages.
func TestHungMajorityDuringMigration(t *testing.T) {
	s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
	s.Mode = cluster.ModeKRaft
	s.Ensemble = new(dataPlay).ensemble(".xx")
	s.Ensemble.Servers[1].HasJustFailed = true
	w := problemstest.NewWatched()
	w.Poll(s)
	p := s.Problem(cluster.KeyEnsemble)
	if p == nil || p.Alert != alert.ZooKeeperQuorumAtRisk.Name {
		t.Errorf("got %+v, want the quorum at risk", p)
	}
}
