package zookeeper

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

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

func TestReason(t *testing.T) {
	refused := &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	for _, c := range []struct {
		err  error
		want cluster.ServerStatus
	}{
		{nil, cluster.ServerOK},
		{ErrNotServing, cluster.ServerNotServing},
		{errNotAllowed, cluster.ServerNotAllowed},
		{errBadReply, cluster.ServerBadReply},
		{zk.ErrNoAuth, cluster.ReasonPermission},
		{zk.ErrAuthFailed, cluster.ReasonPermission},
		{errCredentials, cluster.ReasonPermission},
		{errWantsTLS, cluster.ServerTLSError},
		{&security.Error{Err: io.EOF}, cluster.ServerTLSError},
		{zk.ErrNoNode, cluster.ServerBadReply},
		{&net.OpError{Op: "dial", Err: os.NewSyscallError("socket", syscall.EMFILE)}, cluster.ReasonLocal},
		{&net.OpError{Op: "dial", Err: os.NewSyscallError("socket", syscall.ENFILE)}, cluster.ReasonLocal},
		{&net.OpError{Op: "dial", Err: os.NewSyscallError("connect", syscall.EADDRNOTAVAIL)}, cluster.ReasonLocal},
		{errors.Join(syscall.EMFILE), cluster.ReasonLocal},
		{errors.New("something else"), cluster.ServerBadReply},
		{refused, cluster.ServerRefused},
		{io.EOF, cluster.ServerRefused},
		{zk.ErrConnectionClosed, cluster.ServerRefused},
		{zk.ErrClosing, cluster.ServerRefused},
		{zk.ErrSessionExpired, cluster.ServerRefused},
		{zk.ErrSessionMoved, cluster.ServerRefused},
		{&net.OpError{Op: "read", Err: syscall.ECONNRESET}, cluster.ServerRefused},
		{&net.OpError{Op: "dial", Err: &net.DNSError{IsTimeout: true}}, cluster.ServerUnresolvable},
		{&net.OpError{Op: "dial", Err: syscall.ETIMEDOUT}, cluster.ServerTimeout},
		{context.DeadlineExceeded, cluster.ServerTimeout},
		{context.Canceled, cluster.ServerTimeout},
		{tls.RecordHeaderError{Msg: "first record does not look like a TLS handshake"}, cluster.ServerTLSError},
		{&net.OpError{Op: "remote error", Err: errors.New("tls: handshake failure")}, cluster.ServerTLSError},
		{&tls.CertificateVerificationError{Err: x509.UnknownAuthorityError{}}, cluster.ServerTLSError},
		// With several servers, use the most specific error.
		{errors.Join(refused, ErrNotServing), cluster.ServerNotServing},
	} {
		if c.err != nil {
			c.err = fmt.Errorf("read /a: %w", c.err)
		}
		if got := Reason(c.err); got != string(c.want) {
			t.Errorf("%v: %s, want %s", c.err, got, c.want)
		}
	}
}
