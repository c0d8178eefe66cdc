package cluster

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
