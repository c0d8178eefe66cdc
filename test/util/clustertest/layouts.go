package clustertest

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// InRacks returns a cluster with one broker per letter, starting at ID 1. The letter names its rack, and a dash means none.
func InRacks(racks string, topics ...cluster.Topic) *cluster.Snapshot {
	var brokers []cluster.Broker
	for i, rack := range racks {
		b := Alive(int32(i + 1))
		b.Rack = strings.Trim(string(rack), "-")
		brokers = append(brokers, b)
	}
	slices.SortFunc(topics, func(a, b cluster.Topic) int { return strings.Compare(a.Name, b.Name) })
	return NewSnapshot(0, Metadata(topics...), brokers...)
}

// OnBrokers returns a topic with one partition whose replicas are in sync.
func OnBrokers(name string, minISR int, replicas ...int32) cluster.Topic {
	t := WithMinISR(Topic(name, Part(0, replicas, replicas[0], replicas)), minISR)
	t.HasSettings = true
	t.UncleanElection = new(false)
	return t
}

// WithVoters gives a cluster a KRaft quorum.
func WithVoters(s *cluster.Snapshot, ids ...int32) *cluster.Snapshot {
	q := &cluster.Quorum{Leader: ids[0]}
	for _, id := range ids {
		q.Voters = append(q.Voters, cluster.QuorumReplica{ID: id, Behind: cluster.AgeOf(0)})
	}
	s.Quorum = cluster.NewResult(q)
	return s
}

// WithDown stops a broker.
func WithDown(s *cluster.Snapshot, id int32) *cluster.Snapshot {
	metadata, _ := s.Metadata.Get()
	for _, p := range metadata.Partitions() {
		p.ISR = slices.DeleteFunc(slices.Clone(p.ISR), func(r int32) bool { return r == id })
	}
	s.Broker(id).Registration = nil
	return NewSnapshot(0, metadata, s.Brokers...)
}

// WantText checks that a text matches patterns. Those that start with ! must not match.
func WantText(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		expr, isForbidden := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(expr).MatchString(text) == isForbidden {
			t.Errorf("want %s in\n%s", pattern, text)
		}
	}
}

// TopicOf returns a topic of a snapshot.
func TopicOf(s *cluster.Snapshot, name string) *cluster.Topic {
	metadata, _ := s.Metadata.Get()
	return metadata.Topic(name)
}

// WithPartitions repeats the only partition of a topic.
func WithPartitions(n int, t cluster.Topic) cluster.Topic {
	t.Partitions = slices.Repeat(t.Partitions, n)
	for i := range t.Partitions {
		t.Partitions[i].ID = int32(i)
	}
	return t
}

// WithDisks gives each broker a disk of 1,000 MB with some MB of free space. Each replica has 40 MB.
func WithDisks(s *cluster.Snapshot, free ...int64) *cluster.Snapshot {
	metadata, _ := s.Metadata.Get()
	for i, mb := range free {
		dir := cluster.LogDir{Path: "/data", Total: 1000e6, Usable: mb * 1e6, LeastUsable: mb * 1e6, Logs: map[string]cluster.TopicLogs{}}
		for t, p := range metadata.Partitions() {
			if slices.Contains(p.Replicas, s.Brokers[i].ID) {
				dir.Replicas = append(dir.Replicas, cluster.ReplicaSize{PartitionName: cluster.NameOf(t, p), Bytes: 40e6})
				dir.Logs[t.Name] = cluster.TopicLogs{Replicas: dir.Logs[t.Name].Replicas + 1}
			}
		}
		s.Brokers[i].LogDirs = []cluster.LogDir{dir}
	}
	return s
}

// Paragraph keeps only the line breaks after commands, so that a pattern can span steps and warnings.
func Paragraph(action string) (text string) {
	for line := range strings.Lines(action) {
		if !strings.HasPrefix(line, "Run: ") {
			line = strings.Replace(line, "\n", " ", 1)
		}
		text += line
	}
	return text
}

// Describe returns all that some problems say.
func Describe(problems []cluster.Problem) (text string) {
	for _, p := range problems {
		text += fmt.Sprintf("%s: %s | %s | %v | %s\n", p.Severity, p.Text, p.Reason, p.Effects, Paragraph(p.Action()))
	}
	return text
}
