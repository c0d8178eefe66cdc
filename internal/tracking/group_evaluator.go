package tracking

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

type groupEvaluator struct {
	*Progress
	now             time.Time
	metadata        *cluster.TopicMetadata
	found           *cluster.Groups
	hasTransactions bool
	isStandby       bool // MirrorMaker copies the offsets of groups of another cluster

	groupState // of the current group

	// State of the current topic.
	topic     *cluster.Topic
	abandoned bool // the members consume other topics
	log       *topicLog

	// State of the current partition.
	window    window
	changed   bool // the commit
	isAgeless bool // messages wait whose age cannot be known
	isUnclear bool // messages may wait whose age is not known yet
}

type groupState struct {
	history *groupHistory
	memory  *GroupMemory
	members int // including old consumers

	worst  *rule
	where  string // the first partition that the worst rule matches
	others int    // how many more there are

	oldest         cluster.Age // highest known age of an unread message
	waits          bool        // messages wait whose age cannot be known
	isReading      bool        // the group has read such messages since the previous snapshot
	isPartial      bool        // messages may wait whose age is not known yet
	lagTimeUnknown bool        // of a commit
	isUncommitted  bool        // messages may wait in partitions without a commit
	// seenWaiting is for how long this process has seen a message in the log whose age cannot be known.
	seenWaiting time.Duration
}

// evaluate sets the verdict of a group to that of its worst partition.
func (e *groupEvaluator) evaluate(g *cluster.Group) {
	e.start(g)
	g.Verdict = cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: "the group has no committed offsets for the monitored topics"}
	switch {
	case !cluster.ConsumesTopics(g.Protocol):
		g.Verdict = e.evaluateMembers(g)
	case g.OffsetsUnknown:
		g.Verdict.Reason = "the committed offsets could not be read"
	case g.State == cluster.GroupNotReady:
		g.Verdict.Reason = "the Kafka Streams application cannot start, for example because a source topic is missing"
	}
	for i := range g.Topics {
		e.topic = monitoredTopic(e.metadata, g.Topics[i].Topic)
		if e.topic != nil {
			e.evaluateTopic(g, &g.Topics[i])
		}
	}
	g.HasNothingToRead = e.hasNothingToRead(g)
	if e.others > 0 {
		e.where += fmt.Sprintf(" and %d more", e.others)
	}
	if e.worst != nil && e.worst.status != cluster.StatusOK {
		g.Verdict.Reason = e.where + ": " + g.Verdict.Reason
	}
	if !e.lagTimeUnknown && (!e.isUncommitted || e.oldest.Duration() > 0) {
		g.LagTime = e.oldest
	}
	if g.Verdict.Status != cluster.StatusCatchingUp || !g.LagTime.Known() {
		g.ExpectedCatchUp = time.Time{} // a partition does not catch up, or that is unknown
	}
	e.finish(g)
}

// hasNothingToRead reports whether the group is known to have neither a commit nor a waiting message in the monitored
// topics that it consumes.
func (e *groupEvaluator) hasNothingToRead(g *cluster.Group) bool {
	if e.worst != nil || g.OffsetsUnknown || g.State == cluster.GroupNotReady || !cluster.ConsumesTopics(g.Protocol) {
		return false
	}
	return !slices.ContainsFunc(g.Topics, func(offsets cluster.GroupOffsets) bool {
		t := e.metadata.Topic(offsets.Topic)
		return t != nil && t.Unreadable
	})
}

func (e *groupEvaluator) evaluateTopic(g *cluster.Group, offsets *cluster.GroupOffsets) {
	history := e.history.topic(e.topic)
	e.log = e.logs[offsets.Topic]
	e.abandoned = e.isAbandoned(g)
	if e.abandoned {
		g.AbandonedTopics = append(g.AbandonedTopics, offsets.Topic)
	}
	for i := range offsets.Commits {
		c := &offsets.Commits[i]
		r := e.evaluateCommit(history, offsets, c)
		if r == nil || e.abandoned {
			continue
		}
		c.Verdict = r.status
		if c.LagTime.Duration() > e.oldest.Duration() {
			e.oldest = c.LagTime
		}
		e.lagTimeUnknown = e.lagTimeUnknown || !c.LagTime.Known()
		e.waits = e.waits || e.isAgeless
		e.isReading = e.isReading || e.isAgeless && e.changed
		e.isPartial = e.isPartial || e.isUnclear
		e.addRule(g, r, c.Partition)
		e.forecast(g, c)
	}
	for _, id := range offsets.Uncommitted {
		e.isUncommitted = true
		e.addRule(g, &ruleUncommitted, id)
	}
	history.wasExpected = !e.abandoned && e.isExpected()
}

