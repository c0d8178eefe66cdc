package lag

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
func (f *findings) findUnowned(g *group) []cluster.PartitionName {
	old := findOldGroup(g.found, g.Name)
	if old == nil || old.Owned == nil || f.worst == nil || f.worst.status != cluster.StatusStalled {
		return nil
	}
	// Members that have joined through Kafka do not register their partitions in ZooKeeper.
	if !g.InZooKeeper && g.Members != 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(f.stalled), func(p cluster.PartitionName) bool {
		return slices.Contains(old.Owned[p.Topic], p.Partition)
	})
}

// describeOwners says who owns the stalled partitions, as the end of a sentence.
func (f *findings) describeOwners(g *group) string {
	if unowned := f.findUnowned(g); len(unowned) > 0 {
		return "; no owner is registered in ZooKeeper for " + partitionNames(unowned).String()
	}
	owners := g.Owners()
	var members []cluster.GroupClient
	var ids, clients cluster.Names
	seen := map[*cluster.GroupClient]bool{}
	for _, p := range f.stalled {
		for _, m := range owners[p] {
			if seen[m] {
				continue
			}
			seen[m] = true
			members = append(members, *m)
			id := cluster.Printable(m.ID)
			if m.InstanceID != "" {
				id = "instance " + cluster.Printable(m.InstanceID)
			}
			if !slices.Contains(ids.First, id) {
				ids.Add(id)
			}
			clients.Add(id + " on host " + cluster.Printable(m.Host))
		}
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

// commonHost returns the host of all members, or "" if there are several.
func commonHost(members []cluster.GroupClient) string {
	if len(members) == 0 || slices.ContainsFunc(members, func(m cluster.GroupClient) bool { return m.Host != members[0].Host }) {
		return ""
	}
	return members[0].Host
}
