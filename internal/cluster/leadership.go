package cluster

import (
	"cmp"
	"time"
)

// Proof is how far a broker has proved that it can lead. A broker that the others cannot reach still follows them, so
// being in sync proves nothing. It has to lead a partition whose high watermark advances, which takes a fetch from every
// follower in the ISR, or whose followers stay in the ISR for the TrialPeriod.
type Proof uint8

// The stages of a proof.
const (
	// ProofUnknown means that the poll could not tell, or that no controller could have changed an ISR.
	ProofUnknown Proof = iota
	// Untried means that the broker leads no partition with a running follower.
	Untried
	// OnTrial means that the followers are in the ISR, but may never have reached the broker.
	OnTrial
	// FailedTrial means that the broker leads partitions with running followers, and none of them has kept these.
	FailedTrial
	Proven
)

// Leadership is the evidence that a broker can lead. It is not saved, because the broker may restart while evenkeel is
// not running.
type Leadership struct {
	Proof Proof
	// Partition is the one on trial, or one that has lost its followers.
	Partition PartitionName
	// Epoch is its leader epoch. Kafka gives the followers new time to catch up whenever that changes.
	Epoch int32
	// Since is the end of the first poll that found the partition at this epoch with its followers.
	Since time.Time
	// Advanced is the end of the first poll that found its high watermark advanced at this epoch, or zero.
	Advanced time.Time
	// IsAssumed is true if the broker is Proven only by waiting, in a release that cannot report replica.lag.time.max.ms.
	IsAssumed bool
	// IsInconclusive is true if the broker is OnTrial and further waiting proves nothing, because its
	// replica.lag.time.max.ms is unknown. It takes a replicated message to end the trial.
	IsInconclusive bool
}

// HasFailedTrial reports whether a broker leads no partition that has kept its followers. A broker that is no longer
// waiting for its proof has not failed if all of the missing followers are restarting.
func HasFailedTrial(s *Snapshot, broker int32) bool {
	if s.History.Leadership[broker].Proof != FailedTrial {
		return false
	}
	if s.History.Unproven[broker] {
		return true
	}
	for link := range s.Summary.LaggingLinks {
		isRestarting := s.History.CatchingUp[link.Follower] || s.Summary.Load(link.Follower).ShuttingDown
		if link.Leader == broker && !isRestarting {
			return true
		}
	}
	return false
}

// ReplicaLagTime returns replica.lag.time.max.ms, or its default if the brokers do not report it.
func ReplicaLagTime(s *Observed) time.Duration {
	if s.IsOlderThan("2.5") {
		return cmp.Or(s.BrokerConfigs.ReplicaLagTime, 10*time.Second)
	}
	return cmp.Or(s.BrokerConfigs.ReplicaLagTime, 30*time.Second)
}

// MaxTrialPeriod is how long a trial waits for a high watermark to advance if the broker has traffic, and its
// replica.lag.time.max.ms is unknown. The wait has to end, because the producers may simply have stopped.
const MaxTrialPeriod = 10 * time.Minute

// TrialPeriod returns how long it takes at most until the metadata shows that followers cannot reach a new leader. That
// is an assumption unless the broker has reported its limit.
func TrialPeriod(s *Snapshot, broker int32) time.Duration {
	lagTime := ReplicaLagTime(&s.Observed)
	if IsLagTimeKnown(s, broker) {
		lagTime = s.Broker(broker).ReplicaLagTime
	}
	// A leader checks its followers twice per lag time.
	return lagTime + lagTime/2 + ISRPropagation(s)
}

// IsLagTimeKnown reports whether a broker has reported replica.lag.time.max.ms during its trial.
func IsLagTimeKnown(s *Snapshot, broker int32) bool {
	b := s.Broker(broker)
	return b != nil && b.ReplicaLagTime > 0
}

// ISRPropagation returns how long it takes until the metadata shows that a leader has changed an ISR.
func ISRPropagation(s *Snapshot) time.Duration {
	// The controllers of these releases learn of ISR changes late.
	if s.Ensemble == nil && s.IsOlderThan("2.7") {
		return 10 * time.Second
	}
	return 3 * time.Second
}
