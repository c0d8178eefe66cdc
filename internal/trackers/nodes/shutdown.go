package nodes

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// shortestSession is the shortest default time after which a controller notices that a broker has crashed.
const shortestSession = 6 * time.Second

// shutdown is the evidence that a broker stops in a controlled way. Such a broker hands over its partitions while its
// session is still valid. After a crash, nothing happens until the session expires.
type shutdown struct {
	// before is nil if the broker has not responded yet, or has been found silent or down since it last did.
	before *duties
	// proven is the end of the last poll that has shown a controlled shutdown, or zero.
	proven time.Time
}

// duties is what a broker had to hand over in the last poll that found it running.
type duties struct {
	pollStarted  time.Time
	pollFinished time.Time
	// led is one of the partitions that it led and that another broker could lead, or zero.
	led       cluster.PartitionName
	sharesISR bool
}

// followShutdown adds a poll to the evidence, and sets mayHaveCrashed.
func (o *observation) followShutdown(s *cluster.Snapshot, b *cluster.Broker) {
	d := &o.shutdown
	if d.isProvenBy(s, b, o.start != nil) {
		d.proven = s.Finished
	}
	o.mayHaveCrashed = s.Finished.Sub(d.proven) > cluster.ShutdownPeriod
	// The proof is for one stop only.
	if o.isInSync {
		d.proven = time.Time{}
	}
	switch {
	case b.Probe.Hangs():
		d.before = nil
	case !cluster.KnowsISRs(s):
	case b.IsDown():
		d.before = nil
	// If the broker has stopped during the poll, the ISRs may have been read before.
	case b.Probe.Answered(), d.before != nil && b.Probe.ClosedAt().After(s.Started):
		d.before = &duties{
			pollStarted:  s.Started,
			pollFinished: s.Finished,
			led:          ledPartition(s, b.ID),
			sharesISR:    sharesISR(s, b.ID),
		}
	default:
		d.before = nil
	}
}

func (d *shutdown) isProvenBy(s *cluster.Snapshot, b *cluster.Broker, hasStarted bool) bool {
	switch {
	case d.before == nil, !cluster.KnowsISRs(s), b.Probe.Hangs():
		return false
	case b.IsDown(), hasStarted:
		return d.before.hasEndedSession(s, b)
	// An earlier process of the broker may have crashed.
	case b.Probe.Connected.After(d.before.pollFinished):
		return false
	default:
		return d.before.areHandedOver(s, b)
	}
}

// areHandedOver reports whether a broker that is still registered has given up its partitions.
func (d *duties) areHandedOver(s *cluster.Snapshot, b *cluster.Broker) bool {
	metadata, _ := s.Metadata.Get()
	led := metadata.Topic(d.led.Topic).Partition(d.led.Partition)
	switch {
	// A failed log directory also takes leaders away.
	case b.HasFailedLogDir():
		return false
	case s.Summary.Load(b.ID).ShuttingDown:
		return true
	// An election leaves the former leader in the ISR, and a reassignment removes its replica. After an election, the
	// broker needs more time to drop out by lagging.
	case led != nil && slices.Contains(led.MissingReplicas(), b.ID):
		return s.Finished.Sub(d.pollStarted) < cluster.ReplicaLagTime(&s.Observed) && ledPartition(s, b.ID) == cluster.PartitionName{}
	// A follower that still responds is only lagging. So is a silent one, if a shutdown would have fenced it first.
	case b.Probe.Answered(), s.HasKRaftController():
		return false
	default:
		return d.sharesISR && !sharesISR(s, b.ID)
	}
}

// hasEndedSession reports whether a broker has lost its registration before its session can have expired.
func (d *duties) hasEndedSession(s *cluster.Snapshot, b *cluster.Broker) bool {
	// A KRaft broker is fenced just before it closes its connections. Any other broker that responds on an old
	// connection is cut off from the controller.
	if b.Probe.Answered() && !b.Probe.Connected.After(d.pollFinished) {
		return b.IsDown() && cluster.IsFetching(s, b)
	}
	// The broker may have been frozen or cut off for a whole session before it was killed.
	if hasMissedFetch(s, b.ID, shortestSession) {
		return false
	}
	read := cmp.Or(s.Outcomes[cluster.SourcePartitions].Finished, s.Finished)
	silence := read.Sub(cmp.Or(b.Probe.ClosedAt(), d.pollStarted))
	// A broker that closes its connection only after it was found down has been hanging.
	return silence >= 0 && silence < shortestSession
}

// ledPartition returns a partition that a broker leads and that another broker could lead, or zero.
func ledPartition(s *cluster.Snapshot, broker int32) cluster.PartitionName {
	if s.Summary.Load(broker).Leaders == 0 {
		return cluster.PartitionName{}
	}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if !t.Deleting && p.Leader == broker && len(p.ISR) > 1 {
			return cluster.NameOf(t, p)
		}
	}
	return cluster.PartitionName{}
}
