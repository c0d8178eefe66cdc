package zookeeper

import (
	"context"
	"errors"
	"io"
	"net"
	"os"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// ErrNotServing means that a server is running, but is not part of a quorum.
var ErrNotServing = errors.New("not serving: server is not part of a quorum")

var (
	errNotAllowed = errors.New("command not allowed: add it to 4lw.commands.whitelist on the server")
	errBadReply   = errors.New("bad reply")
	errDamaged    = errors.New("damaged data")
	errWantsTLS   = errors.New("server requires TLS")
)

// IsUnauthorized reports whether err says that the user lacks a permission on a znode.
func IsUnauthorized(err error) bool { return errors.Is(err, zk.ErrNoAuth) }

// Reason returns the reason label of an error: a [cluster.ServerStatus],
// [cluster.ReasonPermission], [cluster.ReasonDamaged], [cluster.ReasonLocal] or
// [cluster.ReasonPanic].
//
// Connections that are rejected, reset, or closed without a response are "refused". This
// includes servers behind a proxy that are down, and servers with too many connections. A
// canceled request is a timeout.
func Reason(err error) string {
	switch {
	case err == nil:
		return string(cluster.ServerOK)
	case security.IsOutOfResources(err):
		return cluster.ReasonLocal
	case errors.Is(err, ErrNotServing):
		return string(cluster.ServerNotServing)
	case errors.Is(err, errNotAllowed):
		return string(cluster.ServerNotAllowed)
	case errors.Is(err, errBadReply):
		return string(cluster.ServerBadReply)
	case errors.Is(err, errDamaged):
		return cluster.ReasonDamaged
	case errors.Is(err, zk.ErrNoAuth), errors.Is(err, zk.ErrAuthFailed),
		errors.Is(err, errCredentials), errors.Is(err, errAuthRequired):
		return cluster.ReasonPermission
	case errors.Is(err, panics.Err):
		return cluster.ReasonPanic
	case errors.Is(err, errWantsTLS), security.IsTLS(err):
		return string(cluster.ServerTLSError)
	case errors.As(err, new(*net.DNSError)):
		// A lookup that timed out is both a DNS error and a timeout. Report it as a DNS error.
		return string(cluster.ServerUnresolvable)
	case isTimeout(err):
		return string(cluster.ServerTimeout)
	case errors.As(err, new(*net.OpError)), isConnectionLost(err), errors.Is(err, io.EOF):
		return string(cluster.ServerRefused)
	default:
		return string(cluster.ServerBadReply)
	}
}

// isTimeout reports whether err is a timeout. Of the failures of several servers, any one may be.
func isTimeout(err error) bool {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) || errors.Is(err, os.ErrDeadlineExceeded) {
		return true
	}
	netErr, ok := errors.AsType[net.Error](err)
	return ok && netErr.Timeout()
}

// isAlert reports whether a response starts with a TLS alert: type 21, version 3.x.
func isAlert(answer []byte) bool {
	return len(answer) >= 2 && answer[0] == 21 && answer[1] == 3
}

// isConnectionLost reports whether the library lost the connection or session during a call. The call
// can be retried.
func isConnectionLost(err error) bool {
	return errors.Is(err, zk.ErrConnectionClosed) || errors.Is(err, zk.ErrNoServer) || errors.Is(err, zk.ErrClosing) ||
		errors.Is(err, zk.ErrSessionExpired) || errors.Is(err, zk.ErrSessionMoved)
}
