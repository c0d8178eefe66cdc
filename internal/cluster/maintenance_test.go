package cluster_test

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestTermToFollow(t *testing.T) {
	moving := clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2})
	moving.Reassigning = true
	deleting := clustertest.Topic("deleting", clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2}))
	deleting.Deleting = true
	metadata := clustertest.Metadata(
		clustertest.Topic("borrowed", clustertest.Part(0, []int32{2, 1}, 1, []int32{1, 2})),
		deleting,
		clustertest.Topic("moving", moving),
		clustertest.Topic("one-replica", clustertest.Part(0, []int32{1}, 1, []int32{1})),
		clustertest.Topic("own", clustertest.Part(0, []int32{1, 2}, 1, []int32{1, 2})),
		clustertest.Topic("single", clustertest.Part(0, []int32{1}, 1, []int32{1}), clustertest.Part(1, []int32{3}, 3, []int32{3})),
	)
	s := clustertest.NewSnapshot(0, metadata, clustertest.Alive(1), clustertest.Alive(2), clustertest.Alive(3))
	for node, want := range map[string]string{"1": "own", "2": "", "3": "single", "101": "", "zk1:2181": ""} {
		clustertest.Equal(t, "node "+node, cluster.TermToFollow(s, node).Topic, want)
	}
	s.Broker(1).Registration.Registered = clustertest.T0
	clustertest.Equal(t, "with ZooKeeper", cluster.TermToFollow(s, "1").Topic, "")
}
