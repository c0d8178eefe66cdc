package probe

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// drainPause is how long a broker counts as leaving after it has lost a replica. Tools drain a broker in batches, and
// the small partitions of the probe are often the first.
const drainPause = 10 * time.Minute

// load is how many replicas a broker has, with those of the probe, and when it last lost one.
type load struct {
	replicas int
	fell     time.Time
}

// findLeaving returns the brokers that may be being drained. The snapshot must have its summary.
func (p *Prober) findLeaving(s *cluster.Snapshot) (leaving []int32) {
	loads := map[int32]load{}
	for i := range s.Brokers {
		id := s.Brokers[i].ID
		now := load{s.Summary.Load(id).Replicas + s.ProbeReplicas(id), p.loads[id].fell}
		// A single move may take hours.
		goesOn := s.Summary.Reassigning > 0 && s.Finished.Sub(now.fell) < drainPause
		if now.replicas < p.loads[id].replicas || goesOn {
			now.fell = s.Finished
		}
		loads[id] = now
		// A broker that still has its partition needs none, and may have just given some to a new broker.
		if s.ProbeTopic != nil && s.ProbePartition(id) == nil && s.Finished.Sub(now.fell) < drainPause {
			leaving = append(leaving, id)
		}
	}
	// A topic that was deleted is no drain.
	if s.ProbeTopic == nil {
		clear(loads)
	}
	p.loads = loads
	return leaving
}
