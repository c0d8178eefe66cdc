package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
)

// searchPause is the time between two searches while nothing changes. Each creates a session on every server, which is a write.
const searchPause = time.Minute

// Discovery finds the members of an ensemble that are not configured. It is safe for concurrent use. A nil Discovery
// finds none.
type Discovery struct {
	configured []string
	log        *slog.Logger
	// These only open connections. The anonymous one is for addresses that may belong to anybody.
	anonymous, trusted *Session

	// ctx ends a running search when the discovery is closed.
	ctx      context.Context
	stop     context.CancelFunc
	searches sync.WaitGroup

	mu          sync.Mutex
	known       cluster.KnownServers
	isSearching bool
	nextSearch  time.Time
	// searched describes the ensemble at the start of the last search.
	searched string
}

// NewDiscovery returns a discovery for the servers of the options, with what an earlier one found for the same servers.
// It does not connect. The caller must close it.
func NewDiscovery(opts SessionOptions, saved cluster.KnownServers) *Discovery {
	d := &Discovery{configured: opts.Servers, anonymous: NewSession(SessionOptions{Dial: opts.Dial}), trusted: NewSession(opts)}
	d.log = d.trusted.opts.Log
	d.ctx, d.stop = context.WithCancel(context.Background())
	d.known = cluster.KnownServers{Configured: slices.Sorted(slices.Values(opts.Servers)), Members: map[string]string{}}
	if slices.Equal(saved.Configured, d.known.Configured) {
		maps.Copy(d.known.Members, saved.Members)
	}
	return d
}

// Close ends a running search.
func (d *Discovery) Close() {
	if d == nil {
		return
	}
	d.stop()
	d.searches.Wait()
}

