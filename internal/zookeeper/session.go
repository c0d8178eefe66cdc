package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/retry"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

const (
	defaultSessionTimeout = 10 * time.Second
	// maxTries is the number of attempts for a call if the connection is lost or no server serves.
	maxTries = 3
	// electionTime is longer than a leader election usually takes.
	electionTime = time.Second
	// closeTimeout is the time for running calls when a session is closed.
	closeTimeout = time.Second
)

var (
	errClosed         = errors.New("session is closed")
	errConnectionLost = errors.New("connection lost")
)

// SessionOptions are the options of a Session. Servers is required.
type SessionOptions struct {
	Servers []string      // host:port
	Chroot  string        // path of Kafka's znodes; "" for the root
	Timeout time.Duration // session timeout; 0 for ten seconds
	Dial    DialFunc      // nil for plain TCP
	Auth    AuthFunc      // nil for no authentication
	// Discovery has further servers to connect to. It may be nil.
	Discovery *Discovery
	// LoginNetworks are the IP prefixes of the discovered servers that may receive credentials; none: all.
	LoginNetworks []string
	Log           *slog.Logger // debug messages of the client library; may be nil
	// Changed is called when brokers, controller, topics, partition states, deletions, elections or reassignments
	// have changed since they were last read, and when the connection is lost. The argument is for logging: the
	// path without the chroot, or "session". It is called sequentially, and not after Close has returned. It must
	// not block or call the session. It is not called for states that only FollowStates has read. May be nil.
	Changed func(what string)

	// exclusive closes the session if a call exceeds its deadline, so that it acquires no lock afterwards.
	exclusive bool
}

// Session is a long-lived client session. It connects when a call needs it. It is safe for concurrent use. Calls
// return by their context's deadline.
type Session struct {
	opts SessionOptions

	connecting chan struct{} // has room for one call, which may use the fields below
	auth       authenticator
	backoff    retry.Backoff

	mu     sync.Mutex // held while Changed is called
	server string     // that was tried last
	client *client    // nil if not connected
	last   []byte     // session to continue after its connection was lost
	closed bool
	ending sync.WaitGroup // clients being closed, and background reads
	// triedAt is when server was tried, and awaited is what awaitedServer returned before that.
	triedAt time.Time
	awaited string
	// connections counts the clients so far.
	connections int
	states      map[string]map[int32]*stateWatch
	following   following

	oldGroups map[string]*oldGroup // without members, by name; only OldGroups uses it
	// epochs is replaced as a whole, so concurrent reads at worst repeat a pass.
	epochs atomic.Pointer[epochScan]
}

// client is a session on one connection. The library never gets a second one, because it would send waiting requests
// in a new session.
type client struct {
	*zk.Conn
	connection *connection
	calls      sync.WaitGroup
	watches    map[string]<-chan zk.Event // by path; guarded by the session's mu
	hasSynced  atomic.Bool
}

// NewSession returns a session. It does not connect.
func NewSession(opts SessionOptions) *Session {
	opts.Chroot = strings.TrimRight(opts.Chroot, "/")
	opts.Timeout = cmp.Or(opts.Timeout, defaultSessionTimeout)
	if opts.Dial == nil {
		opts.Dial = defaultDial
	}
	if opts.Changed == nil {
		opts.Changed = func(string) {}
	}
	opts.Log = cmp.Or(opts.Log, slog.New(slog.DiscardHandler))
	return &Session{
		opts:       opts,
		auth:       authenticator{prepare: opts.Auth},
		connecting: make(chan struct{}, 1),
		states:     map[string]map[int32]*stateWatch{},
	}
}

// Close closes the session and fails running calls. It takes up to three seconds.
func (s *Session) Close() {
	s.mu.Lock()
	c := s.client
	s.client = nil
	s.closed = true
	if s.following.cancel != nil {
		s.following.cancel()
	}
	s.mu.Unlock()
	if c != nil {
		hanging := time.AfterFunc(closeTimeout, func() { _ = c.connection.Close() })
		defer hanging.Stop()
		c.close()
	}
	s.ending.Wait()
}

// close ends the session if it still has a connection. It waits for all calls, because the library may block for ever
// if it is closed during one.
func (c *client) close() {
	c.calls.Wait()
	c.Close()
	_ = c.connection.Close()
}

