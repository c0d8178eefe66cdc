package cluster

import (
	"cmp"
	"time"
)

// Proof is how far a broker has proved that it can lead. A broker that the others cannot reach still follows them, so
// being in sync proves nothing. It has to lead a partition whose followers stay in the ISR for the TrialPeriod.
type Proof uint8

// The stages of a proof.
const (
	// ProofUnknown means that the poll could not tell, or that no controller could have changed an ISR.
	ProofUnknown Proof = iota
	// Untried means that the broker leads no partition with a running follower.
	Untried
	// OnTrial means that the followers have not been in sync for long enough.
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
	// Registered is the broker's History.RegisteredSince, which changes with a restart.
	Registered time.Time
}

// ReplicaLagTime returns replica.lag.time.max.ms, or its default if the brokers do not report it.
func ReplicaLagTime(s *Snapshot) time.Duration {
	if s.IsOlderThan("2.5") {
		return cmp.Or(s.ReplicaLagTime, 10*time.Second)
	}
	return cmp.Or(s.ReplicaLagTime, 30*time.Second)
}

// TrialPeriod returns how long it takes at most until the metadata shows that followers cannot reach a new leader.
func TrialPeriod(s *Snapshot) time.Duration {
	lagTime := ReplicaLagTime(s)
	propagation := 3 * time.Second
	// The controllers of these releases learn of ISR changes late.
	if s.Ensemble == nil && s.IsOlderThan("2.7") {
		propagation = 10 * time.Second
	}
	// A leader checks its followers twice per lag time.
	return lagTime + lagTime/2 + propagation
}
