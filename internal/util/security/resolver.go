package security

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

const (
	// retryLookupAfter is when a second lookup starts, which gives each name server only nameServerTimeout. The
	// system waits 5 s for a dead one, and that is all the time that a poll has to reach a broker.
	retryLookupAfter  = 500 * time.Millisecond
	nameServerTimeout = 250 * time.Millisecond
	// lookupWait is how long connections wait for a lookup if they can use the last answer instead.
	lookupWait = time.Second
	// slowLookup is the duration from which a completed lookup is reported.
	slowLookup = 2 * time.Second
	// lookupTimeout leaves time to look up a name twice, which happens if it is not found.
	lookupTimeout = time.Minute
	// maxAnswerAge is how long the last answer is used while DNS fails.
	maxAnswerAge = 24 * time.Hour
)

// ErrNameGone marks the error for a name that had an address earlier. Docker and Kubernetes remove the name of a
// container that stops.
var ErrNameGone = errors.New("the name resolved earlier")

// LookupHost returns the IP addresses of a host. Only tests replace it.
var LookupHost = func(ctx context.Context, resolver *net.Resolver, host string) ([]string, error) {
	return resolver.LookupHost(ctx, host)
}

// failoverResolver moves on to the next name server after nameServerTimeout.
var failoverResolver = &net.Resolver{
	PreferGo: true,
	// A timeout must not select a host in the next search domain.
	StrictErrors: true,
	Dial: func(ctx context.Context, network, server string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, server)
		if err == nil {
			time.AfterFunc(nameServerTimeout, func() { _ = conn.SetDeadline(time.Now()) })
		}
		return conn, err
	},
}

// strictResolver stops at the first search domain that fails. The default resolver skips such a domain, and reports
// that the name does not exist if no other domain has it.
var strictResolver = &net.Resolver{StrictErrors: true}

// Resolver looks up the host of every new connection, and falls back to the last answer while DNS is slow or fails.
// The zero value is ready for concurrent use.
type Resolver struct {
	mu    sync.Mutex
	hosts map[string]*hostRecord
	// isFailing is whether the last Check returned an error.
	isFailing bool
}

// hostRecord is what is known about a host name. The mutex of the resolver guards it.
type hostRecord struct {
	name string
	// ips is the last answer. It is empty if the name does not exist, and err then says so.
	ips      []string
	err      error
	answered time.Time
	// failure is nil while DNS works for this name.
	failure error
	isSlow  bool
	running *lookup
}

func (h *hostRecord) hasAnswer() bool { return time.Since(h.answered) < maxAnswerAge }

func (h *hostRecord) setAnswer(ips []string, err error) {
	hasResolved := len(h.ips) > 0 || errors.Is(h.err, ErrNameGone)
	if err != nil && hasResolved {
		err = fmt.Errorf("%w (%w)", err, ErrNameGone)
	}
	h.ips = ips
	h.err = err
	h.answered = time.Now()
}

// lookup is shared by all connections to a host. It outlives them, so that a late answer serves the next poll.
type lookup struct {
	started time.Time
	ready   <-chan struct{}
	cancel  context.CancelFunc
}

