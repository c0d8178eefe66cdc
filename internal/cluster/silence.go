package cluster

import (
	"errors"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/security"
)

// What is found at the address of a dead server depends on the network. A running host refuses connections, a dead one
// times out, the name of a pod vanishes, and a proxy accepts connections and closes them. All of these are silence.
// The kind of error may choose the words, but never an alert, its delay or its end. Silence does not prove that a server
// has stopped.

// LeadsNowhere reports whether nothing answers at the probed address. A broker that rejects evenkeel has answered.
func (p Probe) LeadsNowhere() bool {
	return p.Status == BrokerRefused || p.Status == BrokerTimeout || p.Status == BrokerUnresolvable || IsDropped(p.Err)
}

// IsSilent is LeadsNowhere for a ZooKeeper server.
func (s *Server) IsSilent() bool {
	return s.Status == ServerRefused || s.Status == ServerTimeout || s.Status == ServerUnresolvable || IsDropped(s.Err)
}

// ErrDropped is the error of a server that accepts connections and closes them without an answer.
var ErrDropped = errors.New("connection closed without an answer")

// ErrLoginFailed marks a login that a running broker has rejected, or for which evenkeel has no credentials.
var ErrLoginFailed = errors.New("authentication failed")

// IsDropped reports whether a connection was accepted, and closed without an answer.
func IsDropped(err error) bool {
	if errors.Is(err, ErrDropped) {
		return true
	}
	// Brokers before Kafka 1.0 answer the SASL handshake, and then reject a login by closing the connection.
	return security.IsClosed(err) && !errors.Is(err, ErrLoginFailed)
}

// ClosedError is the failed probe of a broker that has closed the connection on which it last responded.
type ClosedError struct {
	At  time.Time
	Err error
}

func (e *ClosedError) Error() string { return e.Err.Error() }
func (e *ClosedError) Unwrap() error { return e.Err }

// ClosedAt returns when a broker that fails its probe has closed its connection, or zero.
func (p Probe) ClosedAt() time.Time {
	if closed, ok := errors.AsType[*ClosedError](p.Err); ok {
		return closed.At
	}
	return time.Time{}
}

// Hangs reports whether a broker has stopped responding without closing its connection. A process that ends closes it on
// every kind of network, whatever is found at its address afterwards.
func (p Probe) Hangs() bool { return p.Status == BrokerTimeout && p.ClosedAt().IsZero() }
