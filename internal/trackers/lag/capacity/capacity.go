// Package capacity measures how fast the members of a group read a backlog, and whether more members would help.
package capacity

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/members"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/status"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

const (
	// rateMargin is the factor by which one rate must exceed another to count as higher.
	rateMargin = 1.05
	// minPace is the share by which the reads and writes of a member must differ before the age can confirm that.
	minPace = 0.02
	// Rates that are more than wideFactor apart differ widely.
	wideFactor = 1.5
	// In a burst, the writes in the two halves of the window are more than burstFactor apart.
	burstFactor = 2
	// savedCapacityWindows is for how many windows a saved capacity stays. After a restart, it takes one window to find
	// the status of a group, and another to measure its members.
	savedCapacityWindows = 3
)

// Input is what it takes to measure the capacity of a group that has its verdict.
type Input struct {
	*commits.Group
	// Age is the lower bound for the age of the oldest unread message.
	Age         time.Duration
	Statuses    *status.Result
	Rebalancing *members.Rebalances
	// Previous is the last result, which may be from before a restart.
	Previous *cluster.Capacity
}

// Buffer is the memory that the groups of a poll take turns in using.
type Buffer struct {
	flows []flow
	// owners contains the first member that each tracked partition is assigned to, or nil.
	owners []*cluster.GroupClient
}

// Throughput measures how fast the members of a group read. It is the zero value unless the group is behind and
// committing, and starts over with each rebalance.
type Throughput struct {
	// commits contains by member ID the latest commits of a backlog.
	commits map[string][]progress
	ages    ageRange
}

// progress is how many messages a member had committed at a time, since its first commit of a backlog.
type progress struct {
	at       time.Duration
	messages int64
}

func speedBetween(from, to progress) float64 {
	return perSecond(to.messages-from.messages, to.at-from.at)
}

// ageRange follows the age of the oldest unread message after each commit. If an application delays messages on purpose,
// that age stays the same while its reads and writes differ.
type ageRange struct {
	most    time.Duration
	current time.Duration
	// level is where the age last arrived after changing by more than the tolerance.
	level age.Level
	// formerAge is the age of the level before.
	formerAge time.Duration
	// steppedUpAt is when the level last went up, and roseAt when that last was more than the end of a single dip.
	// They are zero if it never has.
	steppedUpAt time.Time
	roseAt      time.Time
	tolerance   time.Duration
}

func (r *ageRange) observe(g *Input) {
	r.current = g.Age
	r.most = max(r.most, r.current)
	r.tolerance = age.Tolerance(r.current, g.Resolution())
	if (r.current - r.level.Age).Abs() <= r.tolerance {
		return
	}
	if !r.level.At.IsZero() && r.current > r.level.Age {
		if !r.endsSingleDip(g) {
			r.roseAt = g.Now
		}
		r.steppedUpAt = g.Now
	}
	r.formerAge = r.level.Age
	r.level = age.Level{Age: r.current, At: g.Now}
}

// endsSingleDip reports whether the age has only returned to its former level, and does not keep going up and down.
// The age of delayed messages does that when the consumers reach a time in which nothing was written.
func (r *ageRange) endsSingleDip(g *Input) bool {
	return r.current-r.formerAge <= r.tolerance && g.Now.Sub(r.steppedUpAt) >= 2*g.WindowLength()
}

// confirms reports whether the age has been changing as the rates of a member suggest.
func (r *ageRange) confirms(g *Input, l *load) bool {
	pace := math.Abs(l.written-l.speed) / max(l.written, l.speed)
	// Rates that are almost equal would also fit an age that stays the same.
	if pace < minPace {
		return false
	}
	if pace*g.Now.Sub(r.level.At).Seconds() > 3*r.tolerance.Seconds() {
		return false
	}
	// A rising age also falls now and then, if members commit at different times or partitions take turns.
	if l.written > l.speed {
		return r.level.At.Sub(r.roseAt) < 2*g.WindowLength()
	}
	return r.most-r.current > r.tolerance
}

