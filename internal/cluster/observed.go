package cluster

import (
	"cmp"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// Observed is what the servers said in one poll. The reader writes it. The analysis only adds to its topics, groups and
// disks.
type Observed struct {
	Cluster string // value of the kafka_cluster label
	Trigger Trigger
	Started time.Time // start of the poll
	// Finished is when the last response was received.
	Finished time.Time
	// IsSinglePoll is true for the first poll of a command, which cannot wait for a problem to pass.
	IsSinglePoll bool
	Outcomes     map[Source]Outcome

	ClusterID string // empty if unknown
	Mode      Mode   // ZooKeeper or KRaft; empty if not detected
	Release   string // MAJOR.MINOR of the oldest broker; empty if not detected
	// Features contains the cluster's features by name. It is nil if they are unknown.
	Features          map[string]Feature
	Registrations     Result[map[int32]*Registration]
	Brokers           []Broker // sorted by ID
	BrokersProbed     int      // probed addresses, including bootstrap addresses
	BrokersResponding int      // probed addresses that responded
	Bootstrap         Bootstrap

	Controller Result[Controller]
	// Unconfirmed is true if the metadata is used although no controller has confirmed it, because the release or
	// evenkeel's permissions do not allow that. It may be stale.
	Unconfirmed bool
	// LeaderUnchecked is true if it is unknown whether the controller of a migration still has its quorum.
	LeaderUnchecked bool
	// OutdatedBroker is a broker that serves older metadata than another one, or nil. Its ID is -1 if it is only known
	// by a bootstrap address.
	OutdatedBroker *int32
	Quorum         Result[*Quorum] // KRaft controller quorum
	// LastVoters contains the IDs of the KRaft voters as last read, maybe by an earlier process.
	LastVoters []int32
	Ensemble   *Ensemble // nil if no ZooKeeper is configured or found
	// UnseenZooKeeper is nil unless brokers use a ZooKeeper that is neither configured nor found. Only the first shard has it.
	UnseenZooKeeper *UnseenZooKeeper
	ZooKeeper       ZooKeeperData

	Metadata Result[*TopicMetadata]
	// ProbeTopic is the probe's topic, which Metadata does not contain. It is nil if there is none.
	ProbeTopic *Topic
	// HiddenTopics is true if brokers are known to hide topics from evenkeel's user.
	HiddenTopics bool
	// RemovedTopics were in the metadata of the previous poll and are missing now, although no ACL hides them.
	RemovedTopics []string
	Replication   Replication
	Groups        Result[*Groups]
	// IsSearchingAges is true if the poll has left timestamp lookups for the next one.
	IsSearchingAges bool
	// SkipsLogDirs is true if the configuration turns off the requests for log directories.
	SkipsLogDirs bool

	BrokerConfigs BrokerConfigs
	ConfigAge     ConfigAge
	Throttles     Throttles
	// Permissions contains what evenkeel's user may do. It is nil if that is unknown.
	Permissions *Permissions
	// Certificates has an entry for each role that is configured with TLS, even if no certificate is known yet.
	Certificates map[CertificateRole][]Chain
}

// Bootstrap is where the addresses in kafka.brokers lead.
type Bootstrap struct {
	// Unadvertised has answered in this poll, although no broker advertises it.
	Unadvertised string
	// OtherCluster is nil unless all addresses that answer lead to another cluster, as after a DNS switch.
	OtherCluster *OtherCluster
	// ExtraClusters has an entry for each address that leads to another cluster, if only some of them do.
	ExtraClusters []OtherCluster
	// Unchecked contains the addresses whose cluster is unknown.
	Unchecked []string
}

// ZooKeeperData is what a poll has learned from Kafka's znodes, besides brokers and partitions. It is zero without
// ZooKeeper.
type ZooKeeperData struct {
	// IsUnread is true if the metadata is from a broker, because ZooKeeper could not be read. It has no partition states.
	IsUnread bool
	// DualWrite is true if a KRaft controller has taken over. It is not read while the mode is KRaft.
	DualWrite bool
	// StaleEpoch is nil unless the controller cannot change partition states.
	StaleEpoch *StaleEpoch
	// EpochUnchecked is true while some partition states have not been checked for that.
	EpochUnchecked bool
	// StatesUnwatched is true if ISR changes between polls can be missed.
	StatesUnwatched bool
	// ElectionPending is true if the controller has not started a preferred leader election yet, or if that is unknown.
	ElectionPending bool
	// ElectionRequested is when this election was requested, or zero if that could not be read.
	ElectionRequested time.Time
}

// BrokerConfigs contains the last known values of the configs that all brokers usually share.
type BrokerConfigs struct {
	// LeaderRebalance is auto.leader.rebalance.enable, or nil.
	LeaderRebalance *bool
	// ReplicaLagTime is replica.lag.time.max.ms, or 0.
	ReplicaLagTime time.Duration
	// ReplicationFactors contains the values of [ReplicationFactorKeys] by topic.
	ReplicationFactors map[string]int
}

// ConfigAge says how old the values of min.insync.replicas are.
type ConfigAge struct {
	// IsOutdated is true if a restart check has asked for all topic configs, and some have not been read since.
	IsOutdated bool
}

// Throttles is only read while a topic lists throttled replicas.
type Throttles struct {
	// Rates lacks the brokers whose rates are unknown.
	Rates map[int32]ThrottleRates
	// IsDenied is true if a permission to read them is missing.
	IsDenied bool
}

// OtherCluster is a cluster that a bootstrap address leads to, and that evenkeel is not watching. It is immutable.
type OtherCluster struct {
	ID string
	// Address is one of the bootstrap addresses.
	Address string
	// IsPinnedByZooKeeper is true if evenkeel cannot follow, because it finds its brokers in ZooKeeper.
	IsPinnedByZooKeeper bool
}

// Permissions are operations on the cluster that a user may perform.
type Permissions struct {
	Alter    bool // needed for elections
	Describe bool
}

// Broker returns the broker with the given ID, or nil if it is unknown.
func (s *Observed) Broker(id int32) *Broker {
	// Most clusters number their brokers without gaps.
	if len(s.Brokers) > 0 {
		if i := uint(id - s.Brokers[0].ID); i < uint(len(s.Brokers)) && s.Brokers[i].ID == id {
			return &s.Brokers[i]
		}
	}
	return lists.FindSorted(s.Brokers, func(b *Broker) int { return cmp.Compare(id, b.ID) })
}

// BrokersUp returns how many brokers are registered and respond, and whether that is known. It leaves out
// brokers whose registration is damaged, each of which is a problem.
func (s *Observed) BrokersUp() (n int, known bool) {
	known = s.Registrations.OK() && len(s.Brokers) == 0
	for i := range s.Brokers {
		b := &s.Brokers[i]
		up, upKnown := b.Up()
		if !upKnown && !b.HasDamagedRegistration() {
			return 0, false
		}
		if up {
			n++
		}
		known = known || upKnown
	}
	return n, known
}

// RegisteredBrokers returns the brokers that are registered and not fenced; nil if that is unknown
// of one.
func (s *Observed) RegisteredBrokers() map[int32]bool {
	registered := make(map[int32]bool, len(s.Brokers))
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if !b.RegistryRead {
			return nil
		}
		registered[b.ID], _ = b.Registered()
	}
	return registered
}

// Reachable reports whether any broker responded in this poll.
func (s *Observed) Reachable() bool { return s.BrokersResponding > 0 }
