package problems_test

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems"
	"github.com/evenkeel/evenkeel/internal/run/config"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
)

// In each case, broker 3 has a fault, and the replica on broker 2 is out of sync too.
func TestLagBesideAnotherFault(t *testing.T) {
	type change func(*cluster.Snapshot, *cluster.Partition)
	faults := map[cluster.ProblemKey]change{
		cluster.BrokerKey(3):           func(s *cluster.Snapshot, _ *cluster.Partition) { s.Broker(3).Registration = nil },
		cluster.KindLogDir.OfBroker(3): func(_ *cluster.Snapshot, p *cluster.Partition) { p.Offline = append(p.Offline, 3) },
		cluster.KeyBrokersDown: func(s *cluster.Snapshot, _ *cluster.Partition) {
			s.Broker(3).Registration = nil
			s.Broker(4).Registration = nil
		},
	}
	for name, c := range map[string]struct {
		change   change
		isBlamed bool
	}{
		"cannot fetch":  {func(*cluster.Snapshot, *cluster.Partition) {}, true},
		"catching up":   {func(s *cluster.Snapshot, _ *cluster.Partition) { s.History.CatchingUp = map[int32]bool{2: true} }, false},
		"shutting down": {func(_ *cluster.Snapshot, p *cluster.Partition) { p.Offline = append(p.Offline, 2) }, false},
		"being added":   {func(_ *cluster.Snapshot, p *cluster.Partition) { p.Adding = []int32{2} }, false},
		"has no leader": {func(_ *cluster.Snapshot, p *cluster.Partition) {
			p.Leader = cluster.NoLeader
			p.ISR = nil
		}, false},
	} {
		for key, addFault := range faults {
			s := clustertest.InRacks("----", clustertest.OnBrokers("t", 2, 1, 2, 3), clustertest.OnBrokers("other", 1, 1, 3, 4))
			p := &clustertest.TopicOf(s, "t").Partitions[0]
			p.ISR = []int32{1}
			addFault(s, p)
			c.change(s, p)
			metadata, _ := s.Metadata.Get()
			s.Summary = cluster.Summarize(metadata, s.Brokers)
			current, _, _ := new(problems.Tracker).Update(s)
			has := func(key cluster.ProblemKey) bool {
				return slices.ContainsFunc(current, func(p cluster.Problem) bool { return p.Key == key })
			}
			clustertest.Equal(t, name+": "+key.String(), has(key), true)
			clustertest.Equal(t, name+": lag beside "+key.String(), has(cluster.KeyReplicasLag), c.isBlamed)
		}
	}
}

// The configured run shares the impacts of the built-in run only if nothing makes them differ.
func TestImpactsFollowCircumstances(t *testing.T) {
	update := func(down []int32, disabled *alert.Alert, maintenance ...cluster.Announcement) []cluster.Problem {
		s := clustertest.InRacks("----", clustertest.OnBrokers("a", 1, 1), clustertest.OnBrokers("b", 1, 3, 1, 2))
		for _, id := range down {
			s = clustertest.WithDown(s, id)
			s.Broker(id).DownSince = s.Finished
		}
		tracker := problems.Tracker{Table: alert.Defaults(), Accepted: config.Risks{Accept: []config.AcceptedRisk{{Kind: "broker_loss"}}}}
		if disabled != nil {
			overridden := *disabled
			overridden.Disabled = true
			tracker.Table[disabled.Name] = overridden
		}
		s.RestartPolicy.Risks = tracker.Accepted
		s.Maintenance = maintenance
		current, _, _ := tracker.Update(s)
		return current
	}
	clustertest.Equal(t, "an accepted outage", update([]int32{1}, nil)[0].Alert, alert.BrokerDown.Name)
	clustertest.Equal(t, "no other alert would end it", update([]int32{1}, alert.BrokerDown)[0].Alert, alert.Offline.Name)

	announced := update([]int32{1}, nil, cluster.Announcement{Node: "1", Until: clustertest.T0.Add(time.Hour)})
	clustertest.WantText(t, clustertest.Describe(announced), "during the maintenance")

	clustertest.Equal(t, "two brokers are one problem", update([]int32{1, 2}, nil)[0].Key, cluster.KeyBrokersDown)
	clustertest.Equal(t, "broker 1 has both partitions", update([]int32{1, 2}, alert.ManyBrokersDown)[0].Size, 2)
}
