// Package clustertest has clusters for tests.
package clustertest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// T0 is the time of a snapshot at 0.
var T0 = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// Part returns a partition with a recorded state.
func Part(id int32, replicas []int32, leader int32, isr []int32) cluster.Partition {
	return cluster.Partition{ID: id, State: cluster.StateRecorded, Replicas: replicas, Leader: leader, ISR: isr}
}

// Topic returns a topic.
func Topic(name string, parts ...cluster.Partition) cluster.Topic {
	return cluster.Topic{Name: name, Created: 7, Partitions: parts}
}

// Metadata returns the metadata of some topics.
func Metadata(topics ...cluster.Topic) *cluster.TopicMetadata {
	return &cluster.TopicMetadata{Topics: topics}
}

// Partitions returns the metadata of topic "t" with some partitions.
func Partitions(parts ...cluster.Partition) *cluster.TopicMetadata {
	return Metadata(Topic("t", parts...))
}

// Alive returns a registered broker that responds.
func Alive(id int32) cluster.Broker {
	return cluster.Broker{
		ID:           id,
		Address:      "h:9092",
		RegistryRead: true,
		Registration: &cluster.Registration{ID: id},
		Probe:        cluster.Probe{Status: cluster.BrokerAlive},
	}
}

// Down returns an unregistered broker that refuses connections.
func Down(id int32) cluster.Broker {
	return cluster.Broker{ID: id, Address: "h:9092", RegistryRead: true, Probe: cluster.Probe{Status: cluster.BrokerRefused}}
}

// NewSnapshot returns a snapshot without errors.
func NewSnapshot(at time.Duration, p *cluster.TopicMetadata, brokers ...cluster.Broker) *cluster.Snapshot {
	registered := map[int32]*cluster.Registration{}
	for i := range brokers {
		if brokers[i].Registration != nil {
			registered[brokers[i].ID] = brokers[i].Registration
		}
	}
	s := &cluster.Snapshot{
		Cluster:           "c",
		Trigger:           cluster.TriggerInterval,
		Started:           T0.Add(at),
		Finished:          T0.Add(at),
		Registrations:     cluster.NewResult(registered),
		Controller:        cluster.NewResult(cluster.Controller{ID: 1, Exists: true, Named: true}),
		Brokers:           brokers,
		BrokersProbed:     len(brokers),
		BrokersResponding: 1,
		Metadata:          cluster.NewResult(p),
		Groups:            cluster.NewResult(&cluster.Groups{}),
		Outcomes:          map[cluster.Source]cluster.Outcome{},
	}
	s.Summary = cluster.Summarize(p, brokers)
	return s
}

// Unreadable returns a snapshot without registrations and metadata.
func Unreadable(at time.Duration, err error) *cluster.Snapshot {
	return &cluster.Snapshot{
		Cluster:       "c",
		Trigger:       cluster.TriggerInterval,
		Started:       T0.Add(at),
		Finished:      T0.Add(at),
		Registrations: cluster.FailedResult[map[int32]*cluster.Registration](err),
		Controller:    cluster.FailedResult[cluster.Controller](err),
		Metadata:      cluster.FailedResult[*cluster.TopicMetadata](err),
		Outcomes:      map[cluster.Source]cluster.Outcome{cluster.SourceRegistry: {Err: err}, cluster.SourcePartitions: {Err: err}},
	}
}

// Equal reports an error if two values differ.
func Equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", what, got, want)
	}
}

// Fenced returns a fenced broker that refuses connections.
func Fenced(id int32) cluster.Broker {
	b := Alive(id)
	b.Registration = &cluster.Registration{ID: id, Fenced: true}
	b.Probe = cluster.Probe{Status: cluster.BrokerRefused}
	return b
}

// WithELR returns the partition with eligible leader replicas.
func WithELR(p cluster.Partition, elr ...int32) cluster.Partition {
	p.ELR = elr
	return p
}

// WithMinISR returns the topic with another min.insync.replicas.
func WithMinISR(t cluster.Topic, n int) cluster.Topic {
	t.MinISR = n
	return t
}

// Keys returns the keys of problems.
func Keys(ps []cluster.Problem) string {
	var all []string
	for _, p := range ps {
		all = append(all, p.Key.String())
	}
	return strings.Join(all, ", ")
}

// Brokers returns brokers 0, 1 and so on. Each is "up", "down" or "fenced", as in "up down".
func Brokers(states string) (brokers []cluster.Broker) {
	create := map[string]func(id int32) cluster.Broker{"up": Alive, "down": Down, "fenced": Fenced}
	for id, state := range strings.Fields(states) {
		brokers = append(brokers, create[state](int32(id)))
	}
	return brokers
}

// FrozenNode returns three combined KRaft nodes. Node 0 is frozen, and has the only replica of a partition.
func FrozenNode(at time.Duration) *cluster.Snapshot {
	brokers := Brokers("fenced up up")
	brokers[0].Probe = cluster.Probe{Status: cluster.BrokerTimeout}
	s := NewSnapshot(at, Partitions(Part(0, []int32{0}, cluster.NoLeader, []int32{0})), brokers...)
	s.Quorum = cluster.NewResult(&cluster.Quorum{Leader: 1, Voters: []cluster.QuorumReplica{
		{ID: 0, Behind: cluster.AgeOf(time.Minute)},
		{ID: 1, Behind: cluster.AgeOf(0)},
		{ID: 2, Behind: cluster.AgeOf(0)},
	}})
	return s
}

// OnePartition returns brokers in the states of [Brokers], with a partition that is only in sync on broker 2.
func OnePartition(at time.Duration, states string) *cluster.Snapshot {
	return NewSnapshot(at, Partitions(Part(0, []int32{2, 0, 1}, 2, []int32{2})), Brokers(states)...)
}

// LateGroup returns a stopped group that has been lagging since T0.
func LateGroup(name string) cluster.Group {
	g := cluster.Group{
		Name:      name,
		Verdict:   cluster.GroupVerdict{Status: cluster.StatusStopped},
		LateSince: T0,
	}
	return g
}

// StepIDs returns the quoted IDs of the steps.
func StepIDs(a advice.Advice) string {
	var ids []advice.ID
	for _, step := range a.Steps {
		ids = append(ids, step.ID)
	}
	return fmt.Sprintf("%q", ids)
}
