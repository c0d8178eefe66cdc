package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// DiskRequest is a kind of request that blocks one of a broker's I/O threads while a disk hangs.
type DiskRequest int

// These are DescribeLogDirs and the probe's Produce.
const (
	DiskUsage DiskRequest = iota
	DiskWrite
)

const (
	// maxUnanswered is how many threads one kind of request may block, and maxBlocked both together. The default is eight.
	maxUnanswered = 3
	maxBlocked    = 5
	// lastRequestDelay is how long the last request of a kind is held back.
	lastRequestDelay = time.Hour
	// A request that fails within rejectionTime was rejected, and is not waiting for a disk.
	rejectionTime = time.Second
)

// ErrWithheld means that a [DiskRequest] was not sent, to protect the broker. Its [Status] is a timeout.
var ErrWithheld = errors.New("request not sent, because earlier ones may still be blocking I/O threads")

// ThreadLimit counts each broker's requests since its last response of the same kind. Closing a connection does not
// free a thread, so the counts outlast connections and clients. It is safe for concurrent use, but a broker must get
// only one request of a kind at a time.
type ThreadLimit struct {
	mu     sync.Mutex
	counts [DiskWrite + 1]map[int32]cluster.Unanswered
}

// Restore replaces the counts of a kind.
func (l *ThreadLimit) Restore(kind DiskRequest, saved map[int32]cluster.Unanswered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts[kind] = maps.Clone(saved)
}

// Save returns the counts of a kind.
func (l *ThreadLimit) Save(kind DiskRequest) map[int32]cluster.Unanswered {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.counts[kind])
}

// Observe forgets the brokers that were removed, and the requests to those that have restarted since.
func (l *ThreadLimit) Observe(s *cluster.Snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, brokers := range l.counts {
		for id, u := range brokers {
			switch b := s.Broker(id); {
			case b == nil && s.Registrations.OK():
				delete(brokers, id)
			case b == nil, !b.Probe.Connected.After(u.First):
				// A broker that has kept its connection has only registered again.
			case s.Starts[cluster.NodeName(id)].After(u.Last):
				// A request may have gone to the new process before a poll found the restart.
				brokers[id] = cluster.Unanswered{Count: 1, First: s.Finished, Last: s.Finished}
			}
		}
	}
}

// Check returns a broker's count, and an error if no request may be sent now.
func (l *ThreadLimit) Check(kind DiskRequest, broker int32) (unanswered int, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.counts[kind][broker].Count, l.checkLocked(kind, broker)
}

func (l *ThreadLimit) checkLocked(kind DiskRequest, broker int32) error {
	u := l.counts[kind][broker]
	blocked := l.counts[DiskUsage][broker].Count + l.counts[DiskWrite][broker].Count
	// The last request is the last chance to notice a recovery, so it is not spent as soon as a connection closes.
	isEarly := u.Count == maxUnanswered-1 && time.Since(u.Last).Abs() < lastRequestDelay
	if isEarly || u.Count >= maxUnanswered || blocked >= maxBlocked {
		return fmt.Errorf("%w: %w", ErrWithheld, os.ErrDeadlineExceeded)
	}
	return nil
}

// Reset records that no request of a kind is blocking a broker.
func (l *ThreadLimit) Reset(kind DiskRequest, broker int32) {
	l.set(kind, broker, cluster.Unanswered{})
}

// add counts a request if the limit allows it.
func (l *ThreadLimit) add(kind DiskRequest, broker int32, sent time.Time) (before cluster.Unanswered, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	before = l.counts[kind][broker]
	if err := l.checkLocked(kind, broker); err != nil {
		return before, err
	}
	l.setLocked(kind, broker, cluster.Unanswered{Count: before.Count + 1, First: cmp.Or(before.First, sent), Last: sent})
	return before, nil
}

func (l *ThreadLimit) set(kind DiskRequest, broker int32, u cluster.Unanswered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.setLocked(kind, broker, u)
}

func (l *ThreadLimit) setLocked(kind DiskRequest, broker int32, u cluster.Unanswered) {
	if u.Count == 0 {
		delete(l.counts[kind], broker)
		return
	}
	if l.counts[kind] == nil {
		l.counts[kind] = map[int32]cluster.Unanswered{}
	}
	l.counts[kind][broker] = u
}

// sendWithinLimit calls send, unless that would exceed the client's [ThreadLimit]. The connection must be ready.
func sendWithinLimit[T any](ctx context.Context, c *Client, kind DiskRequest, broker int32, send func() (T, error)) (response T, err error) {
	limit := c.opts.ThreadLimit
	sent := time.Now()
	before, err := limit.add(kind, broker, sent)
	if err != nil {
		return response, err
	}
	response, err = send()
	switch {
	case err == nil:
		limit.Reset(kind, broker)
	case ctx.Err() != nil, c.ctx.Err() != nil, Status(err) == cluster.BrokerTimeout:
		// evenkeel has given up, however soon.
	case time.Since(sent) < rejectionTime:
		limit.set(kind, broker, before)
	}
	return response, err
}