// addRule sets the verdict of the group if the rule that matches a partition is the worst.
func (e *groupEvaluator) addRule(g *cluster.Group, r *rule, partition int32) {
	switch {
	case e.worst == nil || r.rank < e.worst.rank:
		e.worst = r
		e.where = fmt.Sprintf("%s, partition %d", e.topic.Name, partition)
		e.others = 0
		g.Verdict = cluster.GroupVerdict{Status: r.status, Reason: r.reason(&e.window, e.now)}
	case r == e.worst:
		e.others++
	}
}

// forecast updates the forecasts of a group with those for the current partition.
func (e *groupEvaluator) forecast(g *cluster.Group, c *cluster.Commit) {
	if c.Verdict == cluster.StatusOK || c.Verdict == cluster.StatusUnknown || c.Verdict == cluster.StatusAhead {
		return
	}
	at := e.window.expectedLoss(e.now, c.LagTime, e.topic.Settings.MaxAge())
	if c.Verdict == cluster.StatusCatchingUp {
		catchUp := e.window.expectedCatchUp(e.now)
		if catchUp.After(g.ExpectedCatchUp) {
			g.ExpectedCatchUp = catchUp
		}
		if !catchUp.IsZero() && catchUp.Before(at) {
			return
		}
	}
	if first, exists := g.ExpectedLoss[e.topic.Name]; at.IsZero() || exists && first.Before(at) {
		return
	}
	if g.ExpectedLoss == nil {
		g.ExpectedLoss = map[string]time.Time{}
	}
	g.ExpectedLoss[e.topic.Name] = at
}

func (e *groupEvaluator) start(g *cluster.Group) {
	e.groupState = groupState{history: e.groups[g.Name], memory: e.memories[g.Name], members: countMembers(g, e.found)}
	if e.history == nil {
		e.history = &groupHistory{
			topics:      map[string]*topicHistory{},
			lost:        map[string]int{},
			isGenerated: generatedName.MatchString(g.Name),
		}
		e.groups[g.Name] = e.history
	}
	if e.memory == nil {
		e.memory = &GroupMemory{}
		e.memories[g.Name] = e.memory
	}
	if e.history.consumed == nil {
		e.history.consumed = map[string]bool{}
		for _, topic := range e.memory.Consumed {
			e.history.consumed[topic] = true
		}
	}
	e.history.discardStaleOffsets(g, e.now)
	e.history.observeAssignment(g)
	dropMissingPartitions(g.Topics, e.metadata)
	if !g.OffsetsUnknown {
		e.addUncommitted(g)
	}
}

// evaluateMembers returns the verdict of a group that does not consume topics. Its status is
// StatusMembersMissing if it has had fewer members than before for a whole window, which is longer
// than a restart.
func (e *groupEvaluator) evaluateMembers(g *cluster.Group) cluster.GroupVerdict {
	if g.Members == cluster.UnknownMembers {
		return cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: "the members are unknown"}
	}
	m := e.memory
	counts := e.history.members[:]
	counts[e.slot] = g.Members
	if e.observations == windowSlots {
		m.updateWorkers(slices.Min(counts), g.Clients, e.now)
	}
	if slices.Max(counts) >= len(m.Workers) {
		return cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no member is missing"}
	}
	reason := fmt.Sprintf("%d of %s", g.Members, cluster.Plural(len(m.Workers), "member is left", "members are left"))
	if missing := m.missingWorkers(g.Clients); len(missing) > 0 {
		reason += ", missing: " + strings.Join(missing, ", ")
	}
	g.MembersMissingSince = m.WorkersAt
	return cluster.GroupVerdict{Status: cluster.StatusMembersMissing, Reason: reason}
}

