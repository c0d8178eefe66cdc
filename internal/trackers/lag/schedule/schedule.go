// Package schedule learns when a group is usually behind. It excuses a group that is behind at its usual time, or that is
// catching up on a backlog.
package schedule

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// Input is what it takes to follow the schedule of a group that has its verdict.
type Input struct {
	*commits.Group
	Age age.Age
	// IsLagging is the decision of the previous poll.
	IsLagging bool
	// IsDisturbed is true if the group has just lost messages, or is stuck in rebalances.
	IsDisturbed bool
	// HasCheckpoints is true if the status follows from commits that are CommitInterval apart.
	HasCheckpoints bool
	CommitInterval time.Duration
	WhyUnused      string
}

// Excuse keeps a group that is behind from becoming lagging, unless it is the zero value.
type Excuse struct {
	Reason string
	// EndsLag is true if there is new evidence, which also applies to a group that is already lagging.
	EndsLag bool
}

// Schedule contains the periods in which a group was behind. They excuse a group that is behind again at its usual time,
// or that is catching up on a backlog.
type Schedule struct {
	// Oldest is the best guess for when the oldest unread message was written, plus its retry delay. It is zero if there is none.
	Oldest time.Time     `json:"oldest,omitzero"`
	Wait   CurrentPeriod `json:"wait,omitzero"`
	Waits  Periods       `json:"waits,omitempty"`
	// Overdue is since when the group has been behind without being seen to catch up.
	Overdue time.Time `json:"overdue,omitzero"`
	// ReplaySince is when the offsets of a group that was not lagging moved back. It is zero once the group has caught
	// up. KeepsReplaying is true if they moved back again before that, which may go on forever.
	ReplaySince    time.Time `json:"replay_since,omitzero"`
	KeepsReplaying bool      `json:"keeps_replaying,omitempty"`
}

// Wait gives the period that is embedded in CurrentPeriod the field name that was released.
type Wait = Period

// CurrentPeriod is the period of a group that is behind.
type CurrentPeriod struct {
	Wait
	// Usual is the length that its schedule predicts, or 0 if there is none.
	Usual time.Duration `json:"usual,omitempty"`
	// Backlog is the age of the oldest message when the period was noticed. It is far above the objective if the group
	// is new, or its offsets were reset.
	Backlog time.Duration `json:"backlog"`
	// Observed is the last time that the age was precise.
	Observed time.Time `json:"observed"`
	// IsIrregular is true if the offsets were reset, messages were lost, or rebalances or a transaction held the group up.
	// IsVague is true if only a lower bound of the age has been known so far. Such a period teaches no schedule.
	IsIrregular bool `json:"irregular,omitempty"`
	IsVague     bool `json:"vague,omitempty"`
}

// Observe updates the periods, and returns what excuses the group.
func (s *Schedule) Observe(g *Input) (e Excuse) {
	if !age.HasObjective(g.Group) {
		s.ForgetWaiting()
		return Excuse{}
	}
	// Somebody has raised the objective.
	if !s.Wait.Start.IsZero() && g.Now.Sub(s.Wait.Start) <= g.MaxLag {
		s.Wait = CurrentPeriod{}
		s.Overdue = time.Time{}
		e.EndsLag = true
	}
	s.observeRewind(g)
	s.observeOldest(g)
	isBlocked := g.Age.IsBehind(g.Group) && g.Verdict.Status == cluster.StatusBlocked
	if g.IsDisturbed || g.Verdict.Status == cluster.StatusRewound || isBlocked {
		s.Wait.IsIrregular = !s.Wait.Start.IsZero()
	}
	switch {
	case g.Age.IsOnTime(g.Group):
		s.forgetHovering(g)
		s.endPeriod()
		*s = Schedule{Oldest: s.Oldest, Waits: s.Waits}
	case g.Age.IsBehind(g.Group):
		isNew := s.updatePeriod(g)
		e = s.findExcuse(g, isNew)
	}
	s.describe(g)
	return e
}

