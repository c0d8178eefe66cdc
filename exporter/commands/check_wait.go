package commands

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

const (
	// maxSteadyTime is how long a group must keep up with the same members. It exceeds the default session timeout of 45 s,
	// for which Kafka keeps listing a consumer that has crashed.
	maxSteadyTime = time.Minute
	// maxCommitDelay is how long a message may wait in a partition that was idle. It is the commit interval of Kafka Streams.
	maxCommitDelay = 30 * time.Second
	// lagTolerance is the share of the new messages by which the lag may grow. It allows for commits every five seconds.
	lagTolerance = 0.1
)

// deployment decides whether groups have passed check --wait. It only uses polls that began after the command.
type deployment struct {
	began      time.Time
	steadyTime time.Duration
	// areNamed is true if the user has named the groups, so that none of them is optional.
	areNamed bool
	groups   map[clusterGroup]*groupTrial
}

type clusterGroup struct{ cluster, group string }

func newDeployment(wait time.Duration, areNamed bool) *deployment {
	return &deployment{began: time.Now(), steadyTime: min(maxSteadyTime, wait/2), areNamed: areNamed, groups: map[clusterGroup]*groupTrial{}}
}

// judge adds to an answer which groups have not passed, and makes that part of the verdict.
func (d *deployment) judge(a *SelectionAnswer) {
	for i := range a.Groups {
		g := &a.Groups[i]
		// The verdict is already unknown if a group that counts could not be read.
		if g.Progress == nil {
			continue
		}
		key := clusterGroup{a.Cluster, g.Group}
		if d.groups[key] == nil {
			d.groups[key] = &groupTrial{steadyTime: d.steadyTime, last: groupPoll{at: d.began}, firstEnds: map[string]int64{}}
		}
		t := d.groups[key]
		if a.polled.After(t.last.at) {
			t.observe(groupPoll{a.polled, g.Progress, g.Members != nil && *g.Members > 0})
		}
		if d.isRequired(g.Progress) {
			g.WaitingFor = t.obstacle()
		}
	}
	// A failure says more than a warning. If the verdict is unknown, evenkeel's view may be what has failed.
	if a.Verdict != cluster.Unknown && slices.ContainsFunc(a.Groups, func(g selectedGroup) bool { return g.WaitingFor != "" }) {
		a.Verdict = cluster.Critical
	}
}

func (d *deployment) isRequired(p *groupProgress) bool { return d.areNamed || !p.IsOptional }

// checkHasGroups returns an error if there is no group to wait for, because a pass would then prove nothing.
func (d *deployment) checkHasGroups(answers []*SelectionAnswer) error {
	for _, a := range answers {
		for _, g := range a.Groups {
			if g.Progress == nil && a.Verdict != cluster.Healthy {
				return nil
			}
			if g.Progress != nil && d.isRequired(g.Progress) {
				return nil
			}
		}
	}
	return fmt.Errorf("%w: the owner has none that should be running; name a quiet or scheduled group with --group", api.ErrGroupNotFound)
}

// groupPoll is a group in one poll.
type groupPoll struct {
	at time.Time
	*groupProgress
	hasMembers bool
}

// groupTrial follows one group through the polls.
type groupTrial struct {
	steadyTime time.Duration
	last       groupPoll
	// firstEnds has the end of each partition when it was first seen. Without a commit, only later messages count as waiting.
	firstEnds map[string]int64
	// samples are the polls in which the current members had just committed, or had nothing to read. The lag in other polls
	// only shows how long ago the last commit was. All but the first are within steadyTime of the last.
	samples []groupPoll
	// commitGap is the time between the last two samples.
	commitGap time.Duration
}

