package kafka

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrReassigning means that no replicas were reordered, because a reassignment is running or has just finished.
var ErrReassigning = errors.New("replicas are being reassigned")

// ReorderReplicas assigns replicas to partitions, which must be their current ones in another order. It requires
// Kafka 2.4, and takes the same node and confirm function as [Client.ElectPreferred]. After an error, some partitions
// may have the new order.
func (c *Client) ReorderReplicas(ctx context.Context, n Node, orders []cluster.Move, confirm func() error) error {
	if err := c.checkReplicas(ctx, n, orders); err != nil {
		return err
	}
	request := kmsg.NewPtrAlterPartitionAssignmentsRequest()
	request.TimeoutMillis = timeoutMillis(ctx)
	request.AllowReplicationFactorChange = false
	for i, o := range orders {
		if i == 0 || o.Topic != orders[i-1].Topic {
			request.Topics = append(request.Topics, kmsg.AlterPartitionAssignmentsRequestTopic{Topic: o.Topic})
		}
		t := &request.Topics[len(request.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.AlterPartitionAssignmentsRequestTopicPartition{Partition: o.Partition, Replicas: o.Replicas})
	}
	to := c.to(n, versionRange{newest: 1})
	to.confirm = confirm
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return err
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := to.codeError(p.ErrorCode, p.ErrorMessage); err != nil {
				return partitionError(n, t.Topic, p.Partition, err)
			}
		}
	}
	return to.responseError(response.ErrorCode, response.ErrorMessage)
}

// checkReplicas returns ErrReassigning unless the orders contain exactly the current replicas. Kafka cannot make the
// request conditional, so it would undo any reassignment since the poll, even one that has already finished.
func (c *Client) checkReplicas(ctx context.Context, n Node, orders []cluster.Move) error {
	moves, err := c.listReassignments(ctx, n)
	if err != nil {
		return err
	}
	if len(moves) > 0 {
		return fmt.Errorf("%s: %w", n, ErrReassigning)
	}
	metadata, err := c.Metadata(ctx, n)
	if err != nil {
		return err
	}
	for _, o := range orders {
		p := metadata.TopicMetadata.Topic(o.Topic).Partition(o.Partition)
		if p == nil || !slices.Equal(slices.Sorted(slices.Values(p.Replicas)), slices.Sorted(slices.Values(o.Replicas))) {
			return partitionError(n, o.Topic, o.Partition, ErrReassigning)
		}
	}
	return nil
}
