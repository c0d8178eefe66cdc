package zookeeper

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

var (
	// ErrElectionPending means that the controller has not processed an earlier election yet.
	ErrElectionPending = errors.New("another election is pending")
	// ErrElectionStuck means that the controller did not process the election in time. The
	// znode is left in place; an operator has to delete it.
	ErrElectionStuck = errors.New("election not processed by a controller")
)

var (
	errTopicChanged    = errors.New("topic was deleted meanwhile")
	errElectionUnknown = errors.New("unknown whether the election was written")
)

// Pause between checks whether the controller has processed the election. It takes 20 to 60 ms
// for a single partition and a second for a hundred.
const (
	minElectionPause = 20 * time.Millisecond
	maxElectionPause = 500 * time.Millisecond
)

// ElectPreferred triggers a preferred leader election by writing the partitions to
// /admin/preferred_replica_election, and waits until the controller has deleted the znode. It
// works with all releases that use ZooKeeper.
//
// Partitions that do not exist or are being deleted are left out: controllers up to Kafka 2.1
// never finish an election that contains one. The transaction therefore checks that the
// partitions exist. Deletion marks cannot be part of it and are read right before.
//
// It returns the partitions that were written or may have been, or nil if none were. The
// caller owns the map. Only the leaders show whether the election took place. The error is
// [ErrElectionPending] if there is another election, and [ErrElectionStuck] if the controller
// has not finished it when ctx ends. ElectPreferred never changes or deletes a znode.
func (s *Session) ElectPreferred(ctx context.Context, requested map[string][]int32) (written map[string][]int32, err error) {
	return s.electPreferred(ctx, requested, nil, 0)
}

// electPreferred writes the election. If l is not nil, it must give the right to it, and have a state with this version.
func (s *Session) electPreferred(ctx context.Context, requested map[string][]int32, l *Lock, version int32) (written map[string][]int32, err error) {
	for again := false; ; again = true {
		e, err := s.planElection(ctx, requested)
		if err != nil || len(e.partitions) == 0 {
			return nil, err
		}
		e.lock = l
		e.lockVersion = version
		started := time.Now()
		err = s.writeElection(ctx, e)
		switch {
		case err == nil:
			return e.partitions, s.awaitElection(ctx, e, started)
		case errors.Is(err, errElectionUnknown):
			return e.partitions, err
		case again || !errors.Is(err, errTopicChanged):
			return nil, err
		}
	}
}

// PendingElection returns when the election was requested that the controller has not processed yet, by
// ZooKeeper's clock. It returns zero if there is none.
func (s *Session) PendingElection(ctx context.Context) (time.Time, error) {
	if err := s.watch(ctx, electionPath); err != nil {
		return time.Time{}, err
	}
	requested, err := s.created(ctx, electionPath)
	if errors.Is(err, zk.ErrNoNode) {
		return time.Time{}, nil
	}
	return requested, err
}

// writeElection creates the znode in a transaction that checks the partitions.
func (s *Session) writeElection(ctx context.Context, e election) error {
	path := s.opts.Chroot + electionPath
	ops := append(slices.Clone(e.checks), &zk.CreateRequest{Path: path, Data: e.data, Acl: s.acl()})
	if e.lock != nil {
		ops = append(ops, &zk.CheckVersionRequest{Path: e.lock.path + stateName, Version: e.lockVersion})
	}
	var sent atomic.Bool
	failed, err := callOnce(ctx, s, true, func(conn *client) (int, error) {
		if e.lock != nil {
			if err := e.lock.holds(conn); err != nil {
				return -1, err
			}
		}
		sent.Store(true)
		results, err := conn.Multi(ops...)
		return slices.IndexFunc(results, func(r zk.MultiResponse) bool { return r.Error != nil }), err
	})
	switch {
	case err == nil, !sent.Load():
	case failed > len(e.checks): // after the election itself
		err = fmt.Errorf("%w: %w", cluster.ErrStale, err)
	case errors.Is(err, zk.ErrNodeExists):
		err = fmt.Errorf("%w: %w", ErrElectionPending, err)
	case failed >= 0 && failed < len(e.checks) && errors.Is(err, zk.ErrNoNode):
		err = fmt.Errorf("%w (%s): %w", errTopicChanged, ops[failed].(*zk.CheckVersionRequest).Path, err)
	case errors.Is(err, errConnectionLost), ctx.Err() != nil:
		err = fmt.Errorf("%w: %w", errElectionUnknown, err)
	}
	return wrapPath("write", path, err)
}

