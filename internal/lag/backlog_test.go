package lag

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

const (
	backlogPartitions = 24
	// backlogHistory is how long the topic has had messages before the first poll.
	backlogHistory = 6 * time.Hour
	// backlogRate is the average number of messages per second and partition.
	backlogRate = 0.5
)

var backlogSeeds = flag.Uint64("backlog.seeds", 5, "number of seeds for TestLagTimeDuringBacklog")

// backlogReader is a group that is behind at the first poll.
type backlogReader struct {
	behind time.Duration
	// speed is a multiple of the producers' average rate.
	speed float64
	// fetch is how many messages the group reads from one partition before it turns to another.
	fetch int64
}

var (
	slowReader   = backlogReader{behind: 40 * time.Minute, speed: 0.6, fetch: 1}
	replayReader = backlogReader{behind: backlogHistory, speed: 20, fetch: 1}
)

// backlogTest simulates groups that read old messages from one topic.
type backlogTest struct {
	random  *rand.Rand
	tracker *Tracker
	now     time.Time
	logs    [backlogPartitions]testLog
	readers []backlogReader
	commits [][backlogPartitions]int64
	// answer may change the responses to lookups.
	answer func([]TimestampOffset) []TimestampOffset
}

// newBacklogTest fills the topic. Bursts last for a minute or two, come about every ten minutes, and contain 98% of
// the messages.
func newBacklogTest(seed uint64, isBursty bool, readers ...backlogReader) *backlogTest {
	b := &backlogTest{
		random:  rand.New(rand.NewPCG(seed, 0)),
		tracker: NewTracker(interval),
		now:     clustertest.T0,
		readers: readers,
		commits: make([][backlogPartitions]int64, len(readers)),
	}
	var burstEnd time.Time
	for at := b.now.Add(-backlogHistory); at.Before(b.now.Add(time.Hour)); {
		rate := backlogRate
		if isBursty && at.Before(burstEnd) {
			rate *= 7.5
		} else if isBursty {
			rate /= 50
		}
		gap := b.random.ExpFloat64() / rate / backlogPartitions
		at = at.Add(time.Duration(gap * float64(time.Second)))
		if at.After(burstEnd) && b.random.Float64() < gap/600 {
			burstEnd = at.Add(time.Duration(60+b.random.IntN(60)) * time.Second)
		}
		log := &b.logs[b.random.IntN(backlogPartitions)]
		log.times = append(log.times, at.Truncate(time.Millisecond))
	}
	for i, r := range readers {
		b.seek(i, r.behind)
	}
	return b
}

// seek resets the offsets of a group to the messages of some time ago.
func (b *backlogTest) seek(group int, ago time.Duration) {
	for id := range b.logs {
		b.commits[group][id] = b.logs[id].end(b.now.Add(-ago))
	}
}

// read lets each group consume for one interval.
func (b *backlogTest) read() {
	for i, r := range b.readers {
		messages := r.speed * backlogRate * backlogPartitions * interval.Seconds()
		for range int(messages/float64(r.fetch) + b.random.Float64()) {
			id := b.random.IntN(backlogPartitions)
			b.commits[i][id] = min(b.commits[i][id]+r.fetch, b.logs[id].end(b.now))
		}
	}
}

// poll advances the time by one interval, answers the lookups, and returns the groups.
func (b *backlogTest) poll() []cluster.Group {
	b.now = b.now.Add(interval)
	b.read()
	var found []TimestampOffset
	for id, at := range b.tracker.Lookups().Since["t"] {
		r := TimestampOffset{Topic: "t", Partition: id, Asked: at}
		if log := &b.logs[id]; log.end(at.Add(-1)) < log.end(b.now) {
			r.Offset = cluster.OffsetAt(log.end(at.Add(-1)))
			r.Timestamp = log.times[r.Offset.Int()]
		}
		found = append(found, r)
	}
	if b.answer != nil {
		found = b.answer(found)
	}
	topic := clustertest.Topic("t")
	for id := range b.logs {
		p := clustertest.Part(int32(id), []int32{0}, 0, []int32{0})
		p.Start = cluster.OffsetAt(0)
		p.End = cluster.OffsetAt(b.logs[id].end(b.now))
		topic.Partitions = append(topic.Partitions, p)
	}
	var groups []cluster.Group
	for i := range b.readers {
		offsets := cluster.GroupOffsets{Topic: "t"}
		for id, commit := range b.commits[i] {
			offsets.Commits = append(offsets.Commits, cluster.Commit{Partition: int32(id), Offset: cluster.OffsetAt(commit)})
		}
		g := cluster.Group{Name: fmt.Sprint("g", i), Members: 1, MaxLag: 15 * time.Minute}
		g.Topics = []cluster.GroupOffsets{offsets}
		groups = append(groups, g)
	}
	s := clustertest.NewSnapshot(b.now.Sub(clustertest.T0), clustertest.Metadata(topic))
	s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Started: b.now.Add(-100 * time.Millisecond), Finished: b.now}
	s.Groups = cluster.NewResult(&cluster.Groups{Groups: groups})
	b.tracker.Observe(s, found)
	return groups
}