// drop closes a client. The next call connects again, and continues the session unless last is nil.
func (s *Session) drop(c *client, last []byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.client != c {
		return
	}
	s.client = nil
	s.last = last
	_ = c.connection.Close()
	s.ending.Go(c.close)
	s.opts.Changed(sessionChange)
}

// connected returns the client for a call, or nil if there is none. The caller must end the call.
func (s *Session) connected() (*client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		return nil, errClosed
	}
	if s.client != nil {
		s.client.calls.Add(1)
	}
	return s.client, nil
}

// connect returns the client for a call. If there is none, it opens one. The caller must end the call.
func (s *Session) connect(ctx context.Context) (*client, error) {
	c, err := s.connected()
	if c != nil || err != nil {
		return c, err
	}
	select {
	case s.connecting <- struct{}{}:
		defer func() { <-s.connecting }()
	case <-ctx.Done():
		return nil, fmt.Errorf("no session with ZooKeeper server %s yet: %w", s.awaitedServer(), ctx.Err())
	}
	c, err = s.connected() // another call may have connected
	if c != nil || err != nil {
		return c, err
	}
	if err := s.backoff.Check(time.Now()); err != nil {
		return nil, err
	}
	opened, err := s.openAny(ctx)
	if err == nil {
		return s.start(opened)
	}
	// A timeout is not remembered, because the next call may have more time.
	if !isTimeout(err) {
		s.backoff.Record(time.Now(), err, retry.Fixed(electionTime))
	}
	return nil, err
}

// start returns a client for its first call.
func (s *Session) start(opened *connection) (*client, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed {
		_ = opened.Close()
		return nil, errClosed
	}
	c := &client{connection: opened, watches: map[string]<-chan zk.Event{}}
	var err error
	c.Conn, _, err = zk.Connect([]string{opened.RemoteAddr().String()}, s.opts.Timeout,
		zk.WithDialer(func(string, string, time.Duration) (net.Conn, error) { return opened, nil }),
		zk.WithEventCallback(func(event zk.Event) { s.handleEvent(c, event) }),
		zk.WithLogger(slog.NewLogLogger(s.opts.Log.Handler(), slog.LevelDebug)), zk.WithLogInfo(false))
	if err != nil {
		_ = opened.Close()
		return nil, fmt.Errorf("open a session with ZooKeeper: %w", err)
	}
	c.calls.Add(1)
	s.client = c
	s.connections++
	return c, nil
}

// call makes a call and returns by the end of the context. It tries again if the connection is lost, and while
// servers run but do not serve: they may be electing a leader.
func call[T any](ctx context.Context, s *Session, f func(*client) (T, error)) (value T, err error) {
	for try := 1; ; try++ {
		value, err = callOnce(ctx, s, s.opts.exclusive, f)
		electing := errors.Is(err, ErrNotServing)
		if try == maxTries || !electing && !errors.Is(err, errConnectionLost) {
			return value, err
		}
		if electing && !timeouts.Sleep(ctx, electionTime) {
			return value, err
		}
	}
}

// callOnce makes a call without retries. The library cannot cancel calls. After the deadline they stay pending, because
// a new connection would lose the watches, unless final is set. Then the connection is closed, so that nothing is
// written later.
func callOnce[T any](ctx context.Context, s *Session, final bool, f func(*client) (T, error)) (value T, err error) {
	c, err := s.connect(ctx)
	if err != nil {
		return value, err
	}
	type result struct {
		value T
		err   error
	}
	done := make(chan result, 1)
	go func() {
		defer c.calls.Done()
		var r result
		defer func() { done <- r }()
		defer panics.Recover(&r.err)
		r.value, r.err = f(c)
	}()
	select {
	case r := <-done:
		if !isConnectionLost(r.err) {
			return r.value, r.err
		}
		err = c.connection.lossError(r.err)
		s.auth.remember(c.connection.login, err)
		s.drop(c, c.connection.session)
		return r.value, err
	case <-ctx.Done():
		if final {
			s.drop(c, nil)
		}
		return value, fmt.Errorf("ZooKeeper server %s did not answer in time: %w", c.connection.server, ctx.Err())
	}
}
