package testbed

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
)

// Cluster is a running Kafka cluster and its ZooKeeper ensemble, if it has one. It is safe for
// concurrent use.
type Cluster struct {
	spec           Spec
	release        kafkaRelease
	dir            string
	lock           *os.File // of a temporary directory
	log4j          string   // path of log4j.properties
	java           string
	clockLibrary   string // with Spec.MovableClocks
	diskLibrary    string // with Spec.HangingDisks
	meterClasses   string // with Spec.Meter
	kafkaClasspath string
	ports          portSet
	zookeepers     []*Server
	brokers        []*Server
	controllers    []*Server // if separate from the brokers
	registry       registry
	security       security
	nodes          nodes
	zkProxies      []*Proxy // one per ZooKeeper server, for clients

	failure struct {
		sync.Mutex
		err     error
		checked time.Time
	}

	mu           sync.Mutex
	zk           *zk.Conn // opened on first use
	processes    []*process
	upgraded     map[int]kafkaRelease // current releases by broker ID
	consumers    int                  // consumer processes started so far
	replacements map[int]*Server      // brokers started by ReplaceBroker, by ID
	directAddrs  map[string]string    // broker addresses by proxy address
	cleanups     []func() error       // called when all processes have ended, the last one first
	stop         func() error
	stopped      bool
}

// Start starts a cluster. It returns when the ensemble and the cluster have a leader and a
// controller, and every broker has completed startup and knows the other brokers. The caller must
// call Stop. If Start fails, no process is left running, and the error contains the end of the
// failed process's log.
func Start(ctx context.Context, spec Spec) (*Cluster, error) {
	spec, rel, err := spec.withDefaults()
	if err != nil {
		return nil, err
	}
	c := &Cluster{spec: spec, release: rel}
	c.stop = sync.OnceValue(c.stopAll)
	c.registry = zkRegistry{c}
	if rel.kraft() {
		c.registry = kraftRegistry{c}
	}
	if err := c.start(ctx); err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context) error {
	java, err := findJava("java")
	if err != nil {
		return err
	}
	if err := c.makeDir(); err != nil {
		return err
	}
	if err := c.startSecurity(ctx); err != nil {
		return err
	}
	if c.spec.MovableClocks {
		c.clockLibrary, err = preloaded(ctx, "clock", clockSource)
		if err != nil {
			return err
		}
	}
	if c.spec.HangingDisks {
		c.diskLibrary, err = preloaded(ctx, "disk", diskSource)
		if err != nil {
			return err
		}
	}
	if c.spec.ZooKeepers > 0 {
		if err := c.startZooKeepers(ctx, java); err != nil {
			return err
		}
	}
	if c.spec.Brokers > 0 {
		return c.startBrokers(ctx, java)
	}
	return nil
}

func (c *Cluster) startZooKeepers(ctx context.Context, java string) error {
	begin := time.Now()
	err := c.addZooKeepers(ctx, java)
	if err != nil {
		return err
	}
	if err := launch(ctx, c.zookeepers); err != nil {
		return err
	}
	if err := c.createPath(ctx, c.spec.Chroot); err != nil {
		return err
	}
	c.zkProxies, err = c.newZooKeeperProxies()
	if err != nil {
		return err
	}
	progress(c.spec.Log, "ZooKeeper %s: %d servers serve after %.1f s", c.spec.ZooKeeper, c.spec.ZooKeepers, time.Since(begin).Seconds())
	return nil
}

func (c *Cluster) startBrokers(ctx context.Context, java string) error {
	begin := time.Now()
	if err := c.addBrokers(ctx, java); err != nil {
		return err
	}
	if c.spec.SeparateHosts {
		if err := c.separateHosts(ctx); err != nil {
			return err
		}
	}
	if c.spec.DynamicQuorum {
		if err := c.formatDynamicQuorum(ctx); err != nil {
			return err
		}
	}
	if err := launch(ctx, append(c.Controllers(), c.brokers...)); err != nil {
		return err
	}
	if err := c.awaitReady(ctx); err != nil {
		return err
	}
	if err := c.setPasswords(ctx, c.spec.Users); err != nil {
		return err
	}
	progress(c.spec.Log, "Kafka %s: %d brokers serve after %.1f s", c.spec.Kafka, c.spec.Brokers, time.Since(begin).Seconds())
	return nil
}

// launch starts servers concurrently and returns when all of them are ready.
func launch(ctx context.Context, servers []*Server) error {
	for _, s := range servers {
		if s.Running() { // started with the previous server, in the same JVM
			continue
		}
		if err := s.start(); err != nil {
			return err
		}
	}
	for _, s := range servers {
		if err := s.await(ctx); err != nil {
			return err
		}
	}
	return nil
}

// awaitReady waits until there is a controller and every broker knows all brokers.
func (c *Cluster) awaitReady(ctx context.Context) error {
	return c.waitFor(ctx, "wait until the brokers know each other", func() error {
		if err := c.registry.hasController(ctx); err != nil {
			return err
		}
		for _, s := range c.brokers {
			// The controller may be unable to reach a broker whose advertised address was set by
			// the test. Such a broker never receives metadata.
			if c.advertises(s.id) {
				continue
			}
			if err := c.knowsBrokers(s, len(c.brokers)); err != nil {
				return err
			}
		}
		return nil
	})
}

// advertises reports whether the spec overrides a broker's advertised address.
func (c *Cluster) advertises(id int) bool {
	for _, properties := range []map[string]string{c.spec.Properties, c.spec.BrokerProperties[id]} {
		for key := range properties {
			if strings.HasPrefix(key, "advertised.") {
				return true
			}
		}
	}
	return false
}

