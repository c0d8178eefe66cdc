package activity

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// observeLastCopies remembers the replicas that are down during a loss until they return, however long that takes.
func (c *Counters) observeLastCopies(h *cluster.Activity, s *cluster.Snapshot, metadata *cluster.TopicMetadata) {
	copies := cluster.LastCopies{}
	for broker, topics := range c.before.LastCopies {
		for _, topic := range topics {
			if keepsCopy(&s.Observed, metadata.Topic(topic), broker) {
				copies[broker] = append(copies[broker], topic)
			}
		}
	}
	for _, loss := range h.Losses {
		addDownReplicas(copies, s, metadata.Topic(loss.Topic), loss.Partition)
	}
	h.LastCopies = copies
	h.SuspectedCopies = cluster.LastCopies{}
	for name := range c.regressions {
		addDownReplicas(h.SuspectedCopies, s, metadata.Topic(name.Topic), name.Partition)
	}
}

func addDownReplicas(copies cluster.LastCopies, s *cluster.Snapshot, t *cluster.Topic, partition int32) {
	p := t.Partition(partition)
	replicas := p.Replicas
	// If the metadata has only leaders, any broker may have a replica.
	if p.State == cluster.StateLeader {
		replicas = cluster.BrokerIDs(s, func(b *cluster.Broker) bool { return !s.IsDecommissioned(b) })
	}
	for _, broker := range replicas {
		i, isListed := slices.BinarySearch(copies[broker], t.Name)
		if !isListed && mayBeDown(&s.Observed, p, broker) {
			copies[broker] = slices.Insert(copies[broker], i, t.Name)
		}
	}
}

// keepsCopy reports whether a broker may still have the lost messages of a topic, which is nil if the poll lacks it.
func keepsCopy(s *cluster.Observed, t *cluster.Topic, broker int32) bool {
	b := s.Broker(broker)
	switch {
	case b == nil:
		return !cluster.ShowsDeletions(s)
	case t == nil:
		return !cluster.ShowsDeletions(s) && !isServing(b)
	case t.Unreadable, b.IsDown():
		return true
	}
	return slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool {
		return slices.Contains(p.Replicas, broker) && mayBeDown(s, &p, broker)
	})
}

// mayBeDown is false only with evidence that a replica is running. A broker stays registered for a while after a crash.
func mayBeDown(s *cluster.Observed, p *cluster.Partition, broker int32) bool {
	if isOffline(s, p, broker) {
		return true
	}
	b := s.Broker(broker)
	if b != nil && isServing(b) {
		return false
	}
	return !p.InISR(broker)
}

func isServing(b *cluster.Broker) bool {
	isRegistered, _ := b.Registered()
	return isRegistered && b.Probe.Answered() && !b.HasFailedLogDir()
}
