package cluster

import "slices"

// MissingReason is the reason why a partition is under-replicated.
type MissingReason string

// The reasons for missing replicas. If there are several, the last one in this list
// is used.
const (
	MissingBrokerDown MissingReason = "broker_down"     // all missing replicas are on unregistered brokers
	MissingLogDir     MissingReason = "log_dir_offline" // a replica is in a failed log directory, none is lagging
	MissingLagging    MissingReason = "lagging"         // a replica on a registered broker is lagging
)

// MissingReasons lists all reasons.
var MissingReasons = []MissingReason{MissingBrokerDown, MissingLogDir, MissingLagging}

// Load contains the partition counts of one broker.
type Load struct {
	Replicas           int // assigned replicas
	OutOfSync          int // assigned replicas that are missing from the ISR
	Lagging            int // those of OutOfSync that are not in failed log directories; 0 if the broker is not registered
	Leaders            int // partitions that the broker leads
	PreferredLeaders   int // partitions whose preferred leader is the broker
	NotLeading         int // partitions with a known state that the broker should lead as preferred leader, but does not
	OfflineReplicas    int // replicas in failed log directories; 0 if ShuttingDown
	RestartOffline     int // partitions that would have no leader if the broker stopped now
	RestartUnderMinISR int // partitions whose ISR would be below the minimum if the broker stopped now

	// ShuttingDown is true if all replicas of the broker are offline. This is usually a controlled
	// shutdown and not a failure of all log directories.
	ShuttingDown bool
}

// ImbalanceRatio returns the share of partitions that the broker does not lead although
// it is their preferred leader. It is undefined for a broker that is not the preferred
// leader of any partition. The formula is that of Kafka's
// KafkaController.checkAndTriggerPartitionRebalance.
func (l *Load) ImbalanceRatio() (ratio float64, ok bool) {
	if l.PreferredLeaders == 0 {
		return 0, false
	}
	return float64(l.NotLeading) / float64(l.PreferredLeaders), true
}

// Summary contains the partition counts of a cluster. Topics that are being deleted are
// not included. A count is only valid if the flags that it depends on are true.
type Summary struct {
	// AssignmentKnown is true if the topics could be read. Partitions, Replicas and
	// PreferredLeaders depend on it. Single topics that are unreadable are left out.
	AssignmentKnown bool
	// StatesKnown is true if AssignmentKnown is true and the states of the partitions are
	// known. All counts that need leaders or ISRs depend on it. Single partitions that are
	// unreadable are left out.
	StatesKnown bool
	// RegistryKnown is true if the registered brokers are known. All remaining counts
	// depend on it and on StatesKnown.
	RegistryKnown bool
	// ProbesKnown is true if every leader was probed. LeaderUnreachable depends on it.
	ProbesKnown bool

	// ReassignmentsKnown is true if ongoing reassignments are known. Reassigning depends
	// on it.
	ReassignmentsKnown bool
	// DeletionsKnown is true if ZooKeeper says which topics are marked for deletion.
	// WaitingDeletion depends on it.
	DeletionsKnown bool
	// LogDirsKnown is true if the cluster reports failed log directories. OfflineReplicas
	// and MissingLogDir depend on it.
	LogDirsKnown bool
	// MinISRKnown is true if min.insync.replicas of the topics is known. The counts with
	// MinISR in their name depend on it. Single topics with unreadable settings are left out.
	MinISRKnown bool

	Partitions        int
	Unreadable        int // topics and partitions that are left out
	WaitingDeletion   int // topics that are marked for deletion
	Reassigning       int
	Offline           int // partitions without a registered leader
	LeaderUnreachable int // partitions whose leader is registered but does not respond
	UnderReplicated   map[MissingReason]int
	UnderMinISR       int // partitions whose ISR is smaller than the effective minimum
	AtMinISR          int // partitions whose ISR has the minimum size, but is smaller than the assignment
	MinISRTooLarge    int // topics whose min.insync.replicas exceeds their replication factor
	Electable         int // partitions that a preferred leader election would fix
	NotElectable      int // partitions whose preferred leader does not lead and cannot be elected
	Loads             map[int32]*Load
	// LaggingLinks counts the partitions in which a running follower is out of sync with a running leader.
	LaggingLinks map[Link]int
}

// Load returns the counts of a broker. They are zero for an unknown broker.
func (s *Summary) Load(broker int32) Load {
	if l := s.Loads[broker]; l != nil {
		return *l
	}
	return Load{}
}

// TotalUnderReplicated returns the number of under-replicated partitions.
func (s *Summary) TotalUnderReplicated() (n int) {
	for _, count := range s.UnderReplicated {
		n += count
	}
	return n
}