// electionExists reports whether the znode still contains this election.
func (s *Session) electionExists(ctx context.Context, e election) (bool, error) {
	if err := s.sync(ctx, electionPath); err != nil {
		return false, err
	}
	node, err := s.get(ctx, electionPath)
	if errors.Is(err, zk.ErrNoNode) {
		return false, nil
	}
	return err == nil && bytes.Equal(node.data, e.data), err
}

// awaitElection waits until the znode is deleted. It retries failed reads.
func (s *Session) awaitElection(ctx context.Context, e election, started time.Time) error {
	var failed error
	for pause := minElectionPause; timeouts.Sleep(ctx, pause); pause = min(2*pause, maxElectionPause) {
		there, err := s.electionExists(ctx, e)
		switch {
		case err == nil && !there:
			return nil
		case err != nil && (errors.Is(err, errClosed) || isZnodeError(err)):
			return fmt.Errorf("wait for the election: %w", err)
		case err == nil || ctx.Err() == nil: // otherwise the deadline interrupted the read
			failed = err
		}
	}
	if failed != nil {
		return fmt.Errorf("wait for the election: %w", failed)
	}
	return fmt.Errorf("%s%s: %w after %v: %w",
		s.opts.Chroot, electionPath, ErrElectionStuck, time.Since(started).Round(time.Millisecond), ctx.Err())
}

// election is the data to write and the checks of its transaction.
type election struct {
	partitions  map[string][]int32
	data        []byte
	checks      []any // each partition still exists
	lock        *Lock // which gives the right to elect; nil if none is needed
	lockVersion int32 // of its state
}

// planElection leaves out partitions that do not exist, and topics that are marked for deletion,
// even if brokers ignore the mark. Kafka deletes the states of partitions first.
func (s *Session) planElection(ctx context.Context, requested map[string][]int32) (election, error) {
	if err := s.sync(ctx, topicsPath); err != nil {
		return election{}, err
	}
	var all []cluster.PartitionName
	for _, topic := range slices.Sorted(maps.Keys(requested)) {
		for _, id := range slices.Compact(slices.Sorted(slices.Values(requested[topic]))) {
			all = append(all, cluster.PartitionName{Topic: topic, Partition: id})
		}
	}
	exists := make([]bool, len(all))
	err := each(len(all), func(i int) error {
		_, err := s.created(ctx, pathOfState(all[i]))
		exists[i] = err == nil
		if errors.Is(err, zk.ErrNoNode) {
			return nil
		}
		return err
	})
	if err == nil {
		err = s.sync(ctx, topicsPath)
	}
	if err != nil {
		return election{}, err
	}
	marked, err := s.list(ctx, deletePath)
	if err != nil && !errors.Is(err, zk.ErrNoNode) {
		return election{}, err
	}
	partitions := []cluster.PartitionName{}
	for i, p := range all {
		if exists[i] && !slices.Contains(marked.children, p.Topic) {
			partitions = append(partitions, p)
		}
	}
	return s.newElection(partitions)
}

// newElection creates the election and its checks that each partition has a state.
func (s *Session) newElection(partitions []cluster.PartitionName) (election, error) {
	const perCheck = resultHeader + 4 + 4 // plus the path
	e := election{partitions: make(map[string][]int32)}
	size := 0
	for _, p := range partitions {
		e.partitions[p.Topic] = append(e.partitions[p.Topic], p.Partition)
		path := s.opts.Chroot + pathOfState(p)
		e.checks = append(e.checks, &zk.CheckVersionRequest{Path: path, Version: -1}) // any version
		size += perCheck + len(path)
	}
	var err error
	e.data, err = json.Marshal(struct {
		Version    int                     `json:"version"`
		Partitions []cluster.PartitionName `json:"partitions"`
	}{1, partitions})
	size += len(e.data)
	if err == nil && size > maxRequest {
		err = tooLarge(s.opts.Chroot+electionPath, size)
	}
	return e, err
}

func pathOfState(p cluster.PartitionName) string {
	return topicsPath + "/" + p.Topic + "/partitions/" + strconv.Itoa(int(p.Partition)) + "/state"
}
