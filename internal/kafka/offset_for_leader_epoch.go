package kafka

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// epochEndVersions begin with Kafka 2.1. Earlier releases only answer other brokers.
var epochEndVersions = versionRange{oldest: 2, newest: 4}

// EpochEnds returns where a past leader epoch ends in the logs of many partitions, in one request. The node must lead
// the partitions. An offset is unknown if the log has no epochs, as with old message formats. The error is only for a
// failure of the request.
func (c *Client) EpochEnds(ctx context.Context, n Node, epochs map[string]map[int32]int32) (Offsets, error) {
	request := kmsg.NewPtrOffsetForLeaderEpochRequest()
	request.ReplicaID = consumerReplicaID
	offsets := Offsets{}
	for topic, partitions := range epochs {
		offsets[topic] = make(map[int32]PartitionOffset, len(partitions))
		t := kmsg.NewOffsetForLeaderEpochRequestTopic()
		t.Topic = topic
		for id, epoch := range partitions {
			p := kmsg.NewOffsetForLeaderEpochRequestTopicPartition()
			p.Partition = id
			p.LeaderEpoch = epoch
			t.Partitions = append(t.Partitions, p)
			offsets[topic][id] = PartitionOffset{Err: ErrNoOffset}
		}
		request.Topics = append(request.Topics, t)
	}
	response, err := request.RequestWith(ctx, c.to(n, epochEndVersions))
	if err != nil {
		return nil, err
	}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			if _, isRequested := offsets[topic.Topic][p.Partition]; !isRequested {
				continue
			}
			end := PartitionOffset{Offset: cluster.OffsetAt(p.EndOffset)}
			if p.ErrorCode != 0 {
				end = PartitionOffset{Err: partitionError(n, topic.Topic, p.Partition, sarama.KError(p.ErrorCode))}
			}
			offsets[topic.Topic][p.Partition] = end
		}
	}
	return offsets, nil
}
