package kafka

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxUnanswered is how many I/O threads DescribeLogDirs may block on a broker with a hung disk. The default is eight.
const maxUnanswered = 3

// ErrLogDirsWithheld means that DescribeLogDirs was not sent, to protect the broker. Its [Status] is a timeout.
var ErrLogDirsWithheld = errors.New("DescribeLogDirs not sent, because earlier requests may still be blocking I/O threads")

var errWithheld = fmt.Errorf("%w: %w", ErrLogDirsWithheld, os.ErrDeadlineExceeded)

// LogDirsLimit counts each broker's DescribeLogDirs requests since its last response. Closing a connection does not
// free a thread, so the counts outlast connections and clients. It is safe for concurrent use.
type LogDirsLimit struct {
	mu      sync.Mutex
	brokers map[int32]cluster.Unanswered
}

// Restore replaces the counts.
func (l *LogDirsLimit) Restore(saved map[int32]cluster.Unanswered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.brokers = maps.Clone(saved)
}

// Save returns the counts.
func (l *LogDirsLimit) Save() map[int32]cluster.Unanswered {
	l.mu.Lock()
	defer l.mu.Unlock()
	return maps.Clone(l.brokers)
}

// Observe forgets the brokers that were removed, and the requests to those that have restarted since.
func (l *LogDirsLimit) Observe(s *cluster.Snapshot) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for id, u := range l.brokers {
		switch b := s.Broker(id); {
		case b == nil && s.Registrations.OK():
			delete(l.brokers, id)
		case b == nil, !b.Probe.Connected.After(u.First):
			// A broker that has kept its connection has only registered again.
		case s.Starts[cluster.NodeName(id)].After(u.Last):
			// The poll that found the restart may have sent a request to the new process.
			l.brokers[id] = cluster.Unanswered{Count: 1, First: s.Finished, Last: s.Finished}
		}
	}
}

// check returns a broker's count, and an error if no request may be sent now.
func (l *LogDirsLimit) check(broker int32) (cluster.Unanswered, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	u := l.brokers[broker]
	// The last request is the last chance to notice a recovery, so it is not spent as soon as a connection closes.
	isEarly := u.Count == maxUnanswered-1 && time.Since(u.Last).Abs() < maxLogDirsWait
	if isEarly || u.Count >= maxUnanswered {
		return u, errWithheld
	}
	return u, nil
}

func (l *LogDirsLimit) set(broker int32, u cluster.Unanswered) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if u.Count == 0 {
		delete(l.brokers, broker)
		return
	}
	if l.brokers == nil {
		l.brokers = map[int32]cluster.Unanswered{}
	}
	l.brokers[broker] = u
}
