package zookeeper

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/panics"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

// headStart is how long a server has to grant a session, and then to answer srvr, before the others are asked.
const headStart = 250 * time.Millisecond

// openAny tries each server, starting after the one that was tried last. One that answers may overtake a silent one.
func (s *Session) openAny(ctx context.Context) (*connection, error) {
	servers := slices.Concat(s.opts.Servers, s.opts.Discovery.Known().Discovered())
	next := slices.Index(servers, s.server) + 1
	queue := slices.Concat(servers[next:], servers[:next])
	failures := errors.New("no session with ZooKeeper")
	separator := ":"
	for len(queue) > 0 {
		opened, faster, err := s.openUnlessSilent(ctx, queue[0], servers)
		if err == nil {
			return opened, nil
		}
		if faster != "" {
			queue = slices.Insert(queue, 0, faster)
			// If the faster server grants no session, the slow one gets its full time.
			servers = nil
			continue
		}
		failures = fmt.Errorf("%w%s ZooKeeper server %s: %w", failures, separator, queue[0], err)
		separator = ";"
		queue = queue[1:]
		if ctx.Err() != nil {
			break
		}
	}
	return nil, failures
}

// openUnlessSilent opens a connection to a server, or gives up and returns a candidate that has answered first.
// Connect requests must not race: each is a write, and a late one would take the session away from the winner.
func (s *Session) openUnlessSilent(ctx context.Context, name string, candidates []string) (c *connection, faster string, err error) {
	ctx, cancel := context.WithCancel(ctx)
	var first sync.Once
	var wg sync.WaitGroup
	for _, candidate := range candidates {
		wg.Go(func() {
			delay := 2 * headStart
			if candidate == name {
				delay = headStart
			}
			if s.awaitServing(ctx, candidate, delay) != nil {
				return
			}
			first.Do(func() {
				if candidate != name {
					faster = candidate
					cancel()
				}
			})
		})
	}
	c, err = s.resume(ctx, name)
	cancel()
	wg.Wait()
	return c, faster, err
}

// awaitServing sends srvr after a delay, and repeats it until the server is serving or does not allow the command.
func (s *Session) awaitServing(ctx context.Context, name string, delay time.Duration) (err error) {
	defer panics.Recover(&err)
	target := server{name: name}
	for timeouts.Sleep(ctx, delay) {
		reply := target.send(ctx, s.opts.Dial, "srvr")
		if reply.Mode.Serving() || reply.Status == cluster.ServerNotAllowed {
			return nil
		}
		delay = electionTime
	}
	return ctx.Err()
}

// resume opens a connection to a server, and continues the last session unless it has expired.
func (s *Session) resume(ctx context.Context, server string) (*connection, error) {
	awaited := s.awaitedServer()
	s.mu.Lock()
	s.awaited = awaited
	s.server = server
	s.triedAt = time.Now()
	last := s.last
	s.mu.Unlock()
	c, err := s.open(ctx, server, last)
	if !errors.Is(err, errExpired) {
		return c, err
	}
	s.mu.Lock()
	s.last = nil
	s.mu.Unlock()
	return s.open(ctx, server, nil)
}

// awaitedServer returns the last server that has had time to answer, or else the first that was tried. A timeout is
// not the fault of a server that only got the rest of a call's time.
func (s *Session) awaitedServer() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaited == "" || time.Since(s.triedAt) > electionTime {
		return s.server
	}
	return s.awaited
}
