package writeprobe

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// TestLeaders checks that requests to a broker end when it stops answering, or does not lead any more.
func TestLeaders(t *testing.T) {
	snapshot := func(leader int32, status cluster.BrokerStatus) *cluster.Snapshot {
		return &cluster.Snapshot{
			ProbeTopic: &cluster.Topic{Partitions: []cluster.Partition{{Leader: leader, State: cluster.StateLeader}}},
			Brokers: []cluster.Broker{
				{ID: 1, Address: "b1:9092", Probe: cluster.Probe{Status: status}},
				{ID: 2, Address: "b2:9092", Probe: cluster.Probe{Status: cluster.BrokerAlive}},
			},
		}
	}
	s := &session{ctx: t.Context(), leaders: map[int32]*leader{}}
	for _, change := range []*cluster.Snapshot{snapshot(1, cluster.BrokerTimeout), snapshot(2, cluster.BrokerAlive)} {
		s.setLeaders(snapshot(1, cluster.BrokerAlive))
		first := s.leader(0)
		s.setLeaders(snapshot(1, cluster.BrokerAlive))
		if first == nil || first.ID != 1 || first.ctx.Err() != nil || s.leader(0) != first {
			t.Fatalf("the leader is %+v, want broker 1", first)
		}
		s.setLeaders(change)
		if first.ctx.Err() == nil {
			t.Error("requests to the former leader go on")
		}
	}
	if l := s.leader(0); l == nil || l.ID != 2 {
		t.Errorf("the leader is %+v, want broker 2", l)
	}
}
