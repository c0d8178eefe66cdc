package nodes

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// shortestSession is the shortest default time after which a controller notices that a broker has crashed.
const shortestSession = 6 * time.Second

// observeBrokers also adds the views of the registrations, which decide whether a broker has caught up.
func (t *Tracker) observeBrokers(s *cluster.Snapshot) (all []observation) {
	s.History.RegisteredSince = map[int32]time.Time{}
	s.History.Registrations = map[int32][]time.Time{}
	s.History.Leading = map[int32]cluster.PartitionTerm{}
	harming := harmingBrokers(s)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		o := observation{record: t.broker(b.ID), mayHaveCrashed: !t.isControlledShutdown(s, b), harmsClients: harming[b.ID]}
		t.followRegistration(&o, s, b)
		o.status = brokerStatus(s, b)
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

// isControlledShutdown judges a broker that has left the ISRs or has registered again. In a controlled shutdown, a broker
// hands over its partitions before it closes its connections. After a crash, nothing happens until its session expires.
func (t *Tracker) isControlledShutdown(s *cluster.Snapshot, b *cluster.Broker) bool {
	previous := t.previousPoll()
	old := previous.Broker(b.ID)
	if old == nil || b.Probe.Hangs() {
		return false
	}
	// The process has kept running, so it has lost its session.
	if b.Probe.Answered() && !b.Probe.Connected.After(previous.Finished) {
		return false
	}
	// If the broker stopped during the previous poll, that poll may have read the ISRs before.
	wasStopped := !old.Probe.Answered() && !old.Probe.ClosedAt().After(previous.Started)
	if wasStopped && cluster.KnowsISRs(previous) && !isHandingOver(previous, b.ID) {
		return false
	}
	// The controller had given up on the broker long before its process ended.
	if b.IsDown() && s.Finished.Sub(b.DownSince) > cluster.ShutdownPeriod {
		return false
	}
	// A broker that runs out of memory may drop out of the ISRs first.
	if lag, isLagging := previous.History.CatchUps[b.ID]; isLagging && !lag.CannotCopy && s.Finished.Sub(lag.Since) > cluster.ShutdownPeriod {
		return false
	}
	lastContact := s.Disconnected
	if old.Probe.Answered() && previous.Started.After(lastContact) {
		lastContact = previous.Started
	}
	return s.Started.Sub(lastContact) < shortestSession
}

// isHandingOver reports whether a broker has left some ISRs, and leads nothing that another broker could lead. With
// ZooKeeper, a controlled shutdown moves the leaders first and removes the followers afterwards, so a poll can read
// the metadata in between, and then find the broker stopped.
func isHandingOver(s *cluster.Snapshot, broker int32) (hasLeft bool) {
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting || !slices.Contains(p.Replicas, broker) {
			continue
		}
		if p.Leader == broker && len(p.ISR) > 1 {
			return false
		}
		hasLeft = hasLeft || !p.InISR(broker)
	}
	return hasLeft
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
