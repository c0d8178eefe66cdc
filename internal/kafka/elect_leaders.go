package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// preferredElection is the election type of preferred elections. Unclean elections, which
// may lose messages, are never requested.
const preferredElection = 0

// ErrNotSent means that an election did not reach the broker, because no connection was ready. It comes with the cause.
var ErrNotSent = errors.New("election not sent")

// ElectPreferred triggers a preferred leader election for the given partitions. The
// election may take place even if the response is lost. The result contains every requested
// partition: nil if a leader was elected, or the error; see [ErrElectionNotNeeded],
// [ErrPreferredNotAvailable], [ErrUnknownTopic], [IsUnauthorized], [ErrRequestTimedOut] and
// [ErrNotController]. The caller owns it. The returned error is for a failure of the
// request, and may be one of these as well, or [ErrNotSent].
//
// Confirm may be nil. It is called right before the request is written, and nothing is sent if it
// returns an error.
//
// With ZooKeeper the node must be the active controller. In KRaft it may be any broker. It
// requires Kafka 2.2 (see Identity.ElectLeaders). Nothing is sent if there are no
// partitions, because an empty list means all partitions to Kafka.
func (c *Client) ElectPreferred(ctx context.Context, n Node, partitions map[string][]int32, confirm func() error) (map[string]map[int32]error, error) {
	request := newElectLeadersRequest(partitions)
	if len(request.Topics) == 0 {
		return nil, nil
	}
	request.TimeoutMillis = electionTimeoutMillis(ctx)
	to := c.to(n, versionRange{newest: 2})
	var wasConnected atomic.Bool
	to.confirm = func() error {
		wasConnected.Store(true)
		if confirm == nil {
			return nil
		}
		return confirm()
	}
	response, err := request.RequestWith(ctx, to)
	if err != nil && !wasConnected.Load() {
		return nil, fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	if err == nil {
		err = to.responseError(response.ErrorCode, nil)
	}
	if err != nil {
		return nil, err
	}
	elected := make(map[string]map[int32]error, len(request.Topics))
	for _, t := range request.Topics {
		elected[t.Topic] = make(map[int32]error, len(t.Partitions))
		for _, partition := range t.Partitions {
			elected[t.Topic][partition] = partitionError(n, t.Topic, partition, errNotInResponse)
		}
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if _, requested := elected[t.Topic][p.Partition]; !requested {
				continue
			}
			elected[t.Topic][p.Partition] = nil
			if err := to.codeError(p.ErrorCode, p.ErrorMessage); err != nil {
				elected[t.Topic][p.Partition] = partitionError(n, t.Topic, p.Partition, err)
			}
		}
	}
	return elected, nil
}

// newElectLeadersRequest returns a request for the partitions, sorted and without duplicates.
func newElectLeadersRequest(partitions map[string][]int32) *kmsg.ElectLeadersRequest {
	request := kmsg.NewPtrElectLeadersRequest()
	request.ElectionType = preferredElection
	for _, name := range slices.Sorted(maps.Keys(partitions)) {
		if len(partitions[name]) == 0 {
			continue
		}
		ids := slices.Compact(slices.Sorted(slices.Values(partitions[name])))
		request.Topics = append(request.Topics, kmsg.ElectLeadersRequestTopic{Topic: name, Partitions: ids})
	}
	return request
}

// electionTimeoutMillis returns the timeout for the controller. It is shorter than the
// timeout of the call, so that the response lists the partitions that timed out.
func electionTimeoutMillis(ctx context.Context) int32 { return max(timeoutMillis(ctx)/2, 1) }
