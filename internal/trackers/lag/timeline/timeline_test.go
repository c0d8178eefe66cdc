package timeline

import (
	"math"
	"math/rand/v2"
	"sort"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const interval = 15 * time.Second

// testLog is a log with the write times of its messages.
type testLog struct {
	times []time.Time // by offset
}

// end returns the log end offset at a time.
func (w *testLog) end(at time.Time) int64 {
	return int64(sort.Search(len(w.times), func(i int) bool { return w.times[i].After(at) }))
}

// since returns the first message with at least the given timestamp, like a broker.
func (w *testLog) since(from, now time.Time) (cluster.Offset, time.Time) {
	for i, t := range w.times {
		if !t.Before(from) && !t.After(now) {
			return cluster.OffsetAt(int64(i)), t
		}
	}
	return cluster.UnknownOffset, time.Time{}
}

// steady returns a log with n messages at regular intervals.
func steady(begin time.Time, n int, every time.Duration) *testLog {
	w := &testLog{}
	for i := range n {
		w.times = append(w.times, begin.Add(time.Duration(i)*every))
	}
	return w
}

// poll observes the log in a poll that takes 100 ms.
func (w *testLog) poll(t *timeline, at time.Time) {
	t.observe(w.end(at.Add(50*time.Millisecond)), at, at.Add(100*time.Millisecond), interval)
}

func TestTimelineWriteTime(t *testing.T) {
	w := steady(clustertest.T0, 2000, 700*time.Millisecond)
	var line timeline
	now := clustertest.T0.Add(time.Minute)
	for range 60 {
		w.poll(&line, now)
		line.needed = 30 // keeps all marks
		line.prune()
		now = now.Add(interval)
	}
	first := w.end(clustertest.T0.Add(time.Minute + 50*time.Millisecond))
	for offset := first; offset < w.end(now.Add(-interval)); offset++ {
		at, known := line.WriteTime(offset, now, 2*interval)
		if !known {
			t.Fatalf("message %d: unknown write time", offset)
		}
		if off := at.Sub(w.times[offset]).Abs(); off > interval {
			t.Errorf("message %d: write time %v, want %v (difference %v)", offset, at, w.times[offset], off)
		}
	}
	if _, known := line.WriteTime(first-1, now, 2*interval); known {
		t.Error("write time of a message before the first observation is known")
	}
}

func TestTimelineIdleLog(t *testing.T) {
	w := steady(clustertest.T0, 100, time.Millisecond)
	var line timeline
	for at := time.Minute; at < 3*time.Hour; at += interval {
		w.poll(&line, clustertest.T0.Add(at))
	}
	w.times = append(w.times, clustertest.T0.Add(3*time.Hour))
	now := clustertest.T0.Add(3*time.Hour + time.Second)
	w.poll(&line, now)
	at, known := line.WriteTime(100, now, 2*interval)
	if off := at.Sub(clustertest.T0.Add(3 * time.Hour)).Abs(); !known || off > interval {
		t.Errorf("%v, %v; want one interval about %v", at, known, clustertest.T0.Add(3*time.Hour))
	}
	clustertest.Equal(t, "marks of an idle log", len(line.marks), 2)
}

func TestTimelineLookupsConverge(t *testing.T) {
	day := 24 * time.Hour
	for name, w := range map[string]*testLog{
		"steady":         steady(clustertest.T0, 6000, day/1000),
		"all at once":    steady(clustertest.T0.Add(5*day), 6000, time.Millisecond),
		"a long pause":   {times: append(steady(clustertest.T0, 3000, time.Second).times, steady(clustertest.T0.Add(6*day), 3000, time.Second).times...)},
		"a recent flood": {times: append(steady(clustertest.T0, 100, time.Hour).times, steady(clustertest.T0.Add(7*day-time.Hour), 5900, time.Second/2).times...)},
		"just recently":  steady(clustertest.T0.Add(7*day-time.Minute), 6000, 10*time.Millisecond),
	} {
		for _, offset := range []int64{0, 1, 700, 2999, 3000, 5999} {
			now := clustertest.T0.Add(7 * day)
			var line timeline
			w.poll(&line, now)
			lookups := 0
			for {
				if _, known := line.WriteTime(offset, now, 2*interval); known {
					break
				}
				at, wanted := line.nextLookup(offset, now, 2*interval)
				if !wanted || lookups > 15 {
					t.Fatalf("%s: message %d: unknown after %d lookups, needs more: %v", name, offset, lookups, wanted)
				}
				lookups++
				now = now.Add(interval)
				found, stamp := w.since(at, now)
				line.addResult(TimestampOffset{Asked: at, Offset: found, Timestamp: stamp}, 0, now, 2*interval)
				w.poll(&line, now)
			}
			at, _ := line.WriteTime(offset, now, 2*interval)
			age := now.Sub(at)
			truth := now.Sub(w.times[offset])
			if off := (age - truth).Abs(); off > max(2*interval, truth/10) {
				t.Errorf("%s: message %d after %d lookups: age %v, want %v", name, offset, lookups, age, truth)
			}
		}
	}
}

func TestTimelineImplausibleTimestamps(t *testing.T) {
	now := clustertest.T0.Add(time.Hour)
	for name, stamp := range map[string]time.Time{
		"none":            {},
		"in the future":   now.Add(time.Hour),
		"before the time": now.Add(-2 * time.Hour),
		"the epoch":       time.UnixMilli(0),
	} {
		var line timeline
		line.observe(100, now, now, interval)
		line.addResult(TimestampOffset{Asked: now.Add(-time.Hour), Offset: cluster.OffsetAt(50), Timestamp: stamp}, 0, now, 2*interval)
		if _, known := line.WriteTime(50, now, 2*interval); known {
			t.Errorf("%s: timestamp was used", name)
		}
		if _, wanted := line.nextLookup(50, now, 2*interval); wanted {
			t.Errorf("%s: lookups were not paused", name)
		}
		if _, wanted := line.nextLookup(50, now.Add(lookupPause), 2*interval); !wanted {
			t.Errorf("%s: lookups were never resumed", name)
		}
	}
}

func TestTimelineUselessLookups(t *testing.T) {
	var line timeline
	line.observe(100, clustertest.T0, clustertest.T0, interval)
	now := clustertest.T0
	lookups := 0
	for ; lookups < 100; lookups++ {
		at, wanted := line.nextLookup(50, now, 2*interval)
		if !wanted {
			break
		}
		line.addResult(TimestampOffset{Asked: at}, 0, now, 2*interval)
		now = now.Add(interval)
	}
	if lookups > 10 {
		t.Errorf("%d lookups", lookups)
	}
}

func TestTimelineTruncatedLog(t *testing.T) {
	var line timeline
	line.observe(100, clustertest.T0, clustertest.T0, interval)
	line.observe(200, clustertest.T0.Add(interval), clustertest.T0.Add(interval), interval)
	// A new leader briefly reports an older end.
	line.observe(190, clustertest.T0.Add(2*interval), clustertest.T0.Add(2*interval), interval)
	clustertest.Equal(t, "marks", len(line.marks), 2)
	line.observe(205, clustertest.T0.Add(3*interval), clustertest.T0.Add(3*interval), interval)
	clustertest.Equal(t, "marks", len(line.marks), 3)
	// The log was truncated.
	line.observe(50, clustertest.T0.Add(4*interval), clustertest.T0.Add(4*interval), interval)
	line.observe(60, clustertest.T0.Add(5*interval), clustertest.T0.Add(5*interval), interval)
	clustertest.Equal(t, "marks", len(line.marks), 1)
	if _, known := line.WriteTime(55, clustertest.T0.Add(5*interval), 2*interval); known {
		t.Error("write time of an unobserved message is known")
	}
}

func TestTimelineKeepsSurvivingMessages(t *testing.T) {
	// The new leader's log ends at a mark, or between two marks.
	for _, end := range []int64{200, 250} {
		var line timeline
		for i, end := range []int64{100, 200, 300} {
			at := clustertest.T0.Add(time.Duration(i) * interval)
			line.observe(end, at, at, interval)
		}
		now := clustertest.T0.Add(time.Hour)
		for _, end := range []int64{end, end, 400} {
			now = now.Add(interval)
			line.observe(end, now, now, interval)
		}
		survivor, known := line.WriteTime(end-1, now, 2*interval)
		if !known || now.Sub(survivor) < time.Hour {
			t.Errorf("truncated to %d: a surviving message is %s old, known %v", end, now.Sub(survivor), known)
		}
		replacement, known := line.WriteTime(end, now, 2*interval)
		if !known || now.Sub(replacement) > interval {
			t.Errorf("truncated to %d: a new message is %s old, known %v", end, now.Sub(replacement), known)
		}
	}
}

func TestTimelineKeepsAgesWhenLookupFindsFutureTimestamp(t *testing.T) {
	const truncated = 5
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		w := steady(clustertest.T0, 1200, 5*time.Second)
		var line timeline
		w.poll(&line, clustertest.T0)
		line.observe(50, clustertest.T0.Add(time.Second), clustertest.T0.Add(time.Second), interval)
		for i := range 2 {
			at := w.times[truncated].Add(time.Duration(i) * cluster.TruncationDelay)
			line.observe(truncated, at, at, interval)
		}
		// The end of the log is not observed for 20 minutes, so ages in that gap need lookups.
		gap := time.Duration(20+random.IntN(30)) * time.Minute
		now := clustertest.T0.Add(90 * time.Minute)
		for at := 2 * time.Minute; at <= 90*time.Minute; at += interval {
			if at < gap || at > gap+20*time.Minute {
				w.poll(&line, clustertest.T0.Add(at))
			}
		}
		wanted := w.end(clustertest.T0.Add(gap + 10*time.Minute))
		asked, needed := line.nextLookup(wanted, now, 2*interval)
		if !needed {
			t.Fatalf("seed %d: no lookup for a message in the gap", seed)
		}
		// One message is dated tomorrow. A broker returns it unless an earlier message matches.
		matching, _ := w.since(asked, now)
		future := matching.Int() - random.Int64N(200)
		result := TimestampOffset{Asked: asked, Offset: cluster.OffsetAt(future), Timestamp: now.Add(24 * time.Hour)}
		line.addResult(result, 0, now, 2*interval)
		for offset := int64(100); offset < w.end(now); offset++ {
			earliest, latest, ok := line.WriteTimeBounds(offset)
			written := w.times[offset].UnixMilli()
			if !ok || written < earliest || written > latest {
				t.Fatalf("seed %d: message %d was written at %d, but its bounds are %d to %d (%v)", seed, offset, written, earliest, latest, ok)
			}
		}
	}
}

