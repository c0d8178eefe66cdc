package tracking

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// observation is what all groups of a snapshot have in common.
type observation struct {
	*Progress
	now             time.Time
	metadata        *cluster.TopicMetadata
	found           *cluster.Groups
	hasTransactions bool
	// mirrors contains the prefixes of the topics that MirrorMaker copies.
	mirrors []string
	// priorities has an entry for each timestamp lookup that the next poll will make.
	priorities map[cluster.PartitionName]lookupPriority
}

// groupEvaluator evaluates one group of a snapshot.
type groupEvaluator struct {
	*observation
	group   *cluster.Group
	history *groupHistory
	memory  *GroupMemory
	// members includes old consumers.
	members  int
	isCopied bool

	// window is that of the current partition.
	window window

	// worst is the worst rule that has matched. Where is the first partition that it matches, and others is how many
	// more there are.
	worst  *rule
	where  cluster.PartitionName
	others int
	// stalled contains all partitions with that status.
	stalled []cluster.PartitionName
	rates   slowRates

	oldest           oldestMessage
	hasUncommitted   bool
	hasLag           bool
	hasRewound       bool
	hasNewCheckpoint bool
	// hasCheckpoints is true if a partition was judged by its checkpoints.
	hasCheckpoints bool
	// abandonedLag is a topic with lag that the group was never seen to consume.
	abandonedLag string
}

// evaluate sets the fields of a group that depend on earlier snapshots.
func (e *groupEvaluator) evaluate(g *cluster.Group) {
	e.start(g)
	g.Verdict = e.verdictWithoutPartitions()
	for i := range g.Topics {
		if topic := monitoredTopic(e.metadata, g.Topics[i].Topic); topic != nil {
			e.evaluateTopic(topic, &g.Topics[i])
		}
	}
	e.summarize()
	e.observeDormancy()
	e.judge()
	e.explainExemption()
	e.finish()
}

// start prepares the evaluator for a group, and records what the snapshot says about its members.
func (e *groupEvaluator) start(g *cluster.Group) {
	*e = groupEvaluator{
		observation: e.observation,
		group:       g,
		history:     e.historyOf(g.Name),
		memory:      e.memoryOf(g),
		members:     countMembers(g, e.found),
	}
	e.memory.InZooKeeper = g.InZooKeeper
	e.memory.migrate(g)
	e.memory.observeGap(e.now)
	if e.members > 0 {
		e.memory.observeActivity(e.now)
		e.memory.MembersSeen = e.now
		e.memory.Host = commonHost(g.Clients)
	}
	e.isCopied = e.hasCopiedOffsets()
	e.history.rebalances.observe(g, e.now)
	e.history.discardStaleOffsets(g, e.now)
	dropMissingPartitions(g.Topics, e.metadata)
	if !g.OffsetsUnknown {
		e.addUncommitted()
	}
	e.observeAssignment()
	e.observeManualAssignment()
}

func (o *observation) historyOf(group string) *groupHistory {
	h := o.groups[group]
	if h == nil {
		h = &groupHistory{topics: map[string]*topicHistory{}, lost: map[string]int{}, pattern: namePattern(group)}
		o.groups[group] = h
	}
	return h
}

// memoryOf returns the memory of a group. A group is only known to be new if the previous snapshot had all groups.
func (o *observation) memoryOf(g *cluster.Group) *GroupMemory {
	m := o.memories[g.Name]
	if m == nil {
		isNew := o.hadAllGroups && o.wereUnread[g.Name] == nil
		if g.InZooKeeper {
			isNew = o.hadOldGroups
		}
		m = &GroupMemory{Format: memoryFormat, Known: o.now, Established: !isNew}
		if o.now.Sub(o.previous) <= handoverTime {
			m.ActiveSince = o.now
			m.IsBrief = isNew
		}
		o.memories[g.Name] = m
	}
	return m
}

// verdictWithoutPartitions returns the verdict for the case that no partition of the group is evaluated.
func (e *groupEvaluator) verdictWithoutPartitions() cluster.GroupVerdict {
	reason := "the group has no committed offsets for the monitored topics"
	switch g := e.group; {
	case !cluster.ConsumesTopics(g.Protocol):
		return e.evaluateMembers()
	case g.OffsetsUnknown:
		reason = "the committed offsets could not be read"
	case g.State == cluster.GroupNotReady:
		reason = "the Kafka Streams application cannot start, for example because a source topic is missing"
	}
	return cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: reason}
}

