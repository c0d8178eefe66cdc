package tracking

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// evaluateMembers returns the verdict of a group that does not consume topics. Its status is
// StatusMembersMissing if it has had fewer members than before for a whole window, which is longer
// than a restart, and StatusStalled if it keeps rebalancing.
func (e *groupEvaluator) evaluateMembers() cluster.GroupVerdict {
	g := e.group
	if g.Members == cluster.UnknownMembers {
		return cluster.GroupVerdict{Status: cluster.StatusUnknown, Reason: "the members are unknown"}
	}
	m := e.memory
	counts := e.history.members[:]
	counts[e.slot] = g.Members
	if e.observations == windowSlots {
		m.updateWorkers(slices.Min(counts), g.Clients, e.now)
	}
	isLoop := e.observeWorkerLoop()
	isComplete := slices.Max(counts) >= len(m.Workers)
	if isComplete && isLoop {
		reason := "it has spent " + cluster.Duration(m.WorkerLoop.Rebalancing) + " in rebalances"
		return cluster.GroupVerdict{Status: cluster.StatusStalled, Reason: reason}
	}
	if isComplete {
		return cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no member is missing"}
	}
	reason := fmt.Sprintf("%d of %s", g.Members, cluster.Plural(len(m.Workers), "member is left", "members are left"))
	if missing := m.missingWorkers(g.Clients); len(missing) > 0 {
		reason += ", missing: " + strings.Join(missing, ", ")
	}
	g.MembersMissingSince = m.WorkersAt
	return cluster.GroupVerdict{Status: cluster.StatusMembersMissing, Reason: reason}
}

// WorkerLoop adds up the rebalances of a group that does not consume topics. Consumers only alert if they also lag.
// Workers have no lag, and each deployed connector causes a rebalance, so their time counts instead of their number.
type WorkerLoop struct {
	Rebalancing time.Duration `json:"rebalancing"`
	// Stable is for how long polls have found no rebalance since the last one.
	Stable time.Duration `json:"stable,omitempty"`
}

// workerLoopTime is how long workers must have spent rebalancing to be in a loop, and be stable to leave it.
const workerLoopTime = 5 * time.Minute

// observeWorkerLoop updates the WorkerLoop of the group, and reports whether the group keeps rebalancing.
func (e *groupEvaluator) observeWorkerLoop() bool {
	loop := &e.memory.WorkerLoop
	limit := max(workerLoopTime, e.windowLength())
	// Time in which evenkeel could not see the group does not count.
	elapsed := min(e.now.Sub(e.memory.Seen).Abs(), e.interval)
	life := e.history.rebalances.longestLife
	hasCrashed := life > 0 && life < shortLife
	switch {
	case life >= loopPeriod && loop.Rebalancing < limit:
		// A rolling restart takes any time, but it keeps replacing members that have run for long.
		*loop = WorkerLoop{}
	case e.group.State.IsRebalancing(), hasCrashed:
		loop.Rebalancing += elapsed
		loop.Stable = 0
	case loop.Rebalancing > 0:
		loop.Stable += elapsed
	}
	if loop.Stable >= limit {
		*loop = WorkerLoop{}
	}
	return loop.Rebalancing >= limit
}

// missingWorkersPeriod is how long missing workers are expected to return. Later, they were probably
// removed on purpose.
const missingWorkersPeriod = time.Hour

// updateWorkers updates the expected workers after a full window, in which there were always as many as lasting.
// If none is left, they are expected for a day.
func (m *GroupMemory) updateWorkers(lasting int, current []cluster.GroupClient, now time.Time) {
	period := missingWorkersPeriod
	if lasting == 0 {
		period = day
	}
	if lasting >= len(m.Workers) || now.Sub(m.WorkersAt) >= period {
		m.Workers = current[:min(lasting, len(current))]
		m.WorkersAt = now
	}
}

func (m *GroupMemory) missingWorkers(current []cluster.GroupClient) (missing []string) {
	for _, w := range m.Workers {
		if !slices.ContainsFunc(current, func(c cluster.GroupClient) bool { return c.ID == w.ID && c.Host == w.Host }) {
			missing = append(missing, fmt.Sprintf("%s at %s", cluster.Printable(w.ID), w.Host))
		}
	}
	return missing
}
