package analysis

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/config"
)

// withStuckReplicas has a broker 2 that copies nothing, and is out of sync in some of its two partitions.
func withStuckReplicas(at time.Duration, outOfSync ...int32) Reading {
	both := []int32{1, 2}
	topic := clustertest.Topic("t", clustertest.Part(0, both, 1, both), clustertest.Part(1, both, 1, both))
	for _, id := range outOfSync {
		topic.Partitions[id].ISR = []int32{1}
	}
	follower := clustertest.Alive(2)
	follower.LogDirs = []cluster.LogDir{{Replicas: []cluster.ReplicaSize{
		{PartitionName: cluster.PartitionName{Topic: "t", Partition: 0}, Bytes: 7},
		{PartitionName: cluster.PartitionName{Topic: "t", Partition: 1}, Bytes: 7},
	}}}
	return Reading{Snapshot: clustertest.NewSnapshot(at, clustertest.Metadata(topic), clustertest.Alive(1), follower)}
}

func TestAnotherReplicaIsNotStuckAtOnce(t *testing.T) {
	for name, c := range map[string]struct {
		outOfSync  []int32
		startsOver bool
	}{
		"the same replica":  {[]int32{0}, false},
		"a second replica":  {[]int32{0, 1}, true},
		"the other replica": {[]int32{1}, true},
	} {
		t.Run(name, func(t *testing.T) {
			running := New(config.Cluster{}, nil)
			first := running.Update(withStuckReplicas(0, 0)).Snapshot
			data, err := json.Marshal(running.Save(first))
			if err != nil {
				t.Fatal(err)
			}
			var saved Saved
			if err := json.Unmarshal(data, &saved); err != nil {
				t.Fatal(err)
			}
			command := New(config.Cluster{}, nil)
			command.Restore(saved, first.Finished)
			for who, a := range map[string]*Analysis{"a running instance": running, "a command": command} {
				next := a.Update(withStuckReplicas(time.Minute, c.outOfSync...)).Snapshot
				want := first.Finished
				if c.startsOver {
					want = next.Finished
				}
				if got := next.History.StuckSince[2]; !got.Equal(want) {
					t.Errorf("%s: stuck since %s, want %s", who, got, want)
				}
			}
		})
	}
}
