package poll

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

// readOffsets requests the end and start offsets from every leader.
func (r *pollState) readOffsets(ctx context.Context) {
	r.source(cluster.SourceOffsets, func() (faults []cluster.Fault, err error) {
		metadata, ok := r.Metadata.Get()
		if !ok {
			return nil, dependsOn(cluster.SourcePartitions)
		}
		led := r.monitoredByLeader(metadata)
		leaders := slices.DeleteFunc(r.answering(), func(n kafka.Node) bool { return len(led[n.ID]) == 0 })
		results := make([]leaderResult, len(leaders))
		errs := concurrently(leaders, func(i int, n kafka.Node) error {
			return r.readLeader(ctx, n, metadata, led[n.ID], &results[i])
		})
		answered := false
		for i, a := range results {
			if errs[i] != nil {
				faults = append(faults, brokerFault(leaders[i].ID, errs[i]))
			}
			faults = append(faults, a.faults...)
			answered = answered || a.answered
			r.timestampOffsets = append(r.timestampOffsets, a.timestampOffsets...)
		}
		switch {
		case answered || len(led) == 0:
			return faults, nil
		case len(faults) > 0:
			return faults, faults[0].Err
		default:
			return nil, fmt.Errorf("%w (no leader answers)", cluster.ErrDepends)
		}
	})
}

// monitoredByLeader returns the partitions of monitored topics that have a leader. With sharding, these are the shard's
// topics and those that its groups consume.
func (r *pollState) monitoredByLeader(metadata *cluster.TopicMetadata) map[int32]map[string][]int32 {
	consumed := r.committedTopics()
	led := partitionsByLeader(metadata, func(t *cluster.Topic) bool {
		isWanted := consumed[t.Name] || r.reader.cfg.Shard.Owns(t.Name)
		return t.IsMonitored() && isWanted
	})
	delete(led, cluster.NoLeader)
	return led
}

// partitionsByLeader returns the partitions of some topics, by broker and topic. One broker may be NoLeader.
func partitionsByLeader(metadata *cluster.TopicMetadata, wanted func(*cluster.Topic) bool) map[int32]map[string][]int32 {
	led := map[int32]map[string][]int32{}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !wanted(t) {
			continue
		}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			if p.State == cluster.StateAbsent {
				continue
			}
			if led[p.Leader] == nil {
				led[p.Leader] = map[string][]int32{}
			}
			led[p.Leader][t.Name] = append(led[p.Leader][t.Name], p.ID)
		}
	}
	return led
}

// committedTopics returns the topics with committed offsets. It is only needed with sharding.
func (r *pollState) committedTopics() map[string]bool {
	topics := map[string]bool{}
	if groups, ok := r.Groups.Get(); ok && !r.reader.cfg.Shard.Whole() {
		for i := range groups.Groups {
			for _, t := range groups.Groups[i].Topics {
				topics[t.Topic] = true
			}
		}
		for i := range groups.Old {
			for _, t := range groups.Old[i].Topics {
				topics[t.Topic] = true
			}
		}
	}
	return topics
}

// leaderResult is the result of querying one leader. Its offsets are stored in the metadata.
type leaderResult struct {
	answered         bool // at least one request succeeded
	faults           []cluster.Fault
	timestampOffsets []tracking.TimestampOffset
}

// readLeader requests offsets from one leader and stores them in the metadata. It may run
// concurrently for different leaders, since their partitions differ.
func (r *pollState) readLeader(
	ctx context.Context,
	n kafka.Node,
	metadata *cluster.TopicMetadata,
	requested map[string][]int32,
	a *leaderResult,
) error {
	fault := func(err error) { a.faults = append(a.faults, brokerFault(n.ID, err)) }
	for _, position := range []kafka.Position{kafka.Latest, kafka.Earliest} {
		offsets, err := r.reader.brokers.ListOffsets(ctx, n, position, requested)
		if err != nil {
			return err // the second request would fail as well
		}
		a.answered = true
		if err := setOffsets(metadata, requested, position, offsets); err != nil {
			fault(err)
		}
	}
	if err := r.readLastStable(ctx, n, metadata, requested); err != nil {
		fault(err)
	}
	offsets, err := r.lookUpWithBackoff(ctx, n, requested)
	if err != nil {
		f := brokerFault(n.ID, err)
		f.Target += ", looking up timestamps"
		a.faults = append(a.faults, f)
	}
	a.timestampOffsets = offsets
	return nil
}

