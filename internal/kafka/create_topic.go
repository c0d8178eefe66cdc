package kafka

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CreateTopic creates a topic with the given replicas of each partition. The node must be the active
// controller, or in KRaft any broker. It requires Kafka 0.10.1.
func (c *Client) CreateTopic(ctx context.Context, n Node, name string, replicas [][]int32, settings map[string]string) error {
	// The number of partitions and the replication factor follow from ReplicaAssignment.
	topic := kmsg.CreateTopicsRequestTopic{Topic: name, NumPartitions: -1, ReplicationFactor: -1}
	for i, ids := range replicas {
		assignment := kmsg.CreateTopicsRequestTopicReplicaAssignment{Partition: int32(i), Replicas: ids}
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, assignment)
	}
	for key, value := range settings {
		topic.Configs = append(topic.Configs, kmsg.CreateTopicsRequestTopicConfig{Name: key, Value: &value})
	}
	request := kmsg.NewPtrCreateTopicsRequest()
	request.TimeoutMillis = timeoutMillis(ctx)
	request.Topics = append(request.Topics, topic)
	to := c.to(n, versionRange{newest: 7})
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return err
	}
	if len(response.Topics) != 1 {
		return to.wrap(errNotInResponse)
	}
	return to.responseError(response.Topics[0].ErrorCode, response.Topics[0].ErrorMessage)
}

// RefusesSettings reports whether a topic might be created with other settings.
func RefusesSettings(err error) bool {
	return hasCode(err, sarama.ErrPolicyViolation, sarama.ErrInvalidConfig, sarama.ErrInvalidRequest)
}

// AddPartitions adds partitions with the given replicas to a topic that has count partitions. The node must
// be the active controller, or in KRaft any broker. It requires Kafka 1.0.
func (c *Client) AddPartitions(ctx context.Context, n Node, name string, count int, replicas [][]int32) error {
	topic := kmsg.CreatePartitionsRequestTopic{Topic: name, Count: int32(count + len(replicas))}
	for _, ids := range replicas {
		topic.Assignment = append(topic.Assignment, kmsg.CreatePartitionsRequestTopicAssignment{Replicas: ids})
	}
	request := kmsg.NewPtrCreatePartitionsRequest()
	request.TimeoutMillis = timeoutMillis(ctx)
	request.Topics = append(request.Topics, topic)
	to := c.to(n, versionRange{newest: 3})
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return err
	}
	if len(response.Topics) != 1 {
		return to.wrap(errNotInResponse)
	}
	return to.responseError(response.Topics[0].ErrorCode, response.Topics[0].ErrorMessage)
}
