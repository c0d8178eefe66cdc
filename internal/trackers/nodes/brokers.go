package nodes

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// observeBrokers also adds the views of the registrations, which decide whether a broker has caught up.
func (t *Tracker) observeBrokers(s *cluster.Snapshot) (all []observation) {
	s.History.RegisteredSince = map[int32]time.Time{}
	s.History.Registrations = map[int32][]time.Time{}
	s.History.Leading = map[int32]cluster.PartitionTerm{}
	harming := harmingBrokers(s)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		o := observation{record: t.broker(b.ID), harmsClients: harming[b.ID]}
		t.followRegistration(&o, s, b)
		o.status = brokerStatus(s, b)
		o.followShutdown(s, b)
		// A broker that runs out of memory may drop out of the ISRs first, and lose its session just as it ends.
		o.mayHaveCrashed = o.mayHaveCrashed || wasLagging(t.previousPoll(), b.ID, s.Finished)
		if r := o.ongoing(); r != nil && o.start == nil && o.registration != nil {
			o.hasKeptRunning = o.started.Before(r.Stopped) && o.registration.since.Before(r.Stopped)
		}
		if !s.IsDecommissioned(b) {
			all = append(all, o)
		}
	}
	return all
}

func brokerStatus(s *cluster.Snapshot, b *cluster.Broker) status {
	switch {
	case !cluster.KnowsISRs(s):
		return status{}
	case b.IsDown():
		return status{isStopped: !b.Probe.Answered()}
	case b.Probe.Answered():
		return status{isRunning: true, isInSync: cluster.HasCaughtUp(s, b.ID)}
	default:
		return status{isStopped: b.Probe.Status != cluster.BrokerUnknown && !sharesISR(s, b.ID)}
	}
}

// previousPoll is empty before the first poll of a process.
func (t *Tracker) previousPoll() *cluster.Snapshot { return cmp.Or(t.previous, &cluster.Snapshot{}) }

// wasLagging reports whether a broker has been out of sync for longer than a controlled shutdown explains.
func wasLagging(previous *cluster.Snapshot, broker int32, now time.Time) bool {
	lag, isLagging := previous.History.CatchUps[broker]
	return isLagging && !lag.CannotCopy && now.Sub(lag.Since) > cluster.ShutdownPeriod
}

// sharesISR reports whether a broker is in an ISR together with another one.
func sharesISR(s *cluster.Snapshot, broker int32) bool {
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if !t.Deleting && len(p.ISR) > 1 && p.InISR(broker) {
			return true
		}
	}
	return false
}

// harmingBrokers returns the brokers without which a partition is offline or rejects writes. Like the restart check, it
// ignores accepted risks and partitions with replication factor 1.
func harmingBrokers(s *cluster.Snapshot) map[int32]bool {
	if !cluster.KnowsISRs(s) || s.Summary.Offline+s.Summary.UnderMinISR == 0 {
		return nil
	}
	harming := map[int32]bool{}
	registered := s.RegisteredBrokers()
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		lost := t.LostReplicas(p, registered)
		if len(lost) == 0 || len(p.Replicas) == 1 || cluster.AcceptsLoss(s, t.Name, lost) {
			continue
		}
		for _, id := range lost {
			harming[id] = true
		}
	}
	return harming
}
