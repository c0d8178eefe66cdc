package cluster

import (
	"cmp"
	"iter"
	"math"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"
)

// NoLeader is the leader ID of a partition without a leader.
const NoLeader int32 = -1

// NoVersion is the version of a partition state that was not read from a znode.
const NoVersion int32 = -1

// Offset is a position in a partition's log. The zero value is an unknown offset.
type Offset struct{ plusOne int64 }

// UnknownOffset is an offset that could not be read.
var UnknownOffset = Offset{}

// OffsetAt returns the offset n. It is unknown if n is negative, as in Kafka's protocol, or
// math.MaxInt64.
func OffsetAt(n int64) Offset {
	if n < 0 || n == math.MaxInt64 {
		return UnknownOffset
	}
	return Offset{n + 1}
}

// Known reports whether the offset is known.
func (o Offset) Known() bool { return o.plusOne > 0 }

// Int returns the offset as a number, or -1 if it is unknown.
func (o Offset) Int() int64 { return o.plusOne - 1 }

// Before reports whether both offsets are known and o is smaller than p.
func (o Offset) Before(p Offset) bool { return o.Known() && p.Known() && o.plusOne < p.plusOne }

// StateKind is how much is known about a partition's leader and ISR.
type StateKind uint8

// The kinds of partition state.
const (
	StateUnknown  StateKind = iota // the state could not be read or parsed
	StateAbsent                    // the controller has not elected a leader yet
	StateLeader                    // only Leader is known
	StateRecorded                  // Leader, ISR, LeaderEpoch and Version are known
)

// Partition is one partition of a topic.
type Partition struct {
	ID    int32
	State StateKind
	// Unreadable is true if only this partition cannot be read, for example because its znode is damaged.
	// Totals leave it out, since a problem names it. If the partition was not healthy before, it has its last known state.
	Unreadable     bool
	Reassigning    bool
	WriteRateKnown bool

	// The offsets are read for every commit, so they share a cache line with the ID.
	Start  Offset // log start offset
	End    Offset // high watermark
	Stable Offset // last stable offset; unknown unless it was queried

	// EndEpoch is the leader epoch of LastKnownEnd. It may be too low unless HasEndEpoch is true, which means that the
	// leader has reported it together with End.
	EndEpoch    int32
	HasEndEpoch bool

	LastKnownEnd Offset // last known value of End

	WriteRate float64 // messages per second; valid if WriteRateKnown is set
	// Replicas is in assignment order, so the first one is the preferred leader.
	Replicas  []int32
	Adding    []int32 // replicas that a reassignment is adding; they may be out of sync
	Observers []int32 // replicas that are not expected in the ISR (Confluent Server)
	// Leader is NoLeader if there is none. If State is StateUnknown, it may contain a
	// broker to query for offsets.
	Leader        int32
	LastEndLeader int32   // the leader that reported lastKnownEnd
	ISR           []int32 // in the controller's order
	Offline       []int32 // replicas on brokers that are down or in failed log directories, if known
	// ELR contains the eligible leader replicas (KIP-966), which left the ISR but have all committed
	// messages. It is only read for partitions below their minimum ISR.
	ELR []int32
	// LastKnownELR contains the last leader of an offline partition. After a crash, it is no longer in the ELR, because
	// it may have lost messages. Kafka still elects it once the ELR is empty.
	LastKnownELR []int32

	LeaderEpoch int32
	Version     int32 // version of the state znode, which increases with every write; NoVersion without a znode
	// States contains the versions of the state znode that a watch has shown, oldest first. It starts with the last one
	// of the previous poll, if there is one, and is empty without a watch. It may be ahead of ISR, or behind it.
	States []LeaderAndISR

	// Deprecated: LastLagging is always empty.
	LastLagging []int32
}

// LeaderAndISR is the state of a partition at one moment.
type LeaderAndISR struct {
	Leader      int32
	LeaderEpoch int32
	// Version is that of the state znode, or NoVersion.
	Version int32
	ISR     []int32
}

