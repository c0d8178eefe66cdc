package status

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// minPointsToKeepUp is the minimum number of observations to decide that a group keeps up.
const minPointsToKeepUp = 3

// observation is all that determines the status of a group in one partition. Times count from [window.Clock.Started].
type observation struct {
	window.Window
	// mayBeInvisible is true if the lag may consist of records that consumers skip, such as transaction markers.
	mayBeInvisible bool
	// missesObjective is true if the oldest unread message is older than the objective of the group.
	missesObjective bool
	// withoutCommit is for how long messages have waited without a commit. It may be longer than the window.
	withoutCommit time.Duration
	// age is the lower bound for the age of the oldest unread message.
	age time.Duration
	// hasCheckpoint is true if the last commit came after a long pause.
	hasCheckpoint bool
}

// matchRule returns the first rule that matches. It has the status of the group for the partition.
func (w *observation) matchRule() *rule {
	switch {
	case len(w.Points) == 0:
		return &ruleUnreadable
	case w.Last().Committed > w.Last().End:
		return &ruleAhead
	case w.Last().Lag() == 0:
		return &ruleNoLag
	case !w.HasCommitted():
		return w.matchRuleWithoutCommits()
	}
	r := w.matchRuleWithCommits()
	// With an objective that is shorter than the window, a group may be lagging although it has lately kept up.
	if r == &ruleKeepsUp && w.missesObjective {
		r = w.matchRuleBehindObjective()
	}
	// The window still has the last commits of a group that has stopped.
	if r.status.IsReading() && w.hasStopped(r) {
		return w.matchStuckRule()
	}
	return r
}

// matchRuleBehindObjective handles a group that has read all that existed at the start of the window, but misses its
// objective.
func (w *observation) matchRuleBehindObjective() *rule {
	switch {
	case w.LagDecreases() && w.GainsBetweenCommits():
		return w.matchDecreasingRule()
	case w.lagOnlyGrew():
		return &ruleSlow
	default:
		return &ruleBehind
	}
}

// hasStopped reports whether a group has stopped committing, although it matches a rule for groups that are reading.
func (w *observation) hasStopped(r *rule) bool {
	switch {
	case !w.isCommitOverdue():
		return false
	case w.withoutCommit > w.age/2:
		// The pause explains more of the lag than the speed of the group does.
		return true
	case r.status == cluster.StatusCatchingUp:
		// A member that is working through a backlog reads its partitions in turns.
		return false
	case w.hasCheckpoint && w.Members != 0:
		// The member may be working through another long batch.
		return false
	default:
		// A group that was already far behind gets half a window.
		return w.IsFull() && w.Points[window.Slots/2].Committed == w.Last().Committed
	}
}

// matchRuleWithoutCommits handles a group that has lag and commits nothing new.
func (w *observation) matchRuleWithoutCommits() *rule {
	switch {
	case w.mayBeInvisible:
		return &ruleInvisible
	case w.CaughtUp() && !w.missesObjective:
		return &ruleCaughtUp
	case !w.CaughtUp() && !w.IsFull():
		return &ruleTooFewPoints
	default:
		return w.matchStuckRule()
	}
}

// matchStuckRule returns why a group does not commit.
func (w *observation) matchStuckRule() *rule {
	switch {
	case w.blockedByTransaction():
		return &ruleBlocked
	case w.Members == cluster.UnknownMembers:
		return &ruleUnknownMembers
	case w.Members == 0:
		return &ruleStopped
	default:
		return &ruleStalled
	}
}

// matchRuleWithCommits handles a group that has lag and commits.
func (w *observation) matchRuleWithCommits() *rule {
	keepsUp := w.Last().Committed >= w.Points[0].End
	switch {
	case w.Rewound():
		return &ruleRewound
	case w.CaughtUp(), !w.IsFull() && keepsUp && len(w.Points) >= minPointsToKeepUp:
		return &ruleKeepsUp
	case !w.IsFull():
		return &ruleTooFewPoints
	case !keepsUp && !w.LagDecreases():
		return &ruleSlow
	case !keepsUp:
		return w.matchDecreasingRule()
	default:
		return &ruleKeepsUp
	}
}

