package kafka

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// ErrAbandoned is returned if a call did not return after its socket was closed, and by all
// further calls on that connection until it does.
var ErrAbandoned = errors.New("a call is still blocked after its socket was closed")

// ErrUnsupported is returned for a request that was not sent because the broker does not
// support it.
var ErrUnsupported = errors.New("not supported by the broker's release")

// Error codes that callers distinguish.
const (
	ErrNotController         = sarama.ErrNotController
	ErrUnknownTopic          = sarama.ErrUnknownTopicOrPartition // or not known to the broker yet
	ErrOutOfRange            = sarama.ErrOffsetOutOfRange
	ErrNoTimestamps          = sarama.ErrUnsupportedForMessageFormat // the message format is older than Kafka 0.10
	ErrLoading               = sarama.ErrOffsetsLoadInProgress       // the coordinator is still loading its groups
	ErrNotCoordinator        = sarama.ErrNotCoordinatorForConsumer
	ErrElectionNotNeeded     = sarama.ErrElectionNotNeeded           // the preferred replica is already the leader
	ErrPreferredNotAvailable = sarama.ErrPreferredLeaderNotAvailable // the preferred replica is down or not in sync
	ErrRequestTimedOut       = sarama.ErrRequestTimedOut             // the controller may still finish later
)

// errClosed is returned by calls on a closed Client.
var errClosed = errors.New("client is closed")

// timeoutError is returned if a call exceeded its deadline.
type timeoutError struct{ after time.Duration }

func (e *timeoutError) Error() string {
	return fmt.Sprintf("no response within %v", e.after.Round(time.Millisecond))
}

func (e *timeoutError) Unwrap() error { return context.DeadlineExceeded }

// setupError is an error of a request during connection setup.
type setupError struct {
	action string
	err    error
}

func (e *setupError) Error() string { return e.action + ": " + e.err.Error() }
func (e *setupError) Unwrap() error { return e.err }

// groupError adds the broker and the group to an error. It gets its text late, because each group has one until the
// response replaces it.
type groupError struct {
	node  Node
	group string
	err   error
}

func (e *groupError) Error() string { return fmt.Sprintf("%s: group %q: %v", e.node, e.group, e.err) }
func (e *groupError) Unwrap() error { return e.err }

// partitionError adds the broker and the partition to an error.
func partitionError(n Node, topic string, partition int32, err error) error {
	return fmt.Errorf("%s: topic %s, partition %d: %w", n, topic, partition, err)
}

// describeError adds the failed action and the actual cause. After ctx has ended, the
// client has closed the socket itself, and err is only a consequence.
func describeError(ctx context.Context, doing string, started time.Time, err error) error {
	if opening, ok := errors.AsType[*setupError](err); ok {
		doing = opening.action
		err = opening.err
	}
	switch {
	case err == nil:
		return nil
	case isDialError(err):
		return err // already names the address and the cause
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("%s: %w", doing, &timeoutError{after: time.Since(started)})
	case ctx.Err() != nil:
		return fmt.Errorf("%s: %w", doing, ctx.Err())
	case closedByPeer(err) && !isTLSError(err) && !isLoginError(err):
		return fmt.Errorf("%s: connection closed before the response: %w", doing, err)
	default:
		return fmt.Errorf("%s: %w", doing, err)
	}
}

// closedByPeer reports whether the connection was closed by the other side, maybe before the call.
func closedByPeer(err error) bool { return security.IsClosed(err) || errors.Is(err, net.ErrClosed) }

// GotResponse reports whether the connection is still usable: the broker responded, maybe
// with an error code, or nothing was sent.
func GotResponse(err error) bool {
	return err == nil || errors.As(err, new(sarama.KError)) || errors.Is(err, ErrUnsupported) || isThrottled(err)
}

