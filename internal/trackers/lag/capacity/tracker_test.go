package capacity_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

const interval = 15 * time.Second

// capacityTest simulates partitions with write rates, and members that share their time among their partitions.
type capacityTest struct {
	t       *testing.T
	tracker *lag.Tracker
	elapsed time.Duration
	// writes are messages per second by partition, and speeds by member. Partition p belongs to member p % len(speeds).
	writes []int64
	speeds []int64
	// topicOf returns the topic of a partition.
	topicOf func(p int) string
	// takesTurns is true if a member reads only one of its partitions for a minute.
	takesTurns bool
	// commitPolls is after how many polls the members commit.
	commitPolls int
	// staggerPolls is by how many polls each member commits earlier than the one before.
	staggerPolls int
	// delayPolls is for how many polls the members delay each message, and pastEnds has the log ends of all polls.
	delayPolls int
	pastEnds   [][]int64
	maxLag     time.Duration
	protocol   string
	// change alters the group and the topics of each poll, unless it is nil.
	change     func(*cluster.Group, *[]cluster.Topic)
	generation int

	starts, ends, positions, commits []int64
}

func newCapacityTest(t *testing.T, writes, speeds []int64) *capacityTest {
	n := len(writes)
	return &capacityTest{
		t: t, tracker: lag.NewTracker(interval), writes: writes, speeds: speeds, commitPolls: 1, maxLag: 15 * time.Minute,
		topicOf: func(int) string { return "t" },
		starts:  make([]int64, n), ends: make([]int64, n), positions: make([]int64, n), commits: make([]int64, n),
	}
}

func (c *capacityTest) advance() {
	const seconds = int64(interval / time.Second)
	c.elapsed += interval
	for p, rate := range c.writes {
		c.ends[p] += rate * seconds
	}
	c.pastEnds = append(c.pastEnds, slices.Clone(c.ends))
	due := c.pastEnds[max(len(c.pastEnds)-1-c.delayPolls, 0)]
	for m, speed := range c.speeds {
		var own []int
		for p := m; p < len(c.writes); p += len(c.speeds) {
			own = append(own, p)
		}
		if c.takesTurns {
			own = []int{own[int(c.elapsed/time.Minute)%len(own)]}
		}
		slices.SortFunc(own, func(a, b int) int { return int(c.ends[a] - c.positions[a] - c.ends[b] + c.positions[b]) })
		left := speed * seconds
		for i, p := range own {
			read := min(due[p]-c.positions[p], left/int64(len(own)-i))
			c.positions[p] += read
			left -= read
		}
	}
	for p := range c.commits {
		member := p % len(c.speeds)
		if (int(c.elapsed/interval)+member*c.staggerPolls)%c.commitPolls == 0 {
			c.commits[p] = c.positions[p]
		}
	}
}

func (c *capacityTest) poll() cluster.Group {
	c.advance()
	g := cluster.Group{Name: "g", Protocol: c.protocol, Members: len(c.speeds), MaxLag: c.maxLag}
	for m := range c.speeds {
		g.Clients = append(g.Clients, cluster.GroupClient{MemberID: fmt.Sprint(c.generation, "-", m)})
	}
	assigned := make([]map[string][]int32, len(c.speeds))
	var topics []cluster.Topic
	for p := range c.writes {
		name := c.topicOf(p)
		if p == 0 || name != c.topicOf(p-1) {
			topics = append(topics, clustertest.Topic(name))
			g.Topics = append(g.Topics, cluster.GroupOffsets{Topic: name})
		}
		t := &topics[len(topics)-1]
		partition := clustertest.Part(int32(len(t.Partitions)), []int32{0}, 0, []int32{0})
		partition.Start = cluster.OffsetAt(c.starts[p])
		partition.End = cluster.OffsetAt(c.ends[p])
		t.Partitions = append(t.Partitions, partition)
		// Most clients commit nothing for an empty partition.
		if offsets := &g.Topics[len(topics)-1]; c.ends[p] > 0 {
			offsets.Commits = append(offsets.Commits, cluster.Commit{Partition: partition.ID, Offset: cluster.OffsetAt(c.commits[p])})
		}
		member := p % len(c.speeds)
		assigned[member] = lazymap.Put(assigned[member], name, append(assigned[member][name], partition.ID))
	}
	for m := range g.Clients {
		g.Clients[m].Assigned = cluster.AssignmentOf(assigned[m])
	}
	if c.change != nil {
		c.change(&g, &topics)
	}
	s := clustertest.NewSnapshot(c.elapsed, clustertest.Metadata(topics...))
	s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Started: s.Finished, Finished: s.Finished}
	s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
	c.tracker.Observe(s, nil)
	return *cluster.JudgedGroup(s, "g")
}