// MaxImbalance returns the highest imbalance ratio of all brokers.
func (s *Summary) MaxImbalance() float64 {
	highest := 0.0
	for _, l := range s.Loads {
		if ratio, ok := l.ImbalanceRatio(); ok {
			highest = max(highest, ratio)
		}
	}
	return highest
}

// PreferredLeaderSkew returns the broker that is the preferred leader of most partitions, and their number
// divided by the average of all brokers with replicas.
func (s *Summary) PreferredLeaderSkew() (broker int32, skew float64, known bool) {
	brokers := 0
	total := 0
	most := 0
	for id, l := range s.Loads {
		if l.Replicas == 0 {
			continue
		}
		brokers++
		total += l.PreferredLeaders
		if l.PreferredLeaders > most || l.PreferredLeaders == most && id < broker {
			broker = id
			most = l.PreferredLeaders
		}
	}
	if total == 0 {
		return 0, 0, false
	}
	return broker, float64(most) * float64(brokers) / float64(total), true
}

// Summarize computes the partition counts of a cluster. The brokers must be the known
// brokers of the same poll.
func Summarize(metadata *TopicMetadata, brokers []Broker) *Summary {
	s := summarizer{
		Summary: &Summary{
			AssignmentKnown: !metadata.LeadersOnly, StatesKnown: !metadata.StatesUnknown, RegistryKnown: true, ProbesKnown: true,
			ReassignmentsKnown: !metadata.ReassignmentsUnknown, LogDirsKnown: metadata.OfflineReplicasKnown, MinISRKnown: true,
			DeletionsKnown:  metadata.DeletionsKnown,
			UnderReplicated: make(map[MissingReason]int, len(MissingReasons)),
			Loads:           make(map[int32]*Load, len(brokers)),
			LaggingLinks:    map[Link]int{},
		},
		otherBrokers: make(map[int32]*brokerState),
	}
	for i := range brokers {
		b := &brokers[i]
		s.RegistryKnown = s.RegistryKnown && b.RegistryRead
		state := s.broker(b.ID)
		state.registered, _ = b.Registered()
		state.probe = b.Probe.Status
		state.notProbed = b.Probe.Status == BrokerUnknown && b.HasDamagedRegistration()
	}
	for i := range metadata.Topics {
		if t := &metadata.Topics[i]; !t.Deleting {
			s.addReplicas(t)
		}
	}
	for i := range brokers {
		l := s.Loads[brokers[i].ID]
		if l.OfflineReplicas > 0 && l.OfflineReplicas == l.Replicas && !brokers[i].HasFailedLogDir() {
			l.ShuttingDown = true
			l.OfflineReplicas = 0
		}
	}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !t.Deleting {
			s.addTopic(t)
		}
		if !t.DeletionRequested.IsZero() {
			s.WaitingDeletion++
		}
	}
	if s.Unreadable > 0 && !s.anyState { // evenkeel may not read them
		s.StatesKnown = false
		s.AssignmentKnown = s.AssignmentKnown && s.Partitions > 0
	}
	s.StatesKnown = s.StatesKnown && s.AssignmentKnown
	s.MinISRKnown = s.MinISRKnown && (s.anyMinISR || s.Partitions == 0)
	return s.Summary
}

type summarizer struct {
	*Summary
	// Brokers are looked up about ten times for each partition. An array is faster than
	// a map for the usual small IDs.
	smallBrokers [256]*brokerState
	otherBrokers map[int32]*brokerState
	anyState     bool // the state of at least one partition is known
	anyMinISR    bool // min.insync.replicas of at least one topic is known
}

type brokerState struct {
	*Load
	registered bool
	probe      BrokerStatus
	notProbed  bool // its registration is damaged, which is a problem of its own
}

func (s *summarizer) broker(id int32) *brokerState {
	if id >= 0 && int(id) < len(s.smallBrokers) {
		if s.smallBrokers[id] == nil {
			s.smallBrokers[id] = s.newBroker(id)
		}
		return s.smallBrokers[id]
	}
	if s.otherBrokers[id] == nil {
		s.otherBrokers[id] = s.newBroker(id)
	}
	return s.otherBrokers[id]
}

func (s *summarizer) newBroker(id int32) *brokerState {
	s.Loads[id] = new(Load)
	return &brokerState{Load: s.Loads[id], probe: BrokerUnknown}
}

func (s *summarizer) addReplicas(t *Topic) {
	for i := range t.Partitions {
		for _, r := range t.Partitions[i].Replicas {
			s.broker(r).Replicas++
		}
		for _, r := range t.Partitions[i].Offline {
			if b := s.broker(r); b.registered {
				b.OfflineReplicas++
			}
		}
	}
}

