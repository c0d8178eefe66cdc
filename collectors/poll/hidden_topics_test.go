package poll

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// Broker 2 is fenced, and has no replicas of the visible topics.
func TestDownBrokerWithHiddenTopics(t *testing.T) {
	withoutOffsetsTopic := func() *kafka.Metadata {
		m := metadataOf()
		m.TopicMetadata.Topics = m.TopicMetadata.Topics[1:]
		return m
	}
	type stage struct {
		metadata func() *kafka.Metadata
		isDown   bool
	}
	for name, stages := range map[string][]stage{
		"hidden until the ACL is granted": {{withoutOffsetsTopic, true}, {withoutOffsetsTopic, true}, {metadataOf, false}},
		"removed before the ACL was lost": {{metadataOf, false}, {withoutOffsetsTopic, false}, {withoutOffsetsTopic, false}},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := newKRaft()
			p := kraftPoller(t, f)
			for i, stage := range stages {
				f.metadata = stage.metadata
				s := p.poll(t)
				if isDown := s.Problem(cluster.BrokerKey(2)) != nil; isDown != stage.isDown {
					t.Errorf("%s, poll %d: got a problem %v, want %v", name, i, isDown, stage.isDown)
				}
				time.Sleep(time.Minute)
			}
		})
	}
}
