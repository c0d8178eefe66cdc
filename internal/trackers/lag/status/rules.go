package status

import (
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
	switch {
	case r == &ruleSlow && w.Members == 0 && w.Points[len(w.Points)/2].Committed == w.Last().Committed:
		// The first half of the window still has the last commits of a group that has stopped.
		return &ruleStopped
	case r != &ruleKeepsUp || !w.missesObjective:
		return r
	case w.isRecovering():
		return w.matchDecreasingRule()
	case w.IsPausing():
		return w.matchStuckRule()
	default:
		return &ruleBehind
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
	case w.lagOnlyGrew(), !keepsUp && !w.LagDecreases():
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

func (w *observation) duration(now time.Duration) time.Duration {
	return (now - w.Points[0].At).Round(time.Second)
}

// hasMovedBack reports whether any commit was lower than the one before it, even if the group has made up for that.
func (w *observation) hasMovedBack() bool {
	for i := 1; i < len(w.Points); i++ {
		if w.Points[i].Committed < w.Points[i-1].Committed {
			return true
		}
	}
	return false
}

func (w *observation) hasReachedEnd() bool {
	return len(w.Points) > 0 && w.Last().Committed == w.Last().End && w.Last().Start < w.Last().End
}

func (w *observation) lagOnlyGrew() bool {
	for i := 1; i < len(w.Points); i++ {
		if w.Points[i].Lag() < w.Points[i-1].Lag() {
			return false
		}
	}
	return w.Last().Lag() > w.Points[0].Lag()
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

// describeLags returns the last and the first lag of a group that has committed in the window. Its members may have left
// since, so no reason says that it is committing.
func describeLags(w observation, _ time.Duration) string {
	when := "now"
	if w.Checkpoints != nil {
		when = "after the last commit"
	}
	points := w.Trend()
	first := points[0]
	last := points[len(points)-1]
	return fmt.Sprintf("the lag is %s %s, and was %s about %s earlier",
		messages(last.Lag()), when, humanize.Count(first.Lag()), humanize.Duration(last.At-first.At))
}

// blockedByTransaction reports whether the group has committed everything before the last
// stable offset, except for transaction markers.
func (w *observation) blockedByTransaction() bool {
	return w.HasOpenTransaction() && w.LastStable.Int()-w.Last().Committed <= window.MaxMarkers
}

// isRecovering reports whether the commits keep lowering the lag, and the next one is not overdue.
func (w *observation) isRecovering() bool {
	var pause, longestPause int
	for i, p := range w.Points[1:] {
		if p.Committed == w.Points[i].Committed {
			pause++
			continue
		}
		longestPause = max(longestPause, pause)
		pause = 0
	}
	return pause <= longestPause && w.LagDecreases() && w.GainsBetweenCommits()
}

// sinceCommit returns for how long the committed offset is known to have been the same.
func (w *observation) sinceCommit(now time.Duration) time.Duration {
	i := len(w.Points) - 1
	for i > 0 && w.Points[i-1].Committed == w.Last().Committed {
		i--
	}
	return max(now-w.Points[i].At, w.withoutCommit)
}

// rule assigns a status. The reason is a function because it is needed only for the worst
// of possibly many thousand partitions.
type rule struct {
	status       cluster.GroupStatus
	commitStatus cluster.CommitStatus
	// rank orders the rules like GroupStatuses, and 0 is the worst. It leaves room for a rule between two statuses.
	rank   int
	reason func(w observation, now time.Duration) string
	// steadyReason is the reason without figures that change with every poll. It is nil if the reason has none.
	steadyReason func(w observation, clock *window.Clock) string
}

func newRule(status cluster.GroupStatus, reason func(w observation, now time.Duration) string) rule {
	return rule{status: status, commitStatus: cluster.CommitStatusOf(status), rank: 2 * slices.Index(cluster.GroupStatuses, status), reason: reason}
}

// outranking returns a rule that describes a group in preference to the other rules of its status.
func outranking(r rule) rule {
	r.rank--
	return r
}

// steadily returns the rule with a constant steadyReason.
func (r rule) steadily(text string) rule {
	r.steadyReason = func(observation, *window.Clock) string { return text }
	return r
}

// newStuckRule returns a rule whose reason has a placeholder for how long the group has not committed.
func newStuckRule(status cluster.GroupStatus, format string) rule {
	r := newRule(status, func(w observation, now time.Duration) string {
		return fmt.Sprintf(format, "for "+humanize.Duration(w.sinceCommit(now)))
	})
	r.steadyReason = func(w observation, clock *window.Clock) string {
		return fmt.Sprintf(format, "since "+humanize.InUTC(clock.Now.Add(-w.sinceCommit(clock.Elapsed))))
	}
	return r
}

const whyAhead = "beyond the end of the log: messages were lost, the topic was recreated, or the offset was copied from another cluster"

func messages(n int64) string { return humanize.Plural(int(n), "message", "messages") }

func fixedReason(text string) func(observation, time.Duration) string {
	return func(observation, time.Duration) string { return text }
}

var (
	ruleUnreadable  = newRule(cluster.StatusUnknown, fixedReason("the committed offset or the log offsets could not be read"))
	ruleUncommitted = newRule(
		cluster.StatusUnknown,
		fixedReason("the partition contains messages and is assigned to a member, but the group has not committed an offset, so its lag is unknown"),
	)
	ruleNeverCommitted = newRule(cluster.StatusStalled, fixedReason("messages have arrived, but the group has never committed an offset for it"))
	ruleAhead          = newRule(cluster.StatusAhead, func(w observation, _ time.Duration) string {
		p := w.Last()
		return fmt.Sprintf("the committed offset %d is %s %s", p.Committed, humanize.Count(p.Committed-p.End), whyAhead)
	}).steadily("the committed offset is " + whyAhead)
	ruleNoLag = newRule(cluster.StatusOK, fixedReason("no lag"))

	ruleInvisible = newRule(cluster.StatusUnknown, func(w observation, _ time.Duration) string {
		reason := humanize.Plural(int(w.Last().Lag()), "unread record may be a transaction marker", "unread records may be transaction markers") +
			" or part of an aborted transaction, which consumers skip"
		// The members of a share group acknowledge messages instead of committing offsets.
		if w.Last().Lag() == 1 && !w.IsShared {
			reason += ", or the application may be committing the offset of the last processed message instead of the next one"
		}
		return reason
	})
	ruleCaughtUp = newRule(cluster.StatusOK, func(w observation, now time.Duration) string {
		return "the lag was 0 within the last " + humanize.Duration(w.duration(now))
	})
	ruleTooFewPoints = newRule(cluster.StatusUnknown, func(w observation, now time.Duration) string {
		return fmt.Sprintf("lag of %s, observed for only %s", messages(w.Last().Lag()), humanize.Duration(w.duration(now)))
	}).steadily("evenkeel has not observed it for long enough")
	ruleBlocked = newRule(cluster.StatusBlocked, func(w observation, _ time.Duration) string {
		return fmt.Sprintf("an open transaction is blocking %s starting at offset %d", messages(w.Last().End-w.LastStable.Int()), w.LastStable.Int())
	}).steadily("an open transaction is blocking the messages")
	ruleUnknownMembers = newStuckRule(cluster.StatusUnknown, "no new commits %s, and the group members are unknown")
	ruleStopped        = newStuckRule(cluster.StatusStopped, "no member is consuming it, and there have been no new commits %s")
	ruleStalled        = newStuckRule(cluster.StatusStalled, "no new commits %s")
	// A partition that is waiting for its turn may also be stuck, so the reason of a slow group names it.
	ruleAwaitsTurn = outranking(newRule(cluster.StatusSlow,
		fixedReason("no new commits, although its consumer is committing in other partitions, so it is either stuck or waiting for its turn")))

	ruleAwaitsRetry    = newRule(cluster.StatusOK, fixedReason("the unread messages are waiting for their retry delay"))
	ruleBetweenCommits = newRule(cluster.StatusOK, fixedReason("the group commits infrequently, and its next commit is not overdue"))
	ruleAwaitsCommit   = newRule(cluster.StatusUnknown, fixedReason("the group commits infrequently, so its speed is not known yet"))

	ruleRewound = newRule(cluster.StatusRewound, func(w observation, _ time.Duration) string {
		return fmt.Sprintf("the committed offset moved back to %d, and the lag is %s", w.Last().Committed, messages(w.Last().Lag()))
	}).steadily("the committed offset moved back")
	ruleKeepsUp    = newRule(cluster.StatusOK, fixedReason("the group is keeping up with the producers"))
	ruleSlow       = newRule(cluster.StatusSlow, describeLags).steadily("the lag is not decreasing")
	ruleBehind     = newRule(cluster.StatusSlow, fixedReason("the last commits came later than the objective allows"))
	ruleOvertaken  = newRule(cluster.StatusSlow, fixedReason("retention is deleting messages before the group reaches them"))
	ruleCatchingUp = newRule(cluster.StatusCatchingUp, describeLags).steadily("the lag is decreasing")
)
