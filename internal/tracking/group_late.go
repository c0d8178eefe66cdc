package tracking

import (
	"cmp"
	"regexp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// lateRatio is how much longer than usual the oldest message must wait.
const lateRatio = 1.25

// judge decides whether the group is late.
func (e *groupEvaluator) judge(g *cluster.Group) {
	m := e.memory
	e.observeMembers(m)
	if g.Verdict.Status != cluster.StatusUnknown || g.ExpectedLoss != nil {
		m.ExpectedLoss = g.ExpectedLoss
	}
	if g.HasNothingToRead {
		m.forgetWaiting()
	}
	age := e.waited(m, g.MaxLag)
	if age.Known() && !g.OffsetsUnknown && g.MaxLag > 0 {
		isRead := m.observe(e.now, age.Duration(), g.MaxLag)
		e.updateLate(g, age.Duration(), isRead) // while the lag is unknown, that does not change
		g.Waited = age
		g.UsualWait = m.usual(e.now, age.Duration())
	}
	m.rememberCause(g, e.now)
	g.SavedGroup = m.SavedGroup
	g.Abandoned = !e.isExpected()
	e.findNextLoss(g)
}

// forgetWaiting forgets the messages that waited. The group has not read them, so that their wait does not become usual.
func (m *GroupMemory) forgetWaiting() {
	m.Oldest = time.Time{}
	m.Behind = nil
	m.LateSince = time.Time{}
	m.Overdue = time.Time{}
	m.ExpectedLoss = nil
}

// findNextLoss sets when the group will lose messages first, if it has less time left than it is behind.
func (e *groupEvaluator) findNextLoss(g *cluster.Group) {
	m := e.memory
	var topic string
	var at time.Time
	if !m.LateSince.IsZero() && e.members == 0 {
		at = m.expires(e.found.OffsetsRetention)
	}
	for t, expected := range g.ExpectedLoss {
		if at.IsZero() || expected.Before(at) || expected.Equal(at) && t < topic {
			topic = t
			at = expected
		}
	}
	if !at.IsZero() && !m.Oldest.IsZero() && at.Sub(e.now) < e.now.Sub(m.Oldest) {
		g.NextLoss = at
		g.NextLossTopic = topic
	}
}

// rememberCause remembers why the group is late, because a verdict needs several polls.
func (m *GroupMemory) rememberCause(g *cluster.Group, now time.Time) {
	switch {
	case m.LateSince.IsZero(), g.Members == 0:
		m.LastCause = cluster.GroupVerdict{}
	case g.Verdict.Status != cluster.StatusUnknown:
		m.LastCause = g.Verdict
		m.LastCauseAt = now
	}
}

func (e *groupEvaluator) observeMembers(m *GroupMemory) {
	m.Seen = e.now
	if m.Known.IsZero() {
		m.Known = e.now
	}
	if e.members > 0 {
		m.MembersSeen = e.now
	}
	if e.history.changed {
		m.CommitsChanged = e.now
	}
	m.Expected = m.Expected || e.members > 0 || e.history.changed
}

// waited returns the age of the oldest message that is known to wait. It is unknown if another one may have missed
// the objective.
func (e *groupEvaluator) waited(m *GroupMemory, objective time.Duration) cluster.Age {
	if e.waits {
		return e.waitedAtLeast(m, objective)
	}
	if e.isPartial && e.oldest.Duration() <= objective {
		return cluster.UnknownAge
	}
	return e.oldest
}

// waitedAtLeast returns for how long evenkeel has seen a message wait that has no write time. The message is older
// than that, so a short time is no evidence that a late group has caught up.
func (e *groupEvaluator) waitedAtLeast(m *GroupMemory, objective time.Duration) cluster.Age {
	if m.Oldest.IsZero() || e.isReading {
		m.Oldest = e.now
	}
	// An age of 0 would mean that nothing waits.
	age := max(e.now.Sub(m.Oldest), e.oldest.Duration(), e.seenWaiting, time.Nanosecond)
	if age <= objective && !m.LateSince.IsZero() {
		return cluster.UnknownAge
	}
	return cluster.AgeOf(age)
}

// limit returns how long the oldest message may wait before the group is late.
func (m *GroupMemory) limit(now time.Time, age time.Duration, g *cluster.Group) time.Duration {
	if g.Critical {
		return g.MaxLag
	}
	return max(g.MaxLag, time.Duration(lateRatio*float64(m.usual(now, age))))
}

// updateLate starts or ends that the group is late. It stays late until it reads again without losing messages.
func (e *groupEvaluator) updateLate(g *cluster.Group, age time.Duration, isRead bool) {
	m := e.memory
	isLate := age > m.limit(e.now, age, g) || !m.LateSince.IsZero() && m.LostAt.After(m.LateSince)
	switch {
	case age <= g.MaxLag, isRead && !isLate, !e.isExpected():
		m.LateSince = time.Time{}
		m.Overdue = time.Time{}
	case !isLate || g.Verdict.Status == cluster.StatusCatchingUp:
		m.Overdue = time.Time{}
	case m.LateSince.IsZero():
		m.Overdue = cmp.Or(m.Overdue, e.now)
		// The status shows whether the group catches up. It needs a window of polls, which each restart begins again.
		if g.Verdict.Status != cluster.StatusUnknown || e.now.Sub(m.Overdue) >= windowSlots*e.interval {
			m.LateSince = e.now
		}
	}
}

// isExpected reports whether the group is expected to consume. The standby cluster of MirrorMaker has the
// offsets of groups that consume elsewhere.
func (e *groupEvaluator) isExpected() bool {
	m := e.memory
	isLeftBehind := e.history.isGenerated && e.members == 0 && m.lastActive().Sub(m.Known) < 24*time.Hour
	return m.isExpected() && !isLeftBehind && (!e.isStandby || !m.MembersSeen.IsZero())
}

// generatedName matches names with a number of at least five digits, a hexadecimal hash, a UUID or the hash of a
// Kubernetes pod. Nobody uses such a group again, unless it has been used for long.
var generatedName = regexp.MustCompile(`[0-9]{5}|(?i:[0-9a-f]{8})|-[bcdfghjklmnpqrstvwxz2456789]{8,10}-[bcdfghjklmnpqrstvwxz2456789]{5}$`)
