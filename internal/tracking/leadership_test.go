package tracking

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

func TestLeadership(t *testing.T) {
	counters := NewCounters()
	for i, step := range []struct {
		seconds      int
		leader       int32
		isr          []int32
		epoch        int32
		noController bool
		want         cluster.Proof
		isUnproven   bool
	}{
		{seconds: 0, leader: 1, isr: []int32{1, 2, 3}, want: cluster.OnTrial},
		{seconds: 45, leader: 1, isr: []int32{1, 2, 3}, want: cluster.OnTrial},
		{seconds: 50, leader: 1, isr: []int32{1, 2, 3}, want: cluster.Proven},
		{seconds: 55, leader: 1, isr: []int32{1, 2, 3}, epoch: 1, want: cluster.Proven},
		// No poll has found the broker down.
		{seconds: 60, leader: 2, isr: []int32{1, 2, 3}, epoch: 2, want: cluster.Untried, isUnproven: true},
		{seconds: 70, leader: 1, isr: []int32{1, 2, 3}, epoch: 3, want: cluster.OnTrial, isUnproven: true},
		{seconds: 120, leader: 1, isr: []int32{1, 2, 3}, epoch: 4, want: cluster.OnTrial, isUnproven: true},
		{seconds: 170, leader: 1, isr: []int32{1, 2, 3}, epoch: 4, noController: true, want: cluster.ProofUnknown, isUnproven: true},
		{seconds: 180, leader: 1, isr: []int32{1, 2, 3}, epoch: 4, want: cluster.OnTrial, isUnproven: true},
		{seconds: 230, leader: 1, isr: []int32{1, 2}, epoch: 4, want: cluster.FailedTrial, isUnproven: true},
		{seconds: 240, leader: 1, isr: []int32{1, 2, 3}, epoch: 4, want: cluster.OnTrial, isUnproven: true},
		{seconds: 290, leader: 1, isr: []int32{1, 2, 3}, epoch: 4, want: cluster.Proven},
	} {
		// Broker 4 is down, which says nothing about the leader.
		p := clustertest.Part(0, []int32{1, 2, 3, 4}, step.leader, step.isr)
		p.LeaderEpoch = step.epoch
		metadata := clustertest.Metadata(clustertest.Topic("a", p), clustertest.Topic("b", clustertest.Part(0, []int32{1}, 1, []int32{1})))
		s := clustertest.NewSnapshot(time.Duration(step.seconds)*time.Second, metadata,
			clustertest.Alive(1), clustertest.Alive(2), clustertest.Alive(3), clustertest.Down(4))
		if step.noController {
			s.Controller = cluster.NewResult(cluster.Controller{})
		}
		h := counters.Observe(s, Changes{})
		if got := h.Leadership[1].Proof; got != step.want || h.Unproven[1] != step.isUnproven {
			t.Errorf("step %d: proof %d, unproven %t; want %+v", i, got, h.Unproven[1], step)
		}
	}
}
