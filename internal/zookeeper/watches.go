package zookeeper

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/go-zookeeper/zk"
)

const (
	// notificationsPath gets a child for every ISR change.
	notificationsPath = "/isr_change_notification"
	electionPath      = "/admin/preferred_replica_election"
)

// watchedPaths are the znodes that Brokers and Topics watch, besides partition states.
var watchedPaths = []string{idsPath, controllerPath, topicsPath, notificationsPath, deletePath, reassignPath}

// watchedLists are those of them whose children matter.
var watchedLists = []string{idsPath, topicsPath, notificationsPath, deletePath}

// sessionChange is the argument of SessionOptions.Changed when the connection is lost.
const sessionChange = "session"

// isWatched reports whether a znode has a watch that has not fired.
func (s *Session) isWatched(path string) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.client == nil {
		return false
	}
	fired, ok := s.client.watches[path]
	select {
	case <-fired:
		return false
	default:
		return ok
	}
}

// watch sets a watch on a znode unless there is one. It must be called before the znode is read: then every change is
// either read or reported.
func (s *Session) watch(ctx context.Context, path string) error {
	full := s.opts.Chroot + path
	if s.isWatched(full) {
		return nil
	}
	_, err := call(ctx, s, func(c *client) (none struct{}, err error) {
		fired, err := c.setWatch(full, slices.Contains(watchedLists, path))
		if err == nil {
			s.mu.Lock()
			defer s.mu.Unlock()
			c.watches[full] = fired
		}
		return none, err
	})
	if isZnodeError(err) {
		return nil
	}
	return wrapPath("watch", full, err)
}

func (c *client) setWatch(path string, children bool) (fired <-chan zk.Event, err error) {
	for {
		if children {
			_, _, fired, err = c.ChildrenW(path)
			if !errors.Is(err, zk.ErrNoNode) {
				return fired, err
			}
		}
		exists, _, fired, err := c.ExistsW(path)
		if err != nil || !exists || !children {
			return fired, err
		}
		// It was created meanwhile.
	}
}

// handleEvent handles an event of the library.
func (s *Session) handleEvent(c *client, event zk.Event) {
	if event.Type == zk.EventSession && event.State == zk.StateDisconnected {
		s.drop(c, c.connection.session)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	isWatchEvent := event.Type > 0
	if s.client != c || !isWatchEvent {
		return
	}
	path := strings.TrimPrefix(event.Path, s.opts.Chroot)
	isReported := true
	if name, ok := partitionOfState(path); ok {
		isReported = s.stateChanged(name)
	}
	if isReported {
		s.opts.Changed(path)
	}
}
