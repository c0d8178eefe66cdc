package kafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"maps"
	"os"
	"slices"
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

const (
	// maxUnanswered is how many threads one kind of request may block if the disks only seem to have recovered, and
	// maxBlocked is the same for both kinds together. The default is eight.
	maxUnanswered = blocked.MaxPerBroker + 1
	maxBlocked    = 5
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
	// store has the counts of [DiskUsage], if it is set. Only one instance runs the probe, so writes are not shared.
	store     *blocked.Store
	clusterID string
	// ends contains the sums of the last poll for the brokers with unanswered requests. Only Observe uses it.
	ends map[int32]cluster.EndSum
}

// Share moves the counts of [DiskUsage] to a store.
func (l *ThreadLimit) Share(store *blocked.Store, clusterID string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.store == nil && len(l.counts[DiskUsage]) > 0 {
		store.Update(clusterID, func(r *blocked.Requests) {
			maps.Copy(l.counts[DiskUsage], r.LogDirs)
			r.LogDirs = maps.Clone(l.counts[DiskUsage])
		})
	}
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
		maps.DeleteFunc(counts, func(_ int32, u cluster.Unanswered) bool { return time.Since(u.Last) >= blocked.MaxAge })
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

// Observe forgets the brokers that were removed, and the requests to those that have restarted since. It notes which
// of the others are writing messages.
func (l *ThreadLimit) Observe(s *cluster.Snapshot) {
	before := l.ends
	l.ends = map[int32]cluster.EndSum{}
	for _, kind := range []DiskRequest{DiskUsage, DiskWrite} {
		if len(l.Save(kind)) == 0 {
			continue
		}
		l.update(kind, func(counts map[int32]cluster.Unanswered) {
			for id, u := range counts {
				u = forgetEnded(s, id, u)
				// Only the last request waits for writes.
				if u.Count == blocked.MaxPerBroker {
					l.ends[id] = sumOfEnds(s, id)
					u = noteWrites(u, cmp.Or(before[id], u.Ends), l.ends[id], s.Finished)
				}
				counts[id] = u
			}
		})
	}
}

func forgetEnded(s *cluster.Snapshot, id int32, u cluster.Unanswered) cluster.Unanswered {
	switch b := s.Broker(id); {
	case b == nil && s.Registrations.OK():
		return cluster.Unanswered{}
	case b == nil, !b.Probe.Connected.After(u.First):
		// A broker that has kept its connection has only registered again.
	case s.Starts[cluster.NodeName(id)].After(u.Last):
		// A request may have gone to the new process before a poll found the restart.
		return cluster.Unanswered{Count: 1, First: s.Finished, Last: s.Finished}
	}
	return u
}

func noteWrites(u cluster.Unanswered, before, now cluster.EndSum, at time.Time) cluster.Unanswered {
	if now.Partitions == before.Partitions && now.Sum > before.Sum {
		u.Written = at
	}
	u.Ends = now
	return u
}

// sumOfEnds returns a sum that rises when a broker writes messages. It is unknown while one of the broker's replicas is
// out of sync, which may be on another disk.
func sumOfEnds(s *cluster.Snapshot, broker int32) (ends cluster.EndSum) {
	metadata, ok := s.Metadata.Get()
	if !ok {
		return cluster.EndSum{}
	}
	for t, p := range metadata.Partitions() {
		switch {
		case !slices.Contains(p.Replicas, broker):
		case !p.InISR(broker):
			return cluster.EndSum{}
		case p.End.Known():
			ends.Partitions += crc32.ChecksumIEEE(fmt.Append(nil, t.Name, "-", p.ID))
			ends.Sum += p.End.Int()
		}
	}
	return ends
}

// awaitTurn repeats try while it is refused because of requests that other processes have only just sent.
func (l *ThreadLimit) awaitTurn(ctx context.Context, kind DiskRequest, broker int32, try func() error) error {
	for {
		err := try()
		if err == nil || kind != DiskUsage {
			return err
		}
		isRecent := time.Since(l.Save(kind)[broker].Last).Abs() < blocked.AnswerTime
		if !isRecent || !timeouts.Sleep(ctx, blocked.TurnInterval) {
			return err
		}
	}
}

// Check returns a broker's count, and an error if no request may be sent now.
func (l *ThreadLimit) Check(kind DiskRequest, broker int32) (unanswered int, err error) {
	l.update(kind, func(counts map[int32]cluster.Unanswered) {
		unanswered = counts[broker].Count
		err = l.checkLocked(kind, broker)
	})
	return unanswered, err
}

func (l *ThreadLimit) checkLocked(kind DiskRequest, broker int32) error {
	u := l.counts[kind][broker]
	total := l.counts[DiskUsage][broker].Count + l.counts[DiskWrite][broker].Count
	// The last request is the last chance to notice a recovery. The page cache takes writes in the first minutes of a hang.
	lacksWrites := u.Count == blocked.MaxPerBroker && u.Written.Sub(u.Last) < blocked.RetryDelay
	if lacksWrites || u.Count >= maxUnanswered || total >= maxBlocked {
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
		err = l.checkLocked(kind, broker)
		if err == nil {
			counts[broker] = cluster.Unanswered{Count: before.Count + 1, First: cmp.Or(before.First, sent), Last: sent}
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
