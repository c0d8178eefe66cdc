package lives

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

const (
	// constantPolls is the period for which a constant lag must have been so.
	constantPolls = 100
	// loopPeriod is the period in which the rebalances of a group add up to a loop.
	loopPeriod = 15 * time.Minute
	// markers is how many records before an open transaction may be markers, which look like messages.
	markers = 10
)

// groupPast is what a group has done so far.
type groupPast struct {
	// readBacklog is when the group last committed messages that had waited for several polls.
	readBacklog time.Time
	// readers are by the name of the partition, because offsets can outlive a topic.
	readers map[string]*reader
	// ages contains the age of the oldest unread message after each minute.
	ages    []time.Duration
	sampled time.Time

	members       int
	joined        time.Time
	isRebalancing bool
	// rebalances contains when its members changed or began to rebalance, and crashes when they left soon after joining.
	rebalances []time.Time
	crashes    []time.Time
}

// reader is what a group has done in a partition.
type reader struct {
	// offset was committed at a time, when the log had an end.
	offset    int64
	end       int64
	committed time.Time
	// usualRate is the lowest rate of the producers at which the group has kept up.
	usualRate float64
}

func (t *truth) noteGroup(g *group) {
	f := t.facts
	past := cmp.Or(f.groups[g.Name], &groupPast{readers: map[string]*reader{}})
	f.groups[g.Name] = past
	t.noteMembers(g, past)
	if g.Name == workerGroup {
		f.note(g.Members < workers, cluster.ClaimOf(cluster.StatusMembersMissing), g.Name)
		f.note(t.groups[g.Name].rebalanced.Equal(time.Now()), cluster.ClaimOf(cluster.StatusStalled), g.Name)
		return
	}
	f.note(g.Skipped.Equal(time.Now()), cluster.ClaimRetention, g.Name)
	t.noteCapacity(g)
	var age time.Duration
	for p, offset := range t.nextOffsets(g) {
		r := cmp.Or(past.readers[p.String()], &reader{offset: offset, end: p.End, usualRate: p.Topic.Rate})
		past.readers[p.String()] = r
		if offset != r.offset {
			if p.Age(r.offset) >= 4*t.settings.interval {
				past.readBacklog = time.Now()
			}
			t.noteCommit(g, p, r, offset)
		}
		// As documented, a partition is slow if it waits while the member commits a backlog in another. The responses do
		// not show whether the member has turned to it since.
		isWaiting := g.Members > 0 && offset < p.End && r.committed.Before(past.readBacklog)
		f.note(isWaiting && time.Since(past.readBacklog) <= time.Minute, cluster.ClaimOf(cluster.StatusSlow), g.Name)
		t.noteUnread(g, p, r)
		if p.Topic.Name != t.groups[g.Name].retiredFrom {
			age = max(age, p.Age(offset))
		}
	}
	if minute := time.Now().Truncate(time.Minute); minute.Equal(time.Now()) && minute.After(past.sampled) {
		past.sampled = minute
		past.ages = append(past.ages, age)
	}
	t.noteTrend(g, past.ages)
}

func (t *truth) noteMembers(g *group, past *groupPast) {
	if g.Members != past.members {
		past.rebalances = append(past.rebalances, time.Now())
		// Polls cannot show a life more exactly than their interval.
		if g.Members == 0 && time.Since(past.joined) < shortLife+t.settings.interval {
			past.crashes = append(past.crashes, time.Now())
		}
		past.members = g.Members
		past.joined = time.Now()
	}
	if g.IsRebalancing && !past.isRebalancing {
		past.rebalances = append(past.rebalances, time.Now())
	}
	past.isRebalancing = g.IsRebalancing
	f := t.facts
	f.note(g.Members == 0, cluster.ClaimNoMembers, g.Name)
	f.note(g.IsRebalancing, cluster.ClaimOf(cluster.LongRebalance), g.Name)
	f.note(countWithin(past.rebalances, loopPeriod) >= 3, cluster.ClaimOf(cluster.RebalanceLoop), g.Name)
	f.note(countWithin(past.crashes, loopPeriod) > 0, cluster.ClaimOf(cluster.CrashLoop), g.Name)
}

// noteCommit compares what a group has read since its previous commit with what was written.
func (t *truth) noteCommit(g *group, p *partition, r *reader, offset int64) {
	f := t.facts
	read := offset - max(r.offset, min(p.Start, offset))
	written := p.End - r.end
	f.note(offset < r.offset, cluster.ClaimOf(cluster.StatusRewound), g.Name)
	f.note(read > written, cluster.ClaimOf(cluster.StatusCatchingUp), g.Name)
	// After an outage, a commit that covers more than a status window leaves less lag than the window began with.
	f.note(g.Period == 0 && float64(read) > p.Topic.Rate*statusTime.Seconds(), cluster.ClaimOf(cluster.StatusCatchingUp), g.Name)
	f.note(read <= written && offset < p.End, cluster.ClaimOf(cluster.StatusSlow), g.Name)
	r.offset = offset
	r.end = p.End
	r.committed = time.Now()
}

// noteUnread notes why a group has unread messages in a partition.
func (t *truth) noteUnread(g *group, p *partition, r *reader) {
	f := t.facts
	f.note(r.offset > p.End, cluster.ClaimOf(cluster.StatusAhead), g.Name)
	f.note(r.offset < p.Start, cluster.ClaimRetention, g.Name)
	if r.offset >= p.End {
		r.usualRate = min(r.usualRate, p.Topic.Rate)
		// Writes that Kafka rejects do not count.
		if !r.committed.IsZero() && time.Since(r.committed) >= time.Minute {
			r.usualRate = 0
		}
		return
	}
	hasMember := g.Members > 0 && slices.Contains(g.Topics, p.Topic.Name)
	isIdle := time.Since(r.committed) >= time.Minute
	isBlocked := p.OpenFor() > 0 && p.Age(r.offset+markers) <= p.OpenFor()
	isLimited := g.Speed < simulation.Unlimited || g.MemberSpeed > 0 || g.Delay > 0 || g.Period > 0
	f.note(!hasMember, cluster.ClaimUnreadTopic, g.Name)
	f.note(isIdle && !hasMember, cluster.ClaimOf(cluster.StatusStopped), g.Name)
	f.note(isIdle && g.Members > 0, cluster.ClaimOf(cluster.StatusStalled), g.Name)
	// As documented, a group that commits but misses its objective is slow.
	f.note(g.Period+g.Delay > 0 && p.Age(r.offset) > t.settings.maxLag(g.Name), cluster.ClaimOf(cluster.StatusSlow), g.Name)
	f.note(isBlocked, cluster.ClaimOf(cluster.StatusBlocked), g.Name)
	f.note(isLimited, cluster.ClaimOf(cluster.SlowerConsumers), g.Name)
	f.note(p.Topic.Rate > r.usualRate, cluster.ClaimOf(cluster.FasterProducers), g.Name)
	f.note(hasMember && len(t.Subscribed(g)) < 2*g.Members, cluster.ClaimOf(cluster.HotPartitions), g.Name)
}

// noteTrend notes whether the age of a group's oldest unread message is constant.
func (t *truth) noteTrend(g *group, ages []time.Duration) {
	if len(ages) == 0 {
		return
	}
	// An age is only known to two polls, or to a small share of a large one.
	resolution := max(2*t.settings.interval, ages[len(ages)-1]/50)
	period := ages[max(len(ages)-1-int(constantPolls*t.settings.interval/time.Minute), 0):]
	t.facts.note(slices.Max(period)-slices.Min(period) <= 2*resolution, cluster.ClaimLagConstant, g.Name)
}
