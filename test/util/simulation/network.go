package simulation

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/security"
)

// Network says what evenkeel finds at the address of a server that is not listening.
type Network string

// The kinds of networks.
const (
	// Refused has hosts that keep running.
	Refused Network = "refused"
	// Silent has machines that stop with their servers.
	Silent Network = "silent"
	// Nameless has containers whose names vanish.
	Nameless Network = "nameless"
	// Pods are silent while their names are cached, and nameless afterwards.
	Pods Network = "pods"
	// Proxy accepts each connection and closes it.
	Proxy Network = "proxy"
)

const (
	// addressLife is for how long an address outlives its process.
	addressLife = time.Second
	// nameLife is for how long the name of a pod outlives its process.
	nameLife = 17 * time.Second
	// serverTimeout is how long evenkeel waits for a ZooKeeper server.
	serverTimeout = 3 * time.Second
)

var errNoName = fmt.Errorf("%w (%w)", &net.DNSError{Name: "server", Err: "no such host", IsNotFound: true}, security.ErrNameGone)

// dialError returns the error for a server whose process has ended some time ago. That is 0 if the process is running.
func (n Network) dialError(age time.Duration) error {
	switch {
	case n == Proxy:
		return io.EOF
	case n == Refused, age < addressLife:
		return syscall.ECONNREFUSED
	case n == Silent, n == Pods && age < nameLife:
		return ErrHangs
	default:
		return errNoName
	}
}

// DialError returns why evenkeel cannot connect to a broker, or nil if it can.
func (c *Cluster) DialError(b *Broker) error {
	switch {
	case b.isFrozen, b.IsCutOff:
		return ErrHangs
	case b.isStopped:
		return c.Network.dialError(time.Since(b.ended))
	case !b.IsReachable():
		return c.Network.dialError(0)
	default:
		return nil
	}
}

// BootstrapError returns what evenkeel finds at the bootstrap address while that leads to no broker. Like the address
// of a load balancer, it outlives the brokers.
func (c *Cluster) BootstrapError() error { return c.Network.dialError(0) }

// serverError returns what a query of a stopped ZooKeeper server finds.
func (c *Cluster) serverError(v *Voter) (cluster.ServerStatus, error) {
	switch err := c.Network.dialError(time.Since(v.Stopped)); {
	case errors.Is(err, io.EOF):
		return cluster.ServerRefused, cluster.ErrDropped
	case errors.Is(err, ErrHangs):
		return cluster.ServerTimeout, context.DeadlineExceeded
	case errors.Is(err, errNoName):
		return cluster.ServerUnresolvable, err
	default:
		return cluster.ServerRefused, err
	}
}
