package kafka

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Probe sends a ListOffsets request without topics, on a separate connection. It returns
// the latency of the request, without the time for connecting or for a quota.
func (c *Client) Probe(ctx context.Context, n Node) (latency time.Duration, err error) {
	return callBroker(ctx, c, n, c.broker(n).probeConn, kmsg.ListOffsets.Name(), (*brokerConn).probe)
}

// ConnectedSince returns when the latest connection for probes was established, or zero. If a probe has just succeeded,
// the broker's process is at least that old.
func (c *Client) ConnectedSince(n Node) time.Time {
	if opened := c.broker(n).probeConn.opened.Load(); opened != nil {
		return *opened
	}
	return time.Time{}
}

// Connect does what a new client does: it opens a connection, with TLS and login, and sends a probe. Then it closes
// that connection. The other connections stay in use, whatever the result.
func (c *Client) Connect(ctx context.Context, n Node) error {
	_, err := callBroker(ctx, c, n, c.broker(n).singleConn, kmsg.ListOffsets.Name(), (*brokerConn).probe)
	return err
}

func (c *brokerConn) probe() (latency time.Duration, err error) {
	request := kmsg.NewPtrListOffsetsRequest()
	if err := c.prepare(request, versionRange{newest: maxListOffsetsVersion}); err != nil {
		return 0, err
	}
	started := time.Now()
	response, err := c.send(request)
	latency = time.Since(started)
	// Before Kafka 2.0, a broker enforces a quota by delaying the response.
	if throttled, ok := response.(kmsg.ThrottleResponse); ok && err == nil {
		if millis, afterResponse := throttled.Throttle(); !afterResponse && millis > 0 {
			latency = max(latency-time.Duration(millis)*time.Millisecond, 0)
		}
	}
	return latency, err
}

// pastDeadline is a deadline that cancels a blocked read.
var pastDeadline = time.Unix(1, 0)

// startIdleWatch starts monitoring the idle connection. It detects within milliseconds that a
// broker's process was killed. The caller must hold the semaphore. The connection must not be
// used before stopIdleWatch.
func (p *persistentConn) startIdleWatch() {
	if p.onClosed == nil || p.conn == nil || p.closed.Load() {
		return
	}
	conn := p.conn.socket.Conn
	// Remove the deadline of the last call.
	if conn.SetReadDeadline(time.Time{}) != nil {
		return // already closed; the next call reconnects
	}
	closed := make(chan bool, 1)
	p.idleWatch = closed
	go func() {
		_, err := conn.Read(make([]byte, 1))
		// A timeout of TCP keep-alive and unexpected data count as closed, our own deadline does not.
		isClosed := !errors.Is(err, os.ErrDeadlineExceeded)
		closed <- isClosed
		if isClosed {
			p.onClosed()
		}
	}()
}

// stopIdleWatch stops monitoring, and drops the connection if it was closed. The caller
// must hold the semaphore.
func (p *persistentConn) stopIdleWatch() {
	if p.idleWatch == nil {
		return
	}
	err := p.conn.socket.SetReadDeadline(pastDeadline)
	if err != nil {
		p.conn.closeSocket() // unblock the read
	}
	closed := <-p.idleWatch
	p.idleWatch = nil
	if closed || err != nil || p.conn.socket.SetReadDeadline(time.Time{}) != nil {
		p.dropConn()
	}
}