func (c *capacityTest) restart() {
	old := c.tracker
	c.tracker = lag.NewTracker(interval)
	c.tracker.Restore(old.Memory(), old.Logs())
}

// run returns the distinct answers of the polls in a period.
func (c *capacityTest) run(d time.Duration) (answers []string) {
	for range d / interval {
		answers = append(answers, summarize(c.poll().Capacity))
	}
	return slices.Compact(answers)
}

func summarize(c *cluster.Capacity) string {
	switch {
	case c == nil:
		return "none"
	case c.Needed > 0:
		return fmt.Sprint(c.Needed)
	case c.Topic != "":
		return fmt.Sprint(c.Verdict, c.Partitions)
	default:
		return string(c.Verdict)
	}
}

func (c *capacityTest) expect(what string, d time.Duration, want ...string) {
	c.t.Helper()
	if got := c.run(d); !slices.Equal(got, want) {
		c.t.Errorf("%s: got %q, want %q", what, got, want)
	}
}

func times(n int, rate int64) []int64 { return slices.Repeat([]int64{rate}, n) }

func TestCapacity(t *testing.T) {
	twoTopics := func(c *capacityTest) { c.topicOf = func(p int) string { return fmt.Sprint("t", 2*p/len(c.writes)) } }
	rejectsWrites := func(c *capacityTest) {
		c.change = func(_ *cluster.Group, topics *[]cluster.Topic) {
			(*topics)[0].MinISR = 2
			(*topics)[0].StrictMinISR = true
		}
	}
	for name, c := range map[string]struct {
		writes, speeds []int64
		change         func(*capacityTest)
		want           string
	}{
		"keeps up":                        {times(12, 10), times(6, 25), nil, "none"},
		"five would need half partitions": {times(12, 10), times(4, 25), nil, "6"},
		"four would have none to spare":   {times(12, 100), times(2, 305), nil, "6"},
		"one each is just enough":         {times(4, 100), times(2, 106), nil, "4"},
		"one each has none to spare":      {times(4, 100), times(2, 102), nil, "none"},
		"one each is almost enough":       {times(4, 100), times(2, 98), nil, "none"},
		"empty partitions count":          {append(times(4, 10), times(4, 0)...), times(1, 25), nil, "4"},
		"rare commits":                    {times(12, 10), times(4, 25), func(c *capacityTest) { c.commitPolls = 12 }, "6"},
		"partitions take turns":           {times(12, 10), times(3, 25), func(c *capacityTest) { c.takesTurns = true }, "6"},
		"the range assignor needs more":   {times(12, 10), times(2, 35), twoTopics, "6"},
		"members differ a little":         {times(12, 10), []int64{25, 32}, nil, "6"},
		"members differ widely":           {times(12, 10), []int64{12, 25}, nil, "none"},
		"a faster member keeps up":        {times(12, 10), []int64{25, 100}, nil, "none"},
		"share group":                     {times(12, 10), times(4, 25), func(c *capacityTest) { c.protocol = cluster.GroupTypeShare }, "none"},
		"hot partition":                   {[]int64{50, 2, 2, 2, 2, 2}, times(2, 25), nil, "hot_partition[0]"},
		"two hot partitions":              {[]int64{50, 60, 2, 2, 2, 2}, times(6, 25), nil, "hot_partition[0 1]"},
		"a hot key above the total":       {[]int64{500, 2, 2}, times(1, 25), nil, "hot_partition[0]"},
		"spreading would be enough":       {[]int64{30, 16}, times(2, 25), nil, "hot_partition[0]"},
		"a partition rejects writes":      {[]int64{40, 1}, times(1, 25), rejectsWrites, "none"},
		"too few partitions":              {times(2, 40), times(1, 25), nil, "too_few_partitions[0 1]"},
		"another topic takes its time":    {[]int64{50, 10}, times(1, 25), twoTopics, "none"},
	} {
		f := newCapacityTest(t, c.writes, c.speeds)
		if c.change != nil {
			c.change(f)
		}
		f.run(time.Hour)
		f.expect(name, 10*time.Minute, c.want)
	}
}

