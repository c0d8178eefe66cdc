package report

import (
	"encoding/json"
	"errors"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

func TestElectionOutlook(t *testing.T) {
	recorded := []cluster.Problem{{Key: cluster.KeyImbalance, Severity: cluster.SeverityInfo, Advice: advice.Do("recorded", "Do it.")}}
	for name, c := range map[string]struct {
		age      time.Duration
		problems []cluster.Problem
		pause    *rebalance.Order
		want     advice.ID
	}{
		"running":             {problems: recorded, want: "recorded"},
		"running, now paused": {problems: recorded, pause: &rebalance.Order{}, want: "resume"},
		"running, new":        {want: "await settling"},
		"stopped":             {age: 5 * time.Minute, problems: recorded, want: "skip settling"},
	} {
		moved := clustertest.Partitions(clustertest.Part(0, []int32{1, 0}, 0, []int32{1, 0}))
		s := clustertest.NewSnapshot(0, moved, clustertest.Brokers("up up")...)
		var saved state.Cluster
		saved.Problems.At = s.Finished.Add(-c.age)
		saved.Problems.Problems = c.problems
		saved.Rebalance.State.Paused = c.pause
		data, err := json.Marshal(saved)
		var loaded state.Cluster
		if err := errors.Join(err, json.Unmarshal(data, &loaded)); err != nil {
			t.Fatal(err)
		}
		o := electionOutlook(s, config.Rebalance{Mode: config.ModeOff, Settle: 10 * time.Minute}, loaded)
		if !o.Advice.Has(c.want) || o.Advice.Has("elect") {
			t.Errorf("%s: got %+v", name, o)
		}
	}
}
