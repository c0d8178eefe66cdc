package lag

import (
	"cmp"
	"time"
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

// recordCheckpoint records a new commit in a partition whose window is filled.
func (s *status) recordCheckpoint(g *group, t *topic, p *partition, f *findings) {
	before := p.history.commits[g.previousSlot()]
	end := p.log.ends[g.previousSlot()]
	isRewound := p.window.last().committed < before
	// A pause says nothing about the group if it had nothing to commit.
	isFrequent := p.gap < checkpointPolls*g.interval || before == end
	if isFrequent && !isRewound {
		delete(t.history.checkpoints, p.ID)
		if !f.hasNewCheckpoint {
			s.CommitInterval = 0
		}
		return
	}
	points := t.history.checkpoints[p.ID]
	if isRewound {
		points = nil
	}
	points = append(points[max(len(points)-maxCheckpoints+1, 0):], p.window.last())
	t.history.checkpoints = put(t.history.checkpoints, p.ID, points)
	f.hasNewCheckpoint = true
	s.CommitInterval = cmp.Or(longestGap(points), s.CommitInterval)
}

func longestGap(points []point) (gap time.Duration) {
	for i := 1; i < len(points); i++ {
		gap = max(gap, points[i].at-points[i-1].at)
	}
	return gap
}

// isBetweenCommits reports whether a partition has checkpoints, and the next one is not overdue.
func (s *status) isBetweenCommits(g *group, p *partition, points []point) bool {
	interval := cmp.Or(longestGap(points), s.CommitInterval)
	if interval == 0 {
		return false
	}
	// A group that cannot finish its rebalance is not waiting for its next checkpoint.
	if g.isStuckInLoop() {
		return false
	}
	// Members that have left will not commit again.
	if g.members == 0 && g.memory.CommitsChanged.Sub(g.memory.MembersSeen) < interval/2 {
		return false
	}
	// An idle partition needs no commits.
	sinceCommit := p.history.sinceCommit(g.now)
	if !p.age.mayBeInvisible {
		sinceCommit = min(sinceCommit, p.age.most)
	}
	return sinceCommit <= min(interval+interval/2, g.longestCommitPause())
}

func (g *group) longestCommitPause() time.Duration { return cmp.Or(g.MaxLag, quietCommitLimit) }

// coversPreviousEnd reports whether the last of several checkpoints has committed all that the one before it left unread.
func coversPreviousEnd(points []point) bool {
	n := len(points)
	return points[n-1].committed >= points[n-2].end
}

// matchCheckpoints returns the rule for a partition with checkpoints. If the
// checkpoints show the speed of the group, it adds them to the window.
func (g *group) matchCheckpoints(p *partition, points []point) *rule {
	switch p.byPolls {
	case &ruleUnreadable, &ruleAhead, &ruleNoLag, &ruleInvisible, &ruleRewound:
		return p.byPolls
	}
	g.hasCheckpoints = true
	w := &p.window
	if len(points) < 2 {
		if p.age.isPrecise() && !w.missesObjective {
			return &ruleBetweenCommits
		}
		return &ruleAwaitsCommit
	}
	if coversPreviousEnd(points) {
		switch {
		case !w.missesObjective:
			return &ruleBetweenCommits
		case w.withoutCommit+g.interval > g.MaxLag:
			// The last commit came up to a poll before it was seen, so the pause alone may have missed the objective.
			return p.byPolls
		default:
			return &ruleBehind
		}
	}
	w.checkpoints = points
	if !w.lagDecreases() {
		return &ruleSlow
	}
	return w.matchDecreasingRule()
}
