package detect

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// failoverEnds contains for each offline partition when its time to fail over ends. The time is zero if the partition
// gets none. The map is nil until a poll has read all partitions.
type failoverEnds map[cluster.PartitionName]time.Time

// failovers decides which offline partitions of one poll are failing over. A partition with a live in-sync replica is
// failing over for its first [FailoverPeriod] without a leader, whoever is blamed.
type failovers struct {
	before failoverEnds
	ends   failoverEnds
	// next is the earliest end of a failover, or zero if there is none.
	next time.Time
	// hasOutage is true if an offline partition is neither failing over nor accepted.
	hasOutage bool
}

// add records an offline partition, and reports whether it is known to be failing over.
func (f *failovers) add(name cluster.PartitionName, canFailOver, isAccepted bool, s *cluster.Snapshot) bool {
	end, wasOffline := f.before[name]
	if !wasOffline {
		// A poll reads the partitions first, and may then wait for seconds for a broker that hangs.
		end = s.Started.Add(FailoverPeriod)
	}
	f.ends[name] = time.Time{}
	if !canFailOver || !s.Finished.Before(end) {
		f.hasOutage = f.hasOutage || !isAccepted
		return false
	}
	if f.next.IsZero() || end.Before(f.next) {
		f.next = end
	}
	// In the first poll, the partition may have been offline for long. Only a later poll can show that it was not.
	if f.before == nil {
		return false
	}
	f.ends[name] = end
	return true
}

// finish tells the snapshot when to look again, and returns the state for the next poll.
func (f *failovers) finish(s *cluster.Snapshot) failoverEnds {
	if !f.hasOutage {
		cluster.SetFailoverEnd(s, f.next)
	}
	if cluster.KnowsISRs(s) {
		return f.ends
	}
	// A partition that cannot be read may still be offline, so its time does not start over.
	if f.before != nil {
		maps.Copy(f.before, f.ends)
	}
	return f.before
}

// canFailOver reports whether an offline partition only needs the controller to elect a leader.
func (i *Impacts) canFailOver(p *cluster.Partition, causes []cluster.ProblemKey) bool {
	if p.Reply == cluster.KeepsDenying {
		return false
	}
	// All brokers that could lead it are fine. That includes a new partition, which has no ISR yet.
	if causes[0] == cluster.KeyOffline {
		return true
	}
	return slices.ContainsFunc(p.Electable(), func(id int32) bool {
		_, fault := i.faultOf(p, id)
		return fault == "" && i.snapshot.Broker(id).Probe.Answered()
	})
}
