package zookeeper

import (
	"context"
	"errors"
	"maps"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// stateZnode is the result of one read of a partition's state znode.
type stateZnode struct {
	cluster.LeaderAndISR
	czxid           int64
	controllerEpoch int32
	// isValid is true if the leader and the ISR are known, which they can be in spite of damage.
	isValid bool
	damage  error
}

// stateWatch is what a session knows about a partition's state znode. The session's mutex guards it. There is one per
// partition, so the fields are ordered to avoid padding.
type stateWatch struct {
	last stateZnode
	// connection is the number of the connection on which last was read, or 0 if the read failed.
	connection int
	// events counts the notifications, so that a read can detect one that arrives before its result is stored.
	events   uint32
	hasFired bool
	// isPolled is true if Topics depends on the znode, so that its next change is reported.
	isPolled bool
	isQueued bool
	// deniedAt is nil unless the last read was denied.
	deniedAt *time.Time
	followedState
}

// stateWatch returns the entry of a partition, which it adds if necessary. The caller holds the mutex.
func (s *Session) stateWatch(name cluster.PartitionName) *stateWatch {
	topic := s.states[name.Topic]
	if topic == nil {
		topic = map[int32]*stateWatch{}
		s.states[name.Topic] = topic
	}
	w := topic[name.Partition]
	if w == nil {
		w = &stateWatch{}
		topic[name.Partition] = w
	}
	return w
}

// isCurrent reports whether a znode is unchanged since it was read. The caller holds the mutex.
func (s *Session) isCurrent(w *stateWatch) bool {
	return w != nil && s.client != nil && w.connection == s.connections && !w.hasFired
}

// cachedState returns the state of a partition if a watch shows that it is unchanged.
func (s *Session) cachedState(name cluster.PartitionName) (stateZnode, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if w := s.states[name.Topic][name.Partition]; s.isCurrent(w) {
		return w.last, true
	}
	return stateZnode{}, false
}

// reportNextChange makes the session call Changed when the state of a partition changes.
func (s *Session) reportNextChange(name cluster.PartitionName) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stateWatch(name).isPolled = true
}

// watchState returns the state of a partition, and leaves a watch on it. It reads the znode only after a change.
func (s *Session) watchState(ctx context.Context, name cluster.PartitionName) (stateZnode, error) {
	if state, ok := s.cachedState(name); ok {
		return state, nil
	}
	path := s.opts.Chroot + pathOfState(name)
	state, err := call(ctx, s, func(c *client) (state stateZnode, err error) {
		// A server that lags behind the previous one would show the same changes again.
		if !c.hasSynced.Load() {
			if err := c.sync(path); err != nil {
				return state, err
			}
		}
		s.mu.Lock()
		w := s.stateWatch(name)
		events := w.events
		s.mu.Unlock()

		data, stat, err := c.getAndWatch(path)
		if err == nil {
			state = parseState(data)
			state.Version = stat.Version
			state.czxid = stat.Czxid
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.client == c {
			s.storeState(w, state, w.events != events, err)
		}
		return state, err
	})
	return state, wrapPath("read", path, err)
}

// storeState keeps the result of a read. The caller holds the mutex.
func (s *Session) storeState(w *stateWatch, state stateZnode, hasFired bool, err error) {
	if err != nil && !isZnodeError(err) {
		return
	}
	continues := state.isValid && state.czxid == w.last.czxid && state.Version >= w.last.Version
	// A later read may have stored its result first.
	if hasFired && !continues {
		return
	}
	if !continues {
		w.versions = nil
	}
	w.last = state
	w.hasFired = hasFired
	w.connection = s.connections
	if err != nil {
		w.connection = 0
	}
	w.deniedAt = nil
	if errors.Is(err, zk.ErrNoAuth) {
		w.deniedAt = new(time.Now())
	}
	if s.following.isActive {
		w.addVersion()
	}
}

// stateChanged handles the event of a watch, and returns whether to report it. The caller holds the mutex.
func (s *Session) stateChanged(name cluster.PartitionName) bool {
	w := s.states[name.Topic][name.Partition]
	if w == nil {
		return false
	}
	w.events++
	w.hasFired = true
	if s.following.isActive {
		s.queueState(name, w)
	}
	wasPolled := w.isPolled
	w.isPolled = false
	return wasPolled
}

// forgetDeletedStates keeps the session from having more entries than there are partitions.
func (s *Session) forgetDeletedStates(metadata *cluster.TopicMetadata) {
	s.mu.Lock()
	defer s.mu.Unlock()
	entries := 0
	for _, watches := range s.states {
		entries += len(watches)
	}
	if entries <= countPartitions(metadata) {
		return
	}
	for name, watches := range s.states {
		topic := metadata.Topic(name)
		maps.DeleteFunc(watches, func(id int32, _ *stateWatch) bool { return topic.Partition(id) == nil })
		if len(watches) == 0 {
			delete(s.states, name)
		}
	}
}

func countPartitions(metadata *cluster.TopicMetadata) int {
	total := 0
	for i := range metadata.Topics {
		total += len(metadata.Topics[i].Partitions)
	}
	return total
}

// partitionOfState is the inverse of pathOfState.
func partitionOfState(path string) (name cluster.PartitionName, ok bool) {
	topic, rest, _ := strings.Cut(strings.TrimPrefix(path, topicsPath+"/"), "/partitions/")
	id, err := parseID(strings.TrimSuffix(rest, "/state"))
	return cluster.PartitionName{Topic: topic, Partition: id}, err == nil
}
