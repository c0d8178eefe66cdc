package offsets

import (
	"context"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/timeline"
)

// dropUnsupported ends the searches on old releases, which have no timestamps, and in logs in tiered storage, which the
// broker might have to fetch. If the configs of a topic do not show where its logs are, it asks the leader.
func (r *leaderSearch) dropUnsupported(ctx context.Context) {
	identity := r.Kafka.Identity(r.node)
	var unknown []logSearch
	r.pending = slices.DeleteFunc(r.pending, func(s logSearch) bool {
		isLocal, known := r.Configs.IsLocal(s.topic, identity.Release)
		switch {
		case identity.Timestamps && isLocal:
			return false
		case !known && identity.LocalStart:
			unknown = append(unknown, s)
		// Unread configs may yet show that the topic is local, and an unsupported lookup is not repeated for an hour.
		case r.Configs.HasTopic(s.topic), !identity.Configs:
			r.skip(s)
		}
		return true
	})
	if len(unknown) > 0 {
		r.addLocal(ctx, identity, unknown)
	}
}

func (r *leaderSearch) skip(s logSearch) {
	r.found = append(r.found, timeline.TimestampOffset{Topic: s.topic, Partition: s.partition, Unsupported: true})
}

// addLocal adds those searches to the pending ones whose logs the leader has on its own disk. That takes only DESCRIBE
// on the topic. A log without a response is left to a later poll.
func (r *leaderSearch) addLocal(ctx context.Context, identity kafka.Identity, searches []logSearch) {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, min(time.Until(deadline)/2, TimestampTimeout))
	defer cancel()
	requested := map[string][]int32{}
	for _, s := range searches {
		requested[s.topic] = append(requested[s.topic], s.partition)
	}
	for _, ids := range requested {
		slices.Sort(ids)
	}
	starts, ends := r.tieredRanges(ctx, identity, requested)
	for _, s := range searches {
		i, _ := slices.BinarySearch(requested[s.topic], s.partition)
		start := offsetAt(starts[s.topic], i)
		end := offsetAt(ends[s.topic], i)
		switch {
		case start.Before(end):
			r.skip(s)
		case start.Known() && end.Known():
			r.pending = append(r.pending, s)
		}
	}
}

// tieredRanges returns where the part of each log in tiered storage starts and ends.
func (r *leaderSearch) tieredRanges(ctx context.Context, identity kafka.Identity, requested map[string][]int32) (starts, ends map[string][]cluster.Offset) {
	if identity.TieredEnd {
		starts = map[string][]cluster.Offset{}
		for topic, ids := range requested {
			starts[topic] = slices.Repeat([]cluster.Offset{cluster.OffsetAt(0)}, len(ids))
		}
		return starts, r.listOffsets(ctx, kafka.TieredEnd, requested)
	}
	// Older releases only show the part that is no longer on the disk. Retention may have moved the start since the poll
	// read it, so the start is read again, and last.
	ends = r.listOffsets(ctx, kafka.LocalStart, requested)
	if ends == nil {
		return nil, nil
	}
	return r.listOffsets(ctx, kafka.Earliest, requested), ends
}

// listOffsets returns the offsets of the requested partitions, or nil if the request has failed.
func (r *leaderSearch) listOffsets(ctx context.Context, position kafka.Position, requested map[string][]int32) map[string][]cluster.Offset {
	response, err := r.Kafka.ListOffsets(ctx, r.node, position, requested)
	if err != nil {
		r.partitionErr = err
		return nil
	}
	for _, err := range response.Errs {
		r.partitionErr = round.MoreSevere(r.partitionErr, err)
	}
	return response.Offsets
}

func offsetAt(offsets []cluster.Offset, i int) cluster.Offset {
	if i >= len(offsets) {
		return cluster.UnknownOffset
	}
	return offsets[i]
}
