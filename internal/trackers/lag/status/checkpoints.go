package status

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// Flink jobs and file sinks commit every few minutes, so the status window contains at most a few of their commits. Such
// a partition is judged by its checkpoints instead: the last observations in which the committed offset had changed.

const (
	maxCheckpoints = 3
	// checkpointPolls is how many poll intervals commits must be apart to count as checkpoints.
	checkpointPolls = 4
	// quietCommitLimit replaces the objective of a quiet group as the longest normal pause between commits.
	quietCommitLimit = 15 * time.Minute
)

// checkpoints contains the checkpoints of a topic. Only partitions with infrequent commits have any.
type checkpoints map[int32][]window.Point

// record records a new commit in a partition, and reports whether that is a checkpoint.
func (c *checkpoints) record(g *Input, p *commits.Partition, last window.Point) (isCheckpoint bool) {
	before := p.Commits[g.PreviousSlot()]
	end := p.Log.Ends[g.PreviousSlot()]
	isRewound := last.Committed < before
	// A pause says nothing about the group if it had nothing to commit.
	isFrequent := p.Gap < checkpointPolls*g.Interval || before == end
	if isFrequent && !isRewound {
		delete(*c, p.ID)
		return false
	}
	points := (*c)[p.ID]
	if isRewound {
		points = nil
	}
	*c = lazymap.Put(*c, p.ID, append(points[max(len(points)-maxCheckpoints+1, 0):], last))
	return true
}

// isBetweenCommits reports whether a partition has checkpoints, and the next one is not overdue.
func (s *Status) isBetweenCommits(g *Input, p *commits.Partition, points []window.Point) bool {
	interval := cmp.Or(window.LongestGap(points), s.CommitInterval)
	if interval == 0 {
		return false
	}
	// A group that cannot finish its rebalance is not waiting for its next checkpoint.
	if g.Rebalancing.IsStuckInLoop(g.Group) {
		return false
	}
	// Members that have left will not commit again.
	if g.AllMembers == 0 && g.Activity.CommitsChanged.Sub(g.Activity.MembersSeen) < interval/2 {
		return false
	}
	// An idle partition needs no commits.
	sinceCommit := p.SinceCommit
	if !g.Ages.Of(p).MayBeInvisible {
		sinceCommit = min(sinceCommit, g.Ages.Of(p).Most)
	}
	return sinceCommit <= min(interval+interval/2, g.longestCommitPause())
}

func (g *Input) longestCommitPause() time.Duration { return cmp.Or(g.MaxLag, quietCommitLimit) }

// coversPreviousEnd reports whether the last of several checkpoints has committed all that the one before it left unread.
func coversPreviousEnd(points []window.Point) bool {
	n := len(points)
	return points[n-1].Committed >= points[n-2].End
}

// yieldsToCheckpoints reports whether a rule may only have matched because the window has too few commits.
func (r *rule) yieldsToCheckpoints() bool {
	return !slices.Contains([]*rule{&ruleUnreadable, &ruleAhead, &ruleNoLag, &ruleInvisible, &ruleRewound}, r)
}

// matchCheckpoints returns the rule for a partition with checkpoints. If the
// checkpoints show the speed of the group, it adds them to the window.
func (w *observation) matchCheckpoints(g *Input, p *commits.Partition, points []window.Point, byPolls *rule) *rule {
	if len(points) < 2 {
		if g.Ages.Of(p).IsPrecise() && !w.missesObjective {
			return &ruleBetweenCommits
		}
		return &ruleAwaitsCommit
	}
	if coversPreviousEnd(points) {
		switch {
		case !w.missesObjective:
			return &ruleBetweenCommits
		case w.withoutCommit+g.Interval > g.MaxLag:
			// The last commit came up to a poll before it was seen, so the pause alone may have missed the objective.
			return byPolls
		default:
			return &ruleBehind
		}
	}
	w.Checkpoints = points
	if !w.LagDecreases() {
		return &ruleSlow
	}
	return w.matchDecreasingRule()
}

// backlogPolls is for how many polls messages must have waited to count as a backlog. With half a window, a member that
// commits at least once per window is seen in its backlog before its other partitions count as stalled.
const backlogPolls = window.Slots / 2

// commitsBacklog reports whether a new commit in a partition covers messages that had to wait for their member.
func (g *Input) commitsBacklog(t *commits.Topic, p *commits.Partition, points []window.Point) bool {
	earlierEnd := p.Log.Ends[(g.Slot+window.Slots-backlogPolls)%window.Slots]
	if p.Before >= earlierEnd {
		return false
	}
	// Commits that appear along with their topic may be old. Before Kafka 0.10.2, they only show once a member subscribes.
	if t.HasAppeared {
		return false
	}
	// The messages of a retry topic are meant to wait.
	if t.RetryDelay > 0 {
		return false
	}
	// Infrequent commits cover old messages even if the member keeps up.
	if len(points) > 1 && window.LongestGap(points) <= g.longestCommitPause() {
		return !coversPreviousEnd(points)
	}
	return true
}
