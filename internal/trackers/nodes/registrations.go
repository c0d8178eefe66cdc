package nodes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// registrationPeriod is how long a registration counts towards flapping.
const registrationPeriod = time.Hour

// registration is the evidence for the starts of a broker.
type registration struct {
	// since is zero while the broker is not registered.
	since time.Time
	// session is 0 without ZooKeeper.
	session int64
	// recent contains when polls have found proof that the broker has registered again.
	recent []time.Time
	// refusal is nil unless the broker has closed its connection and not answered the next, and has stayed registered.
	refusal *refusal
	// led is a partition that the broker led when it last responded, or zero.
	led cluster.PartitionTerm
}

// refusal is the only sign of a quick restart without ZooKeeper.
type refusal struct {
	since time.Time
	// hasStopped is true if the broker has stopped replicating meanwhile, which a proxy for clients cannot cause.
	hasStopped bool
	// isFromFirstPoll is true if this process had no connection that the broker could have closed.
	isFromFirstPoll bool
}

// followRegistration updates the registration of a broker and its views, and sets the start that it shows.
func (t *Tracker) followRegistration(o *observation, s *cluster.Snapshot, b *cluster.Broker) {
	now := s.Finished
	isRegistered, isKnown := b.Registered()
	isFirst := o.registration == nil
	if isFirst && !isKnown {
		return
	}
	if isFirst {
		o.registration = &registration{}
	}
	r := o.registration
	r.recent = slices.DeleteFunc(slices.Clone(r.recent), func(at time.Time) bool { return now.Sub(at) >= registrationPeriod })
	switch {
	case b.IsDown():
		*r = registration{recent: r.recent}
	case isRegistered && r.update(b.Registration, now):
		if !isFirst || hasJustJoined(s, b) {
			o.start = t.newRegistration(b, r.since, now)
		}
	}
	if r.session == 0 && !b.IsDown() {
		t.followRefusal(o, s, b)
		s.History.Leading[b.ID] = r.led
	}
	if o.start != nil && !o.start.isUncertain && !isFirst && t.hasRecentPoll {
		r.recent = append(r.recent, now)
	}
	s.History.RegisteredSince[b.ID] = r.since
	if len(r.recent) > 0 {
		s.History.Registrations[b.ID] = r.recent
	}
}

// update reports whether a registration is a new one. An earlier time is from ZooKeeper, which evenkeel did not read before.
func (r *registration) update(found *cluster.Registration, now time.Time) (isNew bool) {
	since := cmp.Or(found.Registered, r.since, now)
	hasNewSession := r.session != 0 && found.Session != 0 && r.session != found.Session
	isNew = hasNewSession || since.After(r.since)
	r.since = since
	r.session = found.Session
	if isNew {
		r.refusal = nil
	}
	return isNew
}

// newRegistration only relies on ZooKeeper's clock for a start while evenkeel was not running.
func (t *Tracker) newRegistration(b *cluster.Broker, registered, now time.Time) *start {
	at := now
	if t.previous == nil && registered.Before(now) {
		at = registered
	}
	return &start{stopped: at, started: at, event: brokerEvent(b, "registered again")}
}

func brokerEvent(b *cluster.Broker, what string) cluster.Event {
	return cluster.Event{Text: fmt.Sprintf("Broker %d %s", b.ID, what), Brokers: []int32{b.ID}}
}

// hasJustJoined reports whether a broker that evenkeel sees for the first time is catching up after a restart.
// ZooKeeper must show that it has registered recently, and well after another one.
func hasJustJoined(s *cluster.Snapshot, b *cluster.Broker) bool {
	registered := b.Registration.Registered
	if s.Finished.Sub(registered) >= cluster.CatchUpPeriod || brokerStatus(s, b).isInSync {
		return false
	}
	return slices.ContainsFunc(s.Brokers, func(other cluster.Broker) bool {
		return other.Registration != nil && registered.Sub(other.Registration.Registered) > time.Minute
	})
}