func TestCapacityNeedsSteadyMembersAndTraffic(t *testing.T) {
	start := func() *capacityTest {
		f := newCapacityTest(t, times(12, 10), times(3, 25))
		f.expect("start", time.Hour, "none", "6")
		return f
	}
	f := start()
	f.generation++
	f.expect("new members", 150*time.Second, "none")
	clustertest.Equal(t, "has new members", f.poll().HasNewMembers, true)
	f.expect("a window later", 10*time.Minute, "6")
	clustertest.Equal(t, "still has new members", f.poll().HasNewMembers, false)

	f = start()
	f.speeds = times(3, 0)
	f.run(3 * interval)
	f.expect("paused", interval, "none")
	f.run(time.Minute)
	f.speeds = times(3, 25)
	f.expect("resumed", 10*time.Minute, "none", "6")

	f = start()
	f.writes = times(12, 100)
	f.run(interval)
	f.writes = times(12, 10)
	f.expect("a burst", 10*time.Minute, "none", "6")

	f = start()
	f.writes[0] = 60
	f.run(4 * interval)
	f.expect("a partition has only begun to get hot", 2*interval, "none")
	f.expect("it stays hot", 10*time.Minute, "hot_partition[0]")

	// The member may commit in the partition meanwhile, so the commits before and after the gap show no speed.
	f = start()
	f.change = func(_ *cluster.Group, topics *[]cluster.Topic) {
		(*topics)[0].Partitions[0].End = cluster.UnknownOffset
	}
	f.expect("a partition cannot be read", interval, "none")
	f.change = nil
	f.expect("the measurement starts over", 2*time.Minute, "none")
	f.expect("it is complete again", 10*time.Minute, "none", "6")

	f = start()
	for p := range f.starts {
		f.starts[p] = f.positions[p] + 1
	}
	f.expect("messages were deleted", time.Minute, "none")
}

// The members are measured as soon as they have a backlog, but a group that keeps up gets no verdict.
func TestMeasurementStartsBeforeGroupIsSlow(t *testing.T) {
	f := newCapacityTest(t, []int64{10, 10, 1, 1}, times(2, 30))
	f.run(time.Hour)
	f.writes = []int64{90, 90, 1, 1}
	f.expect("a surge", 5*time.Minute, "none", "hot_partition[0 1]")

	f = newCapacityTest(t, times(2, 100), times(2, 90))
	f.expect("a short lag that grows", 20*time.Minute, "none")
	f.expect("it is longer than the window", 10*time.Minute, "none", "too_few_partitions[0 1]")
}

func TestNumberWaitsForSpreadKeys(t *testing.T) {
	f := newCapacityTest(t, []int64{70, 2, 2, 2, 2, 2}, times(2, 25))
	f.run(time.Hour)
	f.writes = times(6, 10)
	f.expect("spread", 10*time.Minute, "hot_partition[0]", "none", "3")
}

func TestBurstDuringRecoveryNeedsNoPartitions(t *testing.T) {
	f := newCapacityTest(t, times(2, 10), times(2, 5))
	f.run(2 * time.Hour)
	f.speeds = times(2, 25)
	f.run(10 * time.Minute)
	f.writes = times(2, 40)
	f.expect("the age is falling", 15*time.Minute, "enough_consumers", "none")
	f.expect("the age rises again", time.Hour, "none", "too_few_partitions[0 1]")
}

