package cluster

import (
	"errors"

	"github.com/evenkeel/evenkeel/internal/security"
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
func IsSilent(s *Server) bool {
	return s.Status == ServerRefused || s.Status == ServerTimeout || s.Status == ServerUnresolvable || IsDropped(s.Err)
}

// ErrDropped is the error of a server that accepts connections and closes them without an answer.
var ErrDropped = errors.New("connection closed without an answer")

// IsDropped reports whether a connection was accepted, and closed without an answer.
func IsDropped(err error) bool { return errors.Is(err, ErrDropped) || security.IsClosed(err) }
