package cluster

import (
	"fmt"
	"slices"
	"time"
)

// PartitionName identifies a partition.
type PartitionName struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

// String returns the name in the format of Kafka's logs, such as "orders-3".
func (p PartitionName) String() string { return fmt.Sprintf("%s-%d", p.Topic, p.Partition) }

// RestartImpact describes what would happen if a broker or a KRaft controller was stopped now.
type RestartImpact struct {
	// Down is true if the broker is already unregistered or fenced.
	Down bool `json:"down,omitempty"`
	// Offline contains the partitions that would have no leader. UnderMinISR contains
	// other partitions whose ISR would be smaller than min.insync.replicas.
	Offline     []PartitionName `json:"offline"`
	UnderMinISR []PartitionName `json:"under_min_isr"`
	// Unreplicated contains the partitions without another replica. Every restart takes them
	// offline, so they do not speak against this one.
	Unreplicated []PartitionName `json:"unreplicated"`
	// LosesQuorum is true if the remaining KRaft controllers would have no majority.
	LosesQuorum bool `json:"loses_quorum,omitempty"`
	// OthersNotReady is why another broker is not back from its own restart. It is only set by
	// [Snapshot.RollingRestartImpact].
	OthersNotReady string `json:"others_not_ready,omitempty"`
	// MoveProbe is the command that empties the broker, if the replicas of the probe are all that is left on it.
	MoveProbe string `json:"move_probe,omitempty"`
	// Unknown is why the impact is not fully known. It is empty if the other fields are
	// complete.
	Unknown string `json:"unknown,omitempty"`
}

// Verdict returns Healthy if the broker can be restarted now, Critical if not, and Unknown if
// there is not enough data. The reason is the most important one, for example "3 partitions would
// go offline"; it may be empty.
func (r *RestartImpact) Verdict() (verdict Verdict, reason string) {
	switch {
	case r.OthersNotReady != "":
		return Critical, r.OthersNotReady
	case r.Down && !r.LosesQuorum:
		return Healthy, "it is down"
	case len(r.Offline) > 0:
		return Critical, Partitions(len(r.Offline), "", "") + " would go offline"
	case len(r.UnderMinISR) > 0:
		return Critical, Partitions(len(r.UnderMinISR), "", "") + " would be below min ISR"
	case r.LosesQuorum:
		return Critical, "the controllers would lose their quorum"
	case r.Unknown != "":
		return Unknown, r.Unknown
	case len(r.Unreplicated) > 0:
		return Healthy, Partitions(len(r.Unreplicated), "", "") + " without another replica would go offline"
	case r.MoveProbe != "":
		return Healthy, "only replicas of the probe are left on it"
	default:
		return Healthy, ""
	}
}

// RestartImpact returns what would happen if a broker was stopped now.
func (s *Snapshot) RestartImpact(id int32) *RestartImpact { return s.RestartImpacts(id)[id] }

// RestartImpacts returns the RestartImpact of each of several brokers. It reads the partitions once.
func (s *Snapshot) RestartImpacts(ids ...int32) map[int32]*RestartImpact {
	registrationsOK := s.Registrations.OK()
	serving := s.RegisteredBrokers()
	metadata, metadataOK := s.Metadata.Get()
	quorum, _ := s.Quorum.Get()
	all := make(map[int32]*RestartImpact, len(ids))
	running := make(map[int32]*RestartImpact, len(ids))
	for _, id := range ids {
		impact := &RestartImpact{Offline: []PartitionName{}, UnderMinISR: []PartitionName{}, Unreplicated: []PartitionName{}}
		all[id] = impact
		if s.HasOnlyProbeReplicas(id) {
			impact.MoveProbe = s.MoveProbeCommand()
		}
		// The controller of a combined node may run while its broker is fenced.
		impact.LosesQuorum = s.losesQuorum(id, serving)
		switch {
		case s.Broker(id) == nil && quorum.Voter(id) != nil:
			impact.Down = !quorum.Follows(*quorum.Voter(id))
		case s.Mode == ModeKRaft && quorum == nil && !serving[id]:
			impact.Unknown = quorumUnknown
		case registrationsOK && !serving[id]:
			impact.Down = true
		case !registrationsOK || !metadataOK:
			impact.Unknown = "broker registrations or partition metadata could not be read"
		default:
			impact.Unknown = s.doubtRestart()
			running[id] = impact
		}
	}
	if len(running) == 0 {
		return all
	}
	for i := range metadata.Topics {
		if t := &metadata.Topics[i]; !t.Deleting {
			addTopic(running, t, serving)
		}
	}
	return all
}

