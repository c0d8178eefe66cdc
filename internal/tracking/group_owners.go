package tracking

import (
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxNames is how many partitions or members the reason for a status lists.
const maxNames = 3

func joinNames(names []string) string {
	n := min(len(names), maxNames)
	return cluster.JoinNames(names[:n], len(names)-n)
}

func joinPartitions(partitions []cluster.PartitionName) string {
	var names []string
	for _, p := range partitions {
		names = append(names, p.String())
	}
	return joinNames(names)
}

// findUnowned returns the stalled partitions that no consumer owns, if the consumers register in ZooKeeper.
func (e *groupEvaluator) findUnowned() []cluster.PartitionName {
	g := e.group
	old := findOldGroup(e.found, g.Name)
	if old == nil || old.Owned == nil || g.Verdict.Status != cluster.StatusStalled {
		return nil
	}
	// Members that have joined through Kafka do not register their partitions in ZooKeeper.
	if !g.InZooKeeper && g.Members != 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(e.stalled), func(p cluster.PartitionName) bool {
		return slices.Contains(old.Owned[p.Topic], p.Partition)
	})
}

// describeOwners says who owns the stalled partitions, as the end of a sentence.
func (e *groupEvaluator) describeOwners() string {
	if unowned := e.findUnowned(); len(unowned) > 0 {
		return "; no owner is registered in ZooKeeper for " + joinPartitions(unowned)
	}
	owners := e.group.Owners()
	var members []cluster.GroupClient
	seen := map[*cluster.GroupClient]bool{}
	for _, p := range e.stalled {
		for _, m := range owners[p] {
			if !seen[m] {
				seen[m] = true
				members = append(members, *m)
			}
		}
	}
	return describeMembers(members)
}

func describeMembers(members []cluster.GroupClient) string {
	var ids, clients []string
	for _, m := range members {
		ids = append(ids, cluster.Printable(m.ID))
		clients = append(clients, cluster.Printable(m.ID)+" on host "+cluster.Printable(m.Host))
	}
	switch host := commonHost(members); {
	case len(members) == 0:
		return ""
	case len(members) == 1:
		return " (client " + clients[0] + ")"
	case host != "":
		return fmt.Sprintf(" (%d clients on host %s: %s)", len(members), cluster.Printable(host), joinNames(slices.Compact(ids)))
	default:
		return " (clients " + joinNames(clients) + ")"
	}
}
