package groups

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

var (
	waitForGroup   = advice.Do("wait for group", "Wait for the group to catch up.")
	waitForMembers = advice.Do("wait for members", "The group has rebalanced recently. Wait a few minutes to see whether its lag falls, before you scale it.")
	speedUp        = advice.Do("speed up", "Find out why the consumers are slow. Adding consumers will not help: each lagging partition already has its own consumer.")
	spreadKeys     = advice.Join(
		advice.Do("spread keys", "Speed up processing, or have the producers spread their keys over more partitions. "+
			"Adding consumers will not help, because only one consumer can read a partition."),
		advice.Warn("key order", "Redistributing keys affects message ordering."),
	)
	rangeAssignor = advice.Warn("range assignor", "If new consumers get no partitions, change partition.assignment.strategy: the range assignor divides each topic on its own.")
)

// slowCause returns the cause for a slow group, with the number of consumers that it needs if that is known.
func slowCause(g *cluster.Group) cause {
	c := verdictCause(g, slowAdvice(g))
	if g.MayBeStuck {
		c.advice = advice.Join(checkTurn, c.advice)
	}
	if g.Capacity == nil {
		return c
	}
	reason, steadyReason := DescribeCapacity(g.Capacity)
	c.reason = humanize.JoinReasons(c.reason, reason)
	c.steadyReason = humanize.JoinReasons(c.steadyReason, steadyReason)
	if g.Verdict.Status == cluster.StatusSlow {
		c.claims = append(c.claims, cluster.ClaimOf(g.Capacity.Verdict))
	}
	if g.Capacity.Needed > 0 {
		c.figures = append(c.figures, cluster.CountFigure("Consumers needed", g.Capacity.Needed))
	}
	return c
}

// slowAdvice suggests changes to a topic only if the speed of the current members shows that they are needed.
func slowAdvice(g *cluster.Group) advice.Advice {
	var verdict cluster.CapacityVerdict
	if g.Capacity != nil {
		verdict = g.Capacity.Verdict
	}
	general := adviceFor(cluster.StatusSlow, g.Symptom)
	switch {
	case verdict == cluster.EnoughConsumers:
		return waitForGroup
	case g.Symptom == cluster.SlowerConsumers:
		return general
	case verdict == cluster.HotPartition:
		return spreadKeys
	case verdict == cluster.TooFewPartitions:
		return advice.Join(
			advice.Do("add partitions", "Speed up processing, especially if the consumers used to keep up with this traffic. "+
				"Otherwise, if the traffic will last, add partitions to topic %s and run a consumer for each partition. "+
				"Adding consumers alone will not help, because only one consumer can read a partition.", g.Capacity.Topic),
			advice.Warn("key order", "Adding partitions cannot be undone. It moves keys to other partitions, which affects message ordering."),
		)
	case verdict == cluster.TooFewConsumers && len(g.Assigned) > 1:
		return advice.Join(general, rangeAssignor)
	case verdict == "" && g.HasNewMembers:
		return waitForMembers
	default:
		return general
	}
}

// DescribeCapacity says how many consumers would keep up. The steady text omits the figures that change with the rates.
func DescribeCapacity(c *cluster.Capacity) (text, steady string) {
	const noNumber = "no number of consumers would keep up: "
	var subject string
	switch c.Verdict {
	case cluster.EnoughConsumers:
		steady = "its consumers are reading faster than the producers are writing"
		return steady, steady
	case cluster.TooFewConsumers:
		has := fmt.Sprintf(" consumers would keep up; it has %d", c.Members)
		return fmt.Sprintf("about %d", c.Needed) + has, "more" + has
	case cluster.TooFewPartitions:
		subject = "topic " + c.Topic + " has too few partitions, and the busiest is receiving "
	default:
		var names cluster.Names
		for _, id := range c.Partitions {
			names.AddPartition(cluster.PartitionName{Topic: c.Topic, Partition: id})
		}
		subject = names.Of("partition") + " is receiving "
		if names.Count > 1 {
			subject = names.Of("partition") + " are each receiving "
		}
	}
	written := humanize.MessageRate(c.WriteRate)
	if c.Verdict == cluster.HotPartition && len(c.Partitions) > 1 {
		written = "up to " + written
	}
	text = noNumber + subject + written + ", and a consumer reads " + humanize.MessageRate(c.ReadRate)
	return text, noNumber + subject + "more than a consumer reads"
}

// withCatchUp returns the cause with the time at which the group will have caught up, if it claims that the lag is falling.
func (c cause) withCatchUp(g *cluster.Group, now time.Time) cause {
	var at time.Time
	switch {
	case slices.Contains(c.claims, cluster.ClaimOf(cluster.StatusCatchingUp)):
		at = g.ExpectedCatchUp
	case slices.Contains(c.claims, cluster.ClaimOf(cluster.EnoughConsumers)):
		at = g.Capacity.CatchUp
	}
	if !at.After(now) {
		return c
	}
	c.reason = humanize.JoinReasons(c.reason, "at the current rates, it will have caught up "+humanize.In(at.Sub(now)))
	c.figures = append(c.figures, cluster.TimeFigure("Time until it has caught up", at.Sub(now)))
	return c
}