// Status returns the broker status that an error of this package implies: refused, timeout,
// unresolvable, tls_error, auth_error or protocol_error. It returns alive for nil and for
// retriable errors, and unknown for local errors such as a canceled context.
func Status(err error) cluster.BrokerStatus {
	var timeout interface{ Timeout() bool }
	switch {
	case err == nil, IsRetriable(err):
		return cluster.BrokerAlive
	case errors.Is(err, context.Canceled), errors.Is(err, errClosed), security.IsOutOfResources(err), isThrottled(err):
		return cluster.BrokerUnknown
	case isLoginError(err):
		// Check this first: the cause may be a token endpoint that is down.
		return cluster.BrokerAuthError
	case errors.As(err, new(*net.DNSError)), errors.As(err, new(*net.AddrError)):
		// This includes DNS servers that do not respond.
		return cluster.BrokerUnresolvable
	case isTLSError(err):
		return cluster.BrokerTLSError
	case IsUnauthorized(err):
		return cluster.BrokerAuthError
	case errors.Is(err, syscall.ECONNREFUSED), isDialError(err) && errors.Is(err, syscall.ECONNRESET):
		// A process that ends at this moment resets the connection while it opens.
		return cluster.BrokerRefused
	case errors.As(err, &timeout) && timeout.Timeout(), errors.Is(err, ErrAbandoned),
		errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH), hasCode(err, sarama.ErrRequestTimedOut):
		// This includes missing routes, and brokers that cannot reach the controller.
		return cluster.BrokerTimeout
	case isDialError(err):
		return cluster.BrokerUnknown
	default:
		return cluster.BrokerProtocolError
	}
}

// Reason returns the reason code of an error for [cluster.Fault]: one of the Reason
// constants, or its Status.
func Reason(err error) string {
	switch {
	case errors.Is(err, ErrAbandoned):
		return cluster.ReasonAbandoned
	case errors.Is(err, panics.Err):
		return cluster.ReasonPanic
	case isThrottled(err):
		return cluster.ReasonThrottled
	case IsUnauthorized(err):
		return cluster.ReasonPermission
	case IsRetriable(err):
		return cluster.ReasonRetriable
	case security.IsOutOfResources(err):
		return cluster.ReasonLocal
	default:
		return string(Status(err))
	}
}

func isTLSError(err error) bool {
	var frame *frameError
	return errors.As(err, &frame) && frame.isTLS() || security.IsTLS(err)
}

// What the error codes of all requests mean. The other codes are faults.
var (
	// retriableCodes are returned while something changes: a leader was just elected, a topic was just created, a
	// disk has failed, or a coordinator is loading its groups.
	retriableCodes = []sarama.KError{
		sarama.ErrUnknownTopicOrPartition, sarama.ErrLeaderNotAvailable, sarama.ErrNotLeaderForPartition, sarama.ErrReplicaNotAvailable,
		sarama.ErrOffsetsLoadInProgress, sarama.ErrConsumerCoordinatorNotAvailable, sarama.ErrNotCoordinatorForConsumer,
		sarama.ErrNotController, sarama.ErrFencedLeaderEpoch, sarama.ErrUnknownLeaderEpoch, sarama.ErrOffsetNotAvailable,
		sarama.ErrBrokerNotAvailable, sarama.ErrNetworkException, sarama.ErrKafkaStorageError, sarama.ErrUnstableOffsetCommit,
		sarama.ErrThrottlingQuotaExceeded, errUnknownTopicID, errInconsistentTopicID,
	}
	permissionCodes = []sarama.KError{
		sarama.ErrTopicAuthorizationFailed, sarama.ErrGroupAuthorizationFailed, sarama.ErrClusterAuthorizationFailed,
	}
	// otherGroupCodes are returned for a group that was deleted, or moved to another coordinator.
	otherGroupCodes = []sarama.KError{sarama.ErrNotCoordinatorForConsumer, sarama.ErrGroupIDNotFound}
)

// Error codes that sarama does not define.
const (
	errUnknownTopicID      = sarama.KError(100)
	errInconsistentTopicID = sarama.KError(103)
)

// IsRetriable reports whether the broker cannot answer yet. That is normal for some seconds
// after a change, and no problem of the cluster.
func IsRetriable(err error) bool { return hasCode(err, retriableCodes...) }

// IsUnauthorized reports whether the user lacks a permission.
func IsUnauthorized(err error) bool { return hasCode(err, permissionCodes...) }

// HasNoGroup reports whether err says that the broker no longer coordinates a group.
func HasNoGroup(err error) bool { return hasCode(err, otherGroupCodes...) }

// hasCode reports whether the broker returned one of these error codes.
func hasCode(err error, codes ...sarama.KError) bool {
	// Sarama's errors with a message only match through errors.Is.
	return slices.ContainsFunc(codes, func(code sarama.KError) bool { return errors.Is(err, code) })
}