// load is the work of one member.
type load struct {
	// written and committed are messages per second in the window.
	written   float64
	committed float64
	lag       int64
	isBehind  bool
	// hasUnseenWork is true if the member may be reading a partition whose commits evenkeel does not see.
	hasUnseenWork bool
	// speed is the messages per second that the member reads while it has a backlog, or 0 if that is unknown.
	speed float64

	// These describe the commits that the current poll has found.
	advance    int64
	hasBacklog bool
	hasSkipped bool
}

// flow is the messages per second that a partition has received.
type flow struct {
	cluster.PartitionName
	owner *load
	rate  float64
	// committed is the messages per second that the owner has committed in it.
	committed float64
	// halves contains the rate in each half of the window.
	halves [2]float64
	// acceptsWrites is false if the producers may be sending more than the partition receives.
	acceptsWrites bool
}

// Measure returns the capacity of a group that is behind, or nil. It also sets HasNewMembers.
func (t *Throughput) Measure(g *Input, buffer *Buffer) *cluster.Capacity {
	changed := g.Rebalancing.Changed
	g.HasNewMembers = g.Now.Sub(changed) < 2*g.WindowLength()
	var measured *cluster.Capacity
	if g.isReadingBacklog() && g.Protocol != cluster.GroupTypeShare && changed.Before(g.Now) {
		measured = t.observe(g, buffer)
	} else {
		*t = Throughput{}
	}
	if measured == nil && keepsCapacity(g) {
		return g.Previous
	}
	return measured
}

// isReadingBacklog reports whether the commits of a group may show the speed of its members. That begins before the
// group counts as slow, so that the result is ready sooner.
func (g *Input) isReadingBacklog() bool {
	if g.Verdict.Status != cluster.StatusOK {
		return g.Verdict.Status.IsReading()
	}
	return g.Age > g.Resolution() && !g.Statuses.HasCheckpoints
}

// keepsCapacity reports whether the capacity from before a restart still stands for one that cannot be measured yet.
func keepsCapacity(g *Input) bool {
	switch c := g.Previous; {
	case c == nil, c.Members != g.Members, g.HasNewMembers:
		return false
	case g.Verdict.Status != cluster.StatusSlow && g.Verdict.Status != cluster.StatusUnknown:
		return false
	default:
		return c.MeasuredAt.Before(g.Rebalancing.Since) && g.Now.Sub(c.MeasuredAt) < savedCapacityWindows*g.WindowLength()
	}
}

// observe records the commits of a poll. It returns nil if the capacity of the group is unknown.
func (t *Throughput) observe(g *Input, buffer *Buffer) *cluster.Capacity {
	loads, flows, isComplete := measureLoads(g, buffer)
	if !isComplete {
		*t = Throughput{}
		return nil
	}
	if g.HasChanged {
		t.ages.observe(g)
	}
	for id, l := range loads {
		t.record(g, id, l)
		l.speed = steadySpeed(g, t.commits[id])
	}
	if g.Verdict.Status == cluster.StatusOK {
		return nil
	}
	c := t.judge(g, slices.Collect(maps.Values(loads)), flows)
	if c != nil {
		c.MeasuredAt = g.Now
		c.Members = g.Members
	}
	return c
}

