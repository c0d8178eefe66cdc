package activity

import (
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
)

func TestAddReassignments(t *testing.T) {
	name := cluster.PartitionName{Topic: "t", Partition: 0}
	before := clustertest.Part(0, []int32{1, 2, 3}, 1, []int32{1, 2, 3})
	for what, c := range map[string]struct {
		now       cluster.Partition
		before    *cluster.Partition
		requested []int32
		moves     bool
		adding    []int32
		missing   []int32
	}{
		"a new replica catches up":     {clustertest.Part(0, []int32{1, 2, 4, 3}, 1, []int32{1, 2, 3}), &before, []int32{1, 2, 4}, true, []int32{4}, nil},
		"an old replica lags":          {clustertest.Part(0, []int32{1, 2, 4, 3}, 1, []int32{1, 3}), &before, []int32{1, 2, 4}, true, []int32{4}, []int32{2}},
		"nothing is known from before": {clustertest.Part(0, []int32{1, 2, 4, 3}, 1, []int32{1, 3}), nil, []int32{1, 2, 4}, true, []int32{2, 4}, nil},
		"the order changes":            {clustertest.Part(0, []int32{1, 2, 3}, 1, []int32{1, 3}), &before, []int32{3, 2, 1}, true, nil, []int32{2}},
		"the controller ignores it":    {clustertest.Part(0, []int32{1, 2, 3}, 1, []int32{1, 3}), &before, []int32{1, 2, 4}, false, nil, []int32{2}},
	} {
		var known *cluster.TopicMetadata
		if c.before != nil {
			known = clustertest.Partitions(*c.before)
		}
		m := clustertest.Partitions(c.now)
		AddReassignments(m, known, cluster.Reassignments{name: c.requested, {Topic: "gone"}: {1}, {Topic: "t", Partition: 7}: {1}}, nil)
		p := m.Topics[0].Partitions[0]
		if p.Reassigning != c.moves || !slices.Equal(p.Adding, c.adding) || !slices.Equal(p.MissingReplicas(), c.missing) {
			t.Errorf("%s: moves %v, adding %v, missing %v", what, p.Reassigning, p.Adding, p.MissingReplicas())
		}
	}
}

// TestNewReplicaStaysNew follows a reassignment over several polls.
func TestNewReplicaStaysNew(t *testing.T) {
	requested := cluster.Reassignments{{Topic: "t", Partition: 0}: {1, 4}}
	before := clustertest.Partitions(clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2}))
	for _, c := range []struct {
		isr     []int32
		missing []int32
	}{{[]int32{1, 2}, nil}, {[]int32{1, 2}, nil}, {[]int32{1, 2, 4}, nil}, {[]int32{1, 2}, []int32{4}}} {
		m := clustertest.Partitions(clustertest.Part(0, []int32{1, 4, 2}, 1, c.isr))
		AddReassignments(m, before, requested, nil)
		if missing := m.Topics[0].Partitions[0].MissingReplicas(); !slices.Equal(missing, c.missing) {
			t.Errorf("ISR %v: missing %v, want %v", c.isr, missing, c.missing)
		}
		before = m
	}
}
