package kafka

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// commit adds a partition's commit to an OffsetFetch response up to version 4.
func commit(m *message, partition int32, offset int64, code int16) *message {
	return m.int32(partition).int64(offset).str("").int16(code)
}

func TestCommittedOffsetsOfPartitions(t *testing.T) {
	f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response {
		m := new(message).int32(3)
		m.str("orders").int32(4)
		commit(m, 2, 7, 0)
		commit(m, 0, 5, 0)
		commit(m, 1, -1, 0) // no commit
		commit(m, 3, -1, 3) // an error
		commit(m.str("never").int32(1), 0, -1, 0)
		commit(m.str("bills").int32(1), 0, 0, 0)
		return m.response()
	})
	requested := map[string][]int32{"orders": {0, 1, 2, 3}, "bills": {0}, "never": {0}}
	got, err := newTestClient(t).CommittedOffsets(testContext(t), f.node(2), "billing", requested)
	want := []cluster.GroupOffsets{
		{Topic: "bills", Commits: []cluster.Commit{{Partition: 0, Offset: cluster.OffsetAt(0)}}},
		{Topic: "orders", Commits: []cluster.Commit{
			{Partition: 0, Offset: cluster.OffsetAt(5)},
			{Partition: 2, Offset: cluster.OffsetAt(7)},
			{Partition: 3, Offset: cluster.UnknownOffset},
		}},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("CommittedOffsets = %+v, %v; want %+v", got, err, want)
	}
	// Version 0 would return the commits in ZooKeeper.
	if seen := f.received(); len(seen) != 1 || seen[0].Version != 1 {
		t.Errorf("%+v were sent, want one request of version 1", seen)
	}
}

func TestCommittedOffsetsOfAllPartitions(t *testing.T) {
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		if r.Key == keyAPIVersions {
			return apiVersionsResponse(map[int16]int16{keyOffsetFetch: 2})
		}
		m := commit(new(message).int32(1).str("orders").int32(1), 0, 5, 0)
		return m.int16(0).response()
	})
	got, err := newTestClient(t).CommittedOffsets(testContext(t), f.node(4), "billing", nil)
	want := []cluster.GroupOffsets{{Topic: "orders", Commits: []cluster.Commit{{Partition: 0, Offset: cluster.OffsetAt(5)}}}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("CommittedOffsets = %+v, %v; want %+v", got, err, want)
	}
	body := new(message).str("billing").int32(-1).Bytes() // null requests all partitions
	if seen := f.received(keyOffsetFetch); len(seen) != 1 || seen[0].Version != 2 || !bytes.Equal(seen[0].Body, body) {
		t.Errorf("%+v were sent, want one request of version 2 with body %v", seen, body)
	}
}

func TestCommittedOffsetsOfAllPartitionsUnsupported(t *testing.T) {
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		if r.Key == keyAPIVersions {
			return apiVersionsResponse(map[int16]int16{keyOffsetFetch: 1}) // older than the registration implies
		}
		return emptyListOffsets()
	})
	for _, registration := range []int{1, 2, 3, 4} {
		got, err := newTestClient(t).CommittedOffsets(testContext(t), f.node(registration), "billing", nil)
		if got != nil || !errors.Is(err, ErrUnsupported) {
			t.Errorf("registration %d: CommittedOffsets = %v, %v; want an error without a request", registration, got, err)
		}
	}
	if seen := f.received(keyOffsetFetch); len(seen) != 0 {
		t.Errorf("%+v were sent, want nothing", seen)
	}
}

func TestCommittedOffsetsOfNoPartitions(t *testing.T) {
	f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response { return fakekafka.Response{Close: true} })
	for _, requested := range []map[string][]int32{{}, {"orders": nil}} {
		got, err := newTestClient(t).CommittedOffsets(testContext(t), f.node(4), "billing", requested)
		if len(got) != 0 || err != nil {
			t.Errorf("CommittedOffsets(%v) = %v, %v", requested, got, err)
		}
	}
	if n := len(f.received()); n != 0 {
		t.Errorf("%d requests were sent", n)
	}
}

func TestCommittedOffsetsGroupError(t *testing.T) {
	for _, tt := range []struct {
		name         string
		registration int
		answer       fakekafka.Response
		want         error
	}{
		{
			"version 1, at each partition", 2,
			commit(new(message).int32(1).str("orders").int32(1), 0, -1, 16).response(),
			sarama.ErrNotCoordinatorForConsumer,
		},
		{"version 2, top level", 4, new(message).int32(0).int16(14).response(), sarama.ErrOffsetsLoadInProgress},
	} {
		t.Run(tt.name, func(t *testing.T) {
			f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
				if r.Key == keyAPIVersions {
					return apiVersionsResponse(map[int16]int16{keyOffsetFetch: 2})
				}
				return tt.answer
			})
			requested := map[string][]int32{"orders": {0}}
			got, err := newTestClient(t).CommittedOffsets(testContext(t), f.node(tt.registration), "billing", requested)
			if got != nil || !errors.Is(err, tt.want) {
				t.Errorf("CommittedOffsets = %v, %v; want %v", got, err, tt.want)
			}
		})
	}
}