func TestTimelinePausesLookupsAtFutureTimestamp(t *testing.T) {
	w := steady(clustertest.T0, 1000, 10*time.Second)
	now := clustertest.T0.Add(3 * time.Hour)
	w.times[500] = now.Add(24 * time.Hour)
	var line timeline
	line.observe(1000, now, now, interval)
	lookups := 0
	for range lookupPause / interval {
		now = now.Add(interval)
		// Every lookup for this message finds the earlier one that is dated tomorrow.
		asked, needed := line.nextLookup(900, now, 2*interval)
		if !needed {
			continue
		}
		lookups++
		offset, written := w.since(asked, w.times[500])
		line.addResult(TimestampOffset{Asked: asked, Offset: offset, Timestamp: written}, 0, now, 2*interval)
	}
	if lookups > 10 || !line.hasNoTimestamps(now) {
		t.Errorf("%d lookups in an hour, paused: %v; want a pause after a few", lookups, line.hasNoTimestamps(now))
	}
}

func TestTimelineMaxMarks(t *testing.T) {
	w := steady(clustertest.T0, 40_000, time.Second)
	var line timeline
	line.observe(0, clustertest.T0, clustertest.T0, interval)
	now := clustertest.T0
	for range 2500 { // ten hours
		now = now.Add(interval)
		line.observe(int64(now.Sub(clustertest.T0)/time.Second), now, now, interval)
		line.needed = 5 // a stalled group
		line.prune()
		if len(line.marks) > maxMarks {
			t.Fatalf("%d marks", len(line.marks))
		}
	}
	for offset := int64(1); offset < 37_000; offset += 500 {
		at, known := line.WriteTime(offset, now, 2*interval)
		truth := w.times[offset]
		if age := now.Sub(truth); known && at.Sub(truth).Abs() > max(2*interval, age/10) {
			t.Errorf("message %d: %v, written %v", offset, at, truth)
		} else if !known {
			t.Errorf("message %d: write time %v ago is unknown", offset, age)
		}
	}
}

