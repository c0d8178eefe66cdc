package cluster_test

import (
	"maps"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestSizesOfMovedTopics(t *testing.T) {
	moved := cluster.PartitionName{Topic: "a", Partition: 1}
	dir := cluster.LogDir{Replicas: []cluster.ReplicaSize{
		{PartitionName: moved, Bytes: 7},
		{PartitionName: cluster.PartitionName{Topic: "b"}, Bytes: 9},
	}}
	dir.SetSizes([]cluster.Reassignment{{PartitionName: moved}})
	if want := (map[cluster.PartitionName]int64{moved: 7}); !maps.Equal(dir.Sizes, want) {
		t.Errorf("got %v, want %v", dir.Sizes, want)
	}
}
