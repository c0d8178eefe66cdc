package kafka

import (
	"bytes"
	"errors"
	"testing"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

func newEpochBroker(t *testing.T, version int16) *fakeBroker {
	t.Helper()
	return newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		if r.Key == keyAPIVersions {
			return apiVersionsResponse(map[int16]int16{keyEpochEnds: version})
		}
		return r.Answer(&kmsg.OffsetForLeaderEpochResponse{Topics: []kmsg.OffsetForLeaderEpochResponseTopic{{
			Topic: "orders",
			Partitions: []kmsg.OffsetForLeaderEpochResponseTopicPartition{
				{Partition: 0, EndOffset: 70},
				{Partition: 1, EndOffset: -1},
				{Partition: 2, ErrorCode: int16(sarama.ErrNotLeaderForPartition)},
				{Partition: 9},
			},
		}}})
	})
}

func TestEpochEnds(t *testing.T) {
	f := newEpochBroker(t, 3)
	ends, err := newTestClient(t).EpochEnds(testContext(t), f.node(5), map[string]map[int32]int32{"orders": {0: 4, 1: 4, 2: 4, 3: 4}})
	if err != nil || len(ends["orders"]) != 4 {
		t.Fatalf("got %+v, %v", ends, err)
	}
	for id, want := range []PartitionOffset{{Offset: cluster.OffsetAt(70)}, {}, {Err: sarama.ErrNotLeaderForPartition}, {Err: ErrNoOffset}} {
		if got := ends["orders"][int32(id)]; got.Offset != want.Offset || !errors.Is(got.Err, want.Err) {
			t.Errorf("partition %d: %+v, want %+v", id, got, want)
		}
	}
	// A partition has its ID, the current epoch, and the requested one.
	if body := f.received(keyEpochEnds)[0].Body; !bytes.Contains(body, new(message).int32(2).int32(-1).int32(4).Bytes()) {
		t.Errorf("the request was %v", body)
	}
}

func TestEpochEndsBeforeKafka21(t *testing.T) {
	_, err := newTestClient(t).EpochEnds(testContext(t), newEpochBroker(t, 1).node(4), map[string]map[int32]int32{"orders": {0: 4}})
	if !errors.Is(err, ErrUnsupported) {
		t.Errorf("got %v", err)
	}
}
