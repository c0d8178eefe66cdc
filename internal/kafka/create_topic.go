package kafka

import (
	"context"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// CreateTopic creates a topic with the given replicas of each partition. The node must be the active
// controller, or in KRaft any broker. It requires Kafka 0.10.1.
func (c *Client) CreateTopic(ctx context.Context, n Node, name string, replicas [][]int32, settings map[string]string) error {
	topic := kmsg.NewCreateTopicsRequestTopic()
	topic.Topic = name
	topic.NumPartitions = -1 // as in ReplicaAssignment
	topic.ReplicationFactor = -1
	for i, ids := range replicas {
		assignment := kmsg.NewCreateTopicsRequestTopicReplicaAssignment()
		assignment.Partition = int32(i)
		assignment.Replicas = ids
		topic.ReplicaAssignment = append(topic.ReplicaAssignment, assignment)
	}
	for key, value := range settings {
		setting := kmsg.NewCreateTopicsRequestTopicConfig()
		setting.Name = key
		setting.Value = &value
		topic.Configs = append(topic.Configs, setting)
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
	topic := kmsg.NewCreatePartitionsRequestTopic()
	topic.Topic = name
	topic.Count = int32(count + len(replicas))
	for _, ids := range replicas {
		assignment := kmsg.NewCreatePartitionsRequestTopicAssignment()
		assignment.Replicas = ids
		topic.Assignment = append(topic.Assignment, assignment)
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