// measureLoads returns the loads by member ID, and the flows of all assigned partitions.
func measureLoads(g *Input, buffer *Buffer) (loads map[string]*load, flows []flow, isComplete bool) {
	buffer.owners = append(buffer.owners[:0], make([]*cluster.GroupClient, g.PartitionCount())...)
	uncommitted := map[cluster.PartitionName]*cluster.GroupClient{}
	for i := range slices.Backward(g.Clients) {
		for name, p := range g.AssignedTo(&g.Clients[i]) {
			if p != nil {
				buffer.owners[p.Index] = &g.Clients[i]
			} else {
				uncommitted[name] = &g.Clients[i]
			}
		}
	}
	flows = buffer.flows[:0]
	for i := range g.Tracked {
		t := &g.Tracked[i]
		for j := range t.Tracked {
			p := &t.Tracked[j]
			name := cluster.PartitionName{Topic: t.Name, Partition: p.ID}
			owner := buffer.owners[p.Index]
			if owner == nil {
				continue
			}
			from, to := g.RatePeriod(p)
			if to.At <= from.At {
				return nil, nil, false
			}
			// An open transaction makes the oldest message older, however fast the members are.
			if isBehindTransaction(p, to) {
				return nil, nil, false
			}
			l := loads[owner.MemberID]
			if l == nil {
				l = &load{}
				loads = lazymap.Put(loads, owner.MemberID, l)
			}
			l.add(p, from, to)
			l.hasBacklog = l.hasBacklog || g.Statuses.Of(p).HasBacklog
			flows = append(flows, flow{
				PartitionName: name,
				owner:         l,
				rate:          writeRate(from, to),
				committed:     commitRate(from, to),
				halves:        g.writeRates(p, from, to),
				acceptsWrites: p.Health(t.MinISROf(p.Partition), nil) > cluster.PartitionUnknown,
			})
		}
	}
	// Kafka also counts the partitions without commits when it divides them among the members.
	for name, member := range uncommitted {
		flows = append(flows, flow{PartitionName: name, acceptsWrites: true})
		if l := loads[member.MemberID]; l != nil && !isEmptyLog(g.Metadata.Topic(name.Topic).Partition(name.Partition)) {
			l.hasUnseenWork = true
		}
	}
	buffer.flows = flows
	return loads, flows, true
}

// isBehindTransaction reports whether a group has stopped at the last stable offset of a partition.
func isBehindTransaction(p *commits.Partition, at window.Point) bool {
	if p.HasChanged || at.Lag() == 0 {
		return false
	}
	return p.Stable.Known() && p.Stable.Int() == at.Committed
}

func isEmptyLog(p *cluster.Partition) bool { return p != nil && p.End.Known() && p.End == p.Start }

func perSecond(messages int64, period time.Duration) float64 {
	return float64(max(messages, 0)) / max(period.Seconds(), 1e-3)
}

func writeRate(from, to window.Point) float64 { return perSecond(to.End-from.End, to.At-from.At) }

func commitRate(from, to window.Point) float64 {
	return perSecond(to.Committed-from.Committed, to.At-from.At)
}

// writeRates returns the write rates before and after the middle of the window. They are 0 if its log end is unknown.
func (g *Input) writeRates(p *commits.Partition, from, to window.Point) [2]float64 {
	slot := (g.Slot + window.Slots - window.Slots/2) % window.Slots
	middle := window.Point{At: g.Times[slot], End: p.Log.Ends[slot]}
	if middle.End < 0 {
		return [2]float64{}
	}
	return [2]float64{writeRate(from, middle), writeRate(middle, to)}
}

func (l *load) add(p *commits.Partition, from, to window.Point) {
	l.written += writeRate(from, to)
	l.committed += commitRate(from, to)
	l.lag += to.Lag()
	l.isBehind = l.isBehind || p.Commit.Verdict().IsReading()
	if p.HasChanged {
		l.advance += to.Committed - p.Before
		l.hasSkipped = l.hasSkipped || p.Before < p.Start.Int()
	}
}

// record adds a member's new commit, and keeps as many as it takes to cover a window in two halves.
func (t *Throughput) record(g *Input, id string, l *load) {
	if l.advance == 0 {
		return
	}
	// A member that has run out of messages, or has skipped deleted ones, does not show how fast it can read.
	if !l.hasBacklog || l.hasSkipped {
		delete(t.commits, id)
		return
	}
	points := t.commits[id]
	next := progress{at: g.Elapsed}
	if len(points) > 0 {
		next.messages = points[len(points)-1].messages + l.advance
	}
	points = append(points, next)
	for len(points) > 3 && coversWindow(g, points[1:]) {
		points = slices.Delete(points, 0, 1)
	}
	t.commits = lazymap.Put(t.commits, id, points)
}