// Topic is a topic with its partitions.
type Topic struct {
	Name      string
	ID        string    // topic ID; empty if the release has none
	Created   int64     // czxid of the topic's znode; 0 if not read from ZooKeeper
	CreatedAt time.Time // creation time of the znode, by ZooKeeper's clock; zero if not read from ZooKeeper
	MinISR    int       // min.insync.replicas; 0 if unknown
	// MinISRByBroker is nil unless the topic inherits MinISR from brokers that disagree. MinISR is then the highest value.
	MinISRByBroker map[int32]int
	// LastMinISR is the last known value, if MinISR is unknown and a partition is still below that value.
	LastMinISR int
	// StrictMinISR is true if MinISR also applies to partitions with fewer replicas, as up to Kafka 3.6.
	StrictMinISR bool
	Settings     TopicSettings
	Logs         TopicLogs // on the brokers whose log directories are known
	// AssumedLogs are estimates for the replicas that are missing from Logs; see [AssumeLogs].
	AssumedLogs TopicLogs
	// LeaderBytes is the size of the leaders' logs, or 0 if one of them is unknown.
	LeaderBytes int64
	// LeaderMessages is how many messages these logs had when their sizes were read, or 0 if that is unknown.
	LeaderMessages int64
	Deleting       bool
	Excluded       bool // by the configuration
	// DeletionRequested is when the topic was marked for deletion, by ZooKeeper's clock. It is zero if it
	// was not, or without ZooKeeper. Old releases keep the mark of a topic that they do not delete.
	DeletionRequested time.Time
	Unreadable        bool // the topic's entry is damaged or may not be read, so its partitions are unknown
	// SettingsUnreadable is true if only the settings of this topic are unreadable. Totals leave it out.
	SettingsUnreadable bool
	// HasSettings is true if the settings of the topic were read.
	HasSettings bool
	// Configs has the values of those topics.configs that are known. It is empty if they were not read recently.
	Configs map[string]string
	// HasPlacement is true if the topic has placement constraints (Confluent Server).
	HasPlacement bool
	// UncleanElection is unclean.leader.election.enable, or nil if that is unknown.
	UncleanElection *bool
	// ThrottleLists has the sides with throttled replicas.
	ThrottleLists map[ThrottleSide]*ThrottleList
	Partitions    []Partition // sorted by ID
}

// TopicSettings are settings of a topic that determine its size.
type TopicSettings struct {
	CleanupPolicy  string        // such as "delete" or "compact"; "" if unknown
	RetentionTime  time.Duration // retention.ms; 0 if unknown, and negative if there is no limit
	RetentionBytes int64         // retention.bytes of each partition; 0 if unknown, and negative if there is no limit
	// SegmentTime and SegmentBytes are segment.ms and segment.bytes, or 0 if unknown.
	SegmentTime  time.Duration
	SegmentBytes int64
	// Local is how much of a topic in tiered storage stays on the brokers. It is zero for other topics.
	Local Retention
}

// Retention limits how much of each partition is kept. A limit is 0 if it is unknown.
type Retention struct {
	// Key is the setting that has the time.
	Key   string
	Time  time.Duration
	Bytes int64
}

// TruncationDelay is how long a log's end must stay below its previous value to count
// as a truncation. Followers fetch the high watermark from a new leader twice a second.
const TruncationDelay = 3 * time.Second

// Forever is the time of a retention without a limit.
const Forever = 100 * 365 * 24 * time.Hour

// OnDisk returns how much of the topic stays on the disks of the brokers.
func (s TopicSettings) OnDisk() Retention {
	if !s.Deletes() {
		return Retention{}
	}
	r := Retention{Key: cmp.Or(s.Local.Key, "retention.ms"), Time: s.RetentionTime, Bytes: max(s.RetentionBytes, 0)}
	if r.Time < 0 || r.Time > Forever {
		r.Time = Forever
	}
	if s.Local.Time > 0 {
		r.Time = min(r.Time, s.Local.Time)
	}
	if s.Local.Bytes > 0 {
		r.Bytes = s.Local.Bytes
	}
	return r
}

// IsTiered reports whether old messages move to tiered storage.
func (s TopicSettings) IsTiered() bool { return s.Local != Retention{} }

// Deletes reports whether old messages are deleted.
func (s TopicSettings) Deletes() bool { return strings.Contains(s.CleanupPolicy, "delete") }

// MaxAge returns the age at which messages are deleted at the latest. It is 0 if that is unknown, or if they are kept
// forever or only compacted.
func (s TopicSettings) MaxAge() time.Duration {
	if s.CleanupPolicy != "" && !s.Deletes() {
		return 0
	}
	return max(s.RetentionTime, 0)
}

// MinISROf returns the minimum ISR that the leader of a partition enforces, or 0 if it is unknown.
func (t *Topic) MinISROf(p *Partition) int { return t.minISRAt(p, p.Leader) }

// minISRAt returns the minimum ISR of a partition under some leader. For NoLeader, it is the highest of all brokers.
func (t *Topic) minISRAt(p *Partition, leader int32) int {
	minISR := cmp.Or(t.MinISRByBroker[leader], t.MinISR)
	if t.StrictMinISR {
		return minISR
	}
	// This is Kafka's Partition.effectiveMinIsr.
	return min(minISR, len(p.Replicas))
}

