package kafka

import (
	"context"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ClusterDescription is the response to DescribeCluster.
type ClusterDescription struct {
	Brokers     map[int32]*cluster.Registration // by id; includes fenced brokers since Kafka 4.0
	Permissions *cluster.Permissions            // nil if unknown
}

// brokersOnly is the DescribeCluster endpoint type for brokers.
const brokersOnly = 1

// DescribeCluster returns the registered brokers.
func (c *Client) DescribeCluster(ctx context.Context, n Node) (*ClusterDescription, error) {
	request := kmsg.NewPtrDescribeClusterRequest()
	request.IncludeClusterAuthorizedOperations = c.checkBackoff(&c.operationsDenial) == nil
	request.EndpointType = brokersOnly
	request.IncludeFencedBrokers = true
	to := c.to(n, versionRange{newest: 2})
	response, err := request.RequestWith(ctx, to)
	if err == nil {
		err = to.responseError(response.ErrorCode, response.ErrorMessage)
	}
	if err == nil && len(response.Brokers) == 0 {
		err = to.wrap(ErrIncomplete)
	}
	if err != nil {
		return nil, err
	}
	d := &ClusterDescription{Brokers: make(map[int32]*cluster.Registration, len(response.Brokers))}
	for _, b := range response.Brokers {
		d.Brokers[b.NodeID] = registration(b.NodeID, b.Host, b.Port, b.Rack)
		d.Brokers[b.NodeID].Fenced = b.IsFenced
	}
	var allowed operations
	if request.IncludeClusterAuthorizedOperations {
		allowed = operations(response.ClusterAuthorizedOperations)
		c.recordDenial(&c.operationsDenial, maxDenialWait, allowed.err())
	}
	d.Permissions = allowed.permissions()
	return d, nil
}
