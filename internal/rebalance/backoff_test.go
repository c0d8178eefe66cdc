package rebalance

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/requests"
)

func TestLosses(t *testing.T) {
	c := newScene(3, 4)
	var s requests.State
	for i := range int32(4) {
		requests.AddElected(&s, 0, Partition{Topic: "t00", ID: i})
	}
	observe := func(leads int) bool {
		for i := range c.topics[0].Partitions {
			c.topics[0].Partitions[i].Leader = 1
			if i < leads {
				c.topics[0].Partitions[i].Leader = 0
			}
		}
		metadata, _ := c.snapshot(0).Metadata.Get()
		return observeLosses(&s, metadata, t0)
	}
	for _, step := range []struct {
		leads int
		lost  bool
	}{{4, false}, {3, false}, {2, true}, {0, false}} {
		if got := observe(step.leads); got != step.lost {
			t.Errorf("leads %d of 4: lost %v", step.leads, got)
		}
	}
	if len(s.Losses[0]) != 1 {
		t.Errorf("losses: %v", s.Losses)
	}
	for name, change := range map[string]func(t *cluster.Topic){
		"deleted topic":            func(t *cluster.Topic) { t.Deleting = true },
		"another preferred leader": func(t *cluster.Topic) { t.Partitions[0].Replicas = []int32{1, 0} },
	} {
		c := newScene(3, 4)
		change(&c.topics[0])
		s := requests.State{Elected: map[int32][]Partition{0: {{Topic: "t00"}}}}
		metadata, _ := c.snapshot(0).Metadata.Get()
		if observeLosses(&s, metadata, t0) {
			t.Errorf("%s counts as a loss", name)
		}
	}
}