// observeRewind starts a replay if offsets have moved back. The partitions may move in different polls.
func (s *Schedule) observeRewind(g *Input) {
	switch {
	case !g.HasRewound, s.KeepsReplaying, g.Now.Sub(s.ReplaySince) < g.WindowLength():
	case !s.ReplaySince.IsZero():
		s.ReplaySince = time.Time{}
		s.KeepsReplaying = true
	case !g.IsLagging:
		s.ForgetWaiting()
		s.ReplaySince = g.Now
		s.Overdue = g.Now
	}
}

// observeOldest moves the time at which the oldest unread message was written into the bounds of its age.
func (s *Schedule) observeOldest(g *Input) {
	waited := g.Age.Least
	if !s.Oldest.IsZero() {
		waited = max(waited, min(g.Now.Sub(s.Oldest), g.Age.Most))
	}
	s.Oldest = time.Time{}
	if waited > 0 {
		s.Oldest = g.Now.Add(-waited)
	}
}

// updatePeriod updates the period of a group that is behind, and reports whether a new one has begun.
func (s *Schedule) updatePeriod(g *Input) (isNew bool) {
	isNew = s.isAnotherPeriod(g)
	if isNew {
		// A vague period is replaced once the age is precise, but a reset or a loss in it still counts.
		isIrregular := s.Wait.IsIrregular
		s.endPeriod()
		s.Wait = CurrentPeriod{Start: s.Oldest, Usual: s.Waits.usual(s.Oldest), Backlog: g.Age.Least, IsVague: !g.Age.IsPrecise()}
		s.Wait.IsIrregular = isIrregular
	}
	if g.Age.IsPrecise() {
		s.Wait.Length = max(s.Wait.Length, g.Age.Least)
		s.Wait.Observed = g.Now
	}
	// In a large cluster, it can take some polls until the ages in all partitions are known.
	if g.Now.Sub(s.ReplaySince) < 2*g.WindowLength() {
		s.Wait.Backlog = max(s.Wait.Length, g.Age.Least)
		s.Wait.IsIrregular = true
	}
	return isNew
}

// isAnotherPeriod reports whether the oldest message belongs to another period than the current one.
func (s *Schedule) isAnotherPeriod(g *Input) bool {
	p := s.Wait
	switch {
	case p.Start.IsZero():
		return true
	case !g.Age.IsPrecise(), p.IsIrregular && !p.IsVague:
		// In these cases, a lower age is no evidence that the group has read anything.
		return false
	case p.IsVague:
		return true
	case g.Now.Sub(p.Observed) > g.WindowLength() && s.Oldest.After(p.Observed):
		// The group has read all that waited while evenkeel could not see it.
		return true
	default:
		// A job that reads only up to midnight is never on time. Its run is over when it stops after most of its work.
		return g.Age.Least < p.Length/2 && g.Verdict.Status.IsStuck()
	}
}

// findExcuse returns what excuses a group that is behind.
func (s *Schedule) findExcuse(g *Input, isNewPeriod bool) Excuse {
	const backlog = "it started with a backlog or its offsets were reset, and it alerts unless it keeps catching up"
	switch {
	case g.Abandoned:
		s.Wait.Backlog = g.Age.Least
		s.Overdue = time.Time{}
		return Excuse{Reason: g.WhyUnused, EndsLag: true}
	case g.Strict, g.Critical:
		return Excuse{}
	case s.isOnSchedule(g):
		s.Overdue = time.Time{}
		reason := "it is following its usual schedule, and counts as lagging after " + humanize.Duration(LongestUsual(s.Wait.Usual))
		return Excuse{Reason: reason, EndsLag: isNewPeriod}
	case !s.isCatchingUpOnBacklog(g):
		return Excuse{}
	case g.IsLagging && !s.ReplaySince.IsZero() && g.Verdict.Status == cluster.StatusCatchingUp:
		// The consumers may be started a while after the reset. That excuses the group once.
		s.ReplaySince = time.Time{}
		return Excuse{Reason: backlog, EndsLag: true}
	default:
		return Excuse{Reason: backlog}
	}
}

