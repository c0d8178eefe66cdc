// Package snapshottest builds snapshots for tests.
package snapshottest

import (
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Doubtful returns a cluster without a controller, with a broker that does not respond and
// a partition that never had a leader. Odd is a second topic.
func Doubtful(odd cluster.Topic) *cluster.Snapshot {
	reg := &cluster.Registration{ID: 1, Version: 2}
	metadata := &cluster.TopicMetadata{Topics: []cluster.Topic{odd, {Name: "t", Partitions: []cluster.Partition{
		{ID: 0, State: cluster.StateRecorded, Replicas: []int32{1, 2}, Leader: 2, ISR: []int32{1, 2}},
		{ID: 1, State: cluster.StateAbsent, Replicas: []int32{1}},
	}}}}
	s := &cluster.Snapshot{
		Cluster:       "a",
		Finished:      time.Now(),
		Registrations: cluster.NewResult(map[int32]*cluster.Registration{1: reg}),
		Controller:    cluster.NewResult(cluster.Controller{}),
		Brokers: []cluster.Broker{
			{
				ID:           1,
				Address:      "b1:9092",
				Registration: reg,
				RegistryRead: true,
				Probe:        cluster.Probe{Status: cluster.BrokerTimeout, Took: time.Second},
			},
			{ID: 2, Address: "b2:9092", RegistryRead: true, Probe: cluster.Probe{Status: cluster.BrokerRefused}},
		},
		BrokersProbed: 2,
		Metadata:      cluster.NewResult(metadata),
		Groups: cluster.NewResult(&cluster.Groups{
			Groups: []cluster.Group{{Name: "g", Members: cluster.UnknownMembers, Idle: cluster.UnknownMembers}},
		}),
	}
	s.Summary = cluster.Summarize(metadata, s.Brokers)
	return s
}

// AllTopics accepts every topic.
func AllTopics(string) bool { return true }

// Committed returns committed offsets of the topic t, from partition 0 on.
func Committed(offsets ...int64) []cluster.GroupOffsets {
	of := cluster.GroupOffsets{Topic: "t"}
	for i, o := range offsets {
		of.Commits = append(of.Commits, cluster.Commit{Partition: int32(i), Offset: cluster.OffsetAt(o)})
	}
	return []cluster.GroupOffsets{of}
}

// Groups returns a cluster with these groups and a topic t with the end offsets 100, 1000
// and unknown. The topic dying is being deleted, and left-out is excluded.
func Groups(groups ...cluster.Group) *cluster.Snapshot {
	now := time.Now()
	topic := func(name string) cluster.Topic {
		return cluster.Topic{Name: name, Deleting: name == "dying", Excluded: name == "left-out", Partitions: []cluster.Partition{
			{ID: 0, End: cluster.OffsetAt(100)}, {ID: 1, End: cluster.OffsetAt(1000)}, {ID: 2},
		}}
	}
	return &cluster.Snapshot{
		Cluster:           "a",
		Started:           now,
		Finished:          now,
		BrokersProbed:     1,
		BrokersResponding: 1,
		Metadata: cluster.NewResult(&cluster.TopicMetadata{
			Topics: []cluster.Topic{topic("dying"), topic("left-out"), topic("t")},
		}),
		Groups: cluster.NewResult(&cluster.Groups{Groups: groups}),
	}
}

// Group returns a group with one member and a status.
func Group(name string, status cluster.GroupStatus, topics []cluster.GroupOffsets) cluster.Group {
	return cluster.Group{
		Name:        name,
		Coordinator: 1,
		State:       cluster.GroupStable,
		Members:     1,
		Topics:      topics,
		Verdict:     cluster.GroupVerdict{Status: status, Reason: "because"},
	}
}

// Eventually waits for a condition.
func Eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !ok(); time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timeout after a minute: %s", what)
		}
	}
}

// Contains fails the test unless the text contains all wanted strings, and none of those
// that start with "!".
func Contains(t *testing.T, text string, want ...string) {
	t.Helper()
	for _, w := range want {
		unwanted, negated := strings.CutPrefix(w, "!")
		if negated && strings.Contains(text, unwanted) {
			t.Errorf("unwanted %q in:\n%s", unwanted, text)
		} else if !negated && !strings.Contains(text, w) {
			t.Errorf("missing %q in:\n%s", w, text)
		}
	}
}