// followRefusal finds the restarts in which no poll sees that the broker has lost its registration.
func (t *Tracker) followRefusal(o *observation, s *cluster.Snapshot, b *cluster.Broker) {
	r := o.registration
	isRefusing := b.Probe.LeadsNowhere() && !b.Probe.Hangs()
	if isRefusing && o.start == nil && r.refusal == nil {
		r.refusal = t.newRefusal(r, s, b.ID)
	}
	refused := r.refusal
	if refused != nil {
		refused.hasStopped = refused.hasStopped || hasLeftISR(t.previousPoll(), s, b.ID) || hasMissedFetch(s, b.ID, cluster.FetchTimeout)
	}
	if !cluster.KnowsISRs(s) || !b.Probe.Answered() {
		return
	}
	r.refusal = nil
	hasLed := r.led.Topic != ""
	// If the broker has stayed the leader, a proxy or a firewall has refused the connection.
	if r.isSameTerm(s, b.ID) {
		return
	}
	r.chooseTerm(s, b.ID)
	if refused == nil {
		return
	}
	// A firewall that blocks new connections, followed by an election, is no restart.
	if refused.isFromFirstPoll && !refused.hasStopped {
		return
	}
	r.since = s.Finished
	o.start = &start{stopped: refused.since, started: s.Finished, event: brokerEvent(b, "restarted")}
	if !hasLed && !refused.hasStopped {
		o.start.isUncertain = true
		o.start.event = brokerEvent(b, "may have restarted")
	}
}

// newRefusal returns nil unless a broker was running until its refusal began. The first poll after a restart of evenkeel
// has only the saved partition as evidence.
func (t *Tracker) newRefusal(r *registration, s *cluster.Snapshot, broker int32) *refusal {
	if old := t.previousPoll().Broker(broker); old != nil && old.Probe.Answered() {
		return &refusal{since: s.Finished}
	}
	led := r.currentPartition(s)
	if t.previous != nil || !t.hasRecentPoll || led == nil {
		return nil
	}
	return &refusal{since: s.Finished, isFromFirstPoll: true, hasStopped: slices.Contains(led.MissingReplicas(), broker)}
}

// hasLeftISR reports whether more replicas of a broker are out of sync than in the previous poll.
func hasLeftISR(previous, s *cluster.Snapshot, broker int32) bool {
	if !cluster.KnowsISRs(previous) || !cluster.KnowsISRs(s) {
		return false
	}
	return s.Summary.Load(broker).OutOfSync > previous.Summary.Load(broker).OutOfSync
}

// hasMissedFetch reports whether a broker has not copied the metadata log for some period. After a quick restart, it is
// fenced and out of the ISRs for only about a second, which polls can miss.
func hasMissedFetch(s *cluster.Snapshot, broker int32, period time.Duration) (hasMissed bool) {
	q, ok := s.Quorum.Get()
	if !ok {
		return false
	}
	// A node that has had another metadata directory is listed twice.
	for _, r := range slices.Concat(q.Voters, q.Observers) {
		if r.ID != broker || !r.Behind.Known() {
			continue
		}
		if q.CaughtUpWithin(r, period) {
			return false
		}
		hasMissed = true
	}
	return hasMissed
}

// currentPartition returns the current state of the partition that the broker led, or nil.
func (r *registration) currentPartition(s *cluster.Snapshot) *cluster.Partition {
	metadata, _ := s.Metadata.Get()
	return metadata.Topic(r.led.Topic).Partition(r.led.Partition)
}

// isSameTerm reports whether a broker still leads its partition in the same epoch.
func (r *registration) isSameTerm(s *cluster.Snapshot, broker int32) bool {
	p := r.currentPartition(s)
	return p != nil && p.Leader == broker && p.LeaderEpoch == r.led.Epoch
}

// chooseTerm chooses a partition that a broker leads, if there is one.
func (r *registration) chooseTerm(s *cluster.Snapshot, broker int32) {
	r.led = cluster.PartitionTerm{}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if p.Leader == broker {
			r.led = cluster.PartitionTerm{Topic: t.Name, Partition: p.ID, Epoch: p.LeaderEpoch, Start: s.Finished}
			return
		}
	}
}