// setOffsets stores offsets in the metadata. The error contains the number of partitions
// without an offset and the error of one of them.
func setOffsets(metadata *cluster.TopicMetadata, requested map[string][]int32, position kafka.Position, response kafka.LogOffsets) error {
	missing := 0
	for topic, partitions := range requested {
		t := metadata.Topic(topic)
		for i, id := range partitions {
			offset := response.Offsets[topic][i]
			if !offset.Known() {
				missing++
			}
			switch p := t.Partition(id); position {
			case kafka.Latest:
				p.End = offset
			case kafka.Earliest:
				p.Start = offset
			default:
				p.Stable = offset
			}
		}
	}
	if missing == 0 {
		return nil
	}
	var first error
	for _, err := range response.Errs {
		first = moreSevere(first, err)
	}
	if missing > len(response.Errs) {
		first = moreSevere(first, kafka.ErrNoOffset)
	}
	return fmt.Errorf("no offset for %d partitions, one of the errors: %w", missing, first)
}

// maxTimestampLookups is the maximum number of partitions in one request. For each, the leader
// reads an index from disk.
const maxTimestampLookups = 2000

// readLastStable requests the last stable offsets that consumer groups may be waiting for.
func (r *pollState) readLastStable(ctx context.Context, n kafka.Node, metadata *cluster.TopicMetadata, led map[string][]int32) error {
	requested := map[string][]int32{}
	for topic, wanted := range r.lookups.LastStable {
		for _, id := range led[topic] {
			if wanted[id] {
				requested[topic] = append(requested[topic], id)
			}
		}
	}
	if len(requested) == 0 || !r.reader.brokers.Identity(n).StableOffsets {
		return nil
	}
	offsets, err := r.reader.brokers.ListOffsets(ctx, n, kafka.LastStable, requested)
	if err != nil {
		return err
	}
	return setOffsets(metadata, requested, kafka.LastStable, offsets)
}

// lookUpTimestamps requests offsets by timestamp. It does not for old releases, which have no timestamps, and for
// topics in tiered storage, which the broker might have to fetch.
func (r *pollState) lookUpTimestamps(
	ctx context.Context,
	n kafka.Node,
	led map[string][]int32,
) (offsets []tracking.TimestampOffset, err error) {
	requested := map[string]map[int32]time.Time{}
	left := maxTimestampLookups
	for topic, wanted := range r.lookups.Since {
		isSupported := r.reader.brokers.Identity(n).Timestamps && r.isLocal(n, topic)
		for _, id := range led[topic] {
			since, ok := wanted[id]
			switch {
			case !ok:
			case !isSupported:
				offsets = append(offsets, tracking.TimestampOffset{Topic: topic, Partition: id, Unsupported: true})
			case left > 0:
				if requested[topic] == nil {
					requested[topic] = map[int32]time.Time{}
				}
				requested[topic][id] = since
				left--
			}
		}
	}
	if len(requested) == 0 {
		return offsets, nil
	}
	response, err := r.reader.brokers.OffsetsSince(ctx, n, requested)
	if err != nil {
		return offsets, err
	}
	found, err := timestampOffsetsFrom(response, requested)
	return append(offsets, found...), err
}

// timestampOffsetsFrom converts the response. The error is that of one of the failed
// partitions.
func timestampOffsetsFrom(
	response kafka.Offsets,
	requested map[string]map[int32]time.Time,
) (offsets []tracking.TimestampOffset, failed error) {
	for topic, partitions := range requested {
		for id, since := range partitions {
			f := response[topic][id]
			refused := errors.Is(f.Err, kafka.ErrNoTimestamps)
			if f.Err != nil && !refused {
				failed = moreSevere(failed, f.Err)
				continue
			}
			offsets = append(offsets, tracking.TimestampOffset{
				Topic:       topic,
				Partition:   id,
				Asked:       since,
				Offset:      f.Offset,
				Timestamp:   f.At,
				Unsupported: refused,
			})
		}
	}
	return offsets, failed
}

const (
	// timestampTimeout limits requests by timestamp, which may read from disk.
	timestampTimeout = 2 * time.Second
	// timestampBackoff is how long a leader gets no requests by timestamp after one has failed, for
	// example because of a slow disk.
	timestampBackoff = 2 * time.Minute
)

// failedLookup is the last failure of a leader to look up timestamps.
type failedLookup struct {
	at  time.Time
	err error
}

// lookUpWithBackoff requests offsets by timestamp unless the leader failed recently. It uses
// at most half of the remaining time.
func (r *pollState) lookUpWithBackoff(ctx context.Context, n kafka.Node, led map[string][]int32) ([]tracking.TimestampOffset, error) {
	if len(r.lookups.Since) == 0 {
		return nil, nil
	}
	if last, ok := r.reader.failedLookups.Load(n.ID); ok && r.Started.Sub(last.(failedLookup).at) < timestampBackoff {
		return nil, last.(failedLookup).err
	}
	ctx, cancelShare := withShare(ctx, 2)
	defer cancelShare()
	ctx, cancel := context.WithTimeout(ctx, timestampTimeout)
	defer cancel()
	offsets, err := r.lookUpTimestamps(ctx, n, led)
	if err == nil {
		r.reader.failedLookups.Delete(n.ID)
	} else if !kafka.IsRetriable(err) {
		r.reader.failedLookups.Store(n.ID, failedLookup{r.Started, err})
	}
	return offsets, err
}
