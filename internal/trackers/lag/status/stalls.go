package status

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// standstill is what is known about a committed offset for as long as it stays the same and messages are waiting.
type standstill struct {
	// hasMovedBack is true if the offset before it was higher.
	hasMovedBack bool
	// isPassedOver is true if the partition has stalled although its member had time for it.
	isPassedOver bool
}

// standstills contains the standstills of a topic, by partition.
type standstills map[int32]standstill

// record updates the standstill of a partition whose window matches a rule.
func (all *standstills) record(p *commits.Partition, r *rule) {
	if p.HasChanged || r == &ruleNoLag {
		delete(*all, p.ID)
	}
	if p.HasChanged && p.LastCommit < p.Before {
		*all = lazymap.Put(*all, p.ID, standstill{hasMovedBack: true})
	}
	// The next members may start with a backlog.
	if r == &ruleStopped && (*all)[p.ID].isPassedOver {
		all.setPassedOver(p.ID, false)
	}
}

func (all *standstills) setPassedOver(id int32, isPassedOver bool) {
	s := (*all)[id]
	s.isPassedOver = isPassedOver
	*all = lazymap.Put(*all, id, s)
}

// findPassedOver returns the stalled partitions whose member is committing without a backlog, or has nothing else to
// read. A member that has stalled in all of its partitions may only be working through a long batch.
func findPassedOver(g *Input, stalled []cluster.PartitionName, awaitsTurn turns) (found []cluster.PartitionName) {
	if len(stalled) == 0 {
		return nil
	}
	owners := g.Owners()
	isCommitting := map[*cluster.GroupClient]bool{}
	withLag := map[*cluster.GroupClient]map[cluster.PartitionName]bool{}
	for i := range g.Tracked {
		t := &g.Tracked[i]
		for j := range t.Tracked {
			p := &t.Tracked[j]
			name := cluster.PartitionName{Topic: t.Name, Partition: p.ID}
			for _, m := range owners[name] {
				isCommitting[m] = isCommitting[m] || p.HasChanged
				if !p.IsReadable || p.Commit.Offset.Before(p.End) {
					withLag[m] = lazymap.Put(withLag[m], name, true)
				}
			}
		}
	}
	for _, p := range stalled {
		if len(owners[p]) == 0 || awaitsTurn[p] > 0 {
			continue
		}
		m := owners[p][0]
		hasNothingElse := len(withLag[m]) == 1 && withLag[m][p]
		if isCommitting[m] || hasNothingElse {
			found = append(found, p)
		}
	}
	return found
}

// turns contains when the member of a partition last committed a backlog in another one. It is not kept by member, so
// that it outlasts a rebalance.
type turns map[cluster.PartitionName]time.Duration

// record notes which partitions are waiting for their turn, because their member has just committed a backlog in
// another one. Clients finish the fetch of one partition before they start the next, which can take many minutes.
func (t *turns) record(g *Input, r *Result) {
	hasBacklog := func(p *commits.Partition) bool { return p != nil && r.Of(p).HasBacklog }
	// In a share group, a partition only has to wait if all of its members are busy.
	hasIdleMember := map[cluster.PartitionName]bool{}
	for i := range g.Clients {
		member := &g.Clients[i]
		isBusy := false
		for _, p := range g.AssignedTo(member) {
			isBusy = isBusy || hasBacklog(p)
		}
		for name, p := range g.AssignedTo(member) {
			if !hasBacklog(p) {
				hasIdleMember[name] = hasIdleMember[name] || !isBusy
			}
		}
	}
	for p, couldBeRead := range hasIdleMember {
		if !couldBeRead {
			*t = lazymap.Put(*t, p, g.Elapsed)
		}
	}
}

// excuse replaces the rule of a stalled partition if its member is busy with the backlog of another one.
func (t turns) excuse(r *rule, p cluster.PartitionName, s standstill) *rule {
	// A later backlog does not explain why the member has passed the partition over.
	if s.isPassedOver {
		return r
	}
	if r.status == cluster.StatusStalled && t[p] > 0 {
		return &ruleAwaitsTurn
	}
	return r
}

// oddOffsets contains the stalled or stopped partitions whose committed offset may explain that.
type oddOffsets struct {
	outOfRange cluster.Names
	movedBack  cluster.Names
}

func (o *oddOffsets) add(name cluster.PartitionName, last window.Point, s standstill) {
	if last.Committed < last.Start {
		o.outOfRange.AddPartition(name)
	}
	if s.hasMovedBack {
		o.movedBack.AddPartition(name)
	}
}

// describe returns the odd offsets as a reason, or "" if there are none.
func (o *oddOffsets) describe() (reason string) {
	if o.outOfRange.Count > 0 {
		reason = "the committed offset is out of range in " + o.outOfRange.String() + ", below the start of the log"
	}
	if o.movedBack.Count > 0 {
		reason = humanize.JoinReasons(reason, "the last commit moved the offset backwards in "+o.movedBack.String())
	}
	return reason
}

func partitionNames(partitions []cluster.PartitionName) (names cluster.Names) {
	for _, p := range partitions {
		names.AddPartition(p)
	}
	return names
}

// findUnowned returns the stalled partitions that no consumer owns, if the consumers register in ZooKeeper.
func findUnowned(g *Input, stalled []cluster.PartitionName) []cluster.PartitionName {
	if g.Old == nil || g.Old.Owned == nil || g.Verdict.Status != cluster.StatusStalled {
		return nil
	}
	// Members that have joined through Kafka do not register their partitions in ZooKeeper.
	if !g.InZooKeeper && g.Members != 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(stalled), func(p cluster.PartitionName) bool {
		return slices.Contains(g.Old.Owned[p.Topic], p.Partition)
	})
}

// describeOwners says who owns some partitions, as the end of a sentence.
func describeOwners(g *Input, partitions []cluster.PartitionName) string {
	if unowned := findUnowned(g, partitions); len(unowned) > 0 {
		return "; no owner is registered in ZooKeeper for " + partitionNames(unowned).String()
	}
	owners := g.Owners()
	var members []cluster.GroupClient
	var ids, clients cluster.Names
	seen := map[*cluster.GroupClient]bool{}
	for _, p := range partitions {
		for _, m := range owners[p] {
			if seen[m] {
				continue
			}
			seen[m] = true
			members = append(members, *m)
			id := humanize.Printable(m.ID)
			if m.InstanceID != "" {
				id = "instance " + humanize.Printable(m.InstanceID)
			}
			if !slices.Contains(ids.First, id) {
				ids.Add(id)
			}
			clients.Add(id + " on host " + humanize.Printable(m.Host))
		}
	}
	switch host := commits.CommonHost(members); {
	case len(members) == 0:
		return ""
	case len(members) == 1:
		return " (client " + clients.String() + ")"
	case host != "":
		return fmt.Sprintf(" (%d clients on host %s: %s)", len(members), humanize.Printable(host), ids)
	default:
		return " (clients " + clients.String() + ")"
	}
}
