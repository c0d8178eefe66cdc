package lives

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/simulation"
)

// statusTime is how long evenkeel needs for the status of a group at the longest interval.
const statusTime = 11 * time.Minute

// groupTruth is what has happened to a group.
type groupTruth struct {
	// consuming contains since when members have consumed each topic in sight of evenkeel, and expected the topics
	// for which that has lasted long enough to be noticed.
	consuming map[string]time.Time
	expected  map[string]bool
	// wait is the age of its oldest unread message, and pastWaits contains the highest ages of those that were read.
	wait      time.Duration
	pastWaits []time.Duration
	wasLate   bool
	// lag is the number of unread messages, and caughtUp when that last fell.
	lag      int64
	caughtUp time.Time
	// lost is when retention last deleted an unread message.
	lost   time.Time
	hidden time.Time
	// reset is when somebody last reset its offsets. If evenkeel restarted then, it has missed that for good.
	reset         time.Time
	isResetMissed bool
}

func (t *truth) observeGroup(g *group) {
	known := t.groups[g.Name]
	if known == nil {
		known = &groupTruth{consuming: map[string]time.Time{}, expected: map[string]bool{}}
		t.groups[g.Name] = known
	}
	if !t.isReadable(t.OffsetsPartition(g.Name)) {
		known.hidden = time.Now()
	}
	known.isResetMissed = known.isResetMissed || t.isAtRestart(known.reset)
	if g.Name == workerGroup {
		if g.Members < workers {
			f := t.demandAfter(statusTime, "workers are missing", 5*time.Minute, about("KafkaGroupMembersMissing", g.Name))
			// The time for the status starts again when the group can be read again.
			f.isHidden = t.isObstructed() || t.isWarmingUp(g.Name) || time.Since(known.hidden) < statusTime
		}
		return
	}
	t.observeConsumption(g, known)
	t.observeWaits(g, known)
	if g.Name != t.settings.excludedGroup && g.Name != t.settings.quietGroup {
		t.allowGroupAlerts(g, known)
		t.demandGroupAlerts(g, known)
	}
}

func (t *truth) isAtRestart(at time.Time) bool {
	return !at.IsZero() && at.Sub(t.restarted).Abs() <= time.Minute
}

func (t *truth) isReadable(p *simulation.Partition) bool {
	return t.HasLeader(p) && t.Brokers[p.Leader].IsReachable()
}

// isHidden reports whether evenkeel cannot read all about a group, or has only just become able to.
func (t *truth) isHidden(group string) bool {
	known := t.groups[group]
	return t.isObstructed() || known != nil && time.Since(known.hidden) <= slack
}

// warmUp returns how long evenkeel needs after its start to judge a subject. Without timestamps in the logs, it can
// only count how long it has seen a message wait.
func (t *truth) warmUp(subject string) time.Duration {
	switch {
	case t.groups[subject] == nil:
		return 0
	case t.Identity.Timestamps || subject == workerGroup:
		return statusTime
	default:
		return statusTime + t.settings.maxLag(subject)
	}
}

func (t *truth) isWarmingUp(subject string) bool { return time.Since(t.restarted) < t.warmUp(subject) }

// committed returns the partitions in which a group has offsets, unless their topic is excluded.
func (t *truth) committed(g *group) map[*simulation.Partition]int64 {
	all := map[*simulation.Partition]int64{}
	for name, commits := range g.Commits {
		for id, offset := range commits {
			if p := t.Partition(name, id); p != nil && name != t.settings.excludedTopic {
				all[p] = offset
			}
		}
	}
	return all
}

// observeConsumption updates the topics that evenkeel has seen the group consume.
func (t *truth) observeConsumption(g *group, known *groupTruth) {
	for _, name := range values["TOPIC"] {
		isMonitored := g.Name != t.settings.excludedGroup && name != t.settings.excludedTopic
		if !isMonitored || g.Commits[name] == nil || t.Topics[name] == nil {
			delete(known.expected, name)
			delete(known.consuming, name)
			continue
		}
		isConsumed := g.Members > 0 && !g.IsRebalancing && slices.Contains(g.Topics, name)
		if !isConsumed || t.isHidden(g.Name) || known.consuming[name].IsZero() {
			known.consuming[name] = time.Now()
		}
		known.expected[name] = known.expected[name] || time.Since(known.consuming[name]) >= slack
	}
}

