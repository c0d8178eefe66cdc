package tracking

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// hang lets messages wait for the group for some time, and returns it.
func (f *progressTest) hang(d time.Duration) cluster.Group {
	f.poll()
	return f.polls(int(d/interval), func() { f.end(0, f.topic.Partitions[0].End.Int()+10) })
}

// problems returns the problems of groups in the last poll.
func (f *progressTest) problems(tracker *problems.Tracker) []cluster.Problem {
	all, _, _ := tracker.Update(f.last)
	return slices.DeleteFunc(all, func(p cluster.Problem) bool { return p.Key.Kind != cluster.KindGroup })
}

func TestLateGroupWithNothingToRead(t *testing.T) {
	for name, c := range map[string]struct {
		change func(f *progressTest)
		isLate bool
	}{
		"its topic is excluded":      {func(f *progressTest) { f.topic.Excluded = true }, false},
		"its topic is being deleted": {func(f *progressTest) { f.topic.Deleting = true }, false},
		"its offsets are deleted":    {func(f *progressTest) { f.commits = [2]int64{-1, -1} }, false},
		"its topic cannot be read":   {func(f *progressTest) { f.topic.Unreadable = true }, true},
		"its offsets cannot be read": {func(f *progressTest) {
			f.commits = [2]int64{-1, -1}
			f.group.OffsetsUnknown = true
		}, true},
	} {
		f := newProgressTest(t)
		f.hang(time.Hour)
		f.last.Summary = nil
		var tracker problems.Tracker
		clustertest.Equal(t, name+": problems before", len(f.problems(&tracker)), 1)
		c.change(f)
		g := f.poll()
		clustertest.Equal(t, name+": late", !g.LateSince.IsZero(), c.isLate)
		clustertest.Equal(t, name+": has a problem", len(f.problems(&tracker)) > 0, c.isLate)
	}
}

func TestConsumedTopicsSurviveRestart(t *testing.T) {
	f := newProgressTest(t)
	f.group.Assigned = map[string][]int32{"other": {0}}
	f.poll()
	f.group.Assigned = nil
	f.group.Members = 0
	before := f.hang(time.Hour)

	saved := f.progress.Memory()
	f.progress = NewProgress(interval)
	f.progress.Restore(saved, f.now)
	after := f.hang(time.Hour)
	if !slices.Equal(after.AbandonedTopics, []string{"t"}) || after.Verdict != before.Verdict {
		t.Errorf("%v without the topics %q, want %v without t", after.Verdict, after.AbandonedTopics, before.Verdict)
	}
}

// That messages have waited as long before excuses an ordinary group, but not one with a critical objective.
func TestCriticalObjectiveIsNotRelaxed(t *testing.T) {
	for _, isCritical := range []bool{false, true} {
		f := newProgressTest(t)
		f.group.Critical = isCritical
		f.hang(time.Hour)
		f.commits[0] = f.topic.Partitions[0].End.Int()
		f.polls(windowSlots, nil)
		g := f.hang(30 * time.Minute)
		if isLate := !g.LateSince.IsZero(); isLate != isCritical {
			t.Errorf("critical %t: late %t", isCritical, isLate)
		}
	}
}

func TestPassedForecast(t *testing.T) {
	f := newProgressTest(t)
	f.hang(time.Hour)
	f.last.Summary = nil
	groups, _ := f.last.Groups.Get()
	groups.Groups[0].NextLoss = f.last.Finished.Add(-29 * time.Second)
	groups.Groups[0].NextLossTopic = "t"
	clustertest.Equal(t, "text", f.problems(&problems.Tracker{})[0].Text, "Consumer group g will lose messages of topic t at any moment")
}
