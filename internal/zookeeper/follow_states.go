package zookeeper

import (
	"context"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// maxFollowed is the number of partitions above which FollowStates sets no watches. Each watch takes about 300
	// bytes of the server's heap, and every new connection sets all of them again.
	maxFollowed = 50_000
	// followBatch is the number of concurrent reads in the background. A server answers in order, so a request of a
	// poll waits for at most this many.
	followBatch = 100
	// followTimeout is the time for one batch.
	followTimeout = 10 * time.Second
	// maxVersions limits the states that are kept per partition between two polls.
	maxVersions = 16
	// deniedRetry is how long the background reads leave out a znode that evenkeel may not read.
	deniedRetry = 10 * time.Minute
)

// following is the state of the background reads. The session's mutex guards it.
type following struct {
	isActive bool
	// queue is read from its end, so that a change does not wait until all watches are set.
	queue []cluster.PartitionName
	// needsSync is true if a queued znode must not be read in an older state than the metadata has shown.
	needsSync bool
	// cancel is nil unless the queue is being read.
	cancel context.CancelFunc
}

// followedState is what FollowStates keeps per partition.
type followedState struct {
	// versions is the next value of Partition.States. Snapshots share its first element.
	versions []cluster.LeaderAndISR
	// reported is from the metadata of the last poll.
	reported stateSummary
}

// stateSummary differs after each single change of a partition's state.
type stateSummary struct {
	leaderEpoch int32
	inSync      int32
}

// FollowStates sets States of each partition, and reports whether all state znodes are being watched. It does not wait
// for ZooKeeper: it sets missing watches in the background, and reads a znode again as soon as its watch fires.
//
// Each change is returned once, so the caller must not discard the metadata. With nil, the session stops following and
// forgets the changes, because the caller will learn of them elsewhere.
func (s *Session) FollowStates(metadata *cluster.TopicMetadata) (isComplete bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.following.isActive = metadata != nil && countPartitions(metadata) <= maxFollowed
	if !s.following.isActive {
		s.following.queue = nil
		for _, watches := range s.states {
			for _, w := range watches {
				w.isQueued = false
				w.followedState = followedState{}
			}
		}
		return false
	}
	isComplete = !slices.ContainsFunc(metadata.Topics, func(t cluster.Topic) bool { return t.Unreadable })
	for t, p := range metadata.Partitions() {
		isWatched := s.followState(cluster.NameOf(t, p), p)
		if !isWatched && !t.Deleting && p.State != cluster.StateAbsent {
			isComplete = false
		}
	}
	return isComplete
}

func (s *Session) followState(name cluster.PartitionName, p *cluster.Partition) (isWatched bool) {
	w := s.stateWatch(name)
	if p.Version == cluster.NoVersion {
		w.isPolled = false
		w.checkAgainst(p)
	}
	if s.isCurrent(w) {
		w.addVersion()
	} else if w.deniedAt == nil || time.Since(*w.deniedAt) >= deniedRetry {
		s.following.needsSync = true
		s.queueState(name, w)
	}
	p.States = w.takeVersions(p)
	return len(p.States) > 0 && w.connection == s.connections
}

// checkAgainst treats the watch as fired if the controller reports a change that the watch has not shown. Servers may
// send no event to a client that has lost the permission to read the znode.
func (w *stateWatch) checkAgainst(p *cluster.Partition) {
	reported := stateSummary{p.LeaderEpoch, int32(len(p.ISR))}
	read := stateSummary{w.last.LeaderEpoch, int32(len(w.last.ISR))}
	if reported != w.reported && reported != read {
		w.hasFired = true
	}
	w.reported = reported
}

// addVersion adds the state that was read last, unless it is there already.
func (w *stateWatch) addVersion() {
	n := len(w.versions)
	if n > 0 && w.versions[n-1].Version == w.last.Version {
		return
	}
	if w.last.isValid {
		w.versions = append(w.versions[:min(n, maxVersions-1)], w.last.LeaderAndISR)
	}
}

// takeVersions returns the states up to the leader epoch of a partition. Later ones wait for the next poll, whose
// metadata shows whether the controller has removed replicas for a reassignment or a deletion.
func (w *stateWatch) takeVersions(p *cluster.Partition) []cluster.LeaderAndISR {
	n := min(len(w.versions), 1)
	for n < len(w.versions) && w.versions[n].LeaderEpoch <= p.LeaderEpoch {
		n++
	}
	taken := w.versions[:n:n]
	if n > 1 {
		w.versions = slices.Clone(w.versions[n-1:])
	}
	return taken
}

// queueState has a znode read in the background. The caller holds the mutex.
func (s *Session) queueState(name cluster.PartitionName, w *stateWatch) {
	if !w.isQueued {
		w.isQueued = true
		s.following.queue = append(s.following.queue, name)
	}
	if s.following.cancel == nil && !s.closed {
		ctx, cancel := context.WithCancel(context.Background())
		s.following.cancel = cancel
		s.ending.Go(func() { s.readQueue(ctx) })
	}
}

// readQueue reads the queued znodes. It stops at the first failure, and the next poll starts it again.
func (s *Session) readQueue(ctx context.Context) {
	var err error
	for {
		names, needsSync := s.nextBatch(err != nil)
		if len(names) == 0 {
			return
		}
		err = s.readBatch(ctx, names, needsSync)
		if err != nil {
			s.opts.Log.Debug("Watching partition states failed", "err", err)
		}
	}
}

// nextBatch takes partitions from the queue. If it returns none, the caller must stop.
func (s *Session) nextBatch(hasFailed bool) (names []cluster.PartitionName, needsSync bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f := &s.following
	if hasFailed || len(f.queue) == 0 {
		f.cancel()
		f.cancel = nil
		// The copy releases the memory of a long queue.
		f.queue = slices.Concat(f.queue)
		return nil, false
	}
	rest := max(len(f.queue)-followBatch, 0)
	names = slices.Clone(f.queue[rest:])
	f.queue = f.queue[:rest]
	for _, name := range names {
		s.stateWatch(name).isQueued = false
	}
	needsSync = f.needsSync
	f.needsSync = false
	return names, needsSync
}

func (s *Session) readBatch(ctx context.Context, names []cluster.PartitionName, needsSync bool) error {
	ctx, cancel := context.WithTimeout(ctx, followTimeout)
	defer cancel()
	if needsSync {
		if err := s.sync(ctx, topicsPath); err != nil {
			return err
		}
	}
	return each(len(names), func(i int) error {
		_, err := s.watchState(ctx, names[i])
		if isZnodeError(err) {
			return nil
		}
		return err
	})
}
