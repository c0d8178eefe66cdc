package poll

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/zookeeper"
)

// candidatePause is the time between two attempts with a server that is serving, because each session is a write. Any
// other server is tried in each poll.
const candidatePause = time.Minute

// candidate is a server in zookeeper.connect that has not shown the ID of the cluster.
type candidate struct {
	// err is the result of the last attempt, which began at tried. It is nil before the first result.
	err   error
	tried time.Time
	// pending delivers the next result. It is nil unless an attempt is running.
	pending chan attempt
}

type attempt struct {
	listener string
	err      error
}

func (c *candidate) status() cluster.ServerStatus {
	return cluster.ServerStatus(zookeeper.Reason(c.err))
}

func (c *candidate) isSlow() bool {
	return c.status() == cluster.ServerTimeout || c.status() == cluster.ServerUnresolvable
}

func (c *candidate) mayBeServing() bool {
	isDown := c.status() == cluster.ServerRefused || c.status() == cluster.ServerNotServing
	return c.err != nil && !isDown && !c.isSlow()
}

// tryCandidates asks the servers that are not confirmed for their cluster. The attempts run beside the polls, and a poll
// does not wait for a server that was silent the last time.
func (r *pollState) tryCandidates(ctx context.Context) {
	search := &r.reader.search
	for _, server := range search.unproven() {
		if c := search.candidates[server]; c != nil && len(c.pending) > 0 {
			r.recordAttempt(server, <-c.pending)
		}
	}
	candidates := map[string]*candidate{}
	for _, server := range search.unproven() {
		c := cmp.Or(search.candidates[server], &candidate{})
		candidates[server] = c
		isPausing := c.mayBeServing() && r.Started.Sub(c.tried) < candidatePause
		if c.pending == nil && !isPausing {
			c.tried = r.Started
			c.pending = r.startAttempt(server)
		}
	}
	search.candidates = candidates
	for _, server := range search.unproven() {
		if c := candidates[server]; c.pending != nil && !c.isSlow() {
			if result, ok := receive(ctx, c.pending); ok {
				r.recordAttempt(server, result)
			}
		}
	}
}

// recordAttempt moves a server to the list that its answer calls for. Silence leaves it where it is.
func (r *pollState) recordAttempt(server string, result attempt) {
	search := &r.reader.search
	c := search.candidates[server]
	c.pending = nil
	c.err = result.err
	isServer := func(other string) bool { return other == server }
	switch {
	case result.err == nil:
		if !r.reader.isCommand {
			r.Log.Info("Found a ZooKeeper server in zookeeper.connect", "server", server)
		}
		search.Servers = sortedUnion(search.Servers, []string{server})
		search.Foreign = slices.DeleteFunc(slices.Clone(search.Foreign), isServer)
		search.Listener = result.listener
	case errors.Is(result.err, cluster.ErrForeignServer) && !slices.Contains(search.Foreign, server):
		r.Log.Warn("Ignoring a ZooKeeper server in zookeeper.connect", "server", server, "err", result.err)
		search.Foreign = sortedUnion(search.Foreign, []string{server})
	default:
		return
	}
	search.Unconfirmed = slices.DeleteFunc(slices.Clone(search.Unconfirmed), isServer)
}

func (r *pollState) startAttempt(server string) chan attempt {
	p := r.reader
	clients := p.search.open(config.ZooKeeper{Servers: []string{server}, Chroot: p.search.Chroot}, []string{server}, cluster.KnownServers{})
	clusterID := p.clusterID
	brokers := round.Answering(r.Snapshot)
	done := make(chan attempt, 1)
	p.background.Go(func() {
		ctx, cancel := context.WithTimeout(p.lifetime, p.cfg.Poll.Timeout)
		defer cancel()
		defer clients.Close()
		var result attempt
		defer func() { done <- result }()
		defer panics.Recover(&result.err)
		result.listener, result.err = p.confirm(ctx, clients.Session, clusterID, brokers)
	})
	return done
}

// confirm returns the listener of the brokers' addresses if a server holds the cluster. Polls will take the addresses
// from there, so they must be the ones that work now, and not those behind a proxy.
func (p *Reader) confirm(ctx context.Context, s session, clusterID string, brokers []kafka.Node) (listener string, err error) {
	id, err := s.ClusterID(ctx)
	if err != nil {
		return "", err
	}
	if id != clusterID {
		return "", cluster.ErrForeignServer
	}
	registry, err := s.Brokers(ctx)
	if err != nil {
		return "", err
	}
	if i := slices.IndexFunc(registry.Faults, round.IsDenial); i >= 0 {
		return "", registry.Faults[i].Err
	}
	for _, n := range brokers {
		registration := registry.Registrations[n.ID]
		if registration == nil {
			continue
		}
		for _, e := range registration.Endpoints {
			if hostPort(e) == n.Addr && p.matches(e) {
				return e.Listener, nil
			}
		}
	}
	return "", cluster.ErrOtherAddresses
}
