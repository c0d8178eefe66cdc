package kafka

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

// abandonAfter is how long a call may take to return after its socket was closed. That
// usually takes microseconds, but a login may wait for DNS or a KDC.
const abandonAfter = 200 * time.Millisecond

// persistentConn keeps a connection to a broker open between calls, and reopens it if
// necessary. It runs one call at a time.
type persistentConn struct {
	cfg        *dialConfig
	backoff    *retry.Backoff
	onIdentity func(Identity) // called with the broker's identity after each connect
	onClosed   func()         // called when the idle connection was closed; nil disables monitoring
	// setupTimeout, if set, limits the time before a request is sent.
	setupTimeout time.Duration

	sem       chan struct{} // held by the running call, which owns conn and idleWatch
	conn      *brokerConn   // nil if not connected
	idleWatch chan bool     // returns whether the idle conn was closed; nil if it is not monitored
	closed    atomic.Bool   // close conn after the running call

	// abandoned is nil unless a call is running, and true once its caller has given up.
	abandoned     atomic.Pointer[atomic.Bool]
	opened        atomic.Pointer[time.Time]
	mustReconnect atomic.Bool
}

// callWithDeadline calls do with the connection and returns by the deadline of ctx.
func callWithDeadline[T any](ctx context.Context, p *persistentConn, api string, do func(*brokerConn) (T, error)) (T, error) {
	type result struct {
		value T
		err   error
	}
	var zero T
	started := time.Now()
	if abandoned := p.abandoned.Load(); abandoned != nil && abandoned.Load() {
		return zero, fmt.Errorf("%s not sent: %w", api, ErrAbandoned)
	}
	select {
	case p.sem <- struct{}{}:
	case <-ctx.Done():
		return zero, describeError(ctx, api+": waiting for an earlier request", started, ctx.Err())
	}

	abandoned := new(atomic.Bool)
	p.abandoned.Store(abandoned)
	done := make(chan result, 1)
	go func() {
		value, err := callWithRetry(ctx, p, api, do)
		p.abandoned.Store(nil)
		p.release()
		done <- result{value, err}
	}()

	select {
	case r := <-done:
		return r.value, r.err
	case <-ctx.Done():
	}
	// The socket was closed when ctx ended, so do should return soon.
	select {
	case r := <-done:
		return r.value, r.err
	case <-time.After(abandonAfter):
		abandoned.Store(true)
		return zero, fmt.Errorf("%w, and %w", describeError(ctx, api, started, ctx.Err()), ErrAbandoned)
	}
}

// maxRetryDelay is how soon a call fails if its connection was closed before the request arrived. A request that fails
// later may still be blocking one of the broker's threads.
const maxRetryDelay = 10 * time.Second

// callWithRetry calls do, and repeats it if an existing connection was closed. Brokers
// close idle connections, so this is not an error.
func callWithRetry[T any](ctx context.Context, p *persistentConn, api string, do func(*brokerConn) (T, error)) (T, error) {
	p.stopIdleWatch()
	p.dropWrongConn()
	kept := p.conn != nil
	started := time.Now()
	value, err := callOnce(ctx, p, api, do)
	if kept && closedByPeer(err) && ctx.Err() == nil && time.Since(started) < maxRetryDelay {
		value, err = callOnce(ctx, p, api, do)
	}
	return value, err
}

// callOnce calls do and connects first if necessary. It closes the connection if it is no
// longer usable.
func callOnce[T any](ctx context.Context, p *persistentConn, api string, do func(*brokerConn) (T, error)) (value T, err error) {
	started := time.Now()
	if err := ctx.Err(); err != nil {
		return value, describeError(ctx, api, started, err)
	}
	if err := p.setUp(ctx); err != nil {
		return value, err
	}
	started = time.Now()
	stop := context.AfterFunc(ctx, p.conn.closeSocket)
	value, err = recoverPanic(do, p.conn)
	cut := !stop()
	err = describeError(ctx, api, started, err)
	if !errors.Is(err, ErrUnsupported) { // then nothing was sent
		p.cfg.Observe(api, err)
	}
	if cut || !GotResponse(err) || isLoginError(err) {
		p.dropConn()
	}
	return value, err
}

// setUp connects if necessary, and waits until the broker accepts requests.
func (p *persistentConn) setUp(ctx context.Context) error {
	if p.setupTimeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.setupTimeout)
		defer cancel()
	}
	if err := p.cfg.throttle.wait(ctx); err != nil {
		return err
	}
	if err := p.open(ctx); err != nil {
		return err
	}
	// The responses while connecting may have asked for another wait.
	return p.cfg.throttle.wait(ctx)
}

// recoverPanic returns a panic in do as an error.
func recoverPanic[T any](do func(*brokerConn) (T, error), conn *brokerConn) (value T, err error) {
	defer panics.Recover(&err)
	return do(conn)
}

// open connects unless there is a connection.
func (p *persistentConn) open(ctx context.Context) error {
	if p.conn != nil {
		return nil
	}
	started := time.Now()
	conn, err := openConn(ctx, p.cfg)
	if err != nil {
		return describeError(ctx, "connect", started, err)
	}
	p.conn = conn
	p.opened.Store(new(time.Now()))
	p.cfg.is09 = !conn.identity.SupportsAPIVersions
	p.cfg.supportsAPIVersions = p.cfg.supportsAPIVersions || conn.cfg.supportsAPIVersions
	p.onIdentity(conn.identity)
	return nil
}

// dropConn closes the connection.
func (p *persistentConn) dropConn() {
	if p.conn != nil {
		p.conn.close()
		p.conn = nil
	}
}

// release ends a call and lets the next one start.
func (p *persistentConn) release() {
	p.startIdleWatch()
	<-p.sem
	if p.closed.Load() {
		p.close()
	}
}

// close closes the connection now, or after the running call.
func (p *persistentConn) close() {
	p.closed.Store(true)
	select {
	case p.sem <- struct{}{}:
		p.stopIdleWatch()
		p.dropConn()
		<-p.sem
	default:
	}
}
