package kafka

import (
	"encoding/binary"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// wireVersion is the version of ListOffsets whose format this file knows.
const wireVersion = 6

// positionRequest is ListOffsets for one position in many partitions. With kmsg, its request and its response would be
// a quarter of the garbage of a poll. So this file writes and reads the version of current releases itself, and leaves
// the older ones to kmsg. BenchmarkListOffsetsWire measures what that saves.
type positionRequest struct {
	kmsg.ListOffsetsRequest // without topics

	partitions map[string][]int32
	timestamp  int64
}

// AppendTo appends the body of the request.
func (r *positionRequest) AppendTo(b []byte) []byte {
	if r.Version != wireVersion {
		return r.withTopics().AppendTo(b)
	}
	const (
		// none is -1, which stands for no replica ID and for an unknown leader epoch.
		none   = 1<<32 - 1
		noTags = 0
	)
	b = append(binary.BigEndian.AppendUint32(b, none), byte(r.IsolationLevel))
	b = appendLength(b, len(r.partitions))
	for topic, ids := range r.partitions {
		b = append(appendLength(b, len(topic)), topic...)
		b = appendLength(b, len(ids))
		for _, id := range ids {
			b = binary.BigEndian.AppendUint32(b, uint32(id))
			b = binary.BigEndian.AppendUint32(b, none)
			b = append(binary.BigEndian.AppendUint64(b, uint64(r.timestamp)), noTags)
		}
		b = append(b, noTags)
	}
	return append(b, noTags)
}

func appendLength(b []byte, n int) []byte { return binary.AppendUvarint(b, uint64(n+1)) }

// withTopics returns the request as kmsg needs it.
func (r *positionRequest) withTopics() *kmsg.ListOffsetsRequest {
	request := r.ListOffsetsRequest
	for topic, ids := range r.partitions {
		for _, id := range ids {
			addPartition(&request, topic, len(ids), id, r.timestamp)
		}
	}
	return &request
}

// ResponseKind returns an empty response.
func (r *positionRequest) ResponseKind() kmsg.Response {
	response := &positionResponse{partitions: r.partitions, offsets: make(map[string][]cluster.Offset, len(r.partitions))}
	response.Version = r.Version
	for topic, ids := range r.partitions {
		response.offsets[topic] = make([]cluster.Offset, len(ids))
	}
	return response
}

type positionResponse struct {
	// The embedded response holds the version and the throttle time.
	kmsg.ListOffsetsResponse

	partitions map[string][]int32
	offsets    map[string][]cluster.Offset // in the order of partitions
	failed     []failedPartition
}

type failedPartition struct {
	cluster.PartitionName
	code int16
}

// ReadFrom decodes a response.
func (r *positionResponse) ReadFrom(body []byte) error {
	if r.Version != wireVersion {
		return r.readWithKmsg(body)
	}
	d := &decoder{data: body}
	r.ThrottleMillis = d.int32()
	for n := d.length(); n > 0 && d.err == nil; n-- {
		add := r.adder(string(d.take(d.length())))
		for n := d.length(); n > 0 && d.err == nil; n-- {
			id := d.int32()
			code := d.int16()
			d.int64() // the timestamp
			add(id, code, d.int64())
			d.int32() // the leader epoch
			d.skipTags()
		}
		d.skipTags()
	}
	d.skipTags()
	return d.err
}

func (r *positionResponse) readWithKmsg(body []byte) error {
	err := r.ListOffsetsResponse.ReadFrom(body)
	for _, topic := range r.Topics {
		add := r.adder(topic.Topic)
		for _, p := range topic.Partitions {
			if len(p.OldStyleOffsets) > 0 { // version 0, used before Kafka 0.10.1
				p.Offset = p.OldStyleOffsets[0]
			}
			add(p.Partition, p.ErrorCode, p.Offset)
		}
	}
	return err
}

// adder returns a function that adds the partitions of a topic, if they were requested.
func (r *positionResponse) adder(topic string) func(id int32, code int16, offset int64) {
	ids := r.partitions[topic]
	offsets := r.offsets[topic]
	return func(id int32, code int16, offset int64) {
		i, isRequested := slices.BinarySearch(ids, id)
		switch {
		case !isRequested:
		case code != 0:
			offsets[i] = cluster.UnknownOffset
			r.failed = append(r.failed, failedPartition{cluster.PartitionName{Topic: topic, Partition: id}, code})
		default:
			offsets[i] = cluster.OffsetAt(offset)
		}
	}
}