func (e *groupEvaluator) evaluateTopic(topic *cluster.Topic, offsets *cluster.GroupOffsets) {
	g := e.group
	t := evaluatedTopic{Topic: topic, offsets: offsets, history: e.history.topic(topic), logs: e.memory.Logs[topic.Name]}
	t.logs.observeSize(topic)
	arrived := e.observeArrivals(topic, offsets)
	mustCount := e.isDeclared() && len(offsets.Commits) > 0
	t.isAbandoned = e.isLeftover(topic.Name) && !mustCount && len(arrived) == 0
	t.isExpected = !t.isAbandoned && e.isExpected()
	t.isUnread = !e.unreadSince(topic.Name).IsZero()
	if at, exists := e.memory.ExpectedLoss[topic.Name]; exists && topic.Unreadable {
		e.expectLoss(&t, at, t.logs.LosesBySize)
	}
	hasLag := false
	for i := range offsets.Commits {
		c := &offsets.Commits[i]
		e.evaluateCommit(&t, c)
		lag, _ := offsets.Lag(*c, topic)
		hasLag = hasLag || lag > 0
	}
	e.memory.setLogs(topic.Name, t.logs)
	t.history.wasExpected = t.isExpected
	if t.isAbandoned {
		g.AbandonedTopics = append(g.AbandonedTopics, topic.Name)
		if hasLag {
			e.abandonedLag = topic.Name
		}
		return
	}
	e.hasLag = e.hasLag || hasLag
	if since := e.unreadSince(topic.Name); hasLag && !since.IsZero() && since.Before(e.now) {
		g.UnreadTopics = append(g.UnreadTopics, cluster.UnreadTopic{Topic: topic.Name, Since: since})
	}
	e.evaluateUncommitted(offsets, arrived)
}

// evaluateUncommitted adds the partitions of a topic that have no commit.
func (e *groupEvaluator) evaluateUncommitted(offsets *cluster.GroupOffsets, arrived map[int32]time.Time) {
	if len(offsets.Uncommitted)+len(arrived) == 0 {
		return
	}
	g := e.group
	e.hasUncommitted = true
	expectsCommits := e.expectsCommits(offsets)
	var longest time.Duration
	for _, id := range slices.Sorted(maps.Keys(arrived)) {
		waited := e.now.Sub(arrived[id])
		longest = max(longest, waited)
		if expectsCommits && waited >= min(e.windowLength(), g.MaxLag) {
			e.addRule(&ruleNeverCommitted, cluster.PartitionName{Topic: offsets.Topic, Partition: id})
		}
	}
	for _, id := range offsets.Uncommitted {
		e.addRule(&ruleUncommitted, cluster.PartitionName{Topic: offsets.Topic, Partition: id})
	}
	if expectsCommits {
		e.oldest.add(oldestMessage{atLeast: longest})
		return
	}
	e.oldest.add(oldestMessage{age: cluster.AgeOf(0)})
	if longest > g.MaxLag {
		g.UncommittedTopics = append(g.UncommittedTopics, offsets.Topic)
	}
}

// addRule sets the verdict of the group if the rule that matches a partition is the worst.
func (e *groupEvaluator) addRule(r *rule, p cluster.PartitionName) {
	if r.status == cluster.StatusStalled {
		e.stalled = append(e.stalled, p)
	}
	switch {
	case e.worst == nil || r.rank < e.worst.rank:
		e.worst = r
		e.where = p
		e.others = 0
		e.group.Verdict = cluster.GroupVerdict{Status: r.status, Reason: r.reason(&e.window, e.now)}
	case r == e.worst:
		e.others++
	}
}

// summarize sets what follows from all partitions of the group.
func (e *groupEvaluator) summarize() {
	g := e.group
	g.HasNothingToRead = e.hasNothingToRead()
	e.history.rateChange = e.compareRates(e.history.rateChange)
	if e.worst != nil && e.worst.status != cluster.StatusOK {
		g.Verdict.Reason = e.describeWorst()
	}
	// An age of 0 would mean that nothing waits.
	mayBeMore := e.hasUncommitted && e.oldest.age.Duration() <= e.oldest.atLeast
	if !e.oldest.isUnknown && !mayBeMore {
		g.LagTime = e.oldest.age
	}
	if g.Verdict.Status != cluster.StatusCatchingUp || !g.LagTime.Known() {
		g.ExpectedCatchUp = time.Time{}
	}
	g.Rebalances = e.history.rebalances.count
	e.observeSymptom()
}

