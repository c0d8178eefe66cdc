package problems

import (
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestOutdatedInMigration(t *testing.T) {
	alive := cluster.Probe{Status: cluster.BrokerAlive}
	s := &cluster.Snapshot{Brokers: []cluster.Broker{
		{ID: 0, Mode: cluster.ModeKRaft, Probe: alive},
		{ID: 1, Mode: cluster.ModeMigration, Probe: alive},
		{ID: 2, Mode: cluster.ModeMigration, Probe: alive},
		{ID: 3, Mode: cluster.ModeMigration, Probe: cluster.Probe{Status: cluster.BrokerRefused}},
	}}
	for found, want := range map[int32][]int32{-1: {1, 2}, 0: {0}, 1: {1, 2}, 2: {1, 2}} {
		s.OutdatedBroker = &found
		if got := outdatedInMigration(s); !slices.Equal(got, want) {
			t.Errorf("broker %d is outdated: got %v, want %v", found, got, want)
		}
	}
}
