package problems

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// The notes in this file have no broker as their subject, because that would keep it from being elected.

// A broker is out of line if its preferred leaders are this multiple of the average, and differ by enough to matter.
const (
	maxSkew       = 1.5
	minSkew       = 0.1
	minSkewExcess = 10
)

// maxEmpty is how long a broker may wait for its first replicas, or for its removal.
const maxEmpty = 24 * time.Hour

const unevenReplicas = "replicas are assigned unevenly, so elections do not balance the load"

// checkSkew adds that replicas are assigned so unevenly that preferred leaders do not spread the load.
func (d *detector) checkSkew() {
	s := d.snapshot.Summary
	if !seesAssignment(d, nil) {
		return
	}
	broker, skew, known := s.PreferredLeaderSkew()
	n := s.Load(broker).PreferredLeaders
	excess := float64(n) - float64(n)/skew
	if !known || skew < maxSkew || excess < minSkewExcess {
		return
	}
	d.add(cluster.Problem{
		Severity: cluster.SeverityInfo,
		Text:     fmt.Sprintf("Broker %d is the preferred leader of %s of %s partitions", broker, cluster.Count(n), cluster.Count(s.Partitions)),
		Reason:   unevenReplicas,
		Advice:   d.evenOut(excess, func(from, _ int32) bool { return from == broker }),
	})
}

// checkFewLeaders adds the running brokers that have replicas, but are hardly ever the preferred leader.
func (d *detector) checkFewLeaders() {
	s := d.snapshot.Summary
	if !d.partitionsKnown() || d.brokers == 0 {
		return
	}
	average := float64(s.Partitions) / float64(d.brokers)
	var idle []int32
	lacking := 0.0
	for i := range d.snapshot.Brokers {
		b := &d.snapshot.Brokers[i]
		load := s.Load(b.ID)
		n := float64(load.PreferredLeaders)
		if !b.IsDown() && load.Replicas > 0 && n <= minSkew*average && average-n >= minSkewExcess {
			idle = append(idle, b.ID)
			lacking += average - n
		}
	}
	if len(idle) == 0 {
		return
	}
	d.add(cluster.Problem{
		Severity: cluster.SeverityInfo,
		Text:     "Almost no partitions have their preferred leader on " + cluster.BrokerNames(idle).Brokers(),
		Reason:   unevenReplicas,
		Advice:   d.evenOut(lacking, func(_, to int32) bool { return slices.Contains(idle, to) }),
	})
}

// evenOut suggests reordering replicas if that can hand over at least half of the leaders that should move.
func (d *detector) evenOut(leaders float64, helps func(from, to int32) bool) advice.Advice {
	s := d.snapshot.Summary
	movable := 0.0
	for t, p := range d.metadata.Partitions() {
		from, _ := p.Preferred()
		takesOver := func(to int32) bool {
			return helps(from, to) && s.Load(to).PreferredLeaders+1 < s.Load(from).PreferredLeaders
		}
		if !t.Deleting && !t.HasPlacement && len(p.Observers) == 0 && slices.ContainsFunc(p.Replicas, takesOver) {
			movable++
		}
	}
	if d.snapshot.IsOlderThan("2.4") || 2*movable < leaders {
		return advice.Do("reorder replicas", "Reassign partitions so that each broker is the preferred leader (first replica) for the same number of partitions. "+
			"Where possible, only reorder the existing replicas, so that no data is copied.")
	}
	return advice.Do("elect with reorder", "Unless this placement is deliberate, run evenkeel elect --reorder. "+
		"It shows its plan first, and changes only the order of replicas, so no data is copied.")
}

// checkEmptyBrokers adds the running brokers that have had no replicas for a day.
func (d *detector) checkEmptyBrokers() {
	s := d.snapshot
	if !d.partitionsKnown() || s.HiddenTopics || s.Summary.Partitions < len(s.Brokers) {
		return
	}
	empty := cluster.BrokerNames(cluster.BrokerIDs(s, func(b *cluster.Broker) bool {
		return !b.IsDown() && !b.DrainedSince.IsZero() && s.Finished.Sub(b.DrainedSince) >= maxEmpty
	}))
	if empty.Count == 0 {
		return
	}
	d.add(cluster.Problem{
		Severity: cluster.SeverityInfo,
		Text:     "No replicas have been assigned to " + empty.Brokers() + " for a day or more",
		Reason:   "Kafka does not move existing partitions to new brokers",
		Advice:   advice.Do("use empty brokers", "Unless you plan to remove %s, reassign some partitions there. This copies their data.", empty.Brokers()),
	})
}