func TestUnseenWorkIsNoLackOfPartitions(t *testing.T) {
	for name, c := range map[string]struct {
		end  cluster.Offset
		want string
	}{
		"unknown log":       {cluster.UnknownOffset, "none"},
		"log with messages": {cluster.OffsetAt(5), "none"},
		"empty log":         {cluster.OffsetAt(0), "too_few_partitions[0]"},
	} {
		f := newCapacityTest(t, times(1, 40), times(1, 25))
		f.change = func(g *cluster.Group, topics *[]cluster.Topic) {
			g.Clients[0].Assigned = append(g.Clients[0].Assigned, cluster.AssignedTopic{Topic: "u", Partitions: []int32{0}})
			if !c.end.Known() {
				return
			}
			p := clustertest.Part(0, []int32{0}, 0, []int32{0})
			p.Start = cluster.OffsetAt(0)
			p.End = c.end
			other := clustertest.Topic("u")
			other.Partitions = append(other.Partitions, p)
			*topics = append(*topics, other)
		}
		f.run(time.Hour)
		f.expect(name, 10*time.Minute, c.want)
	}
}

func TestCatchUpOfMemberWithSeveralPartitions(t *testing.T) {
	// The member first gives both partitions the same time, and later all of it to the busier one.
	f := newCapacityTest(t, []int64{15, 5}, times(1, 2))
	f.run(time.Hour)
	f.speeds = times(1, 40)
	f.run(10 * time.Minute)
	g := f.poll()
	left := time.Duration(f.ends[0]+f.ends[1]-f.commits[0]-f.commits[1]) * time.Second / 20
	if got := g.ExpectedCatchUp.Sub(clustertest.T0) - f.elapsed; (got - left).Abs() > time.Minute {
		t.Errorf("catches up in %v, want %v", got, left)
	}
}

func TestNoCatchUpFromFewerMembers(t *testing.T) {
	f := newCapacityTest(t, times(4, 10), times(2, 10))
	f.run(time.Hour)
	f.speeds = times(2, 21)
	f.run(10 * time.Minute)
	f.speeds = times(4, 21)
	f.poll()
	clustertest.Equal(t, "has a forecast", !f.poll().ExpectedCatchUp.IsZero(), false)
	f.run(2 * interval)
	clustertest.Equal(t, "has one a little later", !f.poll().ExpectedCatchUp.IsZero(), true)
}

func TestIdleMembersShowNoCapacity(t *testing.T) {
	f := newCapacityTest(t, times(12, 10), times(4, 100))
	f.run(time.Hour)
	// The members are faster than their commits have shown so far.
	f.writes = times(12, 36)
	f.expect("little lag", 10*time.Minute, "none")
}

func TestCapacityOutlastsRestart(t *testing.T) {
	for members, want := range map[int][]string{3: {"6"}, 4: {"none", "6"}} {
		f := newCapacityTest(t, times(12, 10), times(3, 25))
		f.run(time.Hour)
		f.restart()
		f.speeds = times(members, 25)
		f.expect(fmt.Sprint(members, " members"), 20*time.Minute, want...)
	}
	f := newCapacityTest(t, times(12, 10), times(3, 25))
	f.run(time.Hour)
	f.restart()
	f.elapsed += time.Hour
	f.expect("an hour later", time.Minute, "none")

	for name, change := range map[string]func(*capacityTest){
		"other members": func(f *capacityTest) { f.generation++ },
		"no lag":        func(f *capacityTest) { f.speeds = times(3, 1e6) },
	} {
		f := newCapacityTest(t, times(12, 10), times(3, 25))
		f.run(time.Hour)
		f.restart()
		f.poll()
		change(f)
		f.expect(name, time.Minute, "none")
	}
}

func TestDelayShowsNoCapacity(t *testing.T) {
	for _, rate := range []int64{7, 13} {
		f := newCapacityTest(t, times(12, 10), times(3, 1000))
		f.delayPolls = int(30 * time.Minute / interval)
		f.run(31 * time.Minute)
		f.writes = times(12, rate)
		f.expect(fmt.Sprint("just started, at ", rate), 20*time.Minute, "none")

		// The age has risen and fallen, before it rests at the delay again.
		f.writes = times(12, 10)
		f.run(time.Hour)
		f.speeds = times(3, 30)
		f.run(time.Hour)
		f.speeds = times(3, 50)
		f.run(2 * time.Hour)
		f.writes = times(12, 7)
		f.expect("after a recovery", 20*time.Minute, "none")
	}
}

