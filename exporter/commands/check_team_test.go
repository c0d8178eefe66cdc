package commands

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

func TestCheckOfGroupWithoutInstance(t *testing.T) {
	withLaggingGroup(t, "4.4", func(t *testing.T, c *simulation.Cluster) {
		cfg, err := config.Parse("test.yml", fmt.Appendf(nil, `{state_file: "", clusters: [{name: a, %s}]}`, c.Addresses()))
		if err != nil {
			t.Fatal(err)
		}
		check := func(group string, wait time.Duration) cluster.Verdict {
			var out strings.Builder
			verdict, err := Check(t.Context(), cfg, CheckOptions{
				Selection: problems.Selection{Groups: []string{group}},
				Wait:      wait,
				Out:       &out,
				Logger:    slog.New(slog.DiscardHandler),
				connector: c.Connector(c.Advance),
			})
			t.Log(err, "\n", out.String())
			return verdict
		}
		clustertest.Equal(t, "running group", check("search", 0), cluster.Healthy)
		clustertest.Equal(t, "stopped group is healthy", check("billing", 0) == cluster.Healthy, false)
		clustertest.Equal(t, "running group with --wait", check("search", 3*time.Minute), cluster.Healthy)
		clustertest.Equal(t, "stopped group with --wait", check("billing", 3*time.Minute), cluster.Critical)
	})
}

// A poll from before the command may show consumers that the deployment has since stopped.
func TestWaitIgnoresEarlierPolls(t *testing.T) {
	for offset, want := range map[time.Duration]cluster.Verdict{-time.Second: cluster.Critical, time.Second: cluster.Healthy} {
		d := newDeployment(time.Hour, true)
		var a *SelectionAnswer
		for _, since := range []time.Duration{offset, offset + maxSteadyTime} {
			g := selectedGroup{
				Progress: &groupProgress{},
				Members:  new(1),
			}
			a = &SelectionAnswer{Groups: []selectedGroup{g}, polled: d.began.Add(since)}
			d.judge(a)
		}
		clustertest.Equal(t, fmt.Sprint("first poll at ", offset), a.Verdict, want)
	}
}

func TestRulesOfWait(t *testing.T) {
	// In each poll, the group has read all of a busy partition. The cases change that.
	for name, c := range map[string]struct {
		change func(p *groupPoll, poll int64)
		passes bool
	}{
		"keeps up":                {func(*groupPoll, int64) {}, true},
		"new members":             {func(p *groupPoll, poll int64) { p.Members = []string{fmt.Sprint(poll / 3)} }, false},
		"no assignment":           {func(p *groupPoll, _ int64) { p.IsUnassigned = true }, false},
		"misses its objective":    {func(p *groupPoll, _ int64) { p.IsLate = true }, false},
		"one stuck partition":     {func(p *groupPoll, _ int64) { p.Partitions["u-0"] = partitionProgress{5, 6, 1} }, false},
		"beyond the log":          {func(p *groupPoll, _ int64) { p.Partitions["u-0"] = partitionProgress{7, 6, -1} }, false},
		"old messages, no commit": {func(p *groupPoll, _ int64) { p.Partitions["u-0"] = partitionProgress{-1, 6, -1} }, true},
		"new messages, no commit": {func(p *groupPoll, poll int64) { p.Partitions["u-0"] = partitionProgress{-1, poll, -1} }, false},
		"backlog within the objective": {func(p *groupPoll, poll int64) {
			p.Partitions["u-0"] = partitionProgress{poll, 100, 100 - poll}
		}, true},
		"backlog of unknown age": {func(p *groupPoll, poll int64) {
			p.IsOnTime = false
			p.Partitions["u-0"] = partitionProgress{poll, 100, 100 - poll}
		}, false},
		"commits, and then hangs": {func(p *groupPoll, poll int64) {
			committed := min(poll, 6) * 1000
			p.Partitions["t-0"] = partitionProgress{committed, poll * 1000, poll*1000 - committed}
		}, false},
		"crash loop between polls": {func(p *groupPoll, _ int64) {
			p.hasMembers = false
			p.KeepsRebalancing = true
		}, false},
	} {
		trial := &groupTrial{steadyTime: maxSteadyTime, firstEnds: map[string]int64{}}
		for poll := range int64(10) {
			partitions := map[string]partitionProgress{"t-0": {Committed: poll * 1000, End: poll * 1000}}
			p := groupPoll{time.Unix(15*poll, 0), &groupProgress{IsOnTime: true, Partitions: partitions}, true}
			c.change(&p, poll)
			trial.observe(p)
		}
		clustertest.Equal(t, name+": "+trial.obstacle(), trial.obstacle() == "", c.passes)
	}
}