// coversWindow reports whether some points are as far apart as those of a full window, give or take the timing of polls.
func coversWindow(g *Input, points []progress) bool {
	return points[len(points)-1].at-points[0].at >= g.WindowLength()-g.Interval*3/2
}

// steadySpeed returns the messages per second between the commits of a member, or 0 if they show no steady speed.
func steadySpeed(g *Input, points []progress) float64 {
	if len(points) < 3 || !coversWindow(g, points) {
		return 0
	}
	first := points[0]
	middle := points[len(points)/2]
	last := points[len(points)-1]
	var longestGap time.Duration
	for i := 1; i < len(points); i++ {
		longestGap = max(longestGap, points[i].at-points[i-1].at)
	}
	// The member may have stopped since.
	if g.Elapsed-last.at > 2*longestGap {
		return 0
	}
	// The member has paused or changed its speed.
	if differ(speedBetween(first, middle), speedBetween(middle, last), wideFactor) {
		return 0
	}
	return speedBetween(first, last)
}

func differ(a, b, factor float64) bool { return max(a, b) > factor*min(a, b) }

// judge compares the speed of the members with the writes. It returns nil if that gives no reliable answer.
func (t *Throughput) judge(g *Input, loads []*load, flows []flow) *cluster.Capacity {
	var slowest, fastest float64
	for _, l := range loads {
		// A member without a backlog is at least as fast as its commits.
		fastest = max(fastest, cmp.Or(l.speed, l.committed))
		if l.speed > 0 {
			slowest = min(cmp.Or(slowest, l.speed), l.speed)
		}
	}
	isOverloaded := func(l *load) bool { return l.speed > 0 && l.written > l.speed && t.ages.confirms(g, l) }
	switch {
	case !slices.ContainsFunc(loads, isOverloaded):
		return t.judgeRecovery(g, loads, slowest)
	case differ(slowest, fastest, wideFactor), isBurst(flows):
		return nil
	}
	if c := judgeBusiestPartition(flows, fastest); c != nil {
		return c
	}
	return judgeConsumers(flows, slowest, g.Members)
}

// isBurst reports whether the writes in one half of the window say little about those in the other.
func isBurst(flows []flow) bool {
	var first, second float64
	for _, f := range flows {
		first += f.halves[0]
		second += f.halves[1]
	}
	return differ(first, second, burstFactor)
}

// judgeRecovery returns nil unless all members that are behind are catching up. The group can be slow all the same,
// because the lag grows in the partitions that are waiting for their turn.
func (t *Throughput) judgeRecovery(g *Input, loads []*load, speed float64) *cluster.Capacity {
	c := &cluster.Capacity{Verdict: cluster.EnoughConsumers, ReadRate: speed}
	for _, l := range loads {
		if !l.isBehind {
			continue
		}
		if l.speed <= rateMargin*l.written || !t.ages.confirms(g, l) {
			return nil
		}
		// The speed has a period of its own, so bursts of writes can make it look higher than they are.
		if l.committed <= l.written {
			return nil
		}
		if at := window.Arrival(g.Now, float64(l.lag), l.speed-l.written); at.After(c.CatchUp) {
			c.CatchUp = at
		}
	}
	if c.CatchUp.IsZero() {
		return nil
	}
	return c
}