func TestSmallExcessNeedsRisingAge(t *testing.T) {
	f := newCapacityTest(t, times(12, 1000), times(3, 2000))
	f.run(time.Hour)
	// The age has risen to 30 minutes, and now stays there.
	f.speeds = times(3, 1e6)
	f.delayPolls = int(30 * time.Minute / interval)
	f.run(time.Hour)
	f.writes = times(12, 1001)
	f.expect("delayed on purpose", 20*time.Minute, "none")

	f = newCapacityTest(t, times(12, 100), times(3, 388))
	f.run(12 * time.Hour)
	f.expect("3% too slow", 2*time.Hour, "4")
}

// The age rises and falls in turns, by much more than it grows meanwhile.
func TestMembersCommitAtDifferentTimes(t *testing.T) {
	f := newCapacityTest(t, times(12, 10), times(2, 54))
	f.commitPolls = 8
	f.staggerPolls = 2
	f.run(4 * time.Hour)
	f.expect("10% too slow", time.Hour, "3")
}

func TestRecoveryIsJudgedByNewMembers(t *testing.T) {
	f := newCapacityTest(t, times(4, 12), times(1, 8))
	f.run(time.Hour)
	f.speeds = times(4, 14)
	f.expect("scaled", 3*interval, "none")
	g := f.poll()
	clustertest.Equal(t, "status", g.Verdict.Status, cluster.StatusCatchingUp)
	left := time.Duration(f.ends[0]-f.commits[0]) * time.Second / 2
	if got := g.ExpectedCatchUp.Sub(clustertest.T0) - f.elapsed; (got - left).Abs() > time.Minute {
		t.Errorf("catches up in %v, want %v", got, left)
	}

	f.run(10 * time.Minute)
	f.speeds = times(5, 14)
	for range window.Slots {
		clustertest.Equal(t, "status after another member", f.poll().Verdict.Status, cluster.StatusCatchingUp)
	}

	f = newCapacityTest(t, times(4, 12), times(1, 8))
	f.run(time.Hour)
	f.speeds = times(2, 14)
	for range 2 * window.Slots {
		clustertest.Equal(t, "status with too few", f.poll().Verdict.Status, cluster.StatusSlow)
	}
}

// The objective is shorter than the window, so the group still misses it when its lag has become short.
func TestRecoveryLastsUntilObjectiveIsMet(t *testing.T) {
	start := func() *capacityTest {
		f := newCapacityTest(t, times(1, 10), times(1, 5))
		f.maxLag = 30 * time.Second
		f.commitPolls = 2
		f.run(10 * time.Minute)
		f.speeds = times(1, 12)
		f.run(15 * time.Minute)
		return f
	}
	f := start()
	for range 5 * time.Minute / interval {
		clustertest.Equal(t, "recovering", f.poll().Verdict.Status, cluster.StatusCatchingUp)
	}
	f.speeds = times(1, 0)
	f.writes = times(1, 0)
	for range window.Slots / 2 {
		clustertest.Equal(t, "called slow while it hangs", f.poll().Verdict.Status == cluster.StatusSlow, false)
	}
	clustertest.Equal(t, "hung", f.poll().Verdict.Status, cluster.StatusStalled)

	f = start()
	f.commitPolls = 1
	f.speeds = times(1, 10)
	f.run(5 * time.Minute)
	clustertest.Equal(t, "no longer gaining", f.poll().Verdict.Status, cluster.StatusSlow)
}

func TestRecoveryWithTurns(t *testing.T) {
	f := newCapacityTest(t, times(4, 10), times(1, 25))
	f.takesTurns = true
	f.run(time.Hour)
	f.speeds = times(1, 45)
	f.run(10 * time.Minute)
	c := f.poll().Capacity
	clustertest.Equal(t, "verdict", summarize(c), string(cluster.EnoughConsumers))
	var lag int64
	for p := range f.ends {
		lag += f.ends[p] - f.commits[p]
	}
	if got, want := c.CatchUp.Sub(c.MeasuredAt), time.Duration(lag/5)*time.Second; (got - want).Abs() > time.Minute {
		t.Errorf("catches up in %v, want %v", got, want)
	}
	f.speeds = times(1, 41)
	f.run(10 * time.Minute)
	f.expect("hardly faster than the producers", 10*time.Minute, "none")
}
