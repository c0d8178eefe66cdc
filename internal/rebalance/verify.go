package rebalance

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/timeouts"
)

// verify reads the leaders of a batch, records the results, and returns how many are right.
func (w *run) verify(ctx context.Context, batch []Candidate, responses map[string]map[int32]error, failure error) (elected int) {
	metadata := w.awaitLeaders(ctx, batch, responses)
	var restored []Candidate
	for _, c := range batch {
		w.tried[c.Partition] = true
		o := outcome(c, metadata, responses, failure)
		w.result.Partitions = append(w.result.Partitions, o)
		w.result.Counts[o.Result]++
		switch o.Result {
		case Restored:
			restored = append(restored, c)
			elected++
		case NotNeeded:
			elected++
		default:
			w.mu.Lock()
			w.observer.restart(c.Partition)
			w.mu.Unlock()
			w.log.Warn(
				"Preferred leader not elected",
				"topic", c.Topic,
				"partition", c.ID,
				"preferred", c.Preferred,
				"result", o.Result,
				"err", o.Error,
			)
		}
	}
	w.log.Info("Batch finished", "partitions", len(batch), "elected", elected, "batch", w.result.Batches)
	ctx, cancel := context.WithTimeout(ctx, coordinatorTimeout)
	defer cancel()
	event := electionEvent(restored, w.policy)
	state, err := w.opts.Store.update(ctx, func(s *State) {
		s.LastElection = time.Now()
		if len(restored) > 0 {
			s.addEvent(event)
		}
		for _, c := range restored {
			s.addElected(c)
		}
	})
	if err != nil {
		w.log.Warn("Failed to save the elected partitions", "err", err)
		return elected
	}
	w.publish(state)
	return elected
}

// awaitLeaders polls until all leaders have changed that can, or until the timeout. It returns
// the last metadata, nil if it could not be read.
func (w *run) awaitLeaders(ctx context.Context, batch []Candidate, responses map[string]map[int32]error) (metadata *cluster.TopicMetadata) {
	ctx, cancel := context.WithTimeout(ctx, unreadableTimeout)
	defer cancel()
	deadline := time.Now().Add(verifyTimeout)
	for pause := minVerifyPause; ; pause = min(2*pause, verifyTimeout/2) {
		s, err := w.opts.Poll(ctx)
		if err == nil && unreadable(s) == "" {
			metadata, _ = s.Metadata.Get()
		} else {
			deadline = time.Now().Add(verifyTimeout)
		}
		canChange := slices.ContainsFunc(batch, func(c Candidate) bool {
			return !isElected(metadata, c) && mayChange(responses[c.Topic][c.ID])
		})
		left := time.Until(deadline)
		if !canChange || left <= 0 {
			return metadata
		}
		if !timeouts.Sleep(ctx, min(pause, left)) {
			return metadata
		}
	}
}

// mayChange returns whether the leader may still change after this response.
func mayChange(err error) bool {
	return err == nil || errors.Is(err, kafka.ErrRequestTimedOut) || errors.Is(err, kafka.ErrElectionNotNeeded)
}

func isElected(metadata *cluster.TopicMetadata, c Candidate) bool {
	leader := leaderOf(metadata, c.Partition)
	return leader != nil && *leader == c.Preferred
}

// leaderOf returns the leader of a partition, nil if it has none or is unknown.
func leaderOf(metadata *cluster.TopicMetadata, at Partition) *int32 {
	if p := metadata.Topic(at.Topic).Partition(at.ID); p != nil && p.LeaderKnown() && p.Leader != cluster.NoLeader {
		return new(p.Leader) // a pointer into the snapshot would keep it alive in the journal
	}
	return nil
}

// outcome returns the result of an election. The leader counts, the response only explains why it
// has not changed.
func outcome(c Candidate, metadata *cluster.TopicMetadata, responses map[string]map[int32]error, failure error) Outcome {
	o := Outcome{Partition: c.Partition, Before: c.leader(), After: leaderOf(metadata, c.Partition), Result: NotRestored}
	err, responded := responses[c.Topic][c.ID]
	switch {
	case isElected(metadata, c) && errors.Is(err, kafka.ErrElectionNotNeeded):
		o.Result = NotNeeded
		return o
	case isElected(metadata, c):
		o.Result = Restored
		return o
	case errors.Is(err, kafka.ErrPreferredNotAvailable):
		o.Result = NotAvailable
	}
	switch {
	case err != nil:
		o.Error = err.Error()
	case !responded && failure != nil:
		o.Error = failure.Error()
	case metadata == nil:
		o.Error = "the leader could not be read"
	case o.After == nil:
		o.Error = "the partition has no leader"
	default:
		o.Error = fmt.Sprintf("broker %d is still the leader after %s", *o.After, cluster.Duration(verifyTimeout))
	}
	return o
}

// leader returns the leader before the election, nil if there was none.
func (c *Candidate) leader() *int32 {
	if c.Leader == cluster.NoLeader {
		return nil
	}
	return new(c.Leader)
}