// addUncommitted sets the Uncommitted partitions of a group. Empty partitions do not count,
// because consumers may commit only after the first message.
func (e *groupEvaluator) addUncommitted(g *cluster.Group) {
	for _, name := range slices.Sorted(maps.Keys(g.Assigned)) {
		topic := monitoredTopic(e.metadata, name)
		i, found := findTopic(g.Topics, name)
		var commits []cluster.Commit
		if found {
			commits = g.Topics[i].Commits
		}
		var uncommitted []int32
		for _, id := range g.Assigned[name] {
			p := topic.Partition(id)
			_, hasCommit := findCommit(commits, id)
			if p != nil && !hasCommit && (!p.End.Known() || p.End != p.Start) {
				uncommitted = append(uncommitted, id)
			}
		}
		if len(uncommitted) == 0 {
			continue
		}
		if !found {
			g.Topics = slices.Insert(g.Topics, i, cluster.GroupOffsets{Topic: name})
		}
		slices.Sort(uncommitted)
		g.Topics[i].Uncommitted = slices.Compact(uncommitted) // members of a share group share partitions
	}
}

// finish updates the history of a group and sets the fields that depend on it.
func (e *groupEvaluator) finish(g *cluster.Group) {
	h := e.history
	e.judge(g)
	if !g.OffsetsUnknown {
		h.known = true
		h.retain(g.Topics)
		e.memory.Consumed = nil
		if len(g.AbandonedTopics) > 0 {
			e.memory.Consumed = slices.Sorted(maps.Keys(h.consumed))
		}
	}
	h.changed = false
	g.Lost = maps.Clone(h.lost)
}

// isAbandoned reports whether the members of the group consume other topics than the current
// one. For a group without members, its last members count. It returns false if there are old
// consumers, whose topics are less certain.
func (e *groupEvaluator) isAbandoned(g *cluster.Group) bool {
	return len(e.history.consumed) > 0 && e.members == g.Members && !e.history.consumed[e.topic.Name]
}

// countMembers returns the number of members of a group, including old consumers, which register in ZooKeeper.
func countMembers(g *cluster.Group, all *cluster.Groups) int {
	i, found := slices.BinarySearchFunc(all.Old, g.Name, func(o cluster.OldGroup, name string) int { return strings.Compare(o.Name, name) })
	old := 0
	if found {
		old = all.Old[i].Members
	}
	isOldUnknown := all.OldUnknown || old == cluster.UnknownMembers
	switch {
	case g.Members == cluster.UnknownMembers, g.Members == 0 && isOldUnknown:
		return cluster.UnknownMembers
	case isOldUnknown:
		return g.Members
	default:
		return g.Members + old
	}
}

// evaluateCommit returns the rule that matches a commit and sets its LagTime. It returns nil
// if the partition does not exist.
func (e *groupEvaluator) evaluateCommit(t *topicHistory, offsets *cluster.GroupOffsets, c *cluster.Commit) *rule {
	p := e.topic.Partition(c.Partition)
	if p == nil || !isTracked(e.topic, p.ID) {
		return nil
	}
	h := t.partition(c.Partition)
	before := h.lastCommit
	changed := h.record(e.slot, c.Offset)
	isShared := offsets.ShareLags != nil
	if isShared {
		changed = h.recordShared(e.slot, c.Offset, shareLag(offsets, p)) || changed
	}
	e.changed = changed && e.history.known
	e.history.changed = e.history.changed || e.changed
	e.isAgeless = false
	e.isUnclear = true
	e.window = window{members: e.members, lastStable: p.Stable, hasTransactions: e.hasTransactions}
	if e.abandoned {
		e.window.members = 0
	}
	if !c.Offset.Known() || !p.Start.Known() || !p.End.Known() || h.commits[e.slot] < 0 {
		return e.window.matchRule()
	}
	if !isShared && !e.abandoned && e.isExpected() {
		e.countLost(h, before, p.Start, t.wasExpected)
	}
	l := &e.log.logs[p.ID]
	e.fillWindow(h, l)
	e.isUnclear = false
	last := e.window.last()
	next := max(last.committed, last.start)
	if isShared {
		// The oldest of N messages that are not processed is at most N before the end.
		next = p.End.Int() - last.lag()
	}
	switch {
	case last.committed > last.end:
		e.isAgeless = true
	case last.lag() == 0:
		c.LagTime = cluster.AgeOf(0)
	case e.window.mayBeInvisible():
	default:
		c.LagTime = e.lagTime(p.ID, l, next)
		e.isAgeless = !c.LagTime.Known() && l.hasNoTimestamps(e.now)
		e.isUnclear = !c.LagTime.Known() && !e.isAgeless
		if e.isAgeless && !e.abandoned {
			e.seenWaiting = max(e.seenWaiting, l.leastAge(next, e.now))
		}
		if e.hasTransactions && c.LagTime.Known() {
			e.checkVisibility(c, l, next)
		}
	}
	if points := e.window.points; e.hasTransactions && last.lag() > 0 && len(points) > 1 && points[len(points)-2].committed == last.committed {
		request(e.lookups.LastStable, e.topic.Name, p.ID, true)
	}
	return e.window.matchRule()
}

