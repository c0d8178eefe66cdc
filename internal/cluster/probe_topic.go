package cluster

import (
	"cmp"
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// maxProbeReplicas is the replication factor of the probe's topic, unless there are fewer brokers.
const maxProbeReplicas = 3

// ProbedBrokers returns the brokers that the probe is meant to check: those with replicas of other topics. An empty
// broker serves no client, and may have been drained to remove it. If there are no other topics, or some are hidden, a
// broker counts unless the replicas of the probe were moved away from it.
func (s *Snapshot) ProbedBrokers() (brokers []*Broker) {
	showsUse := !s.HiddenTopics && slices.ContainsFunc(s.Brokers, func(b Broker) bool { return !b.Drained })
	hasPartitionForEach := s.ProbeTopic != nil && len(s.ProbeTopic.Partitions) >= len(s.RegisteredBrokers())
	for i := range s.Brokers {
		b := &s.Brokers[i]
		switch {
		case !b.Drained:
		case showsUse, b.IsDown():
			continue
		case hasPartitionForEach && s.ProbeReplicas(b.ID) == 0:
			continue
		}
		brokers = append(brokers, b)
	}
	return brokers
}

// ProbeReplicas returns how many replicas of the probe a broker has.
func (s *Snapshot) ProbeReplicas(id int32) int {
	if s.ProbeTopic == nil {
		return 0
	}
	return lists.Count(s.ProbeTopic.Partitions, func(p Partition) bool { return slices.Contains(p.Replicas, id) })
}

// ProbePartition returns a partition of the probe whose preferred leader is a broker, or nil.
func (s *Snapshot) ProbePartition(id int32) *Partition {
	if s.ProbeTopic == nil {
		return nil
	}
	return lists.Find(s.ProbeTopic.Partitions, func(p *Partition) bool {
		preferred, ok := p.Preferred()
		return ok && preferred == id
	})
}

// MissingProbePartitions returns the replicas of the partitions to add, so that each running broker of ProbedBrokers is
// the preferred leader of one. It returns none while too few brokers run. Brokers that are leaving get no replica.
func (s *Snapshot) MissingProbePartitions(leaving ...int32) (missing [][]int32) {
	replicas := min(len(s.ProbedBrokers()), maxProbeReplicas)
	// Kafka only adds partitions with the replication factor of the first one.
	if s.ProbeTopic != nil && len(s.ProbeTopic.Partitions) > 0 {
		replicas = len(s.ProbeTopic.Partitions[0].Replicas)
	}
	running := slices.DeleteFunc(s.runningProbedBrokers(), func(b *Broker) bool { return slices.Contains(leaving, b.ID) })
	if len(running) < replicas {
		return nil
	}
	for _, b := range running {
		if s.ProbePartition(b.ID) == nil {
			missing = append(missing, s.addReplicas([]int32{b.ID}, replicas, running))
		}
	}
	return missing
}

func (s *Snapshot) runningProbedBrokers() []*Broker {
	return slices.DeleteFunc(s.ProbedBrokers(), func(b *Broker) bool {
		up, _ := b.Up()
		return !up
	})
}

// addReplicas adds candidates to replicas until there are n, or no more. It prefers racks without a replica, and
// then the broker after the last replica.
func (s *Snapshot) addReplicas(replicas []int32, n int, candidates []*Broker) []int32 {
	for len(replicas) < n {
		next, _ := slices.BinarySearchFunc(candidates, replicas[len(replicas)-1], func(b *Broker, id int32) int { return cmp.Compare(b.ID, id) })
		free := slices.DeleteFunc(slices.Concat(candidates[next:], candidates[:next]), func(b *Broker) bool {
			return slices.Contains(replicas, b.ID)
		})
		if len(free) == 0 {
			break
		}
		best := slices.MinFunc(free, func(a, b *Broker) int { return s.CountInRack(replicas, a.Rack) - s.CountInRack(replicas, b.Rack) })
		replicas = append(replicas, best.ID)
	}
	return replicas
}

// CreateProbePartitions returns the command that creates the missing partitions, or none while too few brokers run.
func CreateProbePartitions(s *Snapshot, topic string) advice.Command {
	var existing [][]int32
	for _, p := range cmp.Or(s.ProbeTopic, &Topic{}).Partitions {
		existing = append(existing, p.Replicas)
	}
	return Tools(s).CreateProbePartitions(topic, existing, s.MissingProbePartitions())
}

// MoveProbe returns the steps that move the replicas of the probe away from brokers without other replicas.
func MoveProbe(s *Snapshot) advice.Advice {
	running := slices.DeleteFunc(s.runningProbedBrokers(), (*Broker).IsCordoned)
	if s.ProbeTopic == nil || len(running) == 0 {
		return advice.Advice{}
	}
	if wait, isBlocked := ReassignmentObstacle(s); isBlocked {
		return wait
	}
	probed := s.ProbedBrokers()
	var moves []Move
	for i := range s.ProbeTopic.Partitions {
		p := &s.ProbeTopic.Partitions[i]
		kept := slices.DeleteFunc(slices.Clone(p.Replicas), func(id int32) bool { return !slices.Contains(probed, s.Broker(id)) })
		// Without a leader, nobody can copy the partition.
		if len(kept) == len(p.Replicas) || p.Leader == NoLeader {
			continue
		}
		if len(kept) == 0 {
			kept = []int32{running[0].ID}
		}
		moves = append(moves, Move{PartitionName{s.ProbeTopic.Name, p.ID}, s.addReplicas(kept, len(p.Replicas), running)})
	}
	if len(moves) == 0 {
		return advice.Advice{}
	}
	return Tools(s).Reassign(advice.Do("move probe", "Move the probe topic's replicas. They hold one hour of probe records."), moves)
}

// HasOnlyProbeReplicas reports whether the replicas of the probe are all that is left on a broker.
func (s *Snapshot) HasOnlyProbeReplicas(id int32) bool {
	return s.ProbeReplicas(id) > 0 && !slices.Contains(s.ProbedBrokers(), s.Broker(id))
}
