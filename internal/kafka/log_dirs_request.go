package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// logDirsRequest is a DescribeLogDirs request that may outlast its caller.
type logDirsRequest struct {
	started time.Time
	cancel  context.CancelFunc
	done    chan struct{}
}

// requestLogDirs sends a request if the [ThreadLimit] allows it. The request stays open after ctx has ended, because a
// late response lifts the limit.
func (c *Client) requestLogDirs(ctx context.Context, n Node) (*kmsg.DescribeLogDirsResponse, error) {
	b := c.broker(n)
	err := c.opts.ThreadLimit.awaitTurn(ctx, DiskUsage, n.ID, func() error {
		_, err := c.opts.ThreadLimit.Check(DiskUsage, n.ID)
		return err
	})
	if err == nil {
		err = b.diskConn.cfg.throttle.wait(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n, err)
	}
	// The last request may still hold the connection, for example if an operator has lifted the limit.
	if last := b.lastLogDirs.Load(); last != nil {
		last.cancel()
		<-last.done
	}

	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), MaxDiskWait)
	request := &logDirsRequest{started: time.Now(), cancel: cancel, done: make(chan struct{})}
	b.lastLogDirs.Store(request)
	var response *kmsg.DescribeLogDirsResponse
	go func() {
		defer close(request.done)
		defer cancel()
		response, err = c.sendLogDirs(lasting, n, b.diskConn)
	}()
	select {
	case <-request.done:
		return response, err
	case <-ctx.Done():
	case <-time.After(timeLeft(ctx)):
	}
	return nil, fmt.Errorf("%s: no response to DescribeLogDirs: %w", n, context.DeadlineExceeded)
}

func (c *Client) sendLogDirs(ctx context.Context, n Node, to *persistentConn) (*kmsg.DescribeLogDirsResponse, error) {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	response, err := callBroker(ctx, c, n, to, apiName(request), func(conn *brokerConn) (kmsg.Response, error) {
		if err := conn.prepare(request, versionRange{newest: 5}); err != nil {
			return nil, err
		}
		return sendWithinLimit(ctx, c, DiskUsage, n.ID, func() (kmsg.Response, error) { return conn.send(request) })
	})
	dirs, _ := response.(*kmsg.DescribeLogDirsResponse)
	return dirs, err
}

// finishLogDirs gives healthy brokers the time to respond. A request that is cut off counts as unanswered, so the next
// process could not read the broker's disks.
func (c *Client) finishLogDirs() {
	c.mu.Lock()
	brokers := slices.Collect(maps.Values(c.brokers))
	c.mu.Unlock()
	for _, b := range brokers {
		if last := b.lastLogDirs.Load(); last != nil {
			select {
			case <-last.done:
			case <-time.After(answerTime - time.Since(last.started)):
			}
		}
	}
}
