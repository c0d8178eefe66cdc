package poll

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/internal/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/analysis/lag"
	"github.com/evenkeel/evenkeel/internal/read/kafka"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

const (
	// maxTimestampLookups is the maximum number of partitions in one request. For each, the leader reads an index from disk.
	maxTimestampLookups = 2000
	// maxSearchRounds is the maximum number of requests to one leader in a poll. One age takes up to ten.
	maxSearchRounds = 50
	// timestampTimeout limits each of these requests.
	timestampTimeout = 2 * time.Second
	// timestampBackoff is how long a leader gets no requests by timestamp after one has failed, for example because of a
	// slow disk.
	timestampBackoff = 2 * time.Minute
)

// searchAges looks up timestamps until the age of every group's oldest unread messages is known. Each leader has its own
// rounds, so a slow one does not hold up the others. The next poll continues where this one has to stop.
func (r *pollState) searchAges(ctx context.Context) {
	metadata, ok := r.Metadata.Get()
	// With very little time left, even a healthy leader would time out.
	if !ok || !round.HasTime(ctx, r.reader.cfg.Poll.Timeout/10) {
		return
	}
	led := map[int32][]logSearch{}
	for name, searches := range lag.Searches(r.Lookups, r.Snapshot) {
		topic := metadata.Topic(name)
		for id, search := range searches {
			leader := topic.Partition(id).Leader
			led[leader] = append(led[leader], logSearch{search, name, id})
		}
	}
	leaders := slices.DeleteFunc(round.Answering(r.Snapshot), func(n kafka.Node) bool { return len(led[n.ID]) == 0 || !r.MayAskForOffsets(n) })
	all := make([]leaderSearch, len(leaders))
	errs := round.Concurrently(leaders, func(i int, n kafka.Node) error {
		all[i] = leaderSearch{pollState: r, node: n, pending: led[n.ID]}
		return all[i].runWithBackoff(ctx)
	})
	o := r.Outcomes[cluster.SourceOffsets]
	for i, err := range errs {
		r.TimestampOffsets = append(r.TimestampOffsets, all[i].found...)
		if err != nil {
			fault := round.BrokerFault(leaders[i].ID, err)
			fault.Target = cluster.LookupTarget(leaders[i].ID)
			o.Faults = append(o.Faults, fault)
		}
	}
	r.SetOutcome(cluster.SourceOffsets, o)
}

type logSearch struct {
	*lag.Search
	topic     string
	partition int32
}

// leaderSearch runs the searches in the logs that one broker leads.
type leaderSearch struct {
	*pollState
	node    kafka.Node
	pending []logSearch
	found   []lag.TimestampOffset
	// partitionErr is the error of one of the partitions whose search has failed.
	partitionErr error
}

// runWithBackoff runs the searches unless the leader has failed recently.
func (r *leaderSearch) runWithBackoff(ctx context.Context) error {
	stored, _ := r.reader.failedLookups.LoadOrStore(r.node.ID, new(retry.Backoff))
	backoff := stored.(*retry.Backoff)
	if err := backoff.Check(r.Started); err != nil {
		return err
	}
	r.dropUnsupported()
	err := r.run(ctx)
	if !kafka.IsRetriable(err) {
		backoff.Record(r.Started, err, retry.Fixed(timestampBackoff))
	}
	return err
}

// dropUnsupported ends the searches on old releases, which have no timestamps, and in topics in tiered storage, which the
// broker might have to fetch.
func (r *leaderSearch) dropUnsupported() {
	identity := r.reader.brokers.Identity(r.node)
	r.pending = slices.DeleteFunc(r.pending, func(s logSearch) bool {
		if identity.Timestamps && r.Configs.IsLocal(s.topic, identity.Release) {
			return false
		}
		// Unread configs may yet show that the topic is local, and an unsupported lookup is not repeated for an hour.
		if r.Configs.HasTopic(s.topic) || !identity.Configs {
			r.found = append(r.found, lag.TimestampOffset{Topic: s.topic, Partition: s.partition, Unsupported: true})
		}
		return true
	})
}

// run starts rounds for up to a quarter of the poll timeout. The last one has as much time as the first, so that the end of
// the search is not mistaken for a slow disk.
func (r *leaderSearch) run(ctx context.Context) error {
	deadline, _ := ctx.Deadline()
	half := time.Until(deadline) / 2
	end := time.Now().Add(min(half, r.reader.cfg.Poll.Timeout/4))
	for n := 0; n < maxSearchRounds && len(r.pending) > 0 && time.Now().Before(end); n++ {
		if err := r.round(ctx, min(half, timestampTimeout)); err != nil {
			return err
		}
	}
	return r.partitionErr
}

// round advances the first pending searches with one request.
func (r *leaderSearch) round(ctx context.Context, timeout time.Duration) error {
	asked, requested := r.takeLookups()
	if len(asked) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response, err := r.reader.brokers.OffsetsSince(ctx, r.node, requested)
	if err != nil {
		return err
	}
	var answered []logSearch
	for _, s := range asked {
		f := response[s.topic][s.partition]
		isUnsupported := errors.Is(f.Err, kafka.ErrNoTimestamps)
		if f.Err != nil && !isUnsupported {
			r.partitionErr = round.MoreSevere(r.partitionErr, f.Err)
			continue
		}
		found := lag.TimestampOffset{
			Topic:       s.topic,
			Partition:   s.partition,
			Asked:       requested[s.topic][s.partition],
			Offset:      f.Offset,
			Timestamp:   f.At,
			Unsupported: isUnsupported,
		}
		s.Add(found)
		r.found = append(r.found, found)
		answered = append(answered, s)
	}
	r.pending = slices.Concat(answered, r.pending)
	return nil
}

// takeLookups removes pending searches until their next lookups fill a request.
func (r *leaderSearch) takeLookups() (asked []logSearch, requested map[string]map[int32]time.Time) {
	requested = map[string]map[int32]time.Time{}
	for ; len(r.pending) > 0 && len(asked) < maxTimestampLookups; r.pending = r.pending[1:] {
		s := r.pending[0]
		at, needed := s.Next()
		if !needed {
			continue
		}
		if requested[s.topic] == nil {
			requested[s.topic] = map[int32]time.Time{}
		}
		requested[s.topic][s.partition] = at
		asked = append(asked, s)
	}
	return asked, requested
}
