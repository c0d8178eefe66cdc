package kafka

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxLogDirsOpen is the deadline of a repeated request, whose response shows that the disk has recovered.
const maxLogDirsOpen = 7 * 24 * time.Hour

// logDirsRequest is a running DescribeLogDirs request.
type logDirsRequest struct {
	conn   *persistentConn
	cancel context.CancelFunc
	done   chan struct{}
	// sentTo is nil until the connection is ready.
	sentTo atomic.Pointer[net.Addr]
}

// requestLogDirs avoids using up the threads of a broker with a hung disk, where each request blocks one. After a
// timeout, the next request outlasts ctx on a connection of its own, until the [ThreadLimit] allows another one.
func (c *Client) requestLogDirs(ctx context.Context, n Node) (*kmsg.DescribeLogDirsResponse, error) {
	b := c.broker(n)
	open := b.openLogDirs.Load()
	unanswered := 0
	err := c.opts.ThreadLimit.awaitTurn(ctx, DiskUsage, n.ID, func() (err error) {
		unanswered, err = c.opts.ThreadLimit.Check(DiskUsage, n.ID)
		return err
	})
	if err != nil && !c.hasMoved(n, open) {
		return nil, fmt.Errorf("%s: %w", n, err)
	}
	if open != nil {
		open.cancel()
		<-open.done
	}
	// Another server has the broker's address now.
	if err != nil {
		c.opts.ThreadLimit.Reset(DiskUsage, n.ID)
	}
	if unanswered == 0 {
		return c.sendLogDirs(ctx, n, &logDirsRequest{conn: b.requestConn})
	}
	return c.repeatLogDirs(ctx, b, n)
}

func (c *Client) hasMoved(n Node, open *logDirsRequest) bool {
	if open == nil || c.opts.HasMoved == nil {
		return false
	}
	peer := open.sentTo.Load()
	return peer != nil && c.opts.HasMoved(n.key().addr, *peer)
}

// repeatLogDirs sends a request that stays open after ctx has ended.
func (c *Client) repeatLogDirs(ctx context.Context, b *brokerState, n Node) (*kmsg.DescribeLogDirsResponse, error) {
	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxLogDirsOpen)
	done := make(chan struct{})
	request := &logDirsRequest{conn: b.logDirsConn, cancel: cancel, done: done}
	b.openLogDirs.Store(request)
	var response *kmsg.DescribeLogDirsResponse
	var err error
	go func() {
		response, err = c.sendLogDirs(lasting, n, request)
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
	return nil, fmt.Errorf("%s: no response to DescribeLogDirs: %w", n, context.DeadlineExceeded)
}

func (c *Client) sendLogDirs(ctx context.Context, n Node, r *logDirsRequest) (*kmsg.DescribeLogDirsResponse, error) {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	response, err := callBroker(ctx, c, n, r.conn, apiName(request), func(conn *brokerConn) (kmsg.Response, error) {
		if err := conn.prepare(request, versionRange{newest: 5}); err != nil {
			return nil, err
		}
		return sendWithinLimit(ctx, c, DiskUsage, n.ID, func() (kmsg.Response, error) {
			r.sentTo.Store(new(conn.socket.RemoteAddr()))
			return conn.send(request)
		})
	})
	dirs, _ := response.(*kmsg.DescribeLogDirsResponse)
	return dirs, err
}
