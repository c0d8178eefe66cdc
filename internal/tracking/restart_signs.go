package tracking

import (
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// shortestSession is the shortest default time after which a controller notices that a broker has crashed.
const shortestSession = 6 * time.Second

// node is what one poll shows about the restart of a broker, KRaft controller or ZooKeeper server. All fields are false
// if the poll cannot tell.
type node struct {
	name      string
	isStopped bool
	isRunning bool
	isInSync  bool
	// hasRegistered is true if a broker has registered again since the previous poll.
	hasRegistered bool
	// mayHaveCrashed only has a meaning in the first poll that finds the node stopped.
	mayHaveCrashed bool
	harmsClients   bool
}

// observeNodes returns the nodes by role. A node that is both a broker and a controller counts as a broker.
func observeNodes(previous, s *cluster.Snapshot) [][]node {
	var brokers []node
	harming := harmingBrokers(s)
	for i := range s.Brokers {
		if b := &s.Brokers[i]; !s.IsDecommissioned(b) {
			n := observeBroker(previous, s, b)
			n.harmsClients = harming[b.ID]
			brokers = append(brokers, n)
		}
	}
	return [][]node{brokers, observeControllers(s), observeServers(s.Ensemble)}
}

func knowsISRs(s *cluster.Snapshot) bool {
	return s.Summary != nil && s.Summary.StatesKnown && s.Summary.RegistryKnown
}

func observeBroker(previous, s *cluster.Snapshot, b *cluster.Broker) node {
	n := node{name: cluster.NodeName(b.ID)}
	n.hasRegistered = slices.ContainsFunc(s.History.Registrations[b.ID], s.Finished.Equal)
	switch {
	case !knowsISRs(s):
	case b.Probe.Answered():
		n.isRunning = !b.IsDown()
		n.isInSync = n.isRunning && cluster.HasCaughtUp(s, b.ID)
	case b.IsDown(), b.Probe.Status != cluster.BrokerUnknown && !sharesISR(s, b.ID):
		n.isStopped = true
		n.mayHaveCrashed = !isControlledShutdown(previous, s, b)
	}
	return n
}

// isControlledShutdown judges a broker that has stopped responding, and has left the ISRs. In a controlled shutdown, a
// broker leaves them before it closes its connections. After a crash, it stays in them until its session expires.
func isControlledShutdown(previous, s *cluster.Snapshot, b *cluster.Broker) bool {
	old := previous.Broker(b.ID)
	if old == nil || b.Probe.Status == cluster.BrokerTimeout {
		return false
	}
	if !old.Probe.Answered() && knowsISRs(previous) {
		return false
	}
	// The controller had given up on the broker long before its process ended.
	if b.IsDown() && s.Finished.Sub(b.DownSince) > cluster.ShutdownPeriod {
		return false
	}
	// A broker that runs out of memory may drop out of the ISRs first.
	if lag, isLagging := previous.History.CatchUps[b.ID]; isLagging && s.Finished.Sub(lag.Since) > cluster.ShutdownPeriod {
		return false
	}
	lastContact := s.Disconnected
	if old.Probe.Answered() && previous.Started.After(lastContact) {
		lastContact = previous.Started
	}
	return s.Started.Sub(lastContact) < shortestSession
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

// harmingBrokers returns the brokers without which a partition is offline or rejects writes, unless that risk is accepted.
func harmingBrokers(s *cluster.Snapshot) map[int32]bool {
	if !knowsISRs(s) || s.Summary.Offline+s.Summary.UnderMinISR == 0 {
		return nil
	}
	harming := map[int32]bool{}
	registered := s.RegisteredBrokers()
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		lost := cluster.LostReplicas(t, p, registered)
		if len(lost) == 0 || cluster.AcceptsLoss(s, t.Name, lost) {
			continue
		}
		for _, id := range lost {
			harming[id] = true
		}
	}
	return harming
}

// observeControllers finds no sign of a crash, because evenkeel has no connections to controllers. Nor does it see harm:
// a quorum without a majority cannot be read, and is a problem of its own.
func observeControllers(s *cluster.Snapshot) (all []node) {
	q, ok := s.Quorum.Get()
	if !ok {
		return nil
	}
	late := cluster.LateVoters(q)
	for _, v := range q.Voters {
		if s.Broker(v.ID) == nil {
			isLate := slices.Contains(late, v)
			// A controller that is only a little late may just be busy.
			isStopped := isLate && (!v.Behind.Known() || v.Behind.Duration() >= shortestSession)
			all = append(all, node{name: cluster.NodeName(v.ID), isStopped: isStopped, isRunning: !isLate, isInSync: !isLate})
		}
	}
	return all
}

// observeServers only tells a stop from a hang, because ZooKeeper has no controlled shutdown.
func observeServers(e *cluster.Ensemble) (all []node) {
	if e == nil {
		return nil
	}
	stopped := 0
	for i := range e.Servers {
		server := &e.Servers[i]
		isStopped := !server.Up() && server.Status != cluster.ServerUnknown && !errors.Is(server.Err, cluster.ErrDropped)
		if isStopped {
			stopped++
		}
		isServing := server.Mode.Serving()
		all = append(all, node{
			name:           server.Name,
			isStopped:      isStopped,
			isRunning:      isServing,
			isInSync:       isServing,
			mayHaveCrashed: server.Status == cluster.ServerTimeout,
		})
	}
	for i := range all {
		all[i].harmsClients = 2*stopped >= len(all)
	}
	return all
}
