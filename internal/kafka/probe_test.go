package kafka

import (
	"context"
	"crypto/tls"
	"net"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/util/fakeserver"
)

// newClientWithLost returns a client and the channel that receives its losses.
func newClientWithLost(t *testing.T, opts Options) (*Client, chan Node) {
	t.Helper()
	losses := make(chan Node, 100)
	opts.Lost = func(n Node) { losses <- n }
	c := NewClient(opts)
	t.Cleanup(c.Close)
	return c, losses
}

func mustProbe(t *testing.T, c *Client, n Node) {
	t.Helper()
	if _, err := c.Probe(testContext(t), n); err != nil {
		t.Fatal(err)
	}
}

// wantLoss waits for a loss.
func wantLoss(t *testing.T, losses <-chan Node, n Node) {
	t.Helper()
	select {
	case lost := <-losses:
		if lost != n {
			t.Errorf("unexpected loss of %s, want %s", lost, n)
		}
	case <-testContext(t).Done():
		t.Fatal("no loss was reported")
	}
}

func wantNoLoss(t *testing.T, losses <-chan Node) {
	t.Helper()
	if len(losses) > 0 {
		t.Errorf("unexpected loss of %s", <-losses)
	}
}

func TestLost(t *testing.T) {
	own := certificate(t, "k1")
	inTLS := &tls.Config{Certificates: []tls.Certificate{own}, MinVersion: tls.VersionTLS12}
	for name, c := range map[string]struct {
		listener net.Listener
		opts     Options
		end      func(*fakeBroker)
	}{
		"closed":          {fakeserver.Listen(t), Options{}, (*fakeBroker).CloseConns},
		"reset":           {fakeserver.Listen(t), Options{}, (*fakeBroker).ResetConns},
		"closed with TLS": {tls.NewListener(fakeserver.Listen(t), inTLS), Options{Dial: tlsDialer(t, new(net.Dialer).DialContext, own, "k1")}, (*fakeBroker).CloseConns},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeBrokerOn(t, c.listener, emptyResponse)
			client, losses := newClientWithLost(t, c.opts)
			for range 2 {
				before := time.Now()
				mustProbe(t, client, f.node(2))
				after := time.Now()
				for range 20 { // interrupts the monitoring
					mustProbe(t, client, f.node(2))
				}
				if since := client.ConnectedSince(f.node(2)); since.Before(before) || since.After(after) {
					t.Errorf("connected since %s, want between %s and %s", since, before, after)
				}
				wantNoLoss(t, losses)
				c.end(f)
				wantLoss(t, losses, f.node(2))
			}
			if n := f.Accepted(); n != 2 {
				t.Errorf("%d connections, want 2", n)
			}
		})
	}
}

// A bootstrap address and the broker that advertises it share their connections.
func TestLostBootstrapAddressNamesItsBroker(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	client, losses := newClientWithLost(t, Options{})
	broker := f.node(2)
	bootstrap := broker
	bootstrap.ID = -1
	for _, n := range []Node{bootstrap, broker, bootstrap} {
		mustProbe(t, client, n)
	}
	f.CloseConns()
	wantLoss(t, losses, broker)
}

func TestCallsInterruptIdleWatch(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	c, losses := newClientWithLost(t, Options{})
	mustProbe(t, c, f.node(2))
	before := runtime.NumGoroutine()
	for range 1000 {
		mustProbe(t, c, f.node(2))
	}
	if n := f.Accepted(); n != 1 {
		t.Errorf("%d connections, want 1", n)
	}
	eventually(t, "the number of goroutines is as before", func() bool { return runtime.NumGoroutine() <= before })
	wantNoLoss(t, losses)
}

// Connections closed by the client are not losses, even if the broker goes down at the same
// time.
func TestRetainedBrokersAreNotLost(t *testing.T) {
	for name, let := range map[string]func(*Client){
		"closed": (*Client).Close, "not retained": func(c *Client) { c.Retain(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			f := newFakeBroker(t, emptyResponse)
			c, losses := newClientWithLost(t, Options{})
			mustProbe(t, c, f.node(2))
			let(c)
			f.Stop()
			wantNoLoss(t, losses)
		})
	}
}

// A call that starts while the connection is being closed succeeds.
func TestCallDuringIdleClose(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	c, _ := newClientWithLost(t, Options{})
	for range 50 {
		mustProbe(t, c, f.node(2))
		var ending sync.WaitGroup
		ending.Go(f.CloseConns)
		mustProbe(t, c, f.node(2))
		ending.Wait()
	}
}

// Without Options.Lost, idle connections are not monitored.
func TestIdleWatchDisabled(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	c := newTestClient(t)
	mustProbe(t, c, f.node(2))
	if w := c.brokers[f.node(2).key()].probeConn.idleWatch; w != nil {
		t.Error("the idle connection is being read")
	}
}

// deadlineConn records the read deadline and reports reads of a single byte, which only
// idleWatch does.
type deadlineConn struct {
	net.Conn
	mu      sync.Mutex
	until   time.Time
	watched chan time.Time
}

func (d *deadlineConn) SetReadDeadline(t time.Time) error {
	d.mu.Lock()
	d.until = t
	d.mu.Unlock()
	return d.Conn.SetReadDeadline(t)
}

func (d *deadlineConn) SetDeadline(t time.Time) error {
	d.mu.Lock()
	d.until = t
	d.mu.Unlock()
	return d.Conn.SetDeadline(t)
}

func (d *deadlineConn) Read(p []byte) (int, error) {
	if len(p) == 1 {
		d.mu.Lock()
		d.watched <- d.until
		d.mu.Unlock()
	}
	return d.Conn.Read(p)
}

// The deadline of the last call must not end the monitoring.
func TestIdleWatchHasNoDeadline(t *testing.T) {
	f := newFakeBroker(t, emptyResponse)
	watched := make(chan time.Time, 10)
	c, _ := newClientWithLost(t, Options{Dial: func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := new(net.Dialer).DialContext(ctx, network, addr)
		return &deadlineConn{Conn: conn, watched: watched}, err
	}})
	mustProbe(t, c, f.node(2))
	if until := <-watched; !until.IsZero() {
		t.Errorf("monitoring ends in %v", time.Until(until))
	}
}