// judgeBusiestPartition returns nil unless a partition keeps receiving more than a consumer reads.
func judgeBusiestPartition(flows []flow, speed float64) *cluster.Capacity {
	isTooBusy := func(f flow) bool { return min(f.rate, f.halves[0], f.halves[1]) > rateMargin*speed }
	busiest := slices.MaxFunc(flows, func(a, b flow) int { return cmp.Compare(a.rate, b.rate) })
	if !isTooBusy(busiest) {
		return nil
	}
	var committedInTopic float64
	for _, f := range flows {
		if f.owner == busiest.owner && f.Topic == busiest.Topic {
			committedInTopic += f.committed
		}
	}
	// The messages of other topics may be what takes the member's time.
	if l := busiest.owner; l.hasUnseenWork || l.committed > rateMargin*committedInTopic {
		return nil
	}
	c := &cluster.Capacity{Verdict: cluster.HotPartition, ReadRate: speed, Topic: busiest.Topic, WriteRate: busiest.rate}
	var sum, count float64
	for _, f := range flows {
		if f.Topic != c.Topic {
			continue
		}
		// A partition that rejects writes only seems to have room.
		if !f.acceptsWrites && !isTooBusy(f) {
			return nil
		}
		sum += f.rate
		count++
		if isTooBusy(f) {
			c.Partitions = append(c.Partitions, f.Partition)
		}
	}
	// More partitions do not help with a hot key, and are not needed if spreading the keys is enough.
	if mean := sum / count; mean > speed && !differ(mean, busiest.rate, wideFactor) {
		c.Verdict = cluster.TooFewPartitions
	}
	return c
}

// maxAssignmentFactor is by how much the worst assignment may multiply the consumers that the traffic needs.
const maxAssignmentFactor = 2

// judgeConsumers returns how many consumers would keep up. It returns nil unless more consumers are what the group lacks.
func judgeConsumers(flows []flow, speed float64, members int) *cluster.Capacity {
	busiest := slices.MaxFunc(flows, func(a, b flow) int { return cmp.Compare(a.rate, b.rate) })
	// The window can understate the writes, so even a consumer with a single partition needs time to spare.
	limit := speed / rateMargin
	if busiest.rate > limit {
		return nil
	}
	// The number depends most on the busiest partition, whose average may be from before its keys were spread.
	if differ(busiest.halves[0], busiest.halves[1], wideFactor) {
		return nil
	}
	all, byTopic := descendingRates(flows)
	// The range assignor divides each topic on its own, and the other assignors divide all partitions together.
	needed := max(fewestConsumers(limit, all), fewestConsumers(limit, byTopic...))
	if needed <= members {
		return nil
	}
	// If a few partitions get most messages, the number says more about their assignment than about the consumers.
	total := 0.0
	for _, rate := range all {
		total += rate
	}
	if float64(needed) > maxAssignmentFactor*math.Ceil(total/limit) {
		return nil
	}
	return &cluster.Capacity{Verdict: cluster.TooFewConsumers, Needed: needed, ReadRate: speed}
}

// descendingRates returns the write rates of all partitions, and those of each topic.
func descendingRates(flows []flow) (all []float64, byTopic [][]float64) {
	// The flows are nearly sorted already.
	slices.SortFunc(flows, func(a, b flow) int { return cmp.Compare(a.Topic, b.Topic) })
	rates := make([]float64, 0, len(flows))
	first := 0
	for i := range flows {
		rates = append(rates, flows[i].rate)
		if i+1 == len(flows) || flows[i+1].Topic != flows[i].Topic {
			byTopic = append(byTopic, sortDescending(rates[first:]))
			first = i + 1
		}
	}
	if len(byTopic) == 1 {
		return rates, byTopic
	}
	return sortDescending(slices.Clone(rates)), byTopic
}

func sortDescending(rates []float64) []float64 {
	slices.Sort(rates)
	slices.Reverse(rates)
	return rates
}

// fewestConsumers returns among how many consumers each list of descending write rates must be divided, so that no
// consumer gets more than a limit. It returns 0 if no number is enough. Assignors only balance the number of partitions,
// so one consumer may get the busiest of each list.
func fewestConsumers(limit float64, lists ...[]float64) int {
	longest := slices.MaxFunc(lists, func(a, b []float64) int { return cmp.Compare(len(a), len(b)) })
	for n := 1; n <= len(longest); n++ {
		var sum float64
		for _, rates := range lists {
			for _, rate := range rates[:(len(rates)+n-1)/n] {
				sum += rate
			}
		}
		if sum <= limit {
			return n
		}
	}
	return 0
}