// trueAge returns the age of the oldest message that a group has not read.
func (b *backlogTest) trueAge(group int) (age time.Duration) {
	for id, commit := range b.commits[group] {
		if times := b.logs[id].times; int(commit) < len(times) {
			age = max(age, b.now.Sub(times[commit]))
		}
	}
	return age
}

// skip polls for some time, and returns the first group of the last poll.
func (b *backlogTest) skip(d time.Duration) (g cluster.Group) {
	for range d / interval {
		g = b.poll()[0]
	}
	return g
}

// accuracy counts the polls in which a group is behind by more than two intervals.
type accuracy struct {
	polls, present, within10Percent int
	// worst is the highest factor between a value and the truth.
	worst float64
}

func (a *accuracy) add(shown cluster.Age, truth time.Duration) {
	if truth <= 2*interval {
		return
	}
	a.polls++
	if !shown.Known() {
		return
	}
	a.present++
	if (shown.Duration() - truth).Abs() <= truth/10 {
		a.within10Percent++
	}
	ratio := shown.Duration().Seconds() / truth.Seconds()
	a.worst = max(a.worst, ratio, 1/ratio)
}

// With -v, this test prints the figures for docs/internals/formulas.md.
func TestLagTimeDuringBacklog(t *testing.T) {
	for name, readers := range map[string][]backlogReader{
		"slow":               {slowReader},
		"replay":             {replayReader},
		"fast replay":        {{behind: backlogHistory, speed: 60, fetch: 10}},
		"replay by fetches":  {{behind: backlogHistory, speed: 20, fetch: 500}},
		"replay beside slow": {replayReader, slowReader},
	} {
		for traffic, isBursty := range map[string]bool{"steady": false, "bursty": true} {
			t.Run(name+"/"+traffic, func(t *testing.T) {
				var a accuracy
				for seed := range *backlogSeeds {
					b := newBacklogTest(seed, isBursty, readers...)
					b.skip(2 * time.Minute)
					for range 18 * time.Minute / interval {
						for i, g := range b.poll() {
							a.add(g.LagTime, b.trueAge(i))
						}
					}
				}
				t.Logf("%s: %+v", t.Name(), a)
				if a.present < a.polls || a.within10Percent < a.polls*9/10 {
					t.Error("want a value in every poll, and nine of ten within 10%")
				}
			})
		}
	}
}

// The first bounds span the whole log.
func TestRoughAgeWaitsForSearch(t *testing.T) {
	for name, before := range map[string]func(b *backlogTest){
		"at the start": func(*backlogTest) {},
		"after a reset": func(b *backlogTest) {
			b.skip(5 * time.Minute)
			b.seek(0, 3*time.Hour)
		},
	} {
		b := newBacklogTest(0, true, slowReader)
		before(b)
		for i := range searchPolls {
			if b.poll()[0].Topics[0].Commits[0].IsLagTimeRough {
				t.Errorf("%s: poll %d has a rough estimate", name, i)
			}
		}
	}
}

// A group that has left the last precise bounds may be anywhere in the log.
func TestRoughAgeNeedsLookups(t *testing.T) {
	for name, answer := range map[string]func([]TimestampOffset) []TimestampOffset{
		"no response": func([]TimestampOffset) []TimestampOffset { return nil },
		"no timestamps": func(found []TimestampOffset) []TimestampOffset {
			for i := range found {
				found[i].Unsupported = true
			}
			return found
		},
	} {
		b := newBacklogTest(0, false, replayReader)
		clustertest.Equal(t, name+": known before", b.skip(3*time.Minute).LagTime.Known(), true)
		b.answer = answer
		clustertest.Equal(t, name+": lag in seconds", b.skip(5*time.Minute).LagTime, cluster.UnknownAge)
	}
}