// TestTimelineRandomLogs checks invariants with random observations and lookups.
func TestTimelineRandomLogs(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		var line timeline
		now := clustertest.T0
		end := int64(0)
		for range 400 {
			now = now.Add(time.Duration(random.IntN(20_000)) * time.Millisecond)
			switch random.IntN(4) {
			case 0:
				at := now.Add(-time.Duration(random.IntN(100_000)) * time.Millisecond)
				line.addResult(TimestampOffset{
					Asked:     at,
					Offset:    cluster.OffsetAt(random.Int64N(max(end, 1))),
					Timestamp: at.Add(time.Duration(random.IntN(5000)) * time.Millisecond),
				}, 0, now, 2*interval)
			default:
				end += random.Int64N(50)
				line.observe(end, now, now, interval)
			}
			if random.IntN(3) == 0 {
				line.needed = random.Int64N(max(end, 1))
				line.prune()
			}
		}
		last := int64(math.MinInt64)
		for _, m := range line.marks {
			if m.End <= last {
				t.Fatalf("marks out of order: %v", line.marks)
			}
			last = m.End
		}
		if at, known := line.WriteTime(end, now, 2*interval); known {
			t.Fatalf("message %d does not exist, but has write time %v", end, at)
		}
	}
}

// Timestamps that are older than the observed write times must not be used, and known write
// times must stay known. Mirrored messages have such timestamps.
func TestTimelineContradictingTimestamps(t *testing.T) {
	const behind = 24 * time.Hour
	var line timeline
	lookups := 0
	for i := range 400 {
		now := clustertest.T0.Add(time.Duration(i) * interval)
		line.observe(int64(1000+10*i), now, now, interval)
		line.needed = 500 // from before the first mark
		recorded := int64(1000 + 10*(i-20))
		if i > 20 {
			if at, known := line.WriteTime(recorded, now, 2*interval); !known || at.Sub(now.Add(-20*interval)).Abs() > 2*interval {
				t.Fatalf("poll %d: write time %v, known %v, want %v", i, at, known, now.Add(-20*interval))
			}
		}
		if at, wanted := line.nextLookup(500, now, 2*interval); wanted {
			lookups++
			// Ten messages per interval with timestamps that are a day old.
			at500 := clustertest.T0.Add(-50*interval - behind)
			found := max(500+int64(at.Sub(at500)/(interval/10)), 0)
			if found >= int64(1000+10*i) {
				line.addResult(TimestampOffset{Asked: at}, 0, now, 2*interval)
			} else {
				stamp := at500.Add(time.Duration(found-500) * interval / 10)
				line.addResult(TimestampOffset{Asked: at, Offset: cluster.OffsetAt(found), Timestamp: stamp}, 0, now, 2*interval)
			}
		}
		line.prune()
	}
	if lookups > 20 {
		t.Errorf("%d lookups in 400 polls", lookups)
	}
}

func TestFullLogKeepsSpareAndNewestMarks(t *testing.T) {
	var log timeline
	for i := range int64(4 * maxMarks) {
		log.marks = append(log.marks, Mark{End: i, First: i * 1000, Last: i * 1000})
	}
	for i := range int64(maxMarks) {
		log.commits = append(log.commits, i)
	}
	newest := log.marks[len(log.marks)-2]
	now := clustertest.T0.UnixMilli()
	log.marks[len(log.marks)-3].Last = newest.Last
	log.marks[len(log.marks)-1].First = newest.Last
	log.makeRoom(now)
	_, spare := log.leastUsefulMark(now)
	clustertest.Equal(t, "spare marks", spare, minSpareMarks)
	clustertest.Equal(t, "last but one mark", log.marks[len(log.marks)-2], newest)
}
