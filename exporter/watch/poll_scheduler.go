package watch

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// minGap is the minimum time between two polls that are started by events.
	minGap = 200 * time.Millisecond
	// maxGap limits the backoff while events keep coming.
	maxGap = 5 * time.Second
	// retryGap is the time from a poll that did not read everything to the next one.
	retryGap = 5 * time.Second
	// fencingGap is the time between two polls that look for the end of a broker's session. A broker that has already
	// started again is fenced for about a second.
	fencingGap = 500 * time.Millisecond
	// fencingPeriod is how long after an event these polls continue. It exceeds the default session timeouts.
	fencingPeriod = 20 * time.Second
)

// followUps are the delays of the polls after one that an event started. A ZooKeeper watch
// can fire before the controller has written the new leaders.
var followUps = []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 4 * time.Second}

// pollScheduler decides when the next poll is due. The loss of a broker in a large cluster
// causes thousands of notifications. To avoid adding load, a poll after an event starts no
// sooner than twice the duration of the last poll, and later while events keep coming. Time in which
// a poll has only waited counts as a part of that pause, or a silent address would hide controlled shutdowns.
type pollScheduler struct {
	interval time.Duration

	started  time.Time       // of the last poll; zero before the first
	ended    time.Time       // of the last poll
	event    cluster.Trigger // pending event; "" if there is none
	partial  bool            // the last poll did not read everything
	waited   time.Duration
	backoff  backoff
	origin   time.Time // start of the followUps
	followUp int       // index of the next one; from len(followUps) on none is due
	// failoverEnd is when partitions become critical unless they have a leader. It is zero if none is failing over.
	failoverEnd time.Time
	// awaitsFencing is true if only frequent polls can tell a crashed broker from a restarted proxy.
	awaitsFencing bool
}

func newPollScheduler(interval time.Duration) *pollScheduler {
	return &pollScheduler{interval: interval, followUp: len(followUps)}
}

// note adds an event. The first pending event becomes the trigger of the next poll.
func (s *pollScheduler) note(t cluster.Trigger, now time.Time) {
	if s.event == "" {
		s.event = t
	}
	s.backoff.note(s.gap(), now)
}

// gap returns the minimum time to wait after the last poll, without the backoff. A poll that did not read
// everything took long because it waited, not because it was much work.
func (s *pollScheduler) gap() time.Duration {
	if s.partial {
		return minGap
	}
	return max(minGap, 2*(s.ended.Sub(s.started)-s.waited))
}

// waitingTime returns how long a poll has waited for brokers and ZooKeeper servers after it had read the metadata.
func waitingTime(s *cluster.Snapshot) time.Duration {
	if s == nil || poll.IsPartial(s) {
		return 0
	}
	return s.Outcomes[cluster.SourceProbes].Finished.Sub(s.Outcomes[cluster.SourceRegistry].Finished)
}

// next returns the time and the trigger of the next poll.
func (s *pollScheduler) next() (time.Time, cluster.Trigger) {
	if s.started.IsZero() {
		return s.started, cluster.TriggerInterval
	}
	at := s.started.Add(s.interval)
	trigger := cluster.TriggerInterval
	if at.Before(s.ended) {
		at = s.ended // the poll took longer than the interval
	}
	earliest := s.ended.Add(max(minGap, s.backoff.apply(s.gap())-s.waited))
	followUp := func(due time.Time) {
		if due.Before(earliest) {
			due = earliest
		}
		if due.Before(at) {
			at = due
			trigger = cluster.TriggerFollowUp
		}
	}
	if s.followUp < len(followUps) {
		followUp(s.origin.Add(followUps[s.followUp]))
	}
	if s.partial {
		followUp(s.ended.Add(retryGap))
	}
	if !s.failoverEnd.IsZero() {
		followUp(s.failoverEnd)
	}
	if s.awaitsFencing && s.ended.Sub(s.backoff.last) < fencingPeriod {
		followUp(s.ended.Add(fencingGap))
	}
	if s.event != "" && earliest.Before(at) {
		at = earliest
		trigger = s.event
	}
	return at, trigger
}

// begin records the start of a poll, which covers all events up to now.
func (s *pollScheduler) begin(trigger cluster.Trigger, now time.Time) {
	s.started = now
	s.event = ""
	if trigger == cluster.TriggerFollowUp {
		s.followUp++
	}
}

// end records the end of a poll. Settled means that the cluster did not change since the
// poll before and is not about to, partial that the poll did not read everything.
func (s *pollScheduler) end(trigger cluster.Trigger, settled, partial bool, waited time.Duration, now time.Time) {
	s.ended = now
	s.partial = partial
	s.waited = waited
	switch trigger {
	case cluster.TriggerInterval, cluster.TriggerRun:
	case cluster.TriggerFollowUp:
		if settled {
			s.followUp = len(followUps)
		}
	default:
		s.origin = now
		s.followUp = 0
		s.backoff.grow(s.gap(), now)
	}
}

// awaitController schedules polls for the end of a failover or of a session. The snapshot is nil if the poll has failed.
func (s *pollScheduler) awaitController(snapshot *cluster.Snapshot) {
	s.failoverEnd = time.Time{}
	s.awaitsFencing = false
	if snapshot != nil {
		s.failoverEnd = cluster.FailoverEnd(snapshot)
		s.awaitsFencing = slices.ContainsFunc(snapshot.Brokers, func(b cluster.Broker) bool { return mayRestartUnseen(snapshot, &b) })
	}
}

// mayRestartUnseen reports whether a broker has closed its connection, and a restart would leave no trace except
// the few seconds in which it is fenced or does not copy the metadata log.
func mayRestartUnseen(s *cluster.Snapshot, b *cluster.Broker) bool {
	if b.Probe.ClosedAt().IsZero() || !cluster.KnowsISRs(s) {
		return false
	}
	if b.IsDown() || b.Registration == nil {
		return false
	}
	// A restart would show in a new ZooKeeper session, or in the epoch of a partition that the broker leads.
	return b.Registration.Session == 0 && s.Summary.Load(b.ID).Leaders == 0
}

// backoff doubles a gap while events keep coming. The zero value does not change it.
type backoff struct {
	doublings int
	last      time.Time // last event, or end of the last poll that an event started
}

// apply returns the gap with the backoff.
func (b *backoff) apply(gap time.Duration) time.Duration {
	return min(gap<<b.doublings, max(maxGap, gap))
}

// note records an event. After a quiet period the backoff is reset.
func (b *backoff) note(gap time.Duration, now time.Time) {
	if quiet := now.Sub(b.last); quiet > min(2*b.apply(gap), maxGap) {
		b.doublings = 0
	}
	b.last = now
}

// grow records the end of a poll that an event started.
func (b *backoff) grow(gap time.Duration, now time.Time) {
	b.last = now
	if gap<<b.doublings < maxGap {
		b.doublings++
	}
}
