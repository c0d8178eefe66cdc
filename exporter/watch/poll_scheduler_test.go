package watch

import (
	"syscall"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// timeline runs a pollScheduler with a fake clock.
type timeline struct {
	t   *testing.T
	p   *pollScheduler
	now time.Time

	partial bool // polls do not read everything
	waited  time.Duration
}

var zero = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

func newTimeline(t *testing.T, interval time.Duration) *timeline {
	return &timeline{t: t, p: newPollScheduler(interval), now: zero}
}

func (l *timeline) at(d time.Duration) { l.now = zero.Add(d) }

func (l *timeline) event(d time.Duration, t cluster.Trigger) {
	l.at(d)
	l.p.note(t, l.now)
}

// polls runs the next poll when it is due and checks its time and trigger.
func (l *timeline) polls(at time.Duration, want cluster.Trigger, took time.Duration, settled bool) {
	l.t.Helper()
	due, trigger := l.p.next()
	if due.After(l.now) {
		l.now = due
	}
	if got := l.now.Sub(zero); got != at || trigger != want {
		l.t.Fatalf("poll at %v by %s, want %v by %s", got, trigger, at, want)
	}
	l.p.begin(trigger, l.now)
	l.now = l.now.Add(took)
	l.p.end(trigger, settled, l.partial, l.waited, l.now)
}

const ms = time.Millisecond

func TestPollAtInterval(t *testing.T) {
	l := newTimeline(t, 15*time.Second)
	l.polls(0, cluster.TriggerInterval, 50*ms, false)
	l.polls(15*time.Second, cluster.TriggerInterval, 50*ms, false)
	l.polls(30*time.Second, cluster.TriggerInterval, 20*time.Second, false)
	l.polls(50*time.Second, cluster.TriggerInterval, 50*ms, false) // polls do not overlap
}

func TestPollAfterEvent(t *testing.T) {
	l := newTimeline(t, 15*time.Second)
	l.polls(0, cluster.TriggerInterval, 50*ms, false)
	l.event(7*time.Second, cluster.TriggerLost)
	l.event(7*time.Second, cluster.TriggerWatch) // included in the next poll
	l.polls(7*time.Second, cluster.TriggerLost, 50*ms, false)
	// Follow-ups end when two polls return the same. Then the interval starts again.
	l.polls(7550*ms, cluster.TriggerFollowUp, 50*ms, false)
	l.polls(8050*ms, cluster.TriggerFollowUp, 50*ms, true)
	l.polls(8050*ms+15*time.Second, cluster.TriggerInterval, 50*ms, true)
}

func TestFollowUpsEnd(t *testing.T) {
	l := newTimeline(t, 15*time.Second)
	l.polls(0, cluster.TriggerInterval, 0, false)
	l.event(time.Second, cluster.TriggerLost)
	l.polls(time.Second, cluster.TriggerLost, 0, false)
	for _, after := range []time.Duration{500 * ms, 1000 * ms, 2000 * ms, 4000 * ms} {
		l.polls(time.Second+after, cluster.TriggerFollowUp, 0, false)
	}
	l.polls(20*time.Second, cluster.TriggerInterval, 0, false)
}

func TestPollAfterPartialOne(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.partial = true
	l.polls(0, cluster.TriggerInterval, 5*time.Second, false)
	l.polls(10*time.Second, cluster.TriggerFollowUp, time.Second, false)
	l.event(11*time.Second, cluster.TriggerWatch)
	l.partial = false
	l.polls(11*time.Second+minGap, cluster.TriggerWatch, 50*ms, true)
	l.polls(11*time.Second+minGap+550*ms, cluster.TriggerFollowUp, 50*ms, true)
	l.polls(11*time.Second+minGap+550*ms+time.Minute, cluster.TriggerInterval, 50*ms, true)
}

func TestGapAfterLongPoll(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.polls(0, cluster.TriggerInterval, 1000*ms, false)
	l.event(1100*ms, cluster.TriggerWatch)
	l.polls(3000*ms, cluster.TriggerWatch, 1000*ms, false)
	l.polls(8000*ms, cluster.TriggerFollowUp, 4000*ms, false)
	l.polls(20000*ms, cluster.TriggerFollowUp, 4000*ms, true)
}

func TestWaitingCountsAsPause(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.waited = 5 * time.Second
	l.polls(0, cluster.TriggerInterval, 5100*ms, false)
	for range 8 {
		now := l.now.Sub(zero)
		l.event(now, cluster.TriggerLost)
		l.polls(now+minGap, cluster.TriggerLost, 5100*ms, false)
	}
	// Four seconds of work still need a pause of eight.
	l = newTimeline(t, time.Minute)
	l.waited = 5 * time.Second
	l.polls(0, cluster.TriggerInterval, 9*time.Second, false)
	l.event(9*time.Second, cluster.TriggerLost)
	l.polls(12*time.Second, cluster.TriggerLost, 0, false)
}

func TestBackoff(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.polls(0, cluster.TriggerInterval, 0, false)
	at := time.Second
	l.event(at, cluster.TriggerWatch)
	l.polls(at, cluster.TriggerWatch, 0, false)
	for _, gap := range []time.Duration{400 * ms, 800 * ms, 1600 * ms, 3200 * ms, 5000 * ms, 5000 * ms} {
		l.p.followUp = len(followUps) // not tested here
		l.event(at+time.Millisecond, cluster.TriggerWatch)
		at += gap
		l.polls(at, cluster.TriggerWatch, 0, false)
	}
	l.p.followUp = len(followUps)
	// The backoff is reset after a quiet period that is longer than the gap, or than maxGap.
	l.event(at+6*time.Second, cluster.TriggerWatch)
	at += 6 * time.Second
	l.polls(at, cluster.TriggerWatch, 0, false)
	l.p.followUp = len(followUps)
	l.event(at, cluster.TriggerWatch)
	l.polls(at+400*ms, cluster.TriggerWatch, 0, false)
	l.p.followUp = len(followUps)
	at += 400*ms + 1700*ms
	l.event(at, cluster.TriggerWatch)
	l.polls(at, cluster.TriggerWatch, 0, false)
}

func TestManyNotifications(t *testing.T) {
	l := newTimeline(t, 15*time.Second)
	l.polls(0, cluster.TriggerInterval, 100*ms, false)
	polls := 0
	for at := time.Second; at < time.Minute; at += 10 * ms {
		l.event(at, cluster.TriggerWatch)
		if due, trigger := l.p.next(); !due.After(l.now) {
			polls++
			l.p.begin(trigger, l.now)
			l.p.end(trigger, false, false, 0, l.now.Add(100*ms))
		}
	}
	if polls < 12 || polls > 70 {
		t.Errorf("%d polls in a minute", polls)
	}
}

// A poll may miss an event that occurs while it runs.
func TestEventDuringPoll(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.p.begin(cluster.TriggerInterval, l.now)
	l.event(20*ms, cluster.TriggerWatch)
	l.at(50 * ms)
	l.p.end(cluster.TriggerInterval, false, false, 0, l.now)
	l.polls(250*ms, cluster.TriggerWatch, 0, false)
}

func TestPollAtEndOfFailover(t *testing.T) {
	l := newTimeline(t, time.Minute)
	l.polls(0, cluster.TriggerInterval, 50*ms, false)
	s := &cluster.Snapshot{}
	cluster.SetFailoverEnd(s, zero.Add(10*time.Second))
	l.p.awaitController(s)
	l.polls(10*time.Second, cluster.TriggerFollowUp, 50*ms, false)
	l.p.awaitController(nil)
	l.polls(70*time.Second, cluster.TriggerInterval, 50*ms, false)
}

func TestPollsUntilFollowerIsFenced(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*cluster.Broker, *cluster.Partition)
		since  time.Duration
		awaits bool
	}{
		"it has just closed its connection": {func(*cluster.Broker, *cluster.Partition) {}, 0, true},
		"it has kept its session":           {func(*cluster.Broker, *cluster.Partition) {}, fencingPeriod, false},
		"it has not closed its connection":  {func(b *cluster.Broker, _ *cluster.Partition) { b.Probe.Err = syscall.ETIMEDOUT }, 0, false},
		"it is fenced":                      {func(b *cluster.Broker, _ *cluster.Partition) { b.Registration.Fenced = true }, 0, false},
		"ZooKeeper shows its session":       {func(b *cluster.Broker, _ *cluster.Partition) { b.Registration.Session = 1 }, 0, false},
		"it is a leader":                    {func(b *cluster.Broker, p *cluster.Partition) { p.Leader = b.ID }, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			metadata := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1}))
			s := clustertest.NewSnapshot(0, metadata, clustertest.Brokers("up up")...)
			s.Controller = cluster.NewResult(cluster.Controller{Exists: true})
			s.Brokers[1].Probe = cluster.Probe{Status: cluster.BrokerRefused, Err: &cluster.ClosedError{At: clustertest.T0, Err: syscall.ECONNREFUSED}}
			c.change(&s.Brokers[1], &metadata.Topics[0].Partitions[0])
			s.Summary = cluster.Summarize(metadata, s.Brokers)
			l := newTimeline(t, time.Minute)
			l.p.note(cluster.TriggerLost, zero.Add(-c.since))
			l.p.begin(cluster.TriggerInterval, zero)
			l.p.end(cluster.TriggerInterval, true, false, 0, zero)
			l.p.awaitController(s)
			if c.awaits {
				l.polls(fencingGap, cluster.TriggerFollowUp, 0, false)
			} else {
				l.polls(time.Minute, cluster.TriggerInterval, 0, false)
			}
		})
	}
}
