package lives

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// plainConditions say when each critical alert is true. They know no excuses, and nothing about what evenkeel can see.
var plainConditions = map[string]func(*truth) bool{
	offline: func(t *truth) bool {
		return countPartitions(t, func(p *partition) bool { return !t.HasLeader(p) }) > 0
	},
	underMinISR: func(t *truth) bool {
		return countPartitions(t, func(p *partition) bool { return !t.HasLeader(p) || t.IsUnderMinISR(p) }) > 0
	},
	manyDown: func(t *truth) bool {
		isFine := func(b *broker) bool { return b.IsReachable() || !t.hasReplicas(b) }
		return len(slices.DeleteFunc(slices.Clone(t.Brokers), isFine)) > 1
	},
	"KafkaClusterUnreachable": func(t *truth) bool { return !slices.ContainsFunc(t.Brokers, (*broker).IsReachable) },
	"KafkaMetadataOutdated":   func(t *truth) bool { return t.IsMigrating && t.lacksZooKeeper() },
	"KafkaNoController":       func(t *truth) bool { return !t.HasController() },
	"KafkaStatusUnknown":      func(t *truth) bool { return !t.isStatusReadable() || !t.isControlled() },
	"KafkaUncleanElection":    func(t *truth) bool { return time.Since(t.truncated) < lossPeriod },
	"ZooKeeperQuorumLost":     (*truth).lacksZooKeeper,
}

func (t *truth) observePlainConditions() {
	for alert, holds := range plainConditions {
		if holds(t) {
			t.lastTrue[alert] = time.Now()
		}
	}
}

// tolerance counts the minutes in which an alert would be false, and those of them in which the oracle would accept it.
type tolerance struct {
	Minutes  int
	Accepted int
}

func (t tolerance) percent() float64 { return 100 * float64(t.Accepted) / float64(max(t.Minutes, 1)) }

func (t tolerance) String() string {
	return fmt.Sprintf("%d of %d minutes (%.1f%%)", t.Accepted, t.Minutes, t.percent())
}

// measureTolerance asks the oracle about each critical alert that would be false now.
func (l *life) measureTolerance(said report) {
	stages := []string{offline, underMinISR, manyDown}
	isOutage := slices.ContainsFunc(stages, func(stage string) bool { return plainConditions[stage](l.truth) })
	for alert := range plainConditions {
		// A page that has fired is still true in another stage of the outage.
		if isOutage && slices.Contains(stages, alert) && said.firesAny([]string{alert}) {
			l.truth.lastTrue[alert] = time.Now()
		}
		if time.Since(l.truth.lastTrue[alert]) <= lingering {
			continue
		}
		counted := l.tolerances[alert]
		counted.Minutes++
		if l.acceptsAlert(alert) {
			counted.Accepted++
		}
		l.tolerances[alert] = counted
	}
}

// reportTolerances prints how often the oracle would have accepted each false page.
func (r *results) reportTolerances() {
	for _, alert := range slices.Sorted(maps.Keys(r.tolerances)) {
		fmt.Printf("a false %s would pass in %s\n", alert, r.tolerances[alert])
	}
}

const (
	// maxTolerance is the percentage of minutes in which the oracle may accept a false page.
	maxTolerance = 2
	// minSample is the number of minutes that it takes to judge that. In a few lives, one rightful excuse can exceed it.
	minSample = 10000
)

// checkTolerances fails if the excuses for a critical alert have become too wide.
func (r *results) checkTolerances() {
	for _, alert := range slices.Sorted(maps.Keys(r.tolerances)) {
		t := r.tolerances[alert]
		r.t.Logf("a false %s would pass in %s", alert, t)
		if t.Minutes >= minSample && t.percent() > maxTolerance {
			r.t.Errorf("the oracle accepts a false %s in over %d%% of the minutes: narrow its excuses", alert, maxTolerance)
		}
	}
}
