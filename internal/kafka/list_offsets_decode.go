package kafka

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// offsetsRequest is a ListOffsets request whose response is converted topic by topic. kmsg would allocate 72 bytes per
// partition, twice in each poll.
type offsetsRequest struct {
	*kmsg.ListOffsetsRequest
	node      Node
	position  Position
	requested map[string][]int32
}

// ResponseKind returns a response in which all offsets are unknown.
func (r *offsetsRequest) ResponseKind() kmsg.Response {
	result := LogOffsets{Offsets: make(map[string][]cluster.Offset, len(r.requested))}
	for topic, ids := range r.requested {
		result.Offsets[topic] = make([]cluster.Offset, len(ids))
	}
	if r.position == Latest && r.Version >= leaderEpochVersion {
		result.Epochs = make(map[string][]int32, len(r.requested))
		for topic, ids := range r.requested {
			result.Epochs[topic] = slices.Repeat([]int32{-1}, len(ids))
		}
	}
	return &offsetsResponse{kmsg.ListOffsetsResponse{Version: r.Version}, r, result}
}

type offsetsResponse struct {
	kmsg.ListOffsetsResponse
	request *offsetsRequest
	result  LogOffsets
}

func (r *offsetsResponse) add(topic kmsg.ListOffsetsResponseTopic) {
	r.result.add(r.request.node, topic, r.request.requested[topic.Topic])
}

// ReadFrom decodes a response. It leaves the versions before Kafka 2.8 to kmsg.
func (r *offsetsResponse) ReadFrom(body []byte) error {
	if !r.IsFlexible() {
		err := r.ListOffsetsResponse.ReadFrom(body)
		for _, topic := range r.Topics {
			r.add(topic)
		}
		return err
	}
	d := &decoder{data: body}
	r.ThrottleMillis = d.int32()
	var topic kmsg.ListOffsetsResponseTopic
	for n := d.length(); n > 0 && d.err == nil; n-- {
		topic.Topic = string(d.take(d.length()))
		topic.Partitions = topic.Partitions[:0]
		for n := d.length(); n > 0 && d.err == nil; n-- {
			topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsResponseTopicPartition{
				Partition:   d.int32(),
				ErrorCode:   d.int16(),
				Timestamp:   d.int64(),
				Offset:      d.int64(),
				LeaderEpoch: d.int32(),
			})
			d.skipTags()
		}
		d.skipTags()
		r.add(topic)
	}
	d.skipTags()
	return d.err
}
