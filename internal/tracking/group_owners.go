package tracking

import (
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func partitionNames(partitions []cluster.PartitionName) (names cluster.Names) {
	for _, p := range partitions {
		names.AddPartition(p)
	}
	return names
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
		return "; no owner is registered in ZooKeeper for " + partitionNames(unowned).String()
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
	var ids, clients cluster.Names
	for _, m := range members {
		if id := cluster.Printable(m.ID); !slices.Contains(ids.First, id) {
			ids.Add(id)
		}
		clients.Add(cluster.Printable(m.ID) + " on host " + cluster.Printable(m.Host))
	}
	switch host := commonHost(members); {
	case len(members) == 0:
		return ""
	case len(members) == 1:
		return " (client " + clients.String() + ")"
	case host != "":
		return fmt.Sprintf(" (%d clients on host %s: %s)", len(members), cluster.Printable(host), ids)
	default:
		return " (clients " + clients.String() + ")"
	}
}