// describeWorst returns the reason for the status of the group, with the partitions that it applies to.
func (e *groupEvaluator) describeWorst() string {
	reason := e.group.Verdict.Reason
	where := fmt.Sprintf("%s, partition %d", e.where.Topic, e.where.Partition)
	if e.others > 0 {
		where += " and " + cluster.Count(e.others) + " more"
	}
	if e.worst.status == cluster.StatusStalled {
		reason += e.describeOwners()
		if len(e.stalled) > 1 {
			where = "partitions " + partitionNames(e.stalled).String()
		}
	}
	if e.worst == &ruleSlow && !e.rates.isUnknown {
		reason += e.rates.describe(e.history.rateChange)
	}
	return where + ": " + reason
}

// hasNothingToRead reports whether the group is known to have neither a commit nor a waiting message in the monitored
// topics that it consumes.
func (e *groupEvaluator) hasNothingToRead() bool {
	g := e.group
	if e.worst != nil || g.OffsetsUnknown || g.State == cluster.GroupNotReady || !cluster.ConsumesTopics(g.Protocol) {
		return false
	}
	return !slices.ContainsFunc(g.Topics, func(offsets cluster.GroupOffsets) bool {
		t := e.metadata.Topic(offsets.Topic)
		return t != nil && t.Unreadable
	})
}

// finish updates the memory of the group, and copies it to the snapshot.
func (e *groupEvaluator) finish() {
	g := e.group
	m := e.memory
	m.Seen = e.now
	if !g.OffsetsUnknown {
		e.history.known = true
		e.forgetTopics()
		m.ExpectedLoss = g.ExpectedLoss
	} else {
		// Earlier snapshots share the map.
		m.ExpectedLoss = maps.Clone(m.ExpectedLoss)
		maps.DeleteFunc(m.ExpectedLoss, func(topic string, _ time.Time) bool { return monitoredTopic(e.metadata, topic) == nil })
	}
	switch {
	case m.LateSince.IsZero():
		m.LastCause = cluster.GroupVerdict{}
	case g.Verdict.Status != cluster.StatusUnknown && g.Verdict.Status != cluster.StatusOK:
		m.LastCause = g.Verdict
		m.LastCauseAt = e.now
	}
	g.SavedGroup = m.SavedGroup
	g.Lost = maps.Clone(e.history.lost)
	e.describeRhythm()
	e.findNextLoss()
}

// describeRhythm sets how long the messages of a group that is behind usually wait, and have waited before.
func (e *groupEvaluator) describeRhythm() {
	g := e.group
	m := e.memory
	switch {
	case g.Critical:
	case !m.Wait.Start.IsZero():
		g.UsualWait = m.Wait.Usual
		g.EarlierWait = m.Waits.longest(m.Wait.Start)
	case g.Verdict.Status.IsStuck() && !m.Oldest.IsZero():
		g.UsualWait = m.Waits.usual(m.Oldest)
	}
}

// countMembers returns the number of members of a group, including old consumers, which register in ZooKeeper.
func countMembers(g *cluster.Group, all *cluster.Groups) int {
	if g.InZooKeeper {
		return g.Members
	}
	old := 0
	if registered := findOldGroup(all, g.Name); registered != nil {
		old = registered.Members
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

func findOldGroup(all *cluster.Groups, name string) *cluster.OldGroup {
	i, found := slices.BinarySearchFunc(all.Old, name, func(o cluster.OldGroup, name string) int { return strings.Compare(o.Name, name) })
	if !found {
		return nil
	}
	return &all.Old[i]
}

// commonHost returns the host of all members, or "" if there are several.
func commonHost(members []cluster.GroupClient) string {
	if len(members) == 0 || slices.ContainsFunc(members, func(m cluster.GroupClient) bool { return m.Host != members[0].Host }) {
		return ""
	}
	return members[0].Host
}