// Same returns whether t and o are the same topic and not a deleted and a recreated one. If
// neither IDs nor znodes can be compared, it returns true with certain set to false.
func (t *Topic) Same(o *Topic) (same, certain bool) {
	switch {
	case t.ID != "" && o.ID != "":
		return t.ID == o.ID, true
	case t.Created != 0 && o.Created != 0:
		return t.Created == o.Created, true
	default:
		return true, false
	}
}

// Identity returns a text that differs for a recreated topic. It is "0" if the release has nothing that does.
func (t *Topic) Identity() string { return cmp.Or(t.ID, strconv.FormatInt(t.Created, 10)) }

// HasIdentity reports whether an earlier Identity may be that of this topic. An upgrade gives old topics an ID.
func (t *Topic) HasIdentity(identity string) bool {
	earlier := Topic{ID: identity}
	if created, err := strconv.ParseInt(identity, 10, 64); err == nil {
		earlier = Topic{Created: created}
	}
	same, _ := t.Same(&earlier)
	return same
}

// IsMonitored reports whether there are series of the topic, and the lag of groups includes it. The topic
// may be nil: commits can outlive it.
func (t *Topic) IsMonitored() bool { return t != nil && !t.Deleting && !t.Excluded }

// IsBeingMoved reports whether a partition of the topic is being reassigned. The topic may be nil.
func (t *Topic) IsBeingMoved() bool {
	return t != nil && slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.Reassigning })
}

// Partition returns the partition with the given ID, or nil, also if the topic is nil. It reads only the
// IDs, so other fields may be written concurrently.
func (t *Topic) Partition(id int32) *Partition {
	if t == nil {
		return nil
	}
	if uint(id) < uint(len(t.Partitions)) && t.Partitions[id].ID == id {
		return &t.Partitions[id] // the usual case: no partition is missing
	}
	i, found := sort.Find(len(t.Partitions), func(i int) int { return int(id - t.Partitions[i].ID) })
	if !found {
		return nil
	}
	return &t.Partitions[i]
}

// TopicMetadata contains the topics and partitions of a cluster.
type TopicMetadata struct {
	Topics []Topic // sorted by name
	// ReassignmentsUnknown is true if the ongoing reassignments could not be read.
	ReassignmentsUnknown bool
	// DeletionsKnown is true if DeletionRequested of the topics is valid. Only ZooKeeper has it.
	DeletionsKnown bool
	// StatesUnknown is true if no partition state could be read.
	StatesUnknown bool
	// LeadersOnly is true if neither replicas nor ISRs are available.
	LeadersOnly bool
	// NamedBrokers are the brokers that any partition names, if LeadersOnly is set. It is nil if the release omits
	// brokers that are down.
	NamedBrokers map[int32]bool
	// Faults are the errors of single topics and partitions that a broker reported.
	Faults []Fault
	// OfflineReplicasKnown is true if the Offline field of the partitions is valid.
	OfflineReplicasKnown bool
	// UnmatchedOwners are the topic patterns in owners that apply to no topic.
	UnmatchedOwners []string
	// UnmatchedConfigs are the names in topics.configs that none of the topics that were read has.
	UnmatchedConfigs []string
}

// Topic returns the topic with the given name, or nil, also if the metadata is nil.
func (p *TopicMetadata) Topic(name string) *Topic {
	if p == nil {
		return nil
	}
	i, found := sort.Find(len(p.Topics), func(i int) int { return strings.Compare(name, p.Topics[i].Name) })
	if !found {
		return nil
	}
	return &p.Topics[i]
}

// Partitions returns all partitions with their topics. There are none if the metadata is nil.
func (p *TopicMetadata) Partitions() iter.Seq2[*Topic, *Partition] {
	return func(yield func(*Topic, *Partition) bool) {
		if p == nil {
			return
		}
		for i := range p.Topics {
			t := &p.Topics[i]
			for j := range t.Partitions {
				if !yield(t, &t.Partitions[j]) {
					return
				}
			}
		}
	}
}

// End returns the high watermark of a partition. It is unknown if there is no such partition.
func (t *Topic) End(partition int32) Offset {
	if p := t.Partition(partition); p != nil {
		return p.End
	}
	return UnknownOffset
}

// WriteRate returns the messages per second that are written to the topic. It is unknown if that of a
// partition is.
func (t *Topic) WriteRate() (perSecond float64, known bool) {
	for i := range t.Partitions {
		if !t.Partitions[i].WriteRateKnown {
			return 0, false
		}
		perSecond += t.Partitions[i].WriteRate
	}
	return perSecond, true
}

// WriteRate returns the messages per second that are written to all topics whose offsets are read.
func (p *TopicMetadata) WriteRate() (perSecond float64, known bool) {
	for i := range p.Topics {
		t := &p.Topics[i]
		if !slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.End.Known() }) {
			continue
		}
		rate, ok := t.WriteRate()
		if !ok {
			return 0, false
		}
		perSecond += rate
		known = true
	}
	return perSecond, known
}

