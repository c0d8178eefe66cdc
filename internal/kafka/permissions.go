package kafka

import (
	"context"
	"math"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

const (
	// maxDenialWait is how long a newly granted permission can go unnoticed.
	maxDenialWait = 5 * time.Minute
	// maxControllerWait is shorter, because only a new denial shows that a KRaft controller is still responding.
	maxControllerWait = time.Minute
)

// recordDenial delays a request that needs a missing permission, because brokers log every denial.
func (c *Client) recordDenial(denial *retry.Backoff, maxWait time.Duration, err error) {
	if !IsUnauthorized(err) {
		err = nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	denial.Record(c.now(), err, retry.Doubling(maxWait))
}

// unlessDenied sends a request, or repeats its recent denial.
func unlessDenied[T any](c *Client, denial *retry.Backoff, maxWait time.Duration, send func() (T, error)) (value T, err error) {
	if err := c.checkBackoff(denial); err != nil {
		return value, err
	}
	value, err = send()
	c.recordDenial(denial, maxWait, err)
	return value, err
}

// operations is the bit field in which brokers report what the user may do with the cluster.
type operations int32

const unknownOperations operations = math.MinInt32

// Kafka's codes for operations (AclOperation).
const (
	opAlter           = 7
	opDescribe        = 8
	opDescribeConfigs = 10
)

func (o operations) has(op int) bool { return o&(1<<op) != 0 }

// err returns the denial behind an empty bit field: asking for the operations needs DESCRIBE.
func (o operations) err() error {
	if o == 0 {
		return sarama.ErrClusterAuthorizationFailed
	}
	return nil
}

// permissions returns nil if the broker has not listed the operations.
func (o operations) permissions() *cluster.Permissions {
	if o == unknownOperations {
		return nil
	}
	return &cluster.Permissions{Alter: o.has(opAlter), Describe: o.has(opDescribe)}
}

// requestOperations asks Kafka 2.4 and later, which do not log the operations that they check for this answer. Kafka 2.3
// would log each denied one.
func (c *Client) requestOperations(ctx context.Context, n Node) (operations, error) {
	request := &kmsg.MetadataRequest{Topics: noTopics, IncludeClusterAuthorizedOperations: true}
	response, err := request.RequestWith(ctx, c.to(n, versionRange{oldest: 9, newest: 10}))
	if err != nil {
		return unknownOperations, err
	}
	allowed := operations(response.AuthorizedOperations)
	c.recordDenial(&c.operationsDenial, maxDenialWait, allowed.err())
	return allowed, nil
}

// Permissions returns what the user may do with the cluster, or nil if the broker does not say. It ignores earlier
// denials, so the caller has to limit its calls: brokers log each one if the user lacks DESCRIBE.
func (c *Client) Permissions(ctx context.Context, n Node) (*cluster.Permissions, error) {
	allowed, err := c.requestOperations(ctx, n)
	return allowed.permissions(), err
}

// lacksDescribeConfigs reports whether a broker says that it would deny a request for its configs.
func (c *Client) lacksDescribeConfigs(ctx context.Context, n Node) bool {
	if c.checkBackoff(&c.operationsDenial) != nil {
		return false
	}
	// After an error, no operation is listed.
	allowed, _ := c.requestOperations(ctx, n)
	return allowed.has(opDescribe) && !allowed.has(opDescribeConfigs)
}
