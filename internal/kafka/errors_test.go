package kafka

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

func TestStatusAndReason(t *testing.T) {
	dial := func(err error) error { return &net.OpError{Op: "dial", Net: "tcp", Err: err} }
	read := func(err error) error { return &net.OpError{Op: "read", Net: "tcp", Err: err} }
	call := func(err error) error { return os.NewSyscallError("connect", err) }
	for _, tt := range []struct {
		err    error
		status cluster.BrokerStatus
		reason string // "" where it is the status
	}{
		{nil, cluster.BrokerAlive, ""},
		{dial(call(syscall.ECONNREFUSED)), cluster.BrokerRefused, ""},
		{dial(call(syscall.ECONNRESET)), cluster.BrokerRefused, ""},
		{dial(call(syscall.EHOSTUNREACH)), cluster.BrokerTimeout, ""},
		{dial(call(syscall.ENETUNREACH)), cluster.BrokerTimeout, ""},
		{dial(call(syscall.ETIMEDOUT)), cluster.BrokerTimeout, ""},
		{dial(os.ErrDeadlineExceeded), cluster.BrokerTimeout, ""},
		{dial(call(syscall.EMFILE)), cluster.BrokerUnknown, cluster.ReasonLocal},
		{dial(call(syscall.ENFILE)), cluster.BrokerUnknown, cluster.ReasonLocal},
		{dial(call(syscall.EADDRNOTAVAIL)), cluster.BrokerUnknown, cluster.ReasonLocal},
		{&loginError{err: &os.PathError{Op: "open", Path: "password", Err: syscall.EMFILE}}, cluster.BrokerUnknown, cluster.ReasonLocal},
		{dial(&net.DNSError{Err: "no such host", Name: "k3", IsNotFound: true}), cluster.BrokerUnresolvable, ""},
		{dial(&net.DNSError{Err: "i/o timeout", Name: "k3", IsTimeout: true}), cluster.BrokerUnresolvable, ""},
		{dial(&net.AddrError{Err: "missing port in address", Addr: "k3"}), cluster.BrokerUnresolvable, ""},
		{read(os.ErrDeadlineExceeded), cluster.BrokerTimeout, ""},
		{read(call(syscall.ECONNRESET)), cluster.BrokerProtocolError, ""},
		{context.DeadlineExceeded, cluster.BrokerTimeout, ""},
		{&timeoutError{after: time.Second}, cluster.BrokerTimeout, ""},
		{context.Canceled, cluster.BrokerUnknown, ""},
		{errClosed, cluster.BrokerUnknown, ""},
		{ErrAbandoned, cluster.BrokerTimeout, cluster.ReasonAbandoned},
		{io.EOF, cluster.BrokerProtocolError, ""},
		{sarama.ErrInsufficientData, cluster.BrokerProtocolError, ""},
		{sarama.PacketDecodingError{Info: "invalid length"}, cluster.BrokerProtocolError, ""},
		{panics.Err, cluster.BrokerProtocolError, cluster.ReasonPanic},
		{&frameError{length: [4]byte{'H', 'T', 'T', 'P'}}, cluster.BrokerProtocolError, ""},
		{&frameError{length: [4]byte{21, 3, 3, 0}}, cluster.BrokerTLSError, ""},
		{tls.RecordHeaderError{Msg: "first record does not look like a TLS handshake"}, cluster.BrokerTLSError, ""},
		{&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}, cluster.BrokerTLSError, ""},
		{&net.OpError{Op: "remote error", Err: errors.New("tls: bad certificate")}, cluster.BrokerTLSError, ""},
		{sarama.ErrSASLAuthenticationFailed, cluster.BrokerAuthError, ""},
		{&loginError{err: io.EOF}, cluster.BrokerAuthError, ""},
		{&loginError{err: &net.DNSError{Err: "no such host", Name: "idp", IsNotFound: true}}, cluster.BrokerAuthError, ""},
		{&security.Error{Err: io.EOF}, cluster.BrokerTLSError, ""},
		{sarama.ErrRequestTimedOut, cluster.BrokerTimeout, ""},
		{ErrUnsupported, cluster.BrokerProtocolError, ""},
		{sarama.ErrGroupAuthorizationFailed, cluster.BrokerAuthError, cluster.ReasonPermission},
		{sarama.ErrTopicAuthorizationFailed, cluster.BrokerAuthError, cluster.ReasonPermission},
		{sarama.ErrClusterAuthorizationFailed, cluster.BrokerAuthError, cluster.ReasonPermission},
		{sarama.ErrNotCoordinatorForConsumer, cluster.BrokerAlive, cluster.ReasonRetriable},
		{sarama.ErrOffsetsLoadInProgress, cluster.BrokerAlive, cluster.ReasonRetriable},
		{sarama.ErrOffsetNotAvailable, cluster.BrokerAlive, cluster.ReasonRetriable},
		{sarama.ErrLeaderNotAvailable, cluster.BrokerAlive, cluster.ReasonRetriable},
		{sarama.ErrNotLeaderForPartition, cluster.BrokerAlive, cluster.ReasonRetriable},
		{sarama.ErrKafkaStorageError, cluster.BrokerAlive, cluster.ReasonRetriable},
	} {
		if tt.reason == "" {
			tt.reason = string(tt.status)
		}
		err := tt.err
		if err != nil {
			err = fmt.Errorf("broker 3 at k3:9092: %w", err)
		}
		if got := Status(err); got != tt.status {
			t.Errorf("Status(%v) = %s, want %s", err, got, tt.status)
		}
		if got := Reason(err); got != tt.reason {
			t.Errorf("Reason(%v) = %s, want %s", err, got, tt.reason)
		}
	}
}

func TestRecoverPanic(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	c := newTestClient(t)
	_, err := callBroker(testContext(t), c, f.node(2), c.broker(f.node(2)).requestConn, "ListGroups", func(*brokerConn) (int, error) {
		panic("slice bounds out of range")
	})
	if !errors.Is(err, panics.Err) {
		t.Errorf("call = %v, want the panic", err)
	}
	if _, err := c.ListGroups(testContext(t), f.node(2)); err != nil {
		t.Errorf("the call after a panic: %v", err)
	}
}