// isOnSchedule reports whether the current period is not much longer than usual.
func (s *Schedule) isOnSchedule(g *Input) bool {
	limit := LongestUsual(s.Wait.Usual)
	// A group that reads all the time may stay just below the limit, and never catch up.
	isEndless := g.Now.Sub(s.Wait.Start) > max(2*limit, day)
	return g.Age.Least <= limit && !isEndless
}

// isCatchingUpOnBacklog reports whether the group is catching up, and its time lag has not grown much.
func (s *Schedule) isCatchingUpOnBacklog(g *Input) bool {
	// An imprecise lower bound counts up from when evenkeel first saw the messages, however fast the group is.
	isAging := g.Age.IsPrecise() && g.Age.Least > LongestUsual(s.Wait.Backlog)
	// Between checkpoints the status is minutes old, so it is no excuse for a group that has just fallen behind.
	hasJustFallenBehind := g.HasCheckpoints && s.Wait.Backlog <= LongestUsual(g.MaxLag)
	if s.KeepsReplaying || isAging || hasJustFallenBehind {
		return false
	}
	if g.Verdict.Status == cluster.StatusCatchingUp {
		s.Overdue = time.Time{}
		return true
	}
	s.Overdue = cmp.Or(s.Overdue, g.Now)
	// A replay has until its first commits to show that it is catching up.
	grace := g.WindowLength()
	if g.AllMembers > 0 || g.Activity.MembersSeen.IsZero() {
		grace += min(2*g.CommitInterval, g.MaxLag)
	}
	// The status needs a window of polls, which each restart of evenkeel begins again. Both periods run at the same time.
	awaitsStatus := g.Verdict.Status == cluster.StatusUnknown && g.Now.Sub(s.Overdue) < g.WindowLength()
	return awaitsStatus || g.Now.Sub(s.ReplaySince) < grace
}

// forgetHovering drops the periods just before the current one, if the lag has stayed close to the objective. Such a lag
// crosses the objective with every commit, which must not look like the runs of a job.
func (s *Schedule) forgetHovering(g *Input) {
	if s.Wait.Start.IsZero() || g.Age.Most < g.MaxLag-slack(g.MaxLag) {
		return
	}
	s.Waits = slices.DeleteFunc(slices.Clone(s.Waits), func(p Period) bool {
		return p.Length <= LongestUsual(g.MaxLag) && s.Wait.Start.Sub(p.Start) <= 2*p.Length
	})
}

// endPeriod learns from the current period, if there is one.
func (s *Schedule) endPeriod() {
	p := s.Wait
	s.Wait = CurrentPeriod{}
	if p.Start.IsZero() || p.IsIrregular || p.IsVague {
		return
	}
	// Only a period that was reported can lengthen the schedule, so lag cannot creep up unnoticed.
	if p.Length <= LongestUsual(p.Usual) {
		p.Length = min(p.Usual, LongestUsual(p.Length))
	}
	s.Waits = s.Waits.with(p.Wait)
}

// ForgetWaiting forgets the messages that waited. The group has not read them, so their period teaches no schedule.
func (s *Schedule) ForgetWaiting() { *s = Schedule{Waits: s.Waits} }

// describe sets how long the messages of a group that is behind usually wait, and have waited before.
func (s *Schedule) describe(g *Input) {
	switch {
	case g.Strict, g.Critical:
	case !s.Wait.Start.IsZero():
		g.UsualWait = s.Wait.Usual
		g.EarlierWait = s.Waits.longest(s.Wait.Start)
	case g.Verdict.Status.IsStuck() && !s.Oldest.IsZero():
		g.UsualWait = s.Waits.usual(s.Oldest)
	}
}
