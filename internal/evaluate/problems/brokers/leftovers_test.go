package brokers_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
	"github.com/evenkeel/evenkeel/internal/testutil/problemstest"
)

// TestLeftovers has a removed broker with one replica, and restarts another one.
func TestLeftovers(t *testing.T) {
	with := func(replicas int, release string) *cluster.Snapshot {
		var parts []cluster.Partition
		for id := range int32(12) {
			on := []int32{1 + id%3, 1 + (id+1)%3}
			if int(id) < replicas {
				on[1] = 4
			}
			parts = append(parts, clustertest.Part(id, on, on[0], slices.DeleteFunc(slices.Clone(on), func(id int32) bool { return id > 2 && id != on[0] })))
		}
		s := clustertest.NewSnapshot(
			0,
			clustertest.Metadata(clustertest.Topic("orders", parts...)),
			clustertest.Alive(1),
			clustertest.Alive(2),
			clustertest.Down(3),
			clustertest.Down(4),
		)
		s.Release = release
		s.Mode = cluster.ModeZooKeeper
		s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "zk1:2181"}, {Name: "zk2:2181"}}, Chroot: "/kafka"}
		problemstest.Problems(s)
		return s
	}
	action := func(s *cluster.Snapshot) string { return s.Problem(cluster.BrokerKey(4)).Advice.Flat().String() }
	const file = `{"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}],"version":1}`
	for release, address := range map[string]string{
		"1.1": "--zookeeper zk1:2181,zk2:2181/kafka",
		"2.5": "--zookeeper zk1:2181,zk2:2181/kafka",
		"2.6": "--bootstrap-server h:9092",
		"3.9": "--bootstrap-server h:9092",
	} {
		s := with(1, release)
		if s.Problem(cluster.KeyBrokersDown) != nil {
			t.Errorf("%s: a forgotten replica makes two brokers down", release)
		}
		if got := action(s); !strings.Contains(got, "'"+file+"'") || !strings.Contains(got, address) {
			t.Errorf("%s: action %q, want %s and %s", release, got, file, address)
		}
	}
	s := with(6, "3.9")
	if s.Problem(cluster.KeyBrokersDown) == nil || strings.Contains(action(s), "move its replicas") {
		t.Errorf("a broker with many replicas counts as removed: %+v", s.Problems)
	}
}
