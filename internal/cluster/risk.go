package cluster

import "time"

// RiskKind is a kind of risk. Configurations, metrics and the state file contain the values, so they must not change.
type RiskKind string

// The kinds of risks.
const (
	RiskBrokerLoss          RiskKind = "broker_loss"
	RiskRackLoss            RiskKind = "rack_loss"
	RiskUncleanElection     RiskKind = "unclean_election"
	RiskLeftoverThrottle    RiskKind = "leftover_throttle"
	RiskStalledReassignment RiskKind = "stalled_reassignment"
	RiskHangingTransaction  RiskKind = "hanging_transaction"
	RiskInternalTopic       RiskKind = "internal_topic"
)

// ReplicationFactorKeys contains the broker setting for each topic that Kafka creates when a client first needs it.
var ReplicationFactorKeys = map[string]string{
	OffsetsTopic:          "offsets.topic.replication.factor",
	"__transaction_state": "transaction.state.log.replication.factor",
}

// Risk is the result of the check for one kind of risk. A risk is no fault, and does not change the verdict.
type Risk struct {
	Kind RiskKind
	// Title names the kind for people.
	Title string
	// Finding is nil if the check has found nothing.
	Finding *Problem
	// Topics have the risk, the worst first. Accepted have it too, but the configuration accepts that.
	Topics   []string
	Accepted []string
	// Unknown is why the check may have missed something. It is empty if the check was complete.
	Unknown string
	// IsSkipped is true if the check needs an optional permission, and has not run.
	IsSkipped bool
	// Note is a sentence on what the check has left out, or is still watching.
	Note string
}

// IsPresent returns whether the cluster has the risk, and whether that is known.
func (r *Risk) IsPresent() (present, known bool) {
	present = r.Finding != nil && r.Finding.Observed
	isComplete := r.Unknown == "" && !r.IsSkipped
	return present, present || isComplete
}

// RiskFindings returns the findings of all kinds of risks. The caller owns the slice.
func (s *Snapshot) RiskFindings() (findings []Problem) {
	for i := range s.Risks {
		if finding := s.Risks[i].Finding; finding != nil {
			findings = append(findings, *finding)
		}
	}
	return findings
}

// Transactions is what the last scan of all partitions has found.
type Transactions struct {
	// Open counts the partitions with an open transaction. Lasting are those that an earlier scan has found, too.
	Open    int
	Lasting []OpenTransaction
	// MaxTimeout is transaction.max.timeout.ms, or 0 if the brokers do not report it.
	MaxTimeout time.Duration
	// Err is why some partitions were not scanned.
	Err error
}

// OpenTransaction is the oldest open transaction of a partition.
type OpenTransaction struct {
	PartitionName
	// TopicID distinguishes a recreated topic.
	TopicID string `json:"topic_id"`
	// Offset is the last stable offset.
	Offset int64 `json:"offset"`
	// Since and Seen are the first and the last scan that found it open.
	Since time.Time `json:"since"`
	Seen  time.Time `json:"seen"`
}

// Reassignment is the progress of a partition that is being moved.
type Reassignment struct {
	PartitionName
	// Replicas distinguish another move of the partition.
	Replicas []int32 `json:"replicas"`
	// Awaited are the replicas that must join the ISR before the move ends.
	Awaited []int32 `json:"awaited,omitempty"`
	// NeverInSync are the awaited replicas whose sizes show the progress. It is only set up to Kafka 2.3.
	NeverInSync []int32 `json:"never_in_sync,omitempty"`
	// Copying is the lowest number of awaited replicas so far.
	Copying int `json:"copying"`
	// BytesLeft is the least that these replicas have lacked. It is nil until their sizes are known.
	BytesLeft *int64 `json:"bytes_left,omitempty"`
	// Progressed is when one of the two last fell, or IsBlocked changed.
	Progressed time.Time `json:"progressed"`
	IsStalled  bool      `json:"stalled,omitempty"`
	// BytesCopied is the last known size of the replicas outside the ISR.
	BytesCopied int64 `json:"bytes_copied,omitempty"`
	// IsBlocked is true while the leader or one of these replicas is offline.
	IsBlocked bool `json:"blocked,omitempty"`
	// IsIgnored is true if the move is requested in ZooKeeper, but the controller has not started it.
	IsIgnored bool `json:"ignored,omitempty"`
}
