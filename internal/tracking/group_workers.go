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
// than a restart.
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
	if slices.Max(counts) >= len(m.Workers) {
		return cluster.GroupVerdict{Status: cluster.StatusOK, Reason: "no member is missing"}
	}
	reason := fmt.Sprintf("%d of %s", g.Members, cluster.Plural(len(m.Workers), "member is left", "members are left"))
	if missing := m.missingWorkers(g.Clients); len(missing) > 0 {
		reason += ", missing: " + strings.Join(missing, ", ")
	}
	g.MembersMissingSince = m.WorkersAt
	return cluster.GroupVerdict{Status: cluster.StatusMembersMissing, Reason: reason}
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
