package problems

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

// problemKeys returns the keys of the problems of a single snapshot.
func problemKeys(s *cluster.Snapshot) (keys []string) {
	for _, p := range detect(s) {
		keys = append(keys, p.Key.String())
	}
	return keys
}

func TestStuckDeletion(t *testing.T) {
	for name, c := range map[string]struct {
		waits time.Duration
		known bool
		stuck bool
	}{
		"takes a while":     {30 * time.Minute, true, false},
		"stuck":             {2 * time.Hour, true, true},
		"without ZooKeeper": {2 * time.Hour, false, false},
	} {
		doomed := clustertest.Topic("doomed", clustertest.Part(0, []int32{1}, cluster.NoLeader, nil))
		doomed.Deleting = true
		doomed.DeletionRequested = clustertest.T0.Add(-c.waits)
		m := clustertest.Metadata(doomed, clustertest.Topic("t", clustertest.Part(0, []int32{1}, 1, []int32{1})))
		m.DeletionsKnown = c.known
		s := clustertest.NewSnapshot(0, m, clustertest.Alive(1))
		if keys := problemKeys(s); slices.Contains(keys, cluster.ProblemKey{Kind: "deletions"}.String()) != c.stuck {
			t.Errorf("%s: problems %v", name, keys)
		}
		clustertest.Equal(t, name+": verdict", s.Verdict(), cluster.Healthy)
	}
}

func TestSkew(t *testing.T) {
	assigned := func(leaders ...int) *cluster.TopicMetadata {
		var partitions []cluster.Partition
		for broker, n := range leaders {
			for range n {
				other := int32(broker+1) % int32(len(leaders))
				partitions = append(
					partitions,
					clustertest.Part(int32(len(partitions)), []int32{int32(broker), other}, int32(broker), []int32{int32(broker), other}),
				)
			}
		}
		return clustertest.Partitions(partitions...)
	}
	for _, c := range []struct {
		leaders []int
		skew    float64
		problem bool
	}{
		{[]int{10, 10, 10}, 1, false},
		{[]int{130, 180, 20}, 180.0 / 110, true},
		{[]int{3, 0, 0}, 2, false}, // too few partitions to matter; broker 2 has no replicas
	} {
		s := clustertest.NewSnapshot(0, assigned(c.leaders...), clustertest.Brokers("up up up")...)
		if _, skew, known := s.Summary.PreferredLeaderSkew(); !known || skew != c.skew {
			t.Errorf("%v: skew %v, known %v, want %v", c.leaders, skew, known, c.skew)
		}
		if keys := problemKeys(s); slices.Contains(keys, cluster.ProblemKey{Kind: "skew"}.String()) != c.problem {
			t.Errorf("%v: problems %v", c.leaders, keys)
		}
	}
	if _, _, known := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0)).Summary.PreferredLeaderSkew(); known {
		t.Error("the skew of no partitions is known")
	}
}

func TestStuckElection(t *testing.T) {
	s := clustertest.NewSnapshot(0, clustertest.Partitions(clustertest.Part(0, []int32{1}, 1, []int32{1})), clustertest.Alive(1))
	s.ElectionPending = true
	for name, c := range map[string]struct {
		requested  time.Time
		controller cluster.Controller
		stuck      bool
	}{
		"new":            {clustertest.T0.Add(-time.Minute), cluster.Controller{ID: 1, Exists: true, Named: true}, false},
		"old":            {clustertest.T0.Add(-time.Hour), cluster.Controller{ID: 1, Exists: true, Named: true}, true},
		"no controller":  {clustertest.T0.Add(-time.Hour), cluster.Controller{}, false},
		"cannot be read": {time.Time{}, cluster.Controller{ID: 1, Exists: true, Named: true}, false},
	} {
		s.ElectionRequested = c.requested
		s.Controller = cluster.NewResult(c.controller)
		if keys := problemKeys(s); slices.Contains(keys, cluster.ProblemKey{Kind: "stuck election"}.String()) != c.stuck {
			t.Errorf("%s: problems %v", name, keys)
		}
	}
}
