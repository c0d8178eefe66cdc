package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// EligibleLeaders contains the eligible leader replicas (ELR, KIP-966) of a partition.
type EligibleLeaders struct {
	cluster.PartitionName
	LeaderEpoch int32
	Replicas    []int32
	LastKnown   []int32
}

// EligibleLeaders returns the eligible leader replicas of all partitions of the given topics. If a
// request fails, it returns those read before. Unlike Metadata, the request never creates a topic.
func (c *Client) EligibleLeaders(ctx context.Context, n Node, topics []string) (all []EligibleLeaders, err error) {
	request := kmsg.NewPtrDescribeTopicPartitionsRequest()
	for _, name := range topics {
		request.Topics = append(request.Topics, kmsg.DescribeTopicPartitionsRequestTopic{Topic: name})
	}
	for {
		response, err := request.RequestWith(ctx, c.to(n, versionRange{}))
		if err != nil {
			return all, err
		}
		before := len(all)
		// A topic with an error has no partitions.
		for _, topic := range response.Topics {
			for _, p := range topic.Partitions {
				all = append(all, EligibleLeaders{
					Topic:       text(topic.Topic),
					Partition:   p.Partition,
					LeaderEpoch: p.LeaderEpoch,
					Replicas:    p.EligibleLeaderReplicas,
					LastKnown:   p.LastKnownELR,
				})
			}
		}
		// A response has at most 2,000 partitions, and a cursor if there are more.
		if response.NextCursor == nil || len(all) == before {
			return all, nil
		}
		request.Cursor = &kmsg.DescribeTopicPartitionsRequestCursor{Topic: response.NextCursor.Topic, Partition: response.NextCursor.Partition}
	}
}
