package groups

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func slowGroup(c *cluster.Capacity) *cluster.Group {
	return &cluster.Group{Members: 4, Verdict: cluster.GroupVerdict{Status: cluster.StatusSlow}, Capacity: c}
}

func TestAdviceForSlowGroup(t *testing.T) {
	for name, c := range map[string]struct {
		verdict       cluster.CapacityVerdict
		symptom       cluster.GroupSymptom
		hasNewMembers bool
		want          advice.ID
	}{
		"unknown":              {"", "", false, "add consumers"},
		"unknown, one each":    {"", cluster.HotPartitions, false, "speed up"},
		"just scaled":          {"", cluster.HotPartitions, true, "wait for members"},
		"measured since":       {cluster.TooFewConsumers, "", true, "add consumers"},
		"enough":               {cluster.EnoughConsumers, "", false, "wait for group"},
		"hot partition":        {cluster.HotPartition, cluster.FasterProducers, false, "spread keys"},
		"too few partitions":   {cluster.TooFewPartitions, "", false, "add partitions"},
		"they have got slower": {cluster.TooFewPartitions, cluster.SlowerConsumers, false, "check slowdown"},
	} {
		g := slowGroup(nil)
		if c.verdict != "" {
			g.Capacity = &cluster.Capacity{Verdict: c.verdict}
		}
		g.Symptom = c.symptom
		g.HasNewMembers = c.hasNewMembers
		clustertest.Equal(t, name, groupCause(&cluster.Snapshot{}, g).advice.Steps[0].ID, c.want)
	}
}

func TestCapacityFiguresStayOutOfLabels(t *testing.T) {
	c := groupCause(&cluster.Snapshot{}, slowGroup(&cluster.Capacity{Verdict: cluster.TooFewConsumers, Members: 4, Needed: 6}))
	clustertest.WantText(t, c.reason, "about 6 consumers would keep up; it has 4")
	clustertest.WantText(t, c.steadyReason+c.advice.Steps.Text(), "!6")
	clustertest.Equal(t, "figure", c.figures[0].Value, 6)

	hot := &cluster.Capacity{Verdict: cluster.HotPartition, Topic: "t", Partitions: []int32{3}, WriteRate: 50, ReadRate: 25}
	c = groupCause(&cluster.Snapshot{}, slowGroup(hot))
	clustertest.WantText(t, c.reason, "t-3", "50", "25")
	clustertest.WantText(t, c.steadyReason+c.advice.Steps.Text(), "t-3", "!50", "!25")
}

func TestRateOfBusiestPartitionIsNotThatOfEach(t *testing.T) {
	text, steady := DescribeCapacity(&cluster.Capacity{Verdict: cluster.TooFewPartitions, Topic: "t", Partitions: []int32{0}, WriteRate: 35, ReadRate: 25})
	clustertest.WantText(t, text, "the busiest is receiving 35")
	clustertest.WantText(t, text+steady, "!each")
}

func TestCauseSaysWhenGroupCatchesUp(t *testing.T) {
	s := &cluster.Snapshot{Finished: clustertest.T0}
	g := slowGroup(&cluster.Capacity{Verdict: cluster.EnoughConsumers, CatchUp: s.Finished.Add(12 * time.Minute)})
	c := groupCause(s, g)
	clustertest.WantText(t, c.reason, "12 min")
	clustertest.WantText(t, c.steadyReason, "!12 min")

	g = slowGroup(nil)
	g.Verdict.Status = cluster.StatusCatchingUp
	g.ExpectedCatchUp = s.Finished.Add(12 * time.Minute)
	g.LagTime = cluster.AgeOf(time.Hour)
	g.EarlierLagTime = g.LagTime
	clustertest.WantText(t, groupCause(s, g).reason, "!12 min")
	g.HasNewMembers = true
	clustertest.WantText(t, groupCause(s, g).reason, "12 min")
	g.HasNewMembers = false
	g.Capacity = &cluster.Capacity{Verdict: cluster.EnoughConsumers}
	clustertest.WantText(t, groupCause(s, g).reason, "12 min")
	clustertest.Equal(t, "figures without a forecast", len(groupCause(s, slowGroup(nil)).figures), 0)
}
