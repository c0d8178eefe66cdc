package kafka

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxLogDirsWait is how long a repeated DescribeLogDirs request stays open.
const maxLogDirsWait = time.Hour

// logDirsRequest is a running DescribeLogDirs request.
type logDirsRequest struct {
	conn   *persistentConn
	cancel context.CancelFunc
	// sentTo is nil until the connection is ready.
	sentTo atomic.Pointer[net.Addr]
}

// requestLogDirs avoids using up the threads of a broker with a hung disk, where each request blocks one. After a
// timeout, the next request outlasts ctx on a connection of its own, and no further one is sent until it has ended.
func (c *Client) requestLogDirs(ctx context.Context, n Node) (*kmsg.DescribeLogDirsResponse, error) {
	b, err := c.broker(n)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n, err)
	}
	timeout := b.logDirsTimeout.Load()
	if timeout == nil {
		return c.sendLogDirs(ctx, b, n, &logDirsRequest{conn: b.requestConn})
	}
	if open := b.openLogDirs.Load(); open != nil {
		if peer := open.sentTo.Load(); peer != nil && c.opts.HasMoved != nil && c.opts.HasMoved(n.key().addr, *peer) {
			open.cancel()
		}
		return nil, *timeout
	}

	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxLogDirsWait)
	request := &logDirsRequest{conn: b.logDirsConn, cancel: cancel}
	b.openLogDirs.Store(request)
	var response *kmsg.DescribeLogDirsResponse
	done := make(chan struct{})
	go func() {
		response, err = c.sendLogDirs(lasting, b, n, request)
		cancel()
		b.openLogDirs.Store(nil)
		close(done)
	}()
	select {
	case <-done:
		return response, err
	case <-ctx.Done():
	case <-time.After(timeLeft(ctx)):
	}
	if request.sentTo.Load() == nil {
		cancel()
	}
	return nil, *timeout
}

func (c *Client) sendLogDirs(ctx context.Context, b *brokerState, n Node, r *logDirsRequest) (*kmsg.DescribeLogDirsResponse, error) {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	response, err := callBroker(ctx, c, b, n, r.conn, apiName(request), func(conn *brokerConn) (kmsg.Response, error) {
		if err := conn.prepare(request, versionRange{newest: 5}); err != nil {
			return nil, err
		}
		r.sentTo.Store(new(conn.socket.RemoteAddr()))
		return conn.send(request)
	})
	switch {
	case err == nil:
		b.logDirsTimeout.Store(nil)
	case r.sentTo.Load() != nil && Status(err) == cluster.BrokerTimeout:
		b.logDirsTimeout.CompareAndSwap(nil, &err)
	}
	dirs, _ := response.(*kmsg.DescribeLogDirsResponse)
	return dirs, err
}
