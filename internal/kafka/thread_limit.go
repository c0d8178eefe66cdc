package kafka

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

// DiskRequest is a kind of request that blocks one of a broker's I/O threads while a disk hangs.
type DiskRequest int

// These are DescribeLogDirs and the probe's Produce.
const (
	DiskUsage DiskRequest = iota
	DiskWrite
)

// maxUnanswered is how many threads of a broker each kind may block. The probe needs a second write, because it writes
// every second, and so loses one in every network outage.
var maxUnanswered = [...]int{DiskUsage: 1, DiskWrite: 2}

const (
	// A request that fails within rejectionTime was rejected, and is not waiting for a disk.
	rejectionTime = time.Second
	// answerTime is how long a healthy broker may need to answer.
	answerTime = 3 * time.Second
	// turnInterval is how often a process checks whether the request of another process has been answered.
	turnInterval = 50 * time.Millisecond
	// diskSetupTimeout limits connecting for a [DiskRequest], which has a long deadline for its response.
	diskSetupTimeout = 15 * time.Second
)

// MaxDiskWait is how long a [DiskRequest] stays open, so that its late response shows that the disk has recovered.
const MaxDiskWait = 7 * 24 * time.Hour

// ErrWithheld means that a [DiskRequest] was not sent, to protect the broker. Its [Status] is a timeout.
var ErrWithheld = errors.New("request not sent, because an earlier one may still be blocking an I/O thread")

// ThreadLimit counts each broker's unanswered requests until the broker answers one of the same kind, or restarts.
// Neither time nor closing a connection frees a thread, so the counts outlast connections and clients. It is safe for
// concurrent use.
type ThreadLimit struct {
	mu     sync.Mutex
	counts [DiskWrite + 1]map[int32]cluster.Unanswered
	// store has the counts of [DiskUsage], if it is set. Commands do not run the probe, so writes are not shared.
	store     *blocked.Store
	clusterID string
}

// Share keeps the counts of [DiskUsage] in a store. It must be called before the first such request.
func (l *ThreadLimit) Share(store *blocked.Store, clusterID string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.store = store
	l.clusterID = clusterID
}

// update calls change with the current counts of a kind, which are not nil.
func (l *ThreadLimit) update(kind DiskRequest, change func(counts map[int32]cluster.Unanswered)) {
	l.mu.Lock()
	defer l.mu.Unlock()
	apply := func(current map[int32]cluster.Unanswered) {
		counts := map[int32]cluster.Unanswered{}
		maps.Copy(counts, current)
		l.counts[kind] = counts
		change(counts)
		maps.DeleteFunc(counts, func(_ int32, u cluster.Unanswered) bool { return u.Count == 0 })
	}
	if kind != DiskUsage || l.store == nil {
		apply(l.counts[kind])
		return
	}
	l.store.Update(l.clusterID, func(r *blocked.Requests) {
		apply(r.LogDirs)
		r.LogDirs = maps.Clone(l.counts[kind])
	})
}

// Restore replaces the counts of a kind that are not shared.
func (l *ThreadLimit) Restore(kind DiskRequest, saved map[int32]cluster.Unanswered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.counts[kind] = maps.Clone(saved)
}

// Save returns the last known counts of a kind.
func (l *ThreadLimit) Save(kind DiskRequest) map[int32]cluster.Unanswered {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.counts[kind])
}

// Observe forgets the requests to brokers that have restarted or were removed.
func (l *ThreadLimit) Observe(s *cluster.Snapshot) {
	for _, kind := range []DiskRequest{DiskUsage, DiskWrite} {
		if len(l.Save(kind)) == 0 {
			continue
		}
		l.update(kind, func(counts map[int32]cluster.Unanswered) {
			maps.DeleteFunc(counts, func(id int32, u cluster.Unanswered) bool { return hasExitedSince(s, id, u.Last) })
		})
	}
}

// hasExitedSince reports whether the broker process that received a request is gone.
func hasExitedSince(s *cluster.Snapshot, broker int32, sent time.Time) bool {
	b := s.Broker(broker)
	if b == nil {
		return s.Registrations.OK()
	}
	// The process that responds on an older connection has received the request, even if it has registered since.
	if !b.Probe.Connected.After(sent) {
		return false
	}
	if s.Starts[cluster.NodeName(broker)].After(sent) {
		return true
	}
	if b.Registration == nil {
		return false
	}
	// ZooKeeper also shows a restart that no poll has seen. If its clock is ahead, this must not apply to every request.
	return b.Registration.Registered.After(sent) && b.Registration.Registered.Before(s.Finished)
}

// awaitTurn repeats try while it is refused because of a request that another process has only just sent.
func (l *ThreadLimit) awaitTurn(ctx context.Context, kind DiskRequest, broker int32, try func() error) error {
	for {
		err := try()
		if err == nil || kind != DiskUsage {
			return err
		}
		isRecent := time.Since(l.Save(kind)[broker].Last).Abs() < answerTime
		if !isRecent || !timeouts.Sleep(ctx, turnInterval) {
			return err
		}
	}
}

// Check returns a broker's count, and an error if no request may be sent now.
func (l *ThreadLimit) Check(kind DiskRequest, broker int32) (unanswered int, err error) {
	l.update(kind, func(counts map[int32]cluster.Unanswered) { unanswered = counts[broker].Count })
	return unanswered, checkCount(kind, unanswered)
}

func checkCount(kind DiskRequest, unanswered int) error {
	if unanswered >= maxUnanswered[kind] {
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
	l.update(kind, func(counts map[int32]cluster.Unanswered) {
		before = counts[broker]
		err = checkCount(kind, before.Count)
		if err == nil {
			counts[broker] = cluster.Unanswered{Count: before.Count + 1, Last: sent}
		}
	})
	return before, err
}

func (l *ThreadLimit) set(kind DiskRequest, broker int32, u cluster.Unanswered) {
	l.update(kind, func(counts map[int32]cluster.Unanswered) { counts[broker] = u })
}

// sendWithinLimit calls send, unless that would exceed the client's [ThreadLimit]. The connection must be ready.
func sendWithinLimit[T any](ctx context.Context, c *Client, kind DiskRequest, broker int32, send func() (T, error)) (response T, err error) {
	limit := c.opts.ThreadLimit
	var sent time.Time
	var before cluster.Unanswered
	err = limit.awaitTurn(ctx, kind, broker, func() (err error) {
		sent = time.Now()
		before, err = limit.add(kind, broker, sent)
		return err
	})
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