const quorumUnknown = "the quorum of the controllers could not be read"

// doubtRestart returns why the impact of a restart is not fully known, "" if it is.
func (s *Snapshot) doubtRestart() string {
	switch {
	case s.Unconfirmed:
		return "metadata may be stale: this cluster cannot confirm that a controller is active"
	case s.Mode == ModeKRaft && !s.Quorum.OK():
		return quorumUnknown
	case !s.Summary.StatesKnown:
		return "the ISR of some partitions is unknown"
	case !s.Summary.MinISRKnown:
		return "min.insync.replicas of some topics is unknown (set kafka.min_insync_replicas if this release does not report it)"
	default:
		return ""
	}
}

// RollingRestartImpact is RestartImpact for brokers that are restarted one by one: all others must be running
// and in sync.
func (s *Snapshot) RollingRestartImpact(id int32) *RestartImpact {
	impact := s.RestartImpact(id)
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if b.ID == id || impact.OthersNotReady != "" || s.IsRemoved(b) {
			continue
		}
		up, known := b.Up()
		switch {
		case known && !up:
			impact.OthersNotReady = b.Name() + " is not running"
		case s.Summary != nil && s.Summary.Load(b.ID).OutOfSync > 0:
			impact.OthersNotReady = fmt.Sprintf("%s is not in sync for %s", b.Name(), Partitions(s.Summary.Load(b.ID).OutOfSync, "", ""))
		}
	}
	quorum, ok := s.Quorum.Get()
	if !ok || impact.OthersNotReady != "" {
		return impact
	}
	for _, v := range quorum.Voters {
		if v.ID != id && !quorum.caughtUpWithin(v, FetchTimeout) {
			impact.OthersNotReady = fmt.Sprintf("Controller %d has not caught up with the leader of the quorum", v.ID)
		}
	}
	return impact
}

// addTopic adds the partitions of a topic to the impacts of the brokers that they are on.
func addTopic(impacts map[int32]*RestartImpact, t *Topic, serving map[int32]bool) {
	if t.Unreadable {
		for _, impact := range impacts {
			impact.Unknown = "the data of topic " + t.Name + " in ZooKeeper is unreadable"
		}
	}
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if p.Unreadable {
			for id, impact := range impacts {
				if len(p.Replicas) == 0 || slices.Contains(p.Replicas, id) {
					impact.Unknown = "the state of partition " + PartitionName{t.Name, p.ID}.String() + " in ZooKeeper is unreadable"
				}
			}
		}
		if p.State != StateRecorded {
			continue
		}
		for _, id := range p.ISR {
			if impact := impacts[id]; impact != nil {
				impact.addPartition(t, p, id, serving)
			}
		}
	}
}

// addPartition adds a partition that the broker is in sync for, if it would be affected. It skips partitions
// that are already offline or below their minimum ISR.
func (r *RestartImpact) addPartition(t *Topic, p *Partition, broker int32, serving map[int32]bool) {
	name := PartitionName{t.Name, p.ID}
	hasSuccessor := slices.ContainsFunc(p.Electable(), func(id int32) bool { return id != broker && serving[id] })
	spare, known := p.SpareReplicas(t.MinISROf(p))
	switch {
	case !hasSuccessor && len(p.Replicas) == 1:
		r.Unreplicated = append(r.Unreplicated, name)
	case !hasSuccessor:
		r.Offline = append(r.Offline, name)
	case known && spare == 0:
		r.UnderMinISR = append(r.UnderMinISR, name)
	}
}

// FetchTimeout is the default of controller.quorum.fetch.timeout.ms. A controller that runs catches up more often,
// so one that was stopped looks alive for this long.
const FetchTimeout = 2 * time.Second

// losesQuorum reports whether the KRaft controllers would have no majority without this node. The others only count
// if they have just caught up and their broker, if any, is registered.
func (s *Snapshot) losesQuorum(id int32, serving map[int32]bool) bool {
	q, _ := s.Quorum.Get()
	voter := q.Voter(id)
	if voter == nil {
		return false
	}
	if !serving[id] && !q.Follows(*voter) { // it is down already
		return false
	}
	remaining := 0
	for _, v := range q.Voters {
		isRegistered := serving[v.ID] || s.Broker(v.ID) == nil
		if v.ID != id && isRegistered && q.caughtUpWithin(v, FetchTimeout) {
			remaining++
		}
	}
	return remaining <= len(q.Voters)/2
}
