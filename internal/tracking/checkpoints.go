package tracking

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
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

// recordCheckpoint records a commit in the current partition, whose window is filled. Gap is the time since the last one.
func (e *groupEvaluator) recordCheckpoint(t *evaluatedTopic, id int32, gap time.Duration) {
	before := t.history.partition(id).commits[e.previousSlot()]
	end := e.logs[t.Name].logs[id].ends[e.previousSlot()]
	isRewound := e.window.last().committed < before
	// A pause says nothing about the group if it had nothing to commit.
	isFrequent := gap < checkpointPolls*e.interval || before == end
	if isFrequent && !isRewound {
		delete(t.history.checkpoints, id)
		if !e.hasNewCheckpoint {
			e.memory.CommitInterval = 0
		}
		return
	}
	points := t.history.checkpoints[id]
	if isRewound {
		points = nil
	}
	points = append(points[max(len(points)-maxCheckpoints+1, 0):], e.window.last())
	if t.history.checkpoints == nil {
		t.history.checkpoints = map[int32][]point{}
	}
	t.history.checkpoints[id] = points
	e.hasNewCheckpoint = true
	e.memory.CommitInterval = cmp.Or(longestGap(points), e.memory.CommitInterval)
}

func longestGap(points []point) (gap time.Duration) {
	for i := 1; i < len(points); i++ {
		gap = max(gap, points[i].at.Sub(points[i-1].at))
	}
	return gap
}

// isBetweenCommits reports whether the current partition has checkpoints, and the next one is not overdue.
func (e *groupEvaluator) isBetweenCommits(points []point, sinceCommit time.Duration, age cluster.Age) bool {
	interval := cmp.Or(longestGap(points), e.memory.CommitInterval)
	if interval == 0 {
		return false
	}
	// Members that have left will not commit again.
	if e.members == 0 && e.memory.CommitsChanged.Sub(e.memory.MembersSeen) < interval/2 {
		return false
	}
	// An idle partition needs no commits.
	if age.Known() {
		sinceCommit = min(sinceCommit, age.Duration())
	}
	return sinceCommit <= min(interval+interval/2, cmp.Or(e.group.MaxLag, quietCommitLimit))
}

// matchCheckpoints returns the rule for the current partition, given the one that its last polls suggest. If the
// checkpoints show the speed of the group, it adds them to the window.
func (e *groupEvaluator) matchCheckpoints(byPolls *rule, points []point, oldest oldestMessage) *rule {
	switch byPolls {
	case &ruleUnreadable, &ruleAhead, &ruleNoLag, &ruleInvisible, &ruleRewound:
		return byPolls
	}
	e.hasCheckpoints = true
	w := &e.window
	n := len(points)
	if n < 2 {
		if oldest.age.Known() && !w.missesObjective {
			return &ruleBetweenCommits
		}
		return &ruleAwaitsCommit
	}
	if points[n-1].committed >= points[n-2].end {
		if w.missesObjective {
			return &ruleBehind
		}
		return &ruleBetweenCommits
	}
	w.checkpoints = points
	if w.rate(point.lag) >= 0 {
		return &ruleSlow
	}
	return &ruleCatchingUp
}
