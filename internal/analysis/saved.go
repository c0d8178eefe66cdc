package analysis

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

// Saved is what the state file contains of the polls of a cluster. It is immutable. The reader of the cluster adds
// what it needs itself: the brokers, its permissions, and the topics of groups.
type Saved struct {
	// ID is the one that Kafka has given the cluster. It is empty if unknown.
	ID        string                          `json:"id,omitempty"`
	Brokers   tracking.KnownBrokers           `json:"known_brokers"`
	Problems  problems.Saved                  `json:"problems,omitzero"`
	History   cluster.SavedHistory            `json:"history,omitzero"`
	Groups    map[string]tracking.GroupMemory `json:"groups,omitempty"`
	Traffic   map[string]cluster.TopicTraffic `json:"traffic,omitempty"`
	Disks     tracking.SavedDisks             `json:"disks,omitempty"`
	Permitted map[cluster.Source]Permitted    `json:"permitted,omitempty"`
	// Refusing contains the addresses of the brokers that accept no new connections.
	Refusing map[int32]string `json:"refusing,omitempty"`

	Risks         []cluster.Problem         `json:"risks,omitempty"`
	Transactions  []cluster.OpenTransaction `json:"open_transactions,omitempty"`
	Reassignments []cluster.Reassignment    `json:"reassignments,omitempty"`
}

// Permitted contains when evenkeel last read some and all of a source.
type Permitted struct {
	Some time.Time `json:"some,omitzero"`
	All  time.Time `json:"all,omitzero"`
}

// Save returns what has to survive a restart. The snapshot is that of the last update.
func (a *Analysis) Save(s *cluster.Snapshot) Saved {
	return Saved{
		ID:       a.clusterID,
		Problems: problems.Saved{At: s.Finished, Problems: s.Problems},
		History:  s.History.SavedHistory,
		Groups:   a.progress.Memory(),
		Traffic:  s.Traffic.Topics,
		Disks:    a.disks.Saved(),

		Risks:         s.RiskFindings(),
		Transactions:  s.Transactions.Lasting,
		Reassignments: s.Reassignments,
	}
}

// Restore replaces what the analysis knows about the cluster. Only the counters of the metrics stay.
func (a *Analysis) Restore(saved Saved, now time.Time) {
	a.clusterID = saved.ID
	a.previous = &cluster.Snapshot{}
	a.lastWithMetadata = &cluster.Snapshot{}
	a.counters.Restore(saved.History, now)
	a.progress = tracking.NewProgress(a.cfg.Poll.Interval)
	a.progress.Restore(saved.Groups)
	a.traffic = saved.Traffic
	a.disks = tracking.NewDisks(saved.Disks)
	a.problems = &problems.Tracker{Table: a.alerts, OnlyGroups: !a.cfg.Shard.First()}
	a.problems.Restore(saved.Problems, now)
	a.transactions = tracking.NewTransactions(saved.Transactions)
	a.reassignments = saved.Reassignments
	a.risks = problems.NewRiskTracker(a.alerts, a.cfg.Risks, problems.Saved{At: saved.Problems.At, Problems: saved.Risks}, now)
}