// matchDecreasingRule returns why the lag is decreasing. A group that retention keeps overtaking commits offsets that
// it has never read.
func (w *observation) matchDecreasingRule() *rule {
	var skipped, read, written int64
	points := w.Trend()
	for i, p := range points[1:] {
		before := points[i]
		if p.Committed > before.Committed {
			from := min(max(before.Committed, p.Start), p.Committed)
			skipped += from - before.Committed
			read += p.Committed - from
			written += p.End - before.End
		}
	}
	if skipped > 0 && read <= written && !w.IsShared {
		return &ruleOvertaken
	}
	return &ruleCatchingUp
}

// hasMovedBack reports whether any commit was lower than the one before it, even if the group has made up for that.
func (w *observation) hasMovedBack() bool {
	return !slices.IsSortedFunc(w.Points, func(a, b window.Point) int { return cmp.Compare(a.Committed, b.Committed) })
}

func (w *observation) hasReachedEnd() bool {
	return len(w.Points) > 0 && w.Last().Committed == w.Last().End && w.Last().Start < w.Last().End
}

func (w *observation) lagOnlyGrew() bool {
	neverFell := slices.IsSortedFunc(w.Points, func(a, b window.Point) int { return cmp.Compare(a.Lag(), b.Lag()) })
	return neverFell && w.Last().Lag() > w.Points[0].Lag()
}

// startTrendAfter lets the trend begin with the first commit after a time, once two more commits have followed.
func (w *observation) startTrendAfter(at time.Duration) {
	count := 0
	for i := len(w.Points) - 1; i > 0 && w.Points[i].At > at; i-- {
		if w.Points[i].Committed == w.Points[i-1].Committed {
			continue
		}
		count++
		if count >= 3 {
			w.TrendStart = i
		}
	}
}

// blockedByTransaction reports whether the group has committed everything before the last
// stable offset, except for transaction markers.
func (w *observation) blockedByTransaction() bool {
	return w.HasOpenTransaction() && w.LastStable.Int()-w.Last().Committed <= window.MaxMarkers
}

// isCommitOverdue reports whether messages have waited without a commit for more polls than earlier in the window.
func (w *observation) isCommitOverdue() bool {
	var pause, longestPause int
	for i, p := range w.Points[1:] {
		before := w.Points[i]
		switch {
		case p.Committed != before.Committed:
			longestPause = max(longestPause, pause)
			pause = 0
		case before.Lag() > 0:
			pause++
		}
	}
	return pause > longestPause
}

// sinceCommit returns for how long the committed offset is known to have been the same.
func (w *observation) sinceCommit(now time.Duration) time.Duration {
	i := len(w.Points) - 1
	for i > 0 && w.Points[i-1].Committed == w.Last().Committed {
		i--
	}
	return max(now-w.Points[i].At, w.withoutCommit)
}

// rule assigns a status. The reason is a function because it is needed only for the worst rule of a group.
type rule struct {
	status       cluster.GroupStatus
	commitStatus cluster.CommitStatus
	// rank orders the rules like GroupStatuses, and 0 is the worst. It leaves room for a rule between two statuses.
	rank   int
	reason func(f figures) string
	// steadyReason is the reason without figures that change with every poll. It is nil if the reason has none.
	steadyReason func(f figures, now time.Time) string
}

func newRule(status cluster.GroupStatus, reason func(f figures) string) rule {
	return rule{status: status, commitStatus: cluster.CommitStatusOf(status), rank: 2 * slices.Index(cluster.GroupStatuses, status), reason: reason}
}

// outranking returns a rule that describes a group in preference to the other rules of its status.
func outranking(r rule) rule {
	r.rank--
	return r
}