func TestRoughAgeHasNoTrendOrForecast(t *testing.T) {
	b := newBacklogTest(0, false, replayReader)
	b.poll()
	rough := 0
	for range 15 * time.Minute / interval {
		before := b.tracker.memories["g0"].Trend
		g := b.poll()[0]
		if !g.IsLagTimeRough || g.Verdict.Status != cluster.StatusCatchingUp {
			continue
		}
		rough++
		clustertest.Equal(t, "expected catch-up", g.ExpectedCatchUp, time.Time{})
		clustertest.Equal(t, "trend", b.tracker.memories["g0"].Trend, before)
	}
	if rough == 0 {
		t.Error("no poll has a rough estimate")
	}
}

// roughTest returns a test whose group is in the middle of a log that spans two hours, with lookups that have worked so
// far.
func roughTest(t *testing.T) *trackerTest {
	f := newTrackerTest(t)
	f.group.Strict = true
	f.commits[0] = 50
	f.poll()
	log := &f.tracker.logs.topics["t"].partitions[0]
	oldest := TimestampOffset{Asked: time.UnixMilli(0), Offset: cluster.OffsetAt(0), Timestamp: f.now.Add(-2 * time.Hour)}
	log.addResult(oldest, f.now.Add(-searchPolls*interval), 2*interval)
	return f
}

func TestRoughAgeDoesNotAlert(t *testing.T) {
	g := roughTest(t).poll()
	clustertest.Equal(t, "lag in minutes", g.LagTime.Duration().Round(5*time.Minute), time.Hour)
	clustertest.Equal(t, "lagging", !g.LateSince.IsZero(), false)
	clustertest.Equal(t, "waited", g.Waited, cluster.UnknownAge)
	clustertest.Equal(t, "has an exemption", g.Exemption != "", true)
}

// Lookups have worked, but the group is reset to a message that they have not covered.
func TestRoughAgeNeedsBothBounds(t *testing.T) {
	f := roughTest(t)
	log := &f.tracker.logs.topics["t"].partitions[0]
	log.marks = log.marks[len(log.marks)-1:]
	clustertest.Equal(t, "lag in seconds", f.poll().LagTime, cluster.UnknownAge)
}

// The producer's clock is fast, and the state file has only kept since when the group has been waiting.
func TestRoughAgeBelowObservedWait(t *testing.T) {
	f := roughTest(t)
	f.tracker.histories["g"].topics["t"].partitions[0].waiting.since = f.now.Add(-3 * time.Hour).UnixMilli()
	clustertest.Equal(t, "lag in seconds", f.poll().LagTime, cluster.UnknownAge)
}

func TestLookupAimsAhead(t *testing.T) {
	for name, c := range map[string]struct {
		commits []int64
		want    int64
	}{
		"reading":      {[]int64{20, 40, 60}, 80},
		"a jump":       {[]int64{40, 40, 60}, 60},
		"a reset":      {[]int64{100, 80, 60}, 60},
		"near the end": {[]int64{0, 45, 90}, 99},
	} {
		f := newTrackerTest(t)
		for _, commit := range c.commits[:2] {
			f.commits[0] = commit
			f.poll()
		}
		// Ten messages were written in each hour.
		log := &f.tracker.logs.topics["t"].partitions[0]
		for i := range int64(10) {
			at := f.now.Add(time.Duration(i-10) * time.Hour).UnixMilli()
			log.insert(mark{end: 10 * i, first: at, last: at})
		}
		want, _ := log.nextLookup(c.want, f.now, 2*interval)
		f.commits[0] = c.commits[2]
		f.poll()
		clustertest.Equal(t, name, f.tracker.Lookups().Since["t"][0], want)
	}
}

// The group was already behind when evenkeel started (confluentinc/librdkafka 1395).
func TestSlowGroupKeepsItsLagTime(t *testing.T) {
	f := newTrackerTest(t)
	log := steady(f.now.Add(-2*time.Hour), 20_000, time.Second)
	f.beforePoll = func() {
		f.end(0, log.end(f.now))
		f.end(1, log.end(f.now))
		for id, at := range f.tracker.Lookups().Since["t"] {
			offset, written := log.since(at, f.now)
			f.found = append(f.found, TimestampOffset{Topic: "t", Partition: id, Asked: at, Offset: offset, Timestamp: written})
		}
	}
	f.commits = [2]int64{6000, 6200}
	read := func() { f.commits = [2]int64{f.commits[0] + 9, f.commits[1] + 11} }
	f.polls(12, read)
	missing := 0
	for range 40 {
		if f.polls(1, read).LagTime == cluster.UnknownAge {
			missing++
		}
	}
	if missing > 0 {
		t.Errorf("the lag in seconds is missing in %d of 40 polls", missing)
	}
}
