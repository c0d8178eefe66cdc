package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	idsPath        = "/brokers/ids"
	controllerPath = "/controller"
	clusterIDPath  = "/cluster/id"
	migrationPath  = "/migration"
)

// Brokers is what ZooKeeper stores about the brokers of a Kafka cluster.
type Brokers struct {
	Registrations map[int32]*cluster.Registration // by broker id
	Controller    cluster.Result[cluster.Controller]
	ClusterID     string // empty before Kafka 0.10.1, and if it could not be read
	// KRaft is set during and after a migration to KRaft, from when the KRaft controller took
	// over. Brokers that have migrated are not registered in ZooKeeper.
	KRaft  bool
	Faults []cluster.Fault // znodes that could not be read or parsed

	pzxid     int64    // of /brokers/ids: changes whenever a broker registers or leaves
	topics    []string // names; Topics reads the rest
	topicsErr error
}

// Brokers reads the registered brokers, the controller and the cluster id. It returns by
// the context's deadline.
func (s *Session) Brokers(ctx context.Context) (*Brokers, error) {
	err := together(
		func() error { return s.sync(ctx, idsPath) },
		func() error {
			return each(len(watchedPaths), func(i int) error { return s.watch(ctx, watchedPaths[i]) })
		},
	)
	if err != nil {
		return nil, err
	}
	b := &Brokers{}
	f := &faults{}
	err = together(
		func() error { return s.readRegistrations(ctx, b, f) },
		func() error { return s.readControllerAndMode(ctx, b, f) },
		func() (err error) {
			b.ClusterID, err = readParsed(ctx, s, clusterIDPath, f, parseClusterID)
			return err
		},
		func() error {
			topics, err := s.list(ctx, topicsPath)
			if !errors.Is(err, zk.ErrNoNode) { // Kafka creates the znode with the first topic
				b.topicsErr = err
			}
			b.topics = topics.children
			return nil
		},
	)
	if err != nil {
		return nil, err
	}
	b.Faults = f.all()
	return b, nil
}

// ClusterID returns the ID of the Kafka cluster, or "" if there is none. It sets no watch, and does not wait for the end
// of a leader election. The error is [ErrNotServing] only if the server has said so.
func (s *Session) ClusterID(ctx context.Context) (string, error) {
	path := s.opts.Chroot + clusterIDPath
	data, err := callOnce(ctx, s, false, func(conn *client) ([]byte, error) {
		data, _, err := conn.Get(path)
		return data, err
	})
	if errors.Is(err, zk.ErrNoNode) {
		return "", nil
	}
	// A proxy without a backend closes the connection just like a server without a quorum. Only srvr distinguishes them.
	if errors.Is(err, ErrNotServing) {
		target := server{name: s.awaitedServer()}
		return "", cmp.Or(target.send(ctx, s.opts.Dial, "srvr").Err, io.EOF)
	}
	if err != nil {
		return "", wrapPath("read", path, err)
	}
	return parseClusterID(data)
}

func (s *Session) readControllerAndMode(ctx context.Context, b *Brokers, f *faults) (err error) {
	b.Controller, b.KRaft, err = s.readController(ctx)
	if err != nil {
		return err
	}
	if err := b.Controller.Err(); err != nil {
		f.add(s.target(controllerPath), err)
	}
	if c, ok := b.Controller.Get(); ok && !c.Exists {
		// The znode remains after the migration, and if that was reverted.
		b.KRaft, err = readParsed(ctx, s, migrationPath, f, parseMigration)
	}
	return err
}

func (s *Session) readRegistrations(ctx context.Context, b *Brokers, f *faults) error {
	ids, err := s.list(ctx, idsPath)
	if errors.Is(err, zk.ErrNoNode) {
		return s.noClusterError(ctx, err)
	}
	if err != nil {
		return err
	}
	b.pzxid = ids.stat.Pzxid
	registrations := make([]*cluster.Registration, len(ids.children))
	err = each(len(registrations), func(i int) (err error) {
		registrations[i], err = s.readRegistration(ctx, ids.children[i], f)
		return err
	})
	if err != nil {
		return err
	}
	b.Registrations = make(map[int32]*cluster.Registration, len(registrations))
	for _, r := range registrations {
		if r != nil {
			b.Registrations[r.ID] = r
		}
	}
	return nil
}

// noClusterError returns the error if no Kafka cluster uses the configured chroot.
func (s *Session) noClusterError(ctx context.Context, err error) error {
	advice := "check zookeeper.chroot"
	if found := s.findChroots(ctx); len(found) > 0 {
		advice = "set zookeeper.chroot to " + strings.Join(found, " or ")
	}
	return fmt.Errorf("%w under %s%s, %s: %w", cluster.ErrNoCluster, s.opts.Chroot, idsPath, advice, err)
}

// maxChroots limits the search for other chroots.
const maxChroots = 100

// findChroots returns where Kafka clusters are registered: in the root, or one level below.
func (s *Session) findChroots(ctx context.Context) []string {
	top, err := call(ctx, s, func(conn *client) ([]string, error) {
		children, _, err := conn.Children("/")
		return children, err
	})
	if err != nil {
		return nil
	}
	slices.Sort(top)
	var found []string
	for _, name := range append([]string{""}, top[:min(len(top), maxChroots)]...) {
		chroot := "/" + name
		exists, err := call(ctx, s, func(conn *client) (bool, error) {
			exists, _, err := conn.Exists(strings.TrimSuffix(chroot, "/") + idsPath)
			return exists, err
		})
		if err == nil && exists {
			found = append(found, chroot)
		}
	}
	return found
}

// readRegistration returns nil if the broker left meanwhile. A broker whose znode cannot be
// parsed is still registered.
func (s *Session) readRegistration(ctx context.Context, name string, f *faults) (*cluster.Registration, error) {
	path := idsPath + "/" + name
	id, err := parseID(name)
	if err != nil {
		f.add(s.target(path), s.damaged(path, err))
		return nil, nil
	}
	node, err := s.get(ctx, path)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return nil, nil
	case err != nil:
		return &cluster.Registration{ID: id}, s.ignoreZnodeError(path, err, f)
	}
	r, err := parseRegistration(id, node.data)
	if err != nil {
		f.add(s.target(path), s.damaged(path, err))
	}
	r.Registered = time.UnixMilli(node.stat.Ctime)
	r.Session = node.stat.Czxid
	return r, nil
}

// readController returns a failed result if the znode cannot be parsed, and an error if it
// cannot be read. kraft is set if it is a KRaft controller.
func (s *Session) readController(ctx context.Context) (c cluster.Result[cluster.Controller], kraft bool, err error) {
	node, err := s.get(ctx, controllerPath)
	switch {
	case errors.Is(err, zk.ErrNoNode):
		return cluster.NewResult(cluster.Controller{}), false, nil
	case err != nil && isZnodeError(err):
		return cluster.FailedResult[cluster.Controller](err), false, nil
	case err != nil:
		return c, false, err
	}
	controller, kraft, err := parseController(node.data)
	if err != nil {
		return cluster.FailedResult[cluster.Controller](s.damaged(controllerPath, err)), false, nil
	}
	controller.Election = node.stat.Czxid
	return cluster.NewResult(controller), kraft, nil
}

// target returns the name of a znode for faults.
func (s *Session) target(path string) string { return "znode " + s.opts.Chroot + path }