// steadily returns the rule with a constant steadyReason.
func (r rule) steadily(text string) rule {
	r.steadyReason = func(figures, time.Time) string { return text }
	return r
}

// newStuckRule returns a rule whose reason has a placeholder for how long the group has not committed.
func newStuckRule(status cluster.GroupStatus, format string) rule {
	r := newRule(status, func(f figures) string {
		return fmt.Sprintf(format, "for "+humanize.Duration(f.withoutCommit))
	})
	r.steadyReason = func(f figures, now time.Time) string {
		return fmt.Sprintf(format, "since "+humanize.InUTC(now.Add(-f.withoutCommit)))
	}
	return r
}

const whyAhead = "beyond the end of the log: messages were lost, the topic was recreated, or the offset was copied from another cluster"

func fixedReason(text string) func(figures) string {
	return func(figures) string { return text }
}

var (
	ruleUnreadable  = newRule(cluster.StatusUnknown, fixedReason("the committed offset or the log offsets could not be read"))
	ruleUncommitted = newRule(
		cluster.StatusUnknown,
		fixedReason("the partition contains messages and is assigned to a member, but the group has not committed an offset, so its lag is unknown"),
	)
	ruleNeverCommitted = newRule(cluster.StatusStalled, fixedReason("messages have arrived, but the group has never committed an offset for it"))
	ruleAhead          = newRule(cluster.StatusAhead, describeAhead).steadily("the committed offset is " + whyAhead)
	ruleNoLag          = newRule(cluster.StatusOK, fixedReason("no lag"))

	ruleInvisible = newRule(cluster.StatusUnknown, describeInvisible)
	ruleCaughtUp  = newRule(cluster.StatusOK, func(f figures) string {
		return "the lag was 0 within the last " + humanize.Duration(f.observed)
	})
	ruleTooFewPoints = newRule(cluster.StatusUnknown, func(f figures) string {
		return fmt.Sprintf("lag of %s, observed for only %s", messages(f.lag), humanize.Duration(f.observed))
	}).steadily("evenkeel has not observed it for long enough")
	ruleBlocked        = newRule(cluster.StatusBlocked, describeBlocked).steadily("an open transaction is blocking the messages")
	ruleUnknownMembers = newStuckRule(cluster.StatusUnknown, "no new commits %s, and the group members are unknown")
	ruleStopped        = newStuckRule(cluster.StatusStopped, "no member is consuming it, and there have been no new commits %s")
	ruleStalled        = newStuckRule(cluster.StatusStalled, "no new commits %s")
	// A partition that is waiting for its turn may also be stuck, so the reason of a slow group names it.
	ruleAwaitsTurn = outranking(newRule(cluster.StatusSlow,
		fixedReason("no new commits, although its consumer is committing in other partitions, so it is either stuck or waiting for its turn")))

	ruleAwaitsRetry    = newRule(cluster.StatusOK, fixedReason("the unread messages are waiting for their retry delay"))
	ruleBetweenCommits = newRule(cluster.StatusOK, fixedReason("the group commits infrequently, and its next commit is not overdue"))
	ruleAwaitsCommit   = newRule(cluster.StatusUnknown, fixedReason("the group commits infrequently, so its speed is not known yet"))

	ruleRewound    = newRule(cluster.StatusRewound, describeRewound).steadily("the committed offset moved back")
	ruleKeepsUp    = newRule(cluster.StatusOK, fixedReason("the group is keeping up with the producers"))
	ruleSlow       = newRule(cluster.StatusSlow, describeLags).steadily("the lag is not decreasing")
	ruleBehind     = newRule(cluster.StatusSlow, fixedReason("the last commits came later than the objective allows"))
	ruleOvertaken  = newRule(cluster.StatusSlow, fixedReason("retention is deleting messages before the group reaches them"))
	ruleCatchingUp = newRule(cluster.StatusCatchingUp, describeLags).steadily("the lag is decreasing")
)
