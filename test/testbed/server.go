package testbed

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
)

// Server is a ZooKeeper server, broker, or controller. It is safe for concurrent use.
type Server struct {
	*process
	cluster   *Cluster
	name      string
	id        int
	addr      string
	adminAddr string
	jmxAddr   string
	meterAddr string
	// ip is the address of a broker with Spec.SeparateHosts.
	ip string
	// secureAddr is the TLS address of a ZooKeeper server, if it has one.
	secureAddr string
	// quorumAddr is the controller address of a KRaft node.
	quorumAddr string
	// directAddr is the address that bypasses the proxy, for brokers whose plain listener
	// advertises the proxy. It is used by other brokers and the testbed's consumers.
	directAddr string
	proxy      *Proxy   // of a broker, with Spec.Proxies
	zkProxies  []*Proxy // between a broker and each ZooKeeper server
	disks      []disk
	clock      string // the file that says how far the clock is moved, or ""
	// canStart returns an error while the server cannot be started yet. If nil, it can always be
	// started.
	canStart func(ctx context.Context) error
	// ready returns an error until the running server is ready.
	ready func(ctx context.Context) error
	// expiry is what other servers log if the broker's session expires. It is nil if the session is not watched.
	expiry atomic.Pointer[logLine]
}

// Name returns "broker 0", "controller 3000" or "ZooKeeper server 1".
func (s *Server) Name() string { return s.name }

// ID returns the broker ID, controller ID, or ZooKeeper server ID, which starts at 1.
func (s *Server) ID() int { return s.id }

func (s *Server) isBroker() bool { return len(s.disks) > 0 }

// Addr returns the address for clients, as host:port. It does not change.
func (s *Server) Addr() string { return s.addr }

// AdminAddr returns the address of ZooKeeper's AdminServer, or "" without Spec.AdminServer.
func (s *Server) AdminAddr() string { return s.adminAddr }

// LogFile returns the path of the server's log. Restarts append to it.
func (s *Server) LogFile() string { return s.log }

// PropertiesFile returns the path of the configuration of a broker or controller.
func (s *Server) PropertiesFile() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.argv[len(s.argv)-1]
}

// Start starts a stopped server with the same port and data. It returns when a broker is
// registered and has completed startup, when a ZooKeeper server serves requests, or when a
// controller has caught up. The latter two need a quorum.
func (s *Server) Start(ctx context.Context) error {
	if err := s.mayStart(); err != nil {
		return err
	}
	if s.canStart != nil {
		err := s.cluster.waitFor(ctx, "before the start of "+s.name, func() error { return s.canStart(ctx) })
		if err != nil {
			return err
		}
	}
	if err := s.start(); err != nil {
		return err
	}
	return s.await(ctx)
}

// Restart calls Terminate and Start.
func (s *Server) Restart(ctx context.Context) error {
	if err := s.Terminate(ctx); err != nil {
		return err
	}
	return s.Start(ctx)
}

// await waits until the started server is ready. It returns immediately if the process ends.
func (s *Server) await(ctx context.Context) error {
	err := s.cluster.waitFor(ctx, "start "+s.name, func() error {
		if err := s.ended(); err != nil {
			return permanent{err}
		}
		return s.ready(ctx)
	})
	if err != nil {
		return err
	}
	// A disk with a size limit may become full through ordinary writes.
	s.undisturbed.Store(!s.isBroker() || s.cluster.spec.LogDirBytes == 0)
	return nil
}

// ReplaceBroker starts another broker with the ID of an existing one. The replacement has its own
// process, ports, empty data directory, and proxy. It returns when the replacement is ready. The
// testbed's clients use it from then on, but Broker(id) still returns the original. Stop ends it.
//
// Brokers cannot share an ID, so the original must be removed from the registry, or lose its
// registration while ReplaceBroker waits: killed, frozen, or disconnected from ZooKeeper. If it
// comes back, its ID is taken. In combined KRaft mode, the replacement also uses the original's
// controller port and quorum membership, so the original must be stopped, and the other nodes must
// be a majority.
func (c *Cluster) ReplaceBroker(ctx context.Context, id int) (*Server, error) {
	s, err := c.newReplacement(id)
	if err != nil {
		return nil, fmt.Errorf("testbed: replace broker %d: %w", id, err)
	}
	if err := s.Start(ctx); err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.replacements == nil {
		c.replacements = make(map[int]*Server)
	}
	c.replacements[id] = s
	return s, nil
}

// newReplacement creates the replacement broker without starting it.
func (c *Cluster) newReplacement(id int) (*Server, error) {
	nodes := slices.Clone(c.nodes.ports)
	nodes[id].client = c.ports.next()
	s, _, err := c.newBroker(brokerPlan{
		id:     id,
		name:   fmt.Sprintf("replacement of broker %d", id),
		subdir: fmt.Sprintf("broker-%d-at-%d", id, nodes[id].client),
		nodes:  nodes,
	})
	return s, err
}
