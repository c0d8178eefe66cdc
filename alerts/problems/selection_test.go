package problems_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestFaultsThatHarmAnOwner(t *testing.T) {
	slow := func(id int32) cluster.Problem {
		return cluster.Problem{Key: cluster.KindSlowBroker.OfBroker(id), Alert: alert.BrokerSlow.Name, Brokers: []int32{id}}
	}
	for name, c := range map[string]struct {
		problem cluster.Problem
		lost    []string
		counts  bool
	}{
		"slow leader":          {problem: slow(2), counts: true},
		"other slow broker":    {problem: slow(1)},
		"full disk of leader":  {problem: cluster.Problem{Key: cluster.KindDisk.OfBroker(2), Alert: alert.DiskFilling.Name, Brokers: []int32{2}}},
		"no controller":        {problem: cluster.Problem{Key: cluster.KeyController, Alert: alert.NoController.Name}, counts: true},
		"loss in own topic":    {problem: cluster.Problem{Key: cluster.KeyDataLoss}, lost: []string{"t"}, counts: true},
		"loss in other topics": {problem: cluster.Problem{Key: cluster.KeyDataLoss}, lost: []string{"u"}},
	} {
		s := clustertest.OnePartition(0, "up")
		s.Owners.Topics = map[string]string{"t": "first", "u": "second"}
		s.Problems = []cluster.Problem{c.problem}
		s.History.DataLoss.Topics = c.lost
		h := problems.HealthOf(s, problems.Selection{Owner: "first"})
		clustertest.Equal(t, name+" counts", len(h.Problems) == 1, c.counts)
		clustertest.Equal(t, name+" is unrelated", len(h.Unrelated) == 1, !c.counts)
	}
}
