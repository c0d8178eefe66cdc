package kafka

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrLeaderUnchecked means that a controller listed the reassignments, but evenkeel could not check that it still leads
// its quorum. This happens during a migration, where the check needs ALTER on the cluster. It comes with the cause.
var ErrLeaderUnchecked = errors.New("could not check the controller quorum during a migration")

// Moves are the ongoing reassignments, by topic and partition.
type Moves map[string]map[int32]Move

// Move is the ongoing reassignment of a partition.
type Move struct {
	// Replicas contains both the old and the new replicas.
	Replicas []int32
	Adding   []int32
	Removing []int32
}

// Reassignments returns the ongoing reassignments, and fails unless a controller is active. With ZooKeeper, other
// brokers than the controller return [ErrNotController]. In KRaft they forward the request, and without a controller
// the call may take until the deadline of ctx. The moves are also valid with [ErrLeaderUnchecked].
func (c *Client) Reassignments(ctx context.Context, n Node) (Moves, error) {
	maxWait := maxDenialWait
	if identity := c.Identity(n); identity.Mode == cluster.ModeKRaft || identity.IsMigrating {
		maxWait = maxControllerWait
	}
	moves, err := unlessDenied(c, &c.reassignmentsDenial, maxWait, func() (Moves, error) { return c.listReassignments(ctx, n) })
	if err != nil {
		return nil, err
	}
	return moves, c.checkControllerLeads(ctx, n)
}

func (c *Client) listReassignments(ctx context.Context, n Node) (Moves, error) {
	request := kmsg.NewPtrListPartitionReassignmentsRequest()
	request.Topics = nil // all
	request.TimeoutMillis = timeoutMillis(ctx)
	to := c.to(n, versionRange{})
	response, err := request.RequestWith(ctx, to)
	if err == nil {
		err = to.responseError(response.ErrorCode, response.ErrorMessage)
	}
	if err != nil {
		return nil, err
	}
	moves := make(Moves, len(response.Topics))
	for _, topic := range response.Topics {
		moves[topic.Topic] = make(map[int32]Move, len(topic.Partitions))
		for _, p := range topic.Partitions {
			moves[topic.Topic][p.Partition] = Move{Replicas: p.Replicas, Adding: p.AddingReplicas, Removing: p.RemovingReplicas}
		}
	}
	return moves, nil
}

// checkControllerLeads sends a request that only the leader of the KRaft quorum answers. One that has lost its majority
// still lists reassignments, and brokers keep asking it. A refusal says nothing about the controller.
func (c *Client) checkControllerLeads(ctx context.Context, n Node) (err error) {
	identity := c.Identity(n)
	switch {
	case identity.Quorum:
		var quorum *cluster.Quorum
		quorum, err = c.Quorum(ctx, n)
		if err == nil && !quorum.HasMajority() {
			return fmt.Errorf("%s: controller %d: too few other controllers are following it", n, quorum.Leader)
		}
	case identity.IsMigrating:
		_, err = unlessDenied(c, &c.updateDenial, maxDenialWait, func() (any, error) { return nil, c.validateNoUpdate(ctx, n) })
	}
	if IsRetriable(err) || Status(err) == cluster.BrokerTimeout {
		return err
	}
	if err != nil && identity.IsMigrating {
		return fmt.Errorf("%w: %w", ErrLeaderUnchecked, err)
	}
	return nil
}

// validateNoUpdate lets the controller validate an empty list of changes. Brokers in migration mode forward no reading
// request that needs the leader.
func (c *Client) validateNoUpdate(ctx context.Context, n Node) error {
	request := kmsg.NewPtrUpdateFeaturesRequest()
	request.ValidateOnly = true
	request.TimeoutMillis = timeoutMillis(ctx)
	to := c.to(n, versionRange{oldest: 1, newest: 1})
	response, err := request.RequestWith(ctx, to)
	if err != nil {
		return err
	}
	return to.responseError(response.ErrorCode, response.ErrorMessage)
}

// timeoutMillis returns the request timeout for the broker, from the deadline of ctx.
func timeoutMillis(ctx context.Context) int32 {
	return int32(max(timeLeft(ctx).Milliseconds(), 1))
}
