// Package decision decides whether a group is lagging: it is once it is behind without an excuse, and until it is on time.
package decision

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/schedule"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// Decision is whether a group is lagging.
type Decision struct {
	// LateSince is zero unless the group is lagging.
	LateSince time.Time `json:"late,omitzero"`
	// LastCause is the last known verdict on a lagging group.
	LastCause   cluster.GroupVerdict `json:"cause,omitzero"`
	LastCauseAt time.Time            `json:"cause_at,omitzero"`
	// IsConfirmed is true if the group has not been seen to commit, and is behind in a log with current timestamps.
	IsConfirmed bool `json:"confirmed,omitempty"`
}

// Input is what the other stages have found out about a group.
type Input struct {
	*commits.Group
	*age.Ages
	Excuse    schedule.Excuse
	WhyUnused string
	// Oldest is when the oldest unread message was written, plus its retry delay.
	Oldest time.Time
	// IsEstablished is true if the group was used for a day, or may have been before evenkeel looked.
	IsEstablished bool
}

// IsLagging reports whether the group is lagging.
func (d *Decision) IsLagging() bool { return !d.LateSince.IsZero() }

// Observe decides whether the group is lagging, and sets why it does not alert.
func (d *Decision) Observe(g *Input) {
	if g.IsOnTime(g.Group) || g.Excuse.EndsLag {
		d.LateSince = time.Time{}
	}
	if g.IsBehind(g.Group) && g.Excuse.Reason == "" && !d.IsLagging() {
		d.LateSince = g.Now
	}
	switch {
	case !d.IsLagging():
		d.LastCause = cluster.GroupVerdict{}
	case g.Verdict.Status != cluster.StatusUnknown && g.Verdict.Status != cluster.StatusOK:
		d.LastCause = g.Verdict
		d.LastCauseAt = g.Now
	}
	g.Exemption = d.explain(g)
	// Waited is the bound that shows the group to be behind or on time.
	if g.IsBehind(g.Group) {
		g.Waited = cluster.AgeOf(g.Least)
	} else if age.HasObjective(g.Group) && g.IsOnTime(g.Group) {
		g.Waited = cluster.AgeOf(g.Most)
	}
	if g.Verdict.Status.IsStuck() && age.HasObjective(g.Group) {
		g.BehindAt = g.Now.Add(max(g.MaxLag-g.Least, 0))
	}
	g.MayHaveWaitedLonger = g.IsBehind(g.Group) && !g.IsPrecise()
	d.observeEarlierLag(g)
}

// observeEarlierLag sets whether the group was stuck and behind before evenkeel first saw it. The delay of its alert has
// then begun already, unless the timestamps may be those of a backfill that has just ended.
func (d *Decision) observeEarlierLag(g *Input) {
	if !g.Activity.CommitsChanged.IsZero() || g.IsOnTime(g.Group) {
		d.IsConfirmed = false
		return
	}
	d.IsConfirmed = d.IsConfirmed || g.Confirmed > g.MaxLag
	due := g.Oldest.Add(g.MaxLag)
	wasStuck := g.IsEstablished && g.Verdict.Status.IsStuck()
	hasStartedSince := g.Activity.ActiveSince.After(g.Known)
	g.WasLagging = wasStuck && !hasStartedSince && g.IsBehind(g.Group) && g.IsPrecise() && due.Before(g.Known)
	if g.WasLagging && d.IsConfirmed {
		g.DueSince = due
	}
}

// explain returns why a group with unread messages does not alert.
func (d *Decision) explain(g *Input) string {
	hasLag := false
	leftover := ""
	var delayed *commits.Topic
	for i := range g.Tracked {
		t := &g.Tracked[i]
		if t.HasLag && t.IsLeftover {
			leftover = t.Name
		} else if t.HasLag {
			hasLag = true
		}
		if t.RetryDelay > 0 && g.longestWait(t) > g.MaxLag {
			delayed = t
		}
	}
	switch {
	case g.Quiet && hasLag:
		return "it is listed in groups.quiet"
	case g.Abandoned && hasLag:
		return g.WhyUnused
	case d.IsLagging():
		return ""
	case g.Excuse.Reason == "" && leftover != "":
		return "messages are waiting in topic " + leftover + ", but evenkeel has only seen the group consume other topics"
	case g.Excuse.Reason == "" && delayed != nil:
		return "the name of topic " + delayed.Name + " shows a retry delay of " + humanize.Duration(delayed.RetryDelay) + ", which is added to the objective"
	default:
		return g.Excuse.Reason
	}
}

// longestWait returns a lower bound for the age of the oldest unread message in a topic.
func (g *Input) longestWait(t *commits.Topic) time.Duration {
	longest := t.LongestUncommitted(g.Now)
	for i := range t.Tracked {
		longest = max(longest, g.Of(&t.Tracked[i]).Least)
	}
	return longest
}
