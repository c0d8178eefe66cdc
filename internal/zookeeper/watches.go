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

// watch is a watch and what was read when it was set.
type watch struct {
	fired   <-chan zk.Event
	data    []byte
	version int32
}

// known returns the watch on a znode that has not changed since it was set.
func (s *Session) known(path string) (known watch, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.client == nil {
		return known, false
	}
	known, ok = s.client.watches[path]
	select {
	case <-known.fired:
		delete(s.client.watches, path)
		return watch{}, false
	default:
		return known, ok
	}
}

func (s *Session) remember(c *client, path string, set watch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c.watches[path] = set
}

// watch sets a watch on a znode unless there is one. It must be called before the znode is read: then every change is
// either read or reported.
func (s *Session) watch(ctx context.Context, path string) error {
	full := s.opts.Chroot + path
	if _, ok := s.known(full); ok {
		return nil
	}
	_, err := call(ctx, s, func(c *client) (none struct{}, err error) {
		fired, err := c.setWatch(full, slices.Contains(watchedLists, path))
		if err == nil {
			s.remember(c, full, watch{fired: fired})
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

// getWatched returns the data and the version of a znode. It reads the znode only after it has changed.
func (s *Session) getWatched(ctx context.Context, path string) (data []byte, version int32, err error) {
	path = s.opts.Chroot + path
	known, ok := s.known(path)
	if !ok {
		known, err = call(ctx, s, func(c *client) (watch, error) {
			data, stat, fired, err := c.GetW(path)
			if err != nil {
				return watch{}, err
			}
			read := watch{fired, data, stat.Version}
			s.remember(c, path, read)
			return read, nil
		})
	}
	return known.data, known.version, wrapPath("read", path, err)
}

// handleEvent handles an event of the library.
func (s *Session) handleEvent(c *client, event zk.Event) {
	if event.Type == zk.EventSession && event.State == zk.StateDisconnected {
		s.drop(c, c.connection.session)
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.client == c && event.Type > 0 { // a watch has fired
		s.opts.Changed(strings.TrimPrefix(event.Path, s.opts.Chroot))
	}
}