func (t *groupTrial) observe(now groupPoll) {
	t.countUncommitted(now)
	before := t.last
	t.last = now
	if before.groupProgress != nil && !hasSameMembers(before, now) {
		t.samples = nil
	}
	isIdle := now.hasMembers && now.waiting() == 0
	if !isIdle && !hasCommitted(before, now) {
		return
	}
	if len(t.samples) > 0 {
		t.commitGap = now.at.Sub(t.samples[len(t.samples)-1].at)
	}
	t.samples = append(t.samples, now)
	for len(t.samples) > 1 && now.at.Sub(t.samples[1].at) >= t.steadyTime {
		t.samples = t.samples[1:]
	}
}

// countUncommitted sets the waiting messages of the partitions without a committed offset.
func (t *groupTrial) countUncommitted(now groupPoll) {
	for name, p := range now.Partitions {
		if p.Committed >= 0 || p.End < 0 {
			continue
		}
		if _, isKnown := t.firstEnds[name]; !isKnown {
			t.firstEnds[name] = p.End
		}
		p.Waiting = max(p.End-t.firstEnds[name], 0)
		now.Partitions[name] = p
	}
}

func hasSameMembers(a, b groupPoll) bool {
	return a.hasMembers == b.hasMembers && slices.Equal(a.Members, b.Members)
}

func hasCommitted(before, now groupPoll) bool {
	if before.groupProgress == nil {
		return false
	}
	for name, p := range now.Partitions {
		if old, isKnown := before.Partitions[name]; isKnown && p.Committed > old.Committed {
			return true
		}
	}
	return false
}

func (p *groupProgress) waiting() (sum int64) {
	for _, partition := range p.Partitions {
		sum += max(partition.Waiting, 0)
	}
	return sum
}

// obstacle returns why the group has not passed, or "" if it has.
func (t *groupTrial) obstacle() string {
	now := t.last
	switch {
	case now.groupProgress == nil:
		return "no poll has begun since the command started"
	case now.IsRebalancing:
		return "it is rebalancing"
	case now.IsUnassigned:
		return "no partition is assigned to its members"
	case now.IsUnmonitored:
		return "evenkeel monitors none of its topics; check topics.include, topics.exclude and the ACLs"
	case !now.hasMembers && now.KeepsRebalancing:
		return "its members leave soon after they join"
	case !now.hasMembers && len(t.samples) < 2:
		return "it has no members, and has not been seen to commit twice"
	case len(t.samples) == 0:
		return "messages are waiting, and its members have not committed"
	}
	first := t.samples[0]
	last := t.samples[len(t.samples)-1]
	switch {
	case now.at.Sub(last.at) > t.commitGap+retryPause:
		return "it has stopped committing"
	case now.IsLate:
		return "it is missing its lag objective"
	case last.at.Sub(first.at) < t.steadyTime:
		return "it has not been consuming with the same members for " + humanize.Duration(t.steadyTime)
	default:
		return compareSamples(first, t.waitingSample(), last)
	}
}

// waitingSample returns the latest sample whose messages should have been committed by the last one.
func (t *groupTrial) waitingSample() groupPoll {
	last := t.samples[len(t.samples)-1]
	for _, sample := range slices.Backward(t.samples) {
		if last.at.Sub(sample.at) >= maxCommitDelay {
			return sample
		}
	}
	return t.samples[0]
}

// compareSamples returns why a group has not kept up between the first and the last sample, or "" if it has.
func compareSamples(first, waiting, last groupPoll) string {
	var written int64
	for _, name := range slices.Sorted(maps.Keys(last.Partitions)) {
		now := last.Partitions[name]
		before, isKnown := first.Partitions[name]
		switch {
		case now.Waiting < 0:
			return "its lag in " + name + " is unknown"
		case !isKnown:
			continue
		case waiting.Partitions[name].Waiting > 0 && now.Waiting > 0 && now.Committed <= before.Committed:
			return "messages are waiting in " + name + ", and it is not committing them"
		case !last.IsOnTime && now.Waiting > now.End-before.End:
			return "it is catching up on messages of unknown age in " + name
		}
		written += now.End - before.End
	}
	if float64(last.waiting()-first.waiting()) > lagTolerance*float64(written) {
		return "its lag is growing"
	}
	return ""
}