func (s *summarizer) addTopic(t *Topic) {
	if t.Unreadable {
		s.Unreadable++
	}
	for i := range t.Partitions {
		s.addPartition(&t.Partitions[i])
	}
	s.addMinISR(t)
}

func (s *summarizer) addPartition(p *Partition) {
	s.Partitions++
	if p.Reassigning {
		s.Reassigning++
	}
	preferred, hasPreferred := p.Preferred()
	if hasPreferred {
		s.broker(preferred).PreferredLeaders++
	}
	switch p.State {
	case StateUnknown, StateLeader:
		if p.Unreadable {
			s.Unreadable++
		} else {
			s.StatesKnown = false
		}
	case StateAbsent:
		s.anyState = true
		s.Offline++
	case StateRecorded:
		s.anyState = true
		s.addLeader(p)
		s.addRestartImpact(p)
		s.addMissingReplicas(p)
		if hasPreferred && p.Leader != preferred {
			s.addNotPreferred(p, preferred)
		}
	}
}

func (s *summarizer) addMissingReplicas(p *Partition) {
	missing := p.MissingReplicas()
	if len(missing) == 0 {
		return
	}
	reason := MissingBrokerDown
	for _, r := range missing {
		b := s.broker(r)
		b.OutOfSync++
		switch {
		case !b.registered:
		case b.ShuttingDown, !slices.Contains(p.Offline, r):
			b.Lagging++
			if p.Leader != NoLeader && s.broker(p.Leader).registered {
				s.LaggingLinks[Link{p.Leader, r}]++
			}
			reason = MissingLagging
		case reason == MissingBrokerDown:
			reason = MissingLogDir
		}
	}
	s.UnderReplicated[reason]++
}

func (s *summarizer) addLeader(p *Partition) {
	if p.Leader == NoLeader {
		s.Offline++
		return
	}
	leader := s.broker(p.Leader)
	leader.Leaders++
	switch {
	case !leader.registered:
		s.Offline++
	case leader.notProbed, leader.probe == BrokerAlive:
	case leader.probe == BrokerUnknown:
		s.ProbesKnown = false
	default:
		s.LeaderUnreachable++
	}
}

// addRestartImpact counts the partition for the only registered broker in its ISR, if
// there is only one and no eligible leader replica. Without that broker, no leader can be
// elected cleanly.
func (s *summarizer) addRestartImpact(p *Partition) {
	var last *brokerState
	registered := 0
	for _, r := range p.ISR {
		if b := s.broker(r); b.registered {
			last = b
			registered++
		}
	}
	if registered == 1 && !slices.ContainsFunc(p.ELR, func(id int32) bool { return s.broker(id).registered }) {
		last.RestartOffline++
	}
}

func (s *summarizer) addNotPreferred(p *Partition, preferred int32) {
	b := s.broker(preferred)
	b.NotLeading++
	if b.registered && p.InISR(preferred) {
		s.Electable++
	} else {
		s.NotElectable++
	}
}

// addMinISR compares the ISRs of a topic with its min.insync.replicas.
func (s *summarizer) addMinISR(t *Topic) {
	if t.MinISR == 0 && len(t.Partitions) > 0 {
		s.MinISRKnown = s.MinISRKnown && t.SettingsUnreadable
		return
	}
	s.anyMinISR = s.anyMinISR || t.MinISR > 0
	tooLarge := false
	for i := range t.Partitions {
		p := &t.Partitions[i]
		tooLarge = tooLarge || t.MinISR > len(p.Replicas)
		spare, known := p.SpareReplicas(t.MinISROf(p))
		if !known || p.State != StateRecorded && p.State != StateAbsent {
			continue
		}
		switch {
		case spare < 0:
			s.UnderMinISR++
		case spare == 0:
			if len(p.ISR) < len(p.Replicas)-len(p.Observers) {
				s.AtMinISR++
			}
			for _, r := range p.ISR {
				s.broker(r).RestartUnderMinISR++
			}
		}
	}
	if tooLarge {
		s.MinISRTooLarge++
	}
}

// HasLeftovers reports whether a broker has so few replicas, less than a quarter of the average, that it was
// probably removed if it is down, and that these were forgotten.
func (s *Summary) HasLeftovers(broker int32) bool {
	total := 0
	brokers := 0
	for _, l := range s.Loads {
		if l.Replicas > 0 {
			total += l.Replicas
			brokers++
		}
	}
	return 4*s.Load(broker).Replicas*brokers < total
}