// resolve returns the IP addresses of a host name.
func (r *Resolver) resolve(ctx context.Context, name string) ([]string, error) {
	r.mu.Lock()
	if r.hosts[name] == nil {
		r.hosts = lazymap.Put(r.hosts, name, &hostRecord{name: name})
	}
	h := r.hosts[name]
	l := r.start(h)
	var fallback <-chan time.Time
	if h.hasAnswer() {
		wait := lookupWait - time.Since(l.started)
		if deadline, ok := ctx.Deadline(); ok {
			wait = min(wait, time.Until(deadline)/2)
		}
		fallback = time.After(wait)
	}
	r.mu.Unlock()

	select {
	case <-l.ready:
	case <-fallback:
	case <-ctx.Done():
		return nil, &net.DNSError{Name: name, Err: "no answer in time", UnwrapErr: ctx.Err(), IsTimeout: true}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return h.ips, h.err
}

// start returns the running lookup of a host, or starts one. The caller must hold the mutex.
func (r *Resolver) start(h *hostRecord) *lookup {
	if h.running != nil {
		return h.running
	}
	ctx, cancel := context.WithTimeout(context.Background(), lookupTimeout)
	ready := make(chan struct{})
	setReady := sync.OnceFunc(func() { close(ready) })
	l := &lookup{started: time.Now(), ready: ready, cancel: cancel}
	h.running = l
	// update ignores what arrives after the system's own result.
	update := func(change func()) {
		r.mu.Lock()
		defer r.mu.Unlock()
		if h.running == l {
			change()
		}
	}
	retry := time.AfterFunc(retryLookupAfter, func() {
		update(func() {
			h.failure = fmt.Errorf("lookup %s: no answer within %v", h.name, retryLookupAfter)
			h.isSlow = true
		})
		// Only the system can tell that a name does not exist: the next name server may not know internal names.
		if ips, err := LookupHost(ctx, failoverResolver, h.name); err == nil {
			update(func() { h.setAnswer(ips, nil) })
			setReady()
		}
	})
	go func() {
		defer cancel()
		ips, err := systemLookup(ctx, h.name)
		retry.Stop()
		update(func() { h.finish(ips, err) })
		setReady()
	}()
	return l
}

// finish records the result of the running lookup.
func (h *hostRecord) finish(ips []string, err error) {
	h.failure = nil
	took := time.Since(h.running.started)
	h.isSlow = took >= slowLookup
	if h.isSlow {
		h.failure = fmt.Errorf("lookup %s took %v", h.name, took.Round(time.Second))
	}
	h.running = nil
	switch {
	case err == nil, isNotFound(err):
		h.setAnswer(ips, err)
	case !h.hasAnswer():
		h.ips = nil
		h.err = err
	case errors.As(err, new(*net.DNSError)):
		h.failure = err
	}
}

func isNotFound(err error) bool {
	dnsErr, isDNS := errors.AsType[*net.DNSError](err)
	return isDNS && dnsErr.IsNotFound
}

// systemLookup looks up a name as the host is configured to. Without a free file descriptor, lookups fail with "no
// such host", so it returns the actual cause.
func systemLookup(ctx context.Context, name string) ([]string, error) {
	ips, err := LookupHost(ctx, net.DefaultResolver, name)
	if isNotFound(err) {
		ips, err = LookupHost(ctx, strictResolver, name)
	}
	if err != nil {
		file, openErr := os.Open(os.DevNull)
		if IsOutOfResources(openErr) {
			return nil, openErr
		}
		_ = file.Close()
	}
	return ips, err
}

// Retain forgets all hosts except those of the given HOST:PORT addresses, and cancels their lookups.
func (r *Resolver) Retain(addresses []string) {
	keep := hostNames(addresses)
	r.mu.Lock()
	defer r.mu.Unlock()
	for name, h := range r.hosts {
		if keep[name] {
			continue
		}
		if h.running != nil {
			h.running.cancel()
		}
		delete(r.hosts, name)
	}
}

func hostNames(addresses []string) map[string]bool {
	names := map[string]bool{}
	for _, address := range addresses {
		name, _, _ := net.SplitHostPort(address)
		names[name] = true
	}
	return names
}

// Check returns an error if the last lookup of a server that answers was slow or failed. Other names prove nothing,
// because Docker can answer SERVFAIL for a stopped container. If no server with a name answers, slow lookups count, and
// so do failures that were already reported.
//
// After any failure, Check repeats the lookups in the background, because the next connection may be minutes away.
func (r *Resolver) Check(answering []string) (err error) {
	isUp := hostNames(answering)
	r.mu.Lock()
	defer r.mu.Unlock()
	names := slices.Sorted(maps.Keys(r.hosts))
	firstUp := slices.IndexFunc(names, func(name string) bool { return isUp[name] })
	for _, name := range names {
		h := r.hosts[name]
		if h.failure == nil {
			continue
		}
		r.start(h)
		switch {
		case isUp[name]:
			err = h.failure
		case firstUp >= 0:
			r.start(r.hosts[names[firstUp]])
		case h.isSlow || r.isFailing:
			err = h.failure
		}
	}
	r.isFailing = err != nil
	return err
}

// HasMoved reports whether the last answer for a HOST:PORT has only other IP addresses than the peer of a connection.
func (r *Resolver) HasMoved(address string, peer net.Addr) bool {
	name, _, _ := net.SplitHostPort(address)
	ip, _, _ := net.SplitHostPort(peer.String())
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.hosts[name]
	return h != nil && len(h.ips) > 0 && !slices.Contains(h.ips, ip)
}
