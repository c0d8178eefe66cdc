package rebalance

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// balancerPeriod is how long Kafka's own balancer may take. By default, it checks every five minutes
// (leader.imbalance.check.interval.seconds). The extra minute is for the election and the next poll.
const balancerPeriod = 6 * time.Minute

// isBalancerOff reports whether Kafka's own balancer is known to be off. It is on by default, and the setting cannot be
// read on dedicated controllers.
func isBalancerOff(s *cluster.Snapshot) bool {
	return s != nil && s.BrokerConfigs.LeaderRebalance != nil && !*s.BrokerConfigs.LeaderRebalance
}

// isBalancerOverdue reports whether the imbalance of some broker has outlasted balancerPeriod.
func isBalancerOverdue(s *cluster.Snapshot) bool {
	for _, since := range s.History.ElectableSince {
		if s.Finished.Sub(since) >= balancerPeriod {
			return true
		}
	}
	return false
}

// isImbalanceRecurring reports whether the imbalance keeps coming back. It then alerts, even if Kafka fixes each
// occurrence in time.
func isImbalanceRecurring(s *cluster.Snapshot) bool {
	p := s.Problem(cluster.KeyImbalance)
	return p != nil && p.Recurrence != nil
}

const idElect advice.ID = "elect"

// electAdvice suggests the elect command, unless planned work would make it refuse.
func electAdvice(s *cluster.Snapshot) advice.Advice {
	isAvailable := func(broker int32) bool { return !cluster.InMaintenance(s, cluster.NodeName(broker)) }
	switch {
	case s.IsPaused:
		return askAndResume
	case len(s.History.Electable) > 0 && !slices.ContainsFunc(s.History.Electable, isAvailable):
		return advice.Do("await maintenance", "Wait until the maintenance of the preferred leaders has ended.")
	default:
		return advice.Do(idElect, "Run evenkeel elect. It first checks that this is safe, and names anything that you have to fix or wait for.")
	}
}

// BalancerOutlook returns the outlook if evenkeel does not elect leaders by itself. Kafka's own balancer gets its turn
// first. After that, the elect command checks whether an election is safe, and names whatever blocks it. There is no
// advice unless the snapshot shows an imbalance.
func BalancerOutlook(s *cluster.Snapshot) cluster.ElectionOutlook {
	isImbalanced := cluster.KnowsISRs(s) && s.History.Imbalanced > 0
	elect := electAdvice(s)
	o := cluster.ElectionOutlook{Reason: "Kafka normally moves leaders back within five minutes"}
	switch {
	case isBalancerOff(s):
		o.Reason = "Kafka's own balancer is off (auto.leader.rebalance.enable=false)"
		if isImbalanced {
			o.Advice = elect
		}
	case !isImbalanced:
		o.Reason += " once they are in sync, unless the imbalance is below its threshold"
	case isBalancerOverdue(s):
		o.Reason += ", but has not done so"
		o.Advice = elect
	case isImbalanceRecurring(s):
		o.Advice = advice.Do("check lost leadership", "Check the logs of the preferred leaders to find out why they keep losing leadership.")
	case !elect.Has(idElect):
		o.Advice = elect
	// Without a state file, a command never learns how long the imbalance has lasted.
	case s.IsSinglePoll, s.BrokerConfigs.LeaderRebalance == nil:
		o.Advice = advice.Do("await balancer or elect", "If Kafka's own balancer is off, or the leaders are not back after five minutes, run evenkeel elect.")
	default:
		o.Advice = advice.Do("await balancer", "Wait for Kafka. No action is needed yet.")
	}
	return o
}
