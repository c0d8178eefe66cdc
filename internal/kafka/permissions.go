package kafka

import (
	"context"
	"math"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxDenialWait is how long a newly granted permission can go unnoticed.
const maxDenialWait = 5 * time.Minute

// denial delays a request that needs a missing permission, because brokers log every denial. It waits as long as the
// request has been denied, up to maxDenialWait, so an ACL that is missing for a moment costs little.
type denial struct {
	mu    sync.Mutex
	err   error
	since time.Time
	retry time.Time
}

// check returns the last denial until the request is due again.
func (d *denial) check(now time.Time) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if now.Before(d.retry) {
		return d.err
	}
	return nil
}

// record stores the result of a request.
func (d *denial) record(err error, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !IsUnauthorized(err) {
		d.err = nil
		return
	}
	if d.err == nil {
		d.since = now
	}
	d.err = err
	d.retry = now.Add(min(now.Sub(d.since), maxDenialWait))
}

// unlessDenied sends a request, or repeats its recent denial.
func unlessDenied[T any](c *Client, d *denial, send func() (T, error)) (value T, err error) {
	if err := d.check(c.now()); err != nil {
		return value, err
	}
	value, err = send()
	d.record(err, c.now())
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

// lacksDescribeConfigs reports whether a broker says that it would deny a request for its configs. It asks Kafka 2.4
// and later, which do not log the operations that they check for this answer. Kafka 2.3 would log each denied one.
func (c *Client) lacksDescribeConfigs(ctx context.Context, n Node) bool {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{}
	request.AllowAutoTopicCreation = false
	request.IncludeClusterAuthorizedOperations = true
	allowed, _ := unlessDenied(c, &c.operationsDenial, func() (operations, error) {
		response, err := request.RequestWith(ctx, c.to(n, versionRange{oldest: 9, newest: 10}))
		if err != nil {
			return unknownOperations, err
		}
		allowed := operations(response.AuthorizedOperations)
		return allowed, allowed.err()
	})
	return allowed.has(opDescribe) && !allowed.has(opDescribeConfigs)
}
