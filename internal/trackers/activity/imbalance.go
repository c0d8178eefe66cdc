package activity

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// imbalanceThreshold is the imbalance ratio of a broker above which leadership is imbalanced. It
// is the default of Kafka's leader.imbalance.per.broker.percentage.
const imbalanceThreshold = 0.10

// reorderTime is how long a partition whose replicas were reordered may wait for its election before it counts.
// Otherwise the moment between the two requests of elect --reorder would prolong a recurring imbalance.
const reorderTime = 15 * time.Second

// observeImbalance updates which brokers are imbalanced, and since when. It changes nothing if that is unknown.
func (c *Counters) observeImbalance(h *cluster.Activity, s *cluster.Snapshot) {
	h.ImbalanceSince = c.before.ImbalanceSince
	if !cluster.KnowsISRs(s) {
		h.Imbalanced = c.before.Imbalanced
		h.Electable = c.before.Electable
		h.ElectableSince = c.before.ElectableSince
		return
	}
	if s.Summary.MaxImbalance() <= imbalanceThreshold {
		h.ImbalanceSince = time.Time{}
	} else if h.ImbalanceSince.IsZero() {
		h.ImbalanceSince = s.Finished
	}
	byPartition, byBroker, leaders := c.findElectable(&s.Observed)
	c.electableSince = byPartition
	h.ElectableSince = map[int32]time.Time{}
	for broker, starts := range byBroker {
		tolerated := int(imbalanceThreshold * float64(s.Summary.Load(broker).PreferredLeaders))
		if len(starts) > tolerated {
			slices.SortFunc(starts, time.Time.Compare)
			h.ElectableSince[broker] = starts[tolerated]
		}
	}
	h.Electable = slices.Sorted(maps.Keys(h.ElectableSince))
	if len(h.Electable) > 0 {
		h.Imbalanced = len(byPartition)
		h.CurrentLeaders = slices.Sorted(maps.Keys(leaders))
		h.PreferredLeaders = slices.Sorted(maps.Keys(byBroker))
	}
}

// findElectable returns since when each partition could have been given to its preferred leader, and which brokers lead
// these partitions now. It leaves out excluded partitions, and those without a leader, which are a problem of their own.
func (c *Counters) findElectable(s *cluster.Observed) (byPartition map[cluster.PartitionName]time.Time, byBroker map[int32][]time.Time, leaders map[int32]bool) {
	byPartition = map[cluster.PartitionName]time.Time{}
	byBroker = map[int32][]time.Time{}
	leaders = map[int32]bool{}
	reordered := map[cluster.PartitionName]time.Time{}
	registered := s.RegisteredBrokers()
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		preferred, ok := p.Preferred()
		if !ok || t.Deleting || p.State != cluster.StateRecorded || p.Leader == preferred || p.Leader == cluster.NoLeader {
			continue
		}
		isExcluded := c.Excluded != nil && c.Excluded(t.Name, preferred)
		if isExcluded || !registered[preferred] || !p.InISR(preferred) {
			continue
		}
		name := cluster.NameOf(t, p)
		reorderedAt := c.reorderedAt(t, p, s.Finished)
		if s.Finished.Sub(reorderedAt).Abs() < reorderTime {
			reordered[name] = reorderedAt
			continue
		}
		since := cmp.Or(c.electableSince[name], reorderedAt)
		// The state file has one time per broker.
		if c.electableSince == nil && slices.Contains(c.before.Electable, preferred) {
			since = c.before.ElectableSince[preferred]
		}
		// A time in the future means that the clock was wrong.
		if since.IsZero() || since.After(s.Finished) {
			since = s.Finished
		}
		byPartition[name] = since
		byBroker[preferred] = append(byBroker[preferred], since)
		leaders[p.Leader] = true
	}
	c.reordered = reordered
	return byPartition, byBroker, leaders
}

// reorderedAt returns when the leader of a partition stopped being the preferred one, or zero unless that was recent.
func (c *Counters) reorderedAt(t *cluster.Topic, p *cluster.Partition, now time.Time) time.Time {
	if old := c.ends.Topic(t.Name).Partition(p.ID); old != nil {
		if preferred, ok := old.Preferred(); ok && preferred == p.Leader {
			return now
		}
	}
	return c.reordered[cluster.NameOf(t, p)]
}
