package rebalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// targetRequestTime is how long a request to reorder replicas should take. With ZooKeeper, the controller handles
	// no failover meanwhile.
	targetRequestTime = time.Second
	// baseCost is the cost of reordering a partition, to which the size of its topic is added: with ZooKeeper, the
	// controller rewrites the assignment of the whole topic for each partition.
	baseCost = 100
	// firstBudget allows for 5 partitions of a topic with 900, or for about 50 of small topics.
	firstBudget = 5000
	// maxGrowth limits how much larger a request is than the one before.
	maxGrowth = 4
)

// pendingChange returns the change that a partition still needs, and its cost. That is 0 if it needs none.
func (w *run) pendingChange(s *cluster.Snapshot, at Partition) (c Change, cost int) {
	metadata, _ := s.Metadata.Get()
	t := metadata.Topic(at.Topic)
	c, isPlanned := w.policy.changes[at]
	if !isPlanned || !c.isPending(t.Partition(at.ID)) {
		return c, 0
	}
	return c, baseCost + len(t.Partitions)
}

// limitToBudget shortens a batch to what can be reordered in one request, but to no less than one partition.
func (w *run) limitToBudget(batch []Candidate, s *cluster.Snapshot) []Candidate {
	total := 0
	for i, c := range batch {
		_, cost := w.pendingChange(s, c.Partition)
		total += cost
		if i > 0 && total > w.budget {
			return batch[:i]
		}
	}
	return batch
}

// nextBudget returns the budget after a request with some cost.
func nextBudget(budget, cost int, took time.Duration) int {
	affordable := int(float64(cost) * targetRequestTime.Seconds() / max(took, targetRequestTime/maxGrowth).Seconds())
	if took > targetRequestTime {
		return affordable
	}
	// A small request that was quick says nothing against a larger one.
	return max(budget, affordable)
}

// reorder gives the partitions of a batch their planned order, and returns those that can be elected. The error says
// why others cannot. The batch was decided on s.
func (w *run) reorder(ctx context.Context, s *cluster.Snapshot, batch []Candidate, fence Fence) ([]Candidate, error) {
	var changes []Change
	total := 0
	for _, candidate := range batch {
		if c, cost := w.pendingChange(s, candidate.Partition); cost > 0 {
			changes = append(changes, c)
			total += cost
		}
	}
	if len(changes) == 0 {
		return batch, nil
	}
	w.saveProgress(changes, nil)
	took, err := w.requestOrder(ctx, s, changes, fence)
	if took < 0 || wasNotSent(err) || isUnauthorized(err) {
		return nil, fmt.Errorf("reorder replicas: %w", err)
	}
	w.budget = nextBudget(w.budget, total, took)
	unchanged, unknown := w.awaitOrder(ctx, changes)
	// Kafka has confirmed the new order, whatever has happened to it since.
	if err == nil {
		w.reordered = changes
	} else {
		w.reordered = without(changes, slices.Concat(unchanged, unknown))
		w.result.MaybeReordered = append(w.result.MaybeReordered, unknown...)
	}
	w.log.Info("Replicas reordered", "partitions", len(w.reordered), "duration", took.Round(time.Millisecond))
	switch {
	case len(unknown) > 0:
		return nil, fmt.Errorf("reorder replicas: %w", errors.Join(err, errors.New("the replicas could not be read afterwards")))
	case len(unchanged) == 0:
		err = nil
	case err == nil:
		c := unchanged[0]
		return nil, fmt.Errorf("%s-%d does not have the replicas %v: check whether another tool has reassigned it", c.Topic, c.ID, c.Reordered())
	default:
		err = fmt.Errorf("reorder replicas: %w", err)
	}
	// The polls since the last decision may have found a reason not to elect.
	if d := w.decide(ctx, w.policy); d.Blocked != nil {
		return nil, cmp.Or(err, fmt.Errorf("%w: %s", errUnconfirmed, d.Blocked.Message))
	}
	return slices.DeleteFunc(batch, func(c Candidate) bool { return contains(unchanged, c.Partition) }), err
}

func contains(changes []Change, at Partition) bool {
	return slices.ContainsFunc(changes, func(c Change) bool { return c.Partition == at })
}

func without(changes, others []Change) []Change {
	return slices.DeleteFunc(slices.Clone(changes), func(c Change) bool { return contains(others, c.Partition) })
}

// requestOrder returns how long the request itself took, without the checks before it. That is negative if it was not sent.
func (w *run) requestOrder(ctx context.Context, s *cluster.Snapshot, changes []Change, fence Fence) (time.Duration, error) {
	var orders []cluster.Move
	for _, c := range changes {
		orders = append(orders, cluster.Move{Topic: c.Topic, Partition: c.ID, Replicas: c.Reordered()})
	}
	var sent time.Time
	confirm := func(ctx context.Context) error {
		defer func() { sent = time.Now() }()
		return fence.Confirm(ctx)
	}
	err := w.opts.Reorder(ctx, s, orders, Fence{Revision: fence.Revision, Confirm: confirm})
	if sent.IsZero() && err != nil {
		return -1, err
	}
	return time.Since(sent), err
}

// awaitOrder waits for the new order. It returns the partitions that have another one, and those that it could not read.
func (w *run) awaitOrder(ctx context.Context, changes []Change) (unchanged, unknown []Change) {
	left := slices.Clone(changes)
	metadata, isCurrent := w.await(ctx, func(metadata *cluster.TopicMetadata) int {
		left = slices.DeleteFunc(left, func(c Change) bool { return c.isDone(metadata.Topic(c.Topic).Partition(c.ID)) })
		return len(left)
	})
	unknown = slices.DeleteFunc(slices.Clone(left), func(c Change) bool { return isCurrent && metadata.Topic(c.Topic).Partition(c.ID) != nil })
	return without(left, unknown), unknown
}

// readMetadata polls the cluster. It returns nil if the metadata is incomplete.
func (w *run) readMetadata(ctx context.Context) *cluster.TopicMetadata {
	ctx, cancel := context.WithTimeout(ctx, unreadableTimeout)
	defer cancel()
	s, err := w.opts.Poll(ctx)
	if err != nil || unreadable(s) != "" {
		return nil
	}
	metadata, _ := s.Metadata.Get()
	return metadata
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
func (w *run) hasWritten() bool {
	return w.result.Batches+w.result.Reordered+len(w.result.MaybeReordered) > 0
}
