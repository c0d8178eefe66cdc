package rebalance

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/timeouts"
)

// errNotReordered means that a batch was not elected, because its replicas are not known to have their new order.
var errNotReordered = errors.New("reorder replicas")

// reorder gives the partitions of a batch their planned order, and verifies it. The batch was decided on s.
func (w *run) reorder(ctx context.Context, s *cluster.Snapshot, batch []Candidate, fence Fence) error {
	metadata, _ := s.Metadata.Get()
	var changes []Change
	var orders []cluster.Move
	for _, candidate := range batch {
		c, ok := w.policy.changes[candidate.Partition]
		if ok && c.isPending(metadata.Topic(c.Topic).Partition(c.ID)) {
			changes = append(changes, c)
			orders = append(orders, cluster.Move{PartitionName: cluster.PartitionName{Topic: c.Topic, Partition: c.ID}, Replicas: c.Reordered()})
		}
	}
	if len(changes) == 0 {
		return nil
	}
	if err := w.opts.Reorder(ctx, s, orders, fence); err != nil {
		return err
	}
	w.result.Reordered += len(changes)
	w.log.Info("Replicas reordered", "partitions", len(changes))
	if err := w.awaitOrder(ctx, changes); err != nil {
		return err
	}
	// The polls since the last decision may have found a reason not to elect.
	if d := w.decide(ctx, w.policy); d.Blocked != nil {
		return fmt.Errorf("%w: %s", errUnconfirmed, d.Blocked.Message)
	}
	return nil
}

// awaitOrder polls until the partitions have exactly their old replicas in the new order.
func (w *run) awaitOrder(ctx context.Context, changes []Change) error {
	ctx, cancel := context.WithTimeout(ctx, unreadableTimeout)
	defer cancel()
	failure := errors.New("the replicas could not be read after reordering them")
	for pause := minVerifyPause; ; pause = min(2*pause, verifyTimeout/2) {
		if s, err := w.opts.Poll(ctx); err == nil && unreadable(s) == "" {
			metadata, _ := s.Metadata.Get()
			find := func(c Change) *cluster.Partition { return metadata.Topic(c.Topic).Partition(c.ID) }
			changes = slices.DeleteFunc(changes, func(c Change) bool { return find(c) == nil || c.isDone(find(c)) })
			if len(changes) == 0 {
				return nil
			}
			c := changes[0]
			failure = fmt.Errorf("%s-%d has replicas %v instead of %v: check whether another tool has reassigned it",
				c.Topic, c.ID, find(c).Replicas, c.Reordered())
		}
		if !timeouts.Sleep(ctx, pause) {
			return failure
		}
	}
}

// request reorders the replicas of a batch, if the plan says so, and requests its election.
func (w *run) request(
	ctx context.Context,
	s *cluster.Snapshot,
	batch []Candidate,
	partitions map[string][]int32,
	fence Fence,
) (map[string]map[int32]error, error) {
	if err := w.reorder(ctx, s, batch, fence); err != nil {
		return nil, fmt.Errorf("%w: %w", errNotReordered, err)
	}
	ctx, cancel := context.WithTimeout(ctx, electTimeout)
	defer cancel()
	return w.opts.Elect(ctx, s, partitions, fence)
}

// unfinished returns an error if a reordering has nothing more to try, but the leaders are not known to be even.
func (w *run) unfinished(d Decision) error {
	switch {
	case !w.policy.Manual.reorders():
		return nil
	case !d.Known():
		return errors.New(d.Blocked.Message)
	case len(d.Candidates)+len(d.Waiting) > 0:
		return errors.New("some partitions are not led by their planned leaders")
	default:
		return nil
	}
}

// hasWritten reports whether the run may have changed the cluster, so that it belongs in the journal.
func (w *run) hasWritten() bool { return w.result.Batches > 0 || w.result.Reordered > 0 }