func (t *truth) observeWaits(g *group, known *groupTruth) {
	var wait time.Duration
	var lag int64
	for p := range t.positions(g) {
		if !t.isReadable(p) {
			known.hidden = time.Now()
		}
	}
	for p, offset := range t.committed(g) {
		if offset < p.Start || g.Skipped.Equal(time.Now()) {
			known.lost = time.Now()
		}
		if known.expected[p.Topic.Name] && !p.IsAborted(offset) {
			wait = max(wait, p.Age(offset))
			lag += p.End - offset
		}
	}
	if wait < known.wait {
		known.pastWaits = append(known.pastWaits, known.wait)
	}
	if lag < known.lag {
		known.caughtUp = time.Now()
	}
	known.wait = wait
	known.lag = lag
}

// positions returns the committed offsets of a group, and the start of the other logs of its topics.
func (t *truth) positions(g *group) map[*simulation.Partition]int64 {
	all := t.committed(g)
	for p := range t.Partitions() {
		_, hasCommit := all[p]
		isSubscribed := g.Members > 0 && slices.Contains(g.Topics, p.Topic.Name)
		reads := isSubscribed || g.Commits[p.Topic.Name] != nil
		if !hasCommit && reads && p.Topic.Name != t.settings.excludedTopic {
			all[p] = p.Start
		}
	}
	return all
}

// allowGroupAlerts notes the causes in all partitions that a group reads or has read.
func (t *truth) allowGroupAlerts(g *group, known *groupTruth) {
	lagging := about("KafkaConsumerGroupLagging", g.Name)
	isLate := false
	for p, offset := range t.positions(g) {
		wait := p.Age(offset)
		if p.IsAborted(offset) && g.Speed > 0 {
			continue
		}
		isLate = isLate || offset > p.End || wait > t.settings.maxLag(g.Name)-slack
		isNear := wait > p.Topic.Retention/3 || wait > 0 && time.Since(t.reconfigured) < settingsAge
		// The time until a loss is compared with the group's oldest message, which may be in another topic.
		isNearerThanOldest := wait > 0 && p.Topic.Retention-wait < known.wait+slack
		t.allow(isNear || isNearerThanOldest, about("KafkaConsumerGroupWillLoseMessages", g.Name))
	}
	// A late group stays late when its topic is created again, until it commits there.
	staysLate := known.wasLate && g.Speed == 0 && len(t.positions(g)) > len(t.committed(g))
	known.wasLate = isLate || staysLate
	t.allow(known.wasLate, lagging)
	// A loss is reported for a quarter of an hour, and until the group is on time again.
	isStillLate := isLate && !known.lost.IsZero()
	t.allow(isStillLate || time.Since(known.lost) < 15*time.Minute, about("KafkaConsumerGroupLostMessages", g.Name))
}

// demandGroupAlerts adds a fault if messages wait that the group is expected to read, and it does not catch up. A
// wait that is not much longer than two earlier ones may be usual for the group.
func (t *truth) demandGroupAlerts(g *group, known *groupTruth) {
	limit := t.settings.maxLag(g.Name)
	slices.Sort(known.pastWaits)
	if n := len(known.pastWaits); n >= 2 {
		limit = max(limit, known.pastWaits[n-2]*3/2)
	}
	if known.wait <= limit || time.Since(known.caughtUp) <= slack {
		return
	}
	f := t.demandAfter(t.warmUp(g.Name), "messages wait for group "+g.Name, 5*time.Minute, groupAlerts(g.Name)...)
	f.isHidden = t.isHidden(g.Name)
	f.needsAges = true
}

// groupAlerts returns the alerts on messages that wait for a group. A more important one fires instead of the first.
func groupAlerts(group string) []string {
	return []string{
		about("KafkaConsumerGroupLagging", group),
		about("KafkaConsumerGroupWillLoseMessages", group),
		about("KafkaConsumerGroupLostMessages", group),
	}
}