// newProcess creates a process without starting it. Stop ends it.
func (c *Cluster) newProcess(name, file string, argv []string) *process {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := &process{name: name, argv: argv, log: filepath.Join(c.dir, file+".log"), retired: c.stopped, archive: classArchive(argv)}
	c.processes = append(c.processes, p)
	return p
}

// cleanup makes Stop call f when all processes have ended.
func (c *Cluster) cleanup(f func() error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.cleanups = append(c.cleanups, f)
}

// Dir returns the directory with the cluster's data, configuration, and logs.
func (c *Cluster) Dir() string { return c.dir }

// Releases returns the oldest Kafka release among the brokers and the ZooKeeper release. zookeeper
// is empty in KRaft mode.
func (c *Cluster) Releases() (kafka, zookeeper string) { return c.oldest().version, c.spec.ZooKeeper }

// ZooKeeper returns a ZooKeeper server by index, which starts at 0 and is its ID minus one.
func (c *Cluster) ZooKeeper(i int) *Server { return c.zookeepers[i] }

// ZooKeepers returns the ZooKeeper servers by index, observers last. The caller owns the slice.
func (c *Cluster) ZooKeepers() []*Server { return slices.Clone(c.zookeepers) }

// Broker returns a broker by ID.
func (c *Cluster) Broker(id int) *Server { return c.brokers[id] }

// Brokers returns the brokers by ID. The caller owns the slice.
func (c *Cluster) Brokers() []*Server { return slices.Clone(c.brokers) }

// ZooKeeperConnect returns the ensemble's addresses in the format of Kafka's zookeeper.connect:
// "127.0.0.1:20001,127.0.0.1:20002/chroot". It is empty in KRaft mode.
func (c *Cluster) ZooKeeperConnect() string { return c.zooKeeperConnect(nil) }

// zooKeeperConnect returns ZooKeeperConnect with the addresses of the proxies, if any.
func (c *Cluster) zooKeeperConnect(proxies []*Proxy) string {
	addrs := addresses(c.zookeepers)
	for i, w := range proxies {
		addrs[i] = w.Addr()
	}
	if len(addrs) == 0 {
		return ""
	}
	connect := strings.Join(addrs, ",") + c.spec.Chroot
	if c.spec.ZooKeeperSASL != "" {
		return strings.ReplaceAll(connect, "127.0.0.1", "localhost") // the name in zooKeeperPrincipal
	}
	return connect
}

// Bootstrap returns the addresses of all brokers, running or not. The caller owns the slice.
func (c *Cluster) Bootstrap() []string { return addresses(c.brokers) }

func addresses(servers []*Server) []string {
	var out []string
	for _, s := range servers {
		out = append(out, s.addr)
	}
	return out
}

// responsive returns the brokers that are running and not frozen. A broker replaced with
// ReplaceBroker is represented by its replacement while that is responsive.
func (c *Cluster) responsive() []*Server {
	c.mu.Lock()
	later := maps.Clone(c.replacements)
	c.mu.Unlock()
	var out []*Server
	for _, s := range c.brokers {
		if l := later[s.id]; l != nil && l.responsive() {
			s = l
		}
		if s.responsive() {
			out = append(out, s)
		}
	}
	return out
}

// Stop ends every process, consumer, and producer of the cluster and removes its temporary
// directory. It can be called more than once and returns the same error each time.
func (c *Cluster) Stop() error { return c.stop() }

func (c *Cluster) stopAll() error {
	c.mu.Lock()
	c.stopped = true
	processes := c.processes
	cleanups := c.cleanups
	conn := c.zk
	c.mu.Unlock()
	var errs []error
	if conn != nil {
		conn.Close()
	}
	// Clients and brokers end before ZooKeeper, so that they do not keep trying to reach it.
	for _, p := range slices.Backward(processes) {
		errs = append(errs, p.saveClasses(), p.retire())
	}
	for _, cleanup := range slices.Backward(cleanups) {
		errs = append(errs, cleanup())
	}
	c.ports.release()
	if c.lock != nil {
		errs = append(errs, os.RemoveAll(c.dir), c.lock.Close())
	}
	return errors.Join(errs...)
}

// ZooKeeperLeader returns the leader of the ensemble, or the only server of a standalone one. It
// waits until there is a leader.
func (c *Cluster) ZooKeeperLeader(ctx context.Context) (*Server, error) {
	var leader *Server
	err := c.waitFor(ctx, "find the leader of the ensemble", func() error {
		last := errors.New("no ZooKeeper server runs")
		for _, s := range c.zookeepers {
			if !s.responsive() {
				continue
			}
			mode, err := zkMode(s.addr)
			if mode == "leader" || mode == "standalone" {
				leader = s
				return nil
			}
			last = err
			if err == nil {
				last = fmt.Errorf("%s is %s", s.name, mode)
			}
		}
		return last
	})
	return leader, err
}

// Controller returns the controller: a broker, or the leader of the separate controllers. It waits
// until there is one.
func (c *Cluster) Controller(ctx context.Context) (*Server, error) {
	if c.release.kraft() {
		return c.quorumLeader(ctx)
	}
	var controller *Server
	err := c.waitFor(ctx, "find the controller", func() error {
		id, err := c.controllerID(ctx)
		if err != nil {
			return err
		}
		if id < 0 || id >= len(c.brokers) {
			return fmt.Errorf("the controller is an unknown broker, %d", id)
		}
		controller = c.brokers[id]
		return nil
	})
	return controller, err
}