// countLost counts the messages that were deleted before the group consumed them. Before is the previous commit.
func (e *groupEvaluator) countLost(h *partitionHistory, before int64, start cluster.Offset, wasExpected bool) {
	committed := h.lastCommit
	isSkipping := before >= 0 && e.topic.Settings.MaxAge() > 0 && !e.memory.LateSince.IsZero()
	if isSkipping { // since the previous poll, the group may have continued at the start of the log
		committed = before
		h.start = start
	}
	n := h.countDeleted(committed, start, wasExpected)
	e.history.lost[e.topic.Name] += n
	if n > 0 {
		e.memory.LostAt = e.now
	}
}

// checkVisibility makes the age unknown if an aborted transaction may have written all unread messages.
func (e *groupEvaluator) checkVisibility(c *cluster.Commit, l *log, next int64) {
	atOnce, lookup := l.mayBeWrittenAtOnce(next, e.now)
	e.window.writtenAtOnce = atOnce
	if !e.window.mayBeInvisible() {
		return
	}
	c.LagTime = cluster.UnknownAge
	if !lookup.IsZero() {
		e.lookUp(c.Partition, lookup)
	}
}

// fillWindow sets the points of the window to the latest observations without a gap.
func (e *groupEvaluator) fillWindow(h *partitionHistory, l *log) {
	point := func(slot int) point {
		p := point{at: e.times[slot], committed: h.commits[slot], start: l.starts[slot], end: l.ends[slot]}
		if h.shared != nil {
			p.start = p.committed
			p.end = p.committed + h.shared.lags[slot]
		}
		return p
	}
	oldest := e.observations - 1
	if last := point(e.slot); last.end == last.committed {
		oldest = 0 // no lag, so earlier observations do not matter
	}
	points := e.points[:0]
	for age := oldest; age >= 0; age-- {
		slot := (e.slot - age + windowSlots) % windowSlots
		if h.commits[slot] < 0 || l.ends[slot] < 0 {
			points = points[:0]
			continue
		}
		points = append(points, point(slot))
	}
	e.window.points = points
	e.points = points
}

// lagTime returns the age of the message at an offset. If it is unknown, lagTime requests a
// lookup from the next poll.
func (e *groupEvaluator) lagTime(partition int32, l *log, offset int64) cluster.Age {
	if at, known := l.writeTime(offset, e.now, e.resolution); known {
		if at.After(e.now) {
			return cluster.UnknownAge // the clock was set back; 0 would mean no lag
		}
		return cluster.AgeOf(e.now.Sub(at))
	}
	if at, needed := l.nextLookup(offset, e.now, e.resolution); needed {
		e.lookUp(partition, at)
	}
	return cluster.UnknownAge
}

// lookUp requests a lookup from the next poll, at most one for each log.
func (e *groupEvaluator) lookUp(partition int32, at time.Time) {
	if _, exists := e.lookups.Since[e.topic.Name][partition]; !exists {
		request(e.lookups.Since, e.topic.Name, partition, at)
	}
}