// Known returns what has been found. The caller owns the result.
func (d *Discovery) Known() cluster.KnownServers {
	if d == nil {
		return cluster.KnownServers{}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if len(d.known.Members) == 0 {
		return cluster.KnownServers{}
	}
	return cluster.KnownServers{Configured: d.known.Configured, Members: maps.Clone(d.known.Members)}
}

// Update takes the result of a poll. It removes the discovered servers that are no members any more, from the
// ensemble too, and searches for missing members in the background.
func (d *Discovery) Update(e *cluster.Ensemble) {
	if d == nil || !e.Served {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	// A shared address may lead to any member, so that a discovered one would count twice.
	isShared := slices.ContainsFunc(e.Servers, func(s cluster.Server) bool { return s.Shared && !s.Discovered })
	for name, id := range d.known.Members {
		isMember := slices.ContainsFunc(e.Members, func(m cluster.Member) bool { return m.ID == id })
		if isShared || !isMember && (len(e.Members) == 0 || !d.isConfigured(name)) {
			d.forget(name)
		}
	}
	e.Servers = slices.DeleteFunc(e.Servers, func(s cluster.Server) bool { return s.Discovered && d.known.Members[s.Name] == "" })
	isComplete := len(d.known.Members) == 0 && len(e.Unconfigured()) == 0
	isDue := describe(e) != d.searched || !time.Now().Before(d.nextSearch)
	if isShared || isComplete || !isDue || d.isSearching {
		return
	}
	d.isSearching = true
	d.searched = describe(e)
	d.nextSearch = time.Now().Add(searchPause)
	seen := &cluster.Ensemble{Servers: slices.Clone(e.Servers), Members: e.Members}
	d.searches.Go(func() {
		if err := d.search(seen); err != nil && d.ctx.Err() == nil {
			d.log.Debug("Not all members of the ZooKeeper ensemble were discovered", "err", err)
		}
		d.mu.Lock()
		defer d.mu.Unlock()
		d.isSearching = false
	})
}

// describe returns what is likely to change if an address leads to another member.
func describe(e *cluster.Ensemble) string {
	text := fmt.Sprint(e.Members)
	for i := range e.Servers {
		text += fmt.Sprintln(e.Servers[i].Address, e.Servers[i].Mode)
	}
	return text
}

func (d *Discovery) isConfigured(name string) bool { return slices.Contains(d.configured, name) }

// forget removes a server. The caller holds the lock.
func (d *Discovery) forget(name string) {
	delete(d.known.Members, name)
	if !d.isConfigured(name) {
		d.log.Info("No longer monitoring a discovered ZooKeeper server", "server", name)
	}
}

// remember records which member answers at an address, or with "" that none does. It replaces the address at which the
// member was discovered before.
func (d *Discovery) remember(name, id string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if id == "" {
		d.forget(name)
		return
	}
	for other, otherID := range d.known.Members {
		if otherID == id && other != name && !d.isConfigured(other) {
			d.forget(other)
		}
	}
	if !d.isConfigured(name) && d.known.Members[name] == "" {
		d.log.Info("Discovered a ZooKeeper server", "server", name)
	}
	d.known.Members[name] = id
}

// search finds out which members the known servers are now, and then looks for the others.
func (d *Discovery) search(e *cluster.Ensemble) (err error) {
	defer panics.Recover(&err)
	ctx, cancel := context.WithTimeout(d.ctx, searchPause)
	defer cancel()
	first := slices.IndexFunc(e.Servers, func(s cluster.Server) bool { return s.Mode.Serving() })
	if first < 0 {
		return nil
	}
	witness := e.Servers[first]
	for i := range e.Servers {
		if s := &e.Servers[i]; s.Mode.Serving() {
			err = errors.Join(err, d.verify(ctx, s, witness.Name, e.Members))
		}
	}
	known := d.Known()
	e.Servers = slices.DeleteFunc(e.Servers, func(s cluster.Server) bool { return s.Discovered && known.Members[s.Name] == "" })
	missing := e.Undiscovered()
	errs := make([]error, len(missing))
	var wg sync.WaitGroup
	for i, m := range missing {
		wg.Go(func() { errs[i] = d.find(ctx, m, &witness, e.Members) })
	}
	wg.Wait()
	return errors.Join(err, errors.Join(errs...))
}

// verify updates which member a server is. A discovered one that has become another member must be discovered again.
func (d *Discovery) verify(ctx context.Context, s *cluster.Server, witness string, members []cluster.Member) error {
	id, err := d.identify(ctx, s.Name, witness, members)
	switch {
	case err != nil && !errors.Is(err, errExpired):
		return err
	case id == s.Member:
		return err
	case s.Discovered:
		id = ""
	}
	// A configured address may lead to several servers.
	for try := 1; try < sharedTries && id != ""; try++ {
		if again, _ := d.identify(ctx, s.Name, witness, members); again != id {
			id = ""
			err = fmt.Errorf("%s does not always lead to the same ZooKeeper server", s.Name)
		}
	}
	s.Member = id
	d.remember(s.Name, id)
	return err
}

// find tries the addresses that a member may have.
func (d *Discovery) find(ctx context.Context, m cluster.Member, witness *cluster.Server, members []cluster.Member) (err error) {
	defer panics.Recover(&err)
	for _, address := range m.PossibleAddresses(witness) {
		id, failure := d.identify(ctx, address, witness.Name, members)
		if id == m.ID {
			d.remember(address, id)
			return nil
		}
		err = errors.Join(err, failure)
	}
	return err
}

// identify returns the ID of the member at an address, without sending credentials there. It requests a session, whose
// ID begins with that of the server. The witness can only continue the session if both belong to the same ensemble.
// Otherwise the error is errExpired.
func (d *Discovery) identify(ctx context.Context, address, witness string, members []cluster.Member) (string, error) {
	opened, err := d.anonymous.open(ctx, address, nil)
	if err != nil {
		return "", fmt.Errorf("ZooKeeper server %s: %w", address, err)
	}
	defer opened.Close()
	continued, err := d.trusted.open(ctx, witness, opened.session)
	if err != nil {
		return "", fmt.Errorf("%s does not confirm that %s belongs to its ensemble: %w", witness, address, err)
	}
	continued.end()
	matching := slices.DeleteFunc(slices.Clone(members), func(m cluster.Member) bool { return !m.HasCreated(opened.session[0]) })
	if len(matching) != 1 {
		return "", fmt.Errorf("ZooKeeper server %s: %d members have its ID", address, len(matching))
	}
	return matching[0].ID, nil
}

// closeOp ends a session.
const closeOp = 1<<32 - 11

// end ends a session that the library has not taken over. If that fails, the session expires.
func (c *connection) end() {
	_ = c.SetDeadline(time.Now().Add(closeTimeout))
	_, _ = c.exchange(closeOp, nil)
	_ = c.Close()
}
