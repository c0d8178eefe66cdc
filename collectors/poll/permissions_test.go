package poll

import (
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// healthyKRaft returns a cluster without problems, and its poller.
func healthyKRaft(t *testing.T) (*fakeCluster, *Poller) {
	t.Helper()
	f := newKRaft()
	f.setOffsets(3)
	delete(f.clusterView.Brokers, 2)
	f.metadata = func() *kafka.Metadata {
		m := metadataOf()
		m.TopicMetadata.Topics[1].Partitions[0].ISR = []int32{0, 1}
		return m
	}
	f.configs["test"] = "1"
	p := kraftPoller(t, f)
	p.HasExcluded = func(int32) bool { return true } // the fake's leaders are imbalanced
	return f, p
}

// pollFor polls every 15 seconds, and returns the last snapshot.
func (p *Poller) pollFor(t *testing.T, d time.Duration) (s *cluster.Snapshot) {
	t.Helper()
	for range d / (15 * time.Second) {
		time.Sleep(15 * time.Second)
		s = p.poll(t)
	}
	return s
}

// A poll that happens not to meet a denial does not show that evenkeel has the permission.
func TestDenialThatIsNotSeen(t *testing.T) {
	for name, hide := range map[string]func(f *fakeCluster){
		"the coordinator does not answer": func(f *fakeCluster) { f.fail["probe 1 b:9001"] = errors.New("refused") },
		"DescribeConfigs times out":       func(f *fakeCluster) { f.hang["configs 0 2 topics"] = true },
		"only a new topic is described": func(f *fakeCluster) {
			before := f.metadata
			f.metadata = func() *kafka.Metadata {
				m := before()
				topics := m.TopicMetadata.Topics
				m.TopicMetadata.Topics = append(slices.Clip(topics), cluster.Topic{Name: "z", ID: "z", Partitions: topics[0].Partitions})
				return m
			}
			for _, offsets := range f.offsets {
				offsets["z"] = offsets[cluster.OffsetsTopic]
			}
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, p := healthyKRaft(t)
			f.broken = map[string]error{"g": sarama.ErrGroupAuthorizationFailed}
			f.refused = map[string]error{"test": sarama.ErrTopicAuthorizationFailed}
			p.pollFor(t, 7*time.Minute)
			hide(f)
			p.pollFor(t, 6*time.Minute)
			clear(f.fail)
			clear(f.hang)
			for range 20 {
				if s := p.pollFor(t, time.Minute); s.Verdict() != cluster.Healthy {
					t.Fatalf("%s: %v", name, s.Problems)
				}
			}
		})
	}
}

func TestLastGroupIsDenied(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, p := healthyKRaft(t)
		f.groups[1] = []string{"g", "secret"}
		f.broken = map[string]error{"secret": sarama.ErrGroupAuthorizationFailed}
		if s := p.pollFor(t, 5*time.Minute); s.Verdict() != cluster.Healthy {
			t.Errorf("one group was never permitted: %v", s.Problems)
		}
		f.broken["g"] = sarama.ErrGroupAuthorizationFailed
		if s := p.pollFor(t, 5*time.Minute); s.Verdict() != cluster.Warning {
			t.Errorf("no group is permitted: %v", s.Problems)
		}
	})
}
