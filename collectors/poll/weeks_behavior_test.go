package poll_test

import (
	"math"
	"regexp"
	"strconv"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

var (
	reads   = regexp.MustCompile(`^reads(?: (\d+)/s)?(?: for (\w+) each (\w+)(?: from (\w+))?)?( on weekdays)?$`)
	commits = regexp.MustCompile(`^commits each (\w+)$`)
	members = regexp.MustCompile(`^(\d+) members$`)
	scaled  = regexp.MustCompile(`^(\d+) members read (\d+)/s each$`)
	behind  = regexp.MustCompile(`^is behind by (\w+)$`)

	produces   = regexp.MustCompile(`^([\d.]+)/s$`)
	aborts     = regexp.MustCompile(`^aborts (\d+) records$`)
	retention  = regexp.MustCompile(`^retention (\w+)$`)
	keeps      = regexp.MustCompile(`^keeps (\S+)$`)
	segments   = regexp.MustCompile(`^segments of (\S+)$`)
	partitions = regexp.MustCompile(`^partitions (\d+)$`)
	compacted  = regexp.MustCompile(`^compacted to (\S+)$`)
	copied     = regexp.MustCompile(`^copied to a new broker in (\w+)$`)
)

// setTopic sets what happens to a topic.
func (w *week) setTopic(t *simulation.Topic, does string) {
	w.t.Helper()
	switch {
	case does == "created again":
		w.DeleteTopic(t)
		w.addTopic(t.Name, t.Rate, t.Retention)
	case aborts.MatchString(does):
		records, _ := strconv.ParseInt(aborts.FindStringSubmatch(does)[1], 10, 64)
		w.BeginTransaction(t.Partitions[0], records)
		t.Partitions[0].AbortTransaction()
	case produces.MatchString(does):
		t.Rate, _ = strconv.ParseFloat(produces.FindStringSubmatch(does)[1], 64)
	case retention.MatchString(does):
		t.Retention = parseDay(w.t, retention.FindStringSubmatch(does)[1])
	case keeps.MatchString(does):
		t.RetentionBytes = parseSize(w.t, keeps.FindStringSubmatch(does)[1])
	case segments.MatchString(does):
		t.SegmentBytes = parseSize(w.t, segments.FindStringSubmatch(does)[1])
	case partitions.MatchString(does):
		n, _ := strconv.Atoi(partitions.FindStringSubmatch(does)[1])
		for range n - len(t.Partitions) {
			w.AddPartition(t)
		}
	case compacted.MatchString(does):
		t.Compacted = parseSize(w.t, compacted.FindStringSubmatch(does)[1])
	case copied.MatchString(does):
		t.CopyTime = parseDay(w.t, copied.FindStringSubmatch(does)[1])
		w.moveToNewBroker(t)
	default:
		w.t.Fatalf("unknown behavior of a topic: %q", does)
	}
}

// moveToNewBroker moves the replicas of a topic from the first broker to a new one.
func (w *week) moveToNewBroker(t *simulation.Topic) {
	b := w.AddBroker()
	b.Disks = []*simulation.Disk{{Size: w.Brokers[0].Disks[0].Size}}
	for _, p := range t.Partitions {
		w.Reassign(p, []int32{1, 2, b.ID})
	}
}

// setGroup sets what a group does from now on.
func (w *week) setGroup(g *simulation.Group, does string) {
	w.t.Helper()
	delete(w.schedules, g.Name)
	switch {
	case does == "stopped":
		g.Run(0, 0)
	case does == "deleted":
		g.Delete()
	case does == "hangs":
		g.Run(1, 0)
	case does == "hangs at the last partition":
		g.Run(1, simulation.Unlimited)
		g.SkipsLastPartition = true
	case does == "reads up to markers":
		g.Run(1, simulation.Unlimited)
		g.StopsAtMarkers = true
	case does == "reset to the start":
		g.Run(0, 0)
		for _, p := range w.Subscribed(g) {
			g.Commit(p, p.Start)
		}
	case behind.MatchString(does):
		w.scheduleDelay(g, parseDay(w.t, behind.FindStringSubmatch(does)[1]))
	case does == "copied":
		g.Run(0, simulation.Unlimited)
	case does == "beyond the end":
		g.Run(1, 0)
		w.commitAll(g, math.MaxInt32)
	case members.MatchString(does):
		n, _ := strconv.Atoi(members.FindStringSubmatch(does)[1])
		g.Run(n, 0)
	case scaled.MatchString(does):
		match := scaled.FindStringSubmatch(does)
		n, _ := strconv.Atoi(match[1])
		speed, _ := strconv.ParseFloat(match[2], 64)
		g.Scale(n, speed)
	case does == "gets the suggested consumers":
		capacity := cluster.JudgedGroup(w.last, g.Name).Capacity
		if capacity == nil || capacity.Needed == 0 {
			w.t.Fatalf("evenkeel suggests no number at %s: %+v", inDays(w.now()), capacity)
		}
		g.Members = capacity.Needed
	case commits.MatchString(does):
		w.scheduleCommits(g, parseDay(w.t, commits.FindStringSubmatch(does)[1]))
	case reads.MatchString(does):
		w.scheduleReading(g, reads.FindStringSubmatch(does))
	default:
		w.t.Fatalf("unknown behavior of a group: %q", does)
	}
}

// commitAll sets the offsets of all partitions that a group subscribes to.
func (w *week) commitAll(g *simulation.Group, offset int64) {
	for _, p := range w.Subscribed(g) {
		g.Commit(p, offset)
	}
}

// scheduleDelay lets a group process each message after a delay.
func (w *week) scheduleDelay(g *simulation.Group, delay time.Duration) {
	g.Run(1, 0)
	w.schedules[g.Name] = func() {
		for _, p := range w.Subscribed(g) {
			g.Commit(p, max(g.Commits[p.Topic.Name][p.ID], p.OffsetSince(time.Now().Add(-delay))))
		}
	}
}

// scheduleCommits lets a group commit only once in a period.
func (w *week) scheduleCommits(g *simulation.Group, each time.Duration) {
	w.schedules[g.Name] = func() {
		g.Run(1, 0)
		if w.now()%each < w.cfg.Poll.Interval {
			g.Run(1, simulation.Unlimited)
		}
	}
}

// scheduleReading lets a group read, possibly at a limited speed or only at certain times. The match is one of reads.
func (w *week) scheduleReading(g *simulation.Group, match []string) {
	speed := float64(simulation.Unlimited)
	if match[1] != "" {
		speed, _ = strconv.ParseFloat(match[1], 64)
	}
	lasts := day
	each := day
	if match[2] != "" {
		lasts = parseDay(w.t, match[2])
		each = parseDay(w.t, match[3])
	}
	from := time.Duration(0)
	if match[4] != "" {
		from = parseDay(w.t, match[4])
	}
	onlyWeekdays := match[5] != ""
	w.schedules[g.Name] = func() {
		at := w.now()%each - from
		isDayOff := onlyWeekdays && w.now()%(7*day) >= 5*day
		g.Run(0, 0)
		if at >= 0 && at < lasts && !isDayOff {
			g.Run(1, speed)
		}
	}
}
