package status

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// figures are the numbers in a reason. They describe all partitions that have matched its rule.
type figures struct {
	partitions int
	// These are sums of messages. The trend goes from lagBefore to lagAfter.
	lag       int64
	lagBefore int64
	lagAfter  int64
	beyondEnd int64
	blocked   int64
	// observed and withoutCommit are the shortest of all partitions, and trend is the longest.
	observed      time.Duration
	withoutCommit time.Duration
	trend         time.Duration
	// committed and lastStable are only meaningful for a single partition.
	committed  int64
	lastStable int64

	hasCheckpoints bool
	isShared       bool
}

// add adds a partition. It does nothing if the partition has no observations.
func (f *figures) add(w *observation, now time.Duration) {
	if len(w.Points) == 0 {
		return
	}
	observed := (now - w.Points[0].At).Round(time.Second)
	withoutCommit := w.sinceCommit(now)
	if f.partitions > 0 {
		observed = min(observed, f.observed)
		withoutCommit = min(withoutCommit, f.withoutCommit)
	}
	f.partitions++
	f.observed = observed
	f.withoutCommit = withoutCommit

	last := w.Last()
	f.lag += last.Lag()
	f.beyondEnd += last.Committed - last.End
	f.committed = last.Committed
	if w.HasOpenTransaction() {
		f.blocked += last.End - w.LastStable.Int()
		f.lastStable = w.LastStable.Int()
	}

	trend := w.Trend()
	before := trend[0]
	after := trend[len(trend)-1]
	f.lagBefore += before.Lag()
	f.lagAfter += after.Lag()
	f.trend = max(f.trend, after.At-before.At)
	f.hasCheckpoints = f.hasCheckpoints || w.Checkpoints != nil
	f.isShared = w.IsShared
}

// describeLags returns the last and the first lag of a group that has committed in the window. Its members may have left
// since, so no reason says that it is committing.
func describeLags(f figures) string {
	subject := "the lag"
	if f.partitions > 1 {
		subject = "the total lag"
	}
	when := "now"
	if f.hasCheckpoints {
		when = "after the last commit"
	}
	return fmt.Sprintf("%s is %s %s, and was %s about %s earlier",
		subject, messages(f.lagAfter), when, humanize.Count(f.lagBefore), humanize.Duration(f.trend))
}

func describeAhead(f figures) string {
	if f.partitions > 1 {
		return fmt.Sprintf("the committed offsets are a total of %s %s", humanize.Count(f.beyondEnd), whyAhead)
	}
	return fmt.Sprintf("the committed offset %d is %s %s", f.committed, humanize.Count(f.beyondEnd), whyAhead)
}

func describeRewound(f figures) string {
	if f.partitions > 1 {
		return "the committed offsets moved back, and the total lag is " + messages(f.lag)
	}
	return fmt.Sprintf("the committed offset moved back to %d, and the lag is %s", f.committed, messages(f.lag))
}

func describeBlocked(f figures) string {
	reason := "an open transaction is blocking " + messages(f.blocked)
	if f.partitions > 1 {
		return reason
	}
	return fmt.Sprintf("%s starting at offset %d", reason, f.lastStable)
}

func describeInvisible(f figures) string {
	reason := humanize.Plural(int(f.lag), "unread record may be a transaction marker", "unread records may be transaction markers") +
		" or part of an aborted transaction, which consumers skip"
	hasOneEach := f.lag == int64(f.partitions)
	// The members of a share group acknowledge messages instead of committing offsets.
	if hasOneEach && !f.isShared {
		reason += ", or the application may be committing the offset of the last processed message instead of the next one"
	}
	return reason
}

func messages(n int64) string { return humanize.Plural(int(n), "message", "messages") }