// LeaderWriteRates returns the messages per second that each broker receives as the leader of monitored topics. A
// broker is missing if the rate of one of its partitions is unknown. All are missing on a shard, which reads only some
// of the offsets.
func LeaderWriteRates(s *Snapshot) map[int32]float64 {
	metadata, ok := s.Metadata.Get()
	if !ok || s.Traffic.IsShard {
		return nil
	}
	rates := make(map[int32]float64, len(s.Brokers))
	for i := range s.Brokers {
		rates[s.Brokers[i].ID] = 0
	}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !t.IsMonitored() {
			continue
		}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			switch sum, isKnown := rates[p.Leader]; {
			case !p.LeaderKnown():
				return nil
			case !isKnown, p.State == StateAbsent:
			case p.WriteRateKnown:
				rates[p.Leader] = sum + p.WriteRate
			default:
				delete(rates, p.Leader)
			}
		}
	}
	return rates
}

// Preferred returns the preferred leader, which is the first replica of the assignment.
func (p *Partition) Preferred() (broker int32, ok bool) {
	if len(p.Replicas) == 0 {
		return 0, false
	}
	return p.Replicas[0], true
}

// LeaderKnown reports whether Leader is known. It may be NoLeader.
func (p *Partition) LeaderKnown() bool { return p.State != StateUnknown }

// LeaderIsPreferred returns whether the preferred leader leads the partition, and whether
// that is known.
func (p *Partition) LeaderIsPreferred() (is, known bool) {
	preferred, ok := p.Preferred()
	if !ok || !p.LeaderKnown() {
		return false, false
	}
	return p.State != StateAbsent && p.Leader == preferred, true
}

// InISR reports whether the broker is in the ISR.
func (p *Partition) InISR(broker int32) bool { return slices.Contains(p.ISR, broker) }

// Electable returns the replicas that Kafka can elect as leader without an unclean election. They
// may be down. With eligible leader replicas, the ISR of an offline partition is empty.
func (p *Partition) Electable() []int32 {
	if len(p.ELR) == 0 {
		return p.ISR
	}
	return slices.Concat(p.ISR, p.ELR)
}

// MissingReplicas returns the replicas that are not in the ISR. As in Kafka (KIP-352),
// replicas that a reassignment is adding do not count, nor do observers. The state must be StateRecorded.
func (p *Partition) MissingReplicas() (missing []int32) {
	for _, r := range p.Replicas {
		if p.isMissing(r) {
			missing = append(missing, r)
		}
	}
	return missing
}

func (p *Partition) isMissing(replica int32) bool {
	return !p.InISR(replica) && !slices.Contains(p.Adding, replica) && !slices.Contains(p.Observers, replica)
}

// SpareReplicas returns how many replicas may leave the ISR until writes with acks=all fail. It
// is negative if they fail already. It is unknown if minISR is 0.
func (p *Partition) SpareReplicas(minISR int) (n int, known bool) {
	return len(p.ISR) - minISR, minISR > 0
}

// UnderReplicated returns whether a replica is missing from the ISR, and whether that is
// known.
func (p *Partition) UnderReplicated() (under, known bool) {
	if p.State != StateRecorded {
		return false, false
	}
	return slices.ContainsFunc(p.Replicas, p.isMissing), true
}

// PartitionHealth is what is wrong with a partition. The worst values are the smallest.
type PartitionHealth uint8

// The values of PartitionHealth. A partition at its minimum ISR is under-replicated, too.
const (
	PartitionOffline PartitionHealth = iota
	PartitionUnderMinISR
	PartitionUnknown
	PartitionAtMinISR
	PartitionUnderReplicated
	PartitionHealthy
)

// Health returns what is wrong with the partition. Registered contains the registered brokers; it is
// nil if they are not known.
func (p *Partition) Health(minISR int, registered map[int32]bool) PartitionHealth {
	switch {
	case p.State == StateAbsent:
		return PartitionOffline
	case p.State != StateRecorded:
		return PartitionUnknown
	case p.Leader == NoLeader || registered != nil && !registered[p.Leader]:
		return PartitionOffline
	}
	spare, known := p.SpareReplicas(minISR)
	missing, _ := p.UnderReplicated()
	switch {
	case known && spare < 0:
		return PartitionUnderMinISR
	case known && missing && spare == 0:
		return PartitionAtMinISR
	case missing:
		return PartitionUnderReplicated
	default:
		return PartitionHealthy
	}
}

// Reassignments are requested reassignments: the replicas that partitions should have.
type Reassignments map[PartitionName][]int32
