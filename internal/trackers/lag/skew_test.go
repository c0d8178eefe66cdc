package lag

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// newSkewedTest has a stopped group on a log that gets a message every five seconds, with a timestamp that is too old.
func newSkewedTest(t *testing.T, skew *time.Duration, behind time.Duration) (*trackerTest, *testLog) {
	f := newTrackerTest(t)
	f.group.Members = 0
	log := steady(f.now.Add(-3*day), 60_000, 5*time.Second)
	f.commits[0] = log.end(f.now.Add(-behind))
	f.beforePoll = func() { f.end(0, log.end(f.now)) }
	f.lookUp = func(at time.Time) TimestampOffset {
		offset, written := log.since(at.Add(*skew), f.now)
		return TimestampOffset{Offset: offset, Timestamp: written.Add(-*skew)}
	}
	return f, log
}

func TestSkewWidensAges(t *testing.T) {
	for name, c := range map[string]struct {
		skew, behind       time.Duration
		isKnown, isRetired bool
	}{
		"slow clock, long ago":      {skew: 35 * time.Minute, behind: 2 * day, isKnown: true, isRetired: true},
		"time zone, long ago":       {skew: 8 * time.Hour, behind: 2 * day, isRetired: true},
		"slow clock, hours ago":     {skew: 35 * time.Minute, behind: 4 * time.Hour},
		"only retired by the clock": {skew: 8 * time.Hour, behind: 20 * time.Hour},
		"replayed events":           {skew: 30 * time.Hour, behind: 70 * time.Hour},
	} {
		f, _ := newSkewedTest(t, &c.skew, c.behind)
		f.polls(3, nil)
		f.asked = 0
		// An hour later, a paused search would have begun again.
		const polls = 300
		g := f.polls(polls, nil)
		clustertest.Equal(t, name+": later lookups", f.asked, 0)
		clustertest.Equal(t, name+": retired", g.Abandoned, c.isRetired)
		clustertest.Equal(t, name+": known", g.LagTime.Known(), c.isKnown)
		if truth := c.behind + polls*interval; g.LagTime.Known() && (g.LagTime.Duration()-truth).Abs() > truth/10 {
			t.Errorf("%s: got an age of %s, want %s", name, g.LagTime.Duration(), truth)
		}
	}
}

// The clock is corrected, the group catches up, and is later reset to old messages.
func TestSkewIsForgotten(t *testing.T) {
	skew := 35 * time.Minute
	f, log := newSkewedTest(t, &skew, time.Hour)
	clustertest.Equal(t, "lag with the skew", f.polls(5, nil).LagTime, cluster.UnknownAge)
	skew = 0
	f.polls(5, func() { f.commits[0] = log.end(f.now) })
	f.commits[0] = log.end(f.now.Add(-time.Hour))
	clustertest.Equal(t, "lag without it is known", f.polls(2, nil).LagTime.Known(), true)
}

// minutesAgo returns a time before [clustertest.T0] in milliseconds.
func minutesAgo(minutes int) int64 {
	return clustertest.T0.Add(-time.Duration(minutes) * time.Minute).UnixMilli()
}

// skewedTimeline has a skew of up to an hour. Its messages from offset 100 to 200 were written 600 to 100 minutes ago.
func skewedTimeline() *timeline {
	return &timeline{
		skew: skew{millis: time.Hour.Milliseconds()},
		marks: []mark{
			{end: 100, first: minutesAgo(600), last: minutesAgo(600)},
			{end: 200, first: minutesAgo(100), last: minutesAgo(100)},
		},
	}
}

func TestLookupInASkewedLog(t *testing.T) {
	for name, c := range map[string]struct {
		// timestamp is that of offset 150, or 0 if the lookup finds no message. All times are minutes ago.
		asked, timestamp int
		earliest, latest int
	}{
		"between the marks":     {asked: 310, timestamp: 300, earliest: 300, latest: 240},
		"before the first mark": {asked: 640, timestamp: 630, earliest: 600, latest: 570},
		"near the last mark":    {asked: 130, timestamp: 120, earliest: 120, latest: 100},
		"no message":            {asked: 300, earliest: 600, latest: 240},
	} {
		log := skewedTimeline()
		r := TimestampOffset{Asked: time.UnixMilli(minutesAgo(c.asked))}
		if c.timestamp > 0 {
			r.Offset = cluster.OffsetAt(150)
			r.Timestamp = time.UnixMilli(minutesAgo(c.timestamp))
		}
		log.addResult(r, 0, clustertest.T0, interval)
		earliest, latest, _ := log.writeTimeBounds(150)
		clustertest.Equal(t, name+": earliest", earliest, minutesAgo(c.earliest))
		clustertest.Equal(t, name+": latest", latest, minutesAgo(c.latest))
	}
}

func TestNextLookupInASkewedLog(t *testing.T) {
	log := skewedTimeline()
	low, _ := log.nextLookup(110, clustertest.T0, interval)
	high, _ := log.nextLookup(190, clustertest.T0, interval)
	clustertest.Equal(t, "bisects without guessing", low, high)

	log.marks = nil
	at, _ := log.nextLookup(150, clustertest.T0, interval)
	clustertest.Equal(t, "age that finds a new message", clustertest.T0.Sub(at), time.Hour+interval)

	log.skew.millis = maxMessageAge.Milliseconds()
	_, needed := log.nextLookup(150, clustertest.T0, interval)
	clustertest.Equal(t, "looks up replayed events", needed, false)
}

// The older marks may be from a time in which the producers' clock was right.
func TestLateSkewKeepsTheMarks(t *testing.T) {
	log := skewedTimeline()
	log.skew = skew{}
	before := slices.Clone(log.marks)
	log.addResult(TimestampOffset{Asked: time.UnixMilli(minutesAgo(630))}, 0, clustertest.T0, interval)
	clustertest.Equal(t, "skew", log.skew.millis, time.Hour.Milliseconds())
	clustertest.Equal(t, "has the same marks", slices.Equal(log.marks, before), true)
}

func TestSkewStaysWhileOldMessagesAreUnread(t *testing.T) {
	log := skewedTimeline()
	log.marks = []mark{{end: 200, first: minutesAgo(1), last: minutesAgo(1), seen: minutesAgo(1)}}
	log.needed = 150
	log.prune()
	clustertest.Equal(t, "skew", log.skew.millis, time.Hour.Milliseconds())
}

func TestOnlyConfirmedTimestampsShortenTheDelay(t *testing.T) {
	for name, c := range map[string]struct {
		skew                    time.Duration
		isIdle, restarts, isDue bool
	}{
		"busy log":                {isDue: true},
		"busy log and a restart":  {restarts: true, isDue: true},
		"backfill that has ended": {skew: 3 * time.Hour, isIdle: true},
	} {
		f, log := newSkewedTest(t, &c.skew, time.Hour)
		if c.isIdle {
			log.times = log.times[:log.end(f.now)]
		}
		f.polls(3, nil)
		if c.restarts {
			f.restart()
		}
		g := f.polls(windowSlots+1, nil)
		clustertest.Equal(t, name+": shows an age", g.LagTime.Known(), true)
		clustertest.Equal(t, name+": was lagging", g.WasLagging, true)
		clustertest.Equal(t, name+": delay has begun", !g.DueSince.IsZero(), c.isDue)
	}
}
