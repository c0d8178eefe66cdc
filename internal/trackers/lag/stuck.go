package lag

import (
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// standstill is what is known about a committed offset for as long as it stays the same and messages are waiting.
type standstill struct {
	// hasMovedBack is true if the offset before it was higher.
	hasMovedBack bool
	// isPassedOver is true if the partition has stalled although its member had time for it.
	isPassedOver bool
}

// recordStandstill updates the standstill of a partition whose window matches a rule.
func (t *topicHistory) recordStandstill(p *partition, r *rule) {
	if p.hasChanged || r == &ruleNoLag {
		delete(t.standstills, p.ID)
	}
	if p.hasChanged && p.history.lastCommit < p.before {
		t.standstills = put(t.standstills, p.ID, standstill{hasMovedBack: true})
	}
	// The next members may start with a backlog.
	if r == &ruleStopped && t.standstills[p.ID].isPassedOver {
		t.setPassedOver(p.ID, false)
	}
}

func (t *topicHistory) setPassedOver(id int32, isPassedOver bool) {
	s := t.standstills[id]
	s.isPassedOver = isPassedOver
	t.standstills = put(t.standstills, id, s)
}

// recordPassedOver notes the stalled partitions whose member is committing without a backlog, or has nothing else to
// read. A member that has stalled in all of its partitions may only be working through a long batch.
func (h *history) recordPassedOver(g *group, stalled []cluster.PartitionName) {
	if len(stalled) == 0 {
		return
	}
	owners := g.Owners()
	isCommitting := map[*cluster.GroupClient]bool{}
	withLag := map[*cluster.GroupClient]map[cluster.PartitionName]bool{}
	for i := range g.topics {
		t := &g.topics[i]
		for j := range t.partitions {
			p := &t.partitions[j]
			name := cluster.PartitionName{Topic: t.Name, Partition: p.ID}
			for _, m := range owners[name] {
				isCommitting[m] = isCommitting[m] || p.hasChanged
				if !p.isReadable || p.commit.Offset.Before(p.End) {
					withLag[m] = put(withLag[m], name, true)
				}
			}
		}
	}
	for _, p := range stalled {
		if len(owners[p]) == 0 || h.awaitsTurn[p] > 0 {
			continue
		}
		m := owners[p][0]
		hasNothingElse := len(withLag[m]) == 1 && withLag[m][p]
		if isCommitting[m] || hasNothingElse {
			h.topics[p.Topic].setPassedOver(p.Partition, true)
		}
	}
}

// oddOffsets contains the stalled or stopped partitions whose committed offset may explain that.
type oddOffsets struct {
	outOfRange cluster.Names
	movedBack  cluster.Names
}

func (o *oddOffsets) add(name cluster.PartitionName, last point, s standstill) {
	if last.committed < last.start {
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
