package rebalance

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// rejoinMemory is how long the observer remembers that a replica was out of sync.
const rejoinMemory = 24 * time.Hour

type replica struct {
	Partition
	broker int32
}

type absence struct {
	// ended is the value of the clock at the first poll that found the replica in sync.
	ended     time.Duration
	isOngoing bool
}

// observeAbsences records the replicas that are out of sync. The far more numerous others need no record.
func (o *Observer) observeAbsences(s *cluster.Snapshot) {
	if o.absences == nil {
		o.absences = map[replica]absence{}
	}
	for r, a := range o.absences {
		if a.isOngoing {
			o.absences[r] = absence{ended: o.clock}
		} else if o.clock-a.ended > rejoinMemory {
			delete(o.absences, r)
		}
	}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		for _, id := range p.Replicas {
			if !p.InISR(id) {
				o.absences[replica{Partition{Topic: t.Name, ID: p.ID}, id}] = absence{ended: o.clock, isOngoing: true}
			}
		}
	}
}

// inSyncFor is like readyFor, but for any replica, whatever its position.
func (o *Observer) inSyncFor(c *Candidate) time.Duration {
	b := o.brokers[c.Preferred]
	if !b.up {
		return 0
	}
	if a, ok := o.absences[replica{c.Partition, c.Preferred}]; ok {
		return o.clock - max(a.ended, b.since)
	}
	return o.clock - b.since
}
