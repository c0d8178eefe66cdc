package kafka

import (
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Position is a position in a log, as used by ListOffsets.
type Position int64

// Positions, with the timestamps that represent them in the protocol.
const (
	Earliest Position = Position(sarama.OffsetOldest) // log start offset
	Latest   Position = Position(sarama.OffsetNewest) // high watermark

	// LocalStart is the first offset on the leader's own disk. It is supported since Kafka 3.5 (see Identity.LocalStart).
	LocalStart Position = -4

	// TieredEnd is the offset after the last one in tiered storage, or 0 if nothing has been copied there. It is
	// supported since Kafka 3.9 (see Identity.TieredEnd).
	TieredEnd Position = -5

	// LastStable is the last stable offset, the end of the log for consumers with
	// isolation.level=read_committed. It is supported since Kafka 0.11 (see
	// Identity.StableOffsets). The value is not part of the protocol, which uses the isolation
	// level instead.
	LastStable Position = math.MinInt64

	// LogEnd is the end of a replica's own log, including the messages above the high watermark. Followers report it
	// too. The value is not part of the protocol, which uses debuggingReplicaID instead.
	LogEnd Position = math.MinInt64 + 1
)

// The replica IDs of clients that are not brokers.
const (
	consumerReplicaID  = -1
	debuggingReplicaID = -2
)

// readCommitted is the isolation level read_committed.
const readCommitted = 1

// Versions of ListOffsets.
const (
	timestampVersion      = 1 // oldest version with lookups by timestamp
	lastStableVersion     = 2 // oldest version with isolation levels
	leaderEpochVersion    = 4 // oldest version with leader epochs
	maxListOffsetsVersion = 6 // newest version that is used unless the position needs a later one
	localStartVersion     = 8 // oldest version with LocalStart
	tieredEndVersion      = 9 // oldest version with TieredEnd
)

// ErrNoOffset is returned for partitions without an offset in the response.
var ErrNoOffset = errors.New("no offset in response")

// LogOffsets are the offsets of all requested partitions at one position.
type LogOffsets struct {
	Offsets map[string][]cluster.Offset // by topic, in the order of the request; unknown if there is none
	Errs    []error                     // of single partitions, for example if the broker does not lead them
	// Epochs contains the leader epoch of each offset, or -1. It is nil except for Latest in Kafka 2.1 and later.
	Epochs map[string][]int32
	// NotLed contains the partitions that the broker knows, but denies leading.
	NotLed []cluster.PartitionName
	// LeadsNone is true if the broker has denied all partitions. Another broker may have answered at its address.
	LeadsNone bool
}

// ListOffsets returns the offsets of many partitions at one position, in one request. The partitions of a topic
// must be sorted, and the node must lead them, except for LogEnd. The error is only for a failure of the request.
func (c *Client) ListOffsets(ctx context.Context, n Node, position Position, requested map[string][]int32) (LogOffsets, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	versions := versionRange{newest: maxListOffsetsVersion}
	timestamp := int64(position)
	switch position {
	case LastStable:
		request.IsolationLevel = readCommitted
		versions.oldest = lastStableVersion
		timestamp = int64(Latest)
	case LogEnd:
		request.ReplicaID = debuggingReplicaID
		timestamp = int64(Latest)
	case LocalStart:
		versions = versionRange{oldest: localStartVersion, newest: localStartVersion}
	case TieredEnd:
		versions = versionRange{oldest: tieredEndVersion, newest: tieredEndVersion}
	}
	partitions := 0
	for _, ids := range requested {
		partitions += len(ids)
	}
	if partitions == 0 {
		return LogOffsets{}, nil
	}
	request.Topics = make([]kmsg.ListOffsetsRequestTopic, 0, len(requested))
	for topic, ids := range requested {
		for _, id := range ids {
			addPartition(request, topic, len(ids), id, timestamp)
		}
	}
	response, err := request.RequestWith(ctx, c.to(n, versions))
	if err != nil {
		return LogOffsets{}, err
	}
	result := LogOffsets{Offsets: splitByTopic(make([]cluster.Offset, partitions), requested)}
	if position == Latest && response.Version >= leaderEpochVersion {
		result.Epochs = splitByTopic(slices.Repeat([]int32{-1}, partitions), requested)
	}
	for _, topic := range response.Topics {
		result.add(n, position, topic, requested[topic.Topic])
	}
	// A service that ignores the replica ID denies what it does not lead, which is no sign of a wrong broker.
	if position == LogEnd {
		return result, nil
	}
	hasOtherError := slices.ContainsFunc(result.Errs, func(err error) bool { return !isNotLeader(err) })
	result.LeadsNone = len(result.Errs) == partitions && !hasOtherError
	c.countNotLeader(n, result.LeadsNone)
	return result, nil
}

// CheckTopicACL returns the denial if the user may not describe one of the topics, or the error of the request. They need
// not exist: unlike Metadata, ListOffsets never creates them. Kafka 0.10.1 to 0.11 call a denied topic unknown.
func (c *Client) CheckTopicACL(ctx context.Context, n Node, topics ...string) error {
	request := kmsg.NewPtrListOffsetsRequest()
	for _, topic := range topics {
		addPartition(request, topic, 1, 0, int64(Latest))
	}
	response, err := request.RequestWith(ctx, c.to(n, versionRange{newest: maxListOffsetsVersion}))
	if err != nil {
		return err
	}
	for _, t := range response.Topics {
		for _, p := range t.Partitions {
			if err := partitionOffset(n, t.Topic, p).Err; IsUnauthorized(err) {
				return err
			}
		}
	}
	return nil
}

// splitByTopic gives each topic its part of one slice. In a large cluster, a broker leads one partition of many topics.
func splitByTopic[T any](all []T, requested map[string][]int32) map[string][]T {
	byTopic := make(map[string][]T, len(requested))
	for topic, ids := range requested {
		byTopic[topic] = all[:len(ids):len(ids)]
		all = all[len(ids):]
	}
	return byTopic
}

// add adds the partitions of a topic that were requested.
func (l *LogOffsets) add(n Node, position Position, topic kmsg.ListOffsetsResponseTopic, requested []int32) {
	offsets := l.Offsets[topic.Topic]
	epochs := l.Epochs[topic.Topic]
	for _, p := range topic.Partitions {
		// Kafka responds with the last offset, or with -1, which would look like a failure.
		if position == TieredEnd {
			p.Offset++
		}
		if i, isRequested := slices.BinarySearch(requested, p.Partition); isRequested {
			o := partitionOffset(n, topic.Topic, p)
			offsets[i] = o.Offset
			if epochs != nil {
				epochs[i] = p.LeaderEpoch
			}
			if o.Err != nil {
				l.Errs = append(l.Errs, o.Err)
			}
			if p.ErrorCode == int16(sarama.ErrNotLeaderForPartition) {
				l.NotLed = append(l.NotLed, cluster.PartitionName{Topic: topic.Topic, Partition: p.Partition})
			}
		}
	}
}

// PartitionOffset is the first message of a partition at or after a timestamp, or after a leader epoch.
type PartitionOffset struct {
	Offset cluster.Offset
	At     time.Time // timestamp of the message; zero if it has none
	Err    error     // for example if the broker does not lead the partition
}

// Offsets are the offsets of all requested partitions, by topic and partition.
type Offsets map[string]map[int32]PartitionOffset

// OffsetsSince returns the first message at or after a timestamp in many partitions, in one
// request. The offset is unknown if there is no such message. The node must lead the partitions.
// It is supported since Kafka 0.10.1 (see Identity.Timestamps). The error is only for a failure of
// the request.
func (c *Client) OffsetsSince(ctx context.Context, n Node, requested map[string]map[int32]time.Time) (Offsets, error) {
	request := kmsg.NewPtrListOffsetsRequest()
	offsets := Offsets{}
	for topic, partitions := range requested {
		offsets[topic] = make(map[int32]PartitionOffset, len(partitions))
		for id, since := range partitions {
			timestamp := max(since.UnixMilli(), 0) // negative values have a special meaning
			addPartition(request, topic, len(partitions), id, timestamp)
			offsets[topic][id] = PartitionOffset{Err: ErrNoOffset}
		}
	}
	if len(request.Topics) == 0 {
		return nil, nil
	}
	versions := versionRange{oldest: timestampVersion, newest: maxListOffsetsVersion}
	response, err := request.RequestWith(ctx, c.to(n, versions))
	if err != nil {
		return nil, err
	}
	for _, topic := range response.Topics {
		for _, p := range topic.Partitions {
			if _, isRequested := offsets[topic.Topic][p.Partition]; isRequested {
				offsets[topic.Topic][p.Partition] = partitionOffset(n, topic.Topic, p)
			}
		}
	}
	return offsets, nil
}

// addPartition adds one of several partitions of a topic, which must follow each other.
func addPartition(request *kmsg.ListOffsetsRequest, topic string, partitions int, id int32, timestamp int64) {
	last := len(request.Topics) - 1
	if last < 0 || request.Topics[last].Topic != topic {
		t := kmsg.NewListOffsetsRequestTopic()
		t.Topic = topic
		t.Partitions = make([]kmsg.ListOffsetsRequestTopicPartition, 0, partitions)
		request.Topics = append(request.Topics, t)
		last++
	}
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition = id
	p.Timestamp = timestamp
	request.Topics[last].Partitions = append(request.Topics[last].Partitions, p)
}

// partitionOffset converts a partition of a response.
func partitionOffset(n Node, topic string, p kmsg.ListOffsetsResponseTopicPartition) PartitionOffset {
	if p.ErrorCode != 0 {
		return PartitionOffset{Err: partitionError(n, topic, p.Partition, sarama.KError(p.ErrorCode))}
	}
	// Before Kafka 0.10.1, the response has a list.
	if len(p.OldStyleOffsets) > 0 {
		p.Offset = p.OldStyleOffsets[0]
	}
	o := PartitionOffset{Offset: cluster.OffsetAt(p.Offset)}
	if o.Offset.Known() && p.Timestamp >= 0 {
		o.At = time.UnixMilli(p.Timestamp)
	}
	return o
}
