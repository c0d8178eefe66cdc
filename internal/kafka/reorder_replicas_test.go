package kafka

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

const keyAlterReassignments = 45

var testOrders = []cluster.Move{{Topic: "orders", Partition: 7, Replicas: []int32{2, 1}}}

func newReorderBroker(t *testing.T, version int16, moving []kmsg.ListPartitionReassignmentsResponseTopic, code int16) *fakeBroker {
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		switch r.Key {
		case keyAPIVersions:
			return apiVersionsResponse(map[int16]int16{keyMetadata: 12, keyReassignments: 0, keyAlterReassignments: version})
		case keyReassignments:
			return r.Answer(&kmsg.ListPartitionReassignmentsResponse{Topics: moving})
		case keyMetadata:
			return r.Answer(&kmsg.MetadataResponse{
				Brokers: []kmsg.MetadataResponseBroker{{NodeID: 5}},
				Topics: []kmsg.MetadataResponseTopic{
					{Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{{Partition: 7, Leader: 1, Replicas: []int32{1, 2}}}},
				},
			})
		default:
			return r.Answer(&kmsg.AlterPartitionAssignmentsResponse{Topics: []kmsg.AlterPartitionAssignmentsResponseTopic{
				{Topic: "orders", Partitions: []kmsg.AlterPartitionAssignmentsResponseTopicPartition{{Partition: 7, ErrorCode: code}}},
			}})
		}
	})
	if moving == nil {
		f.allow(keyAlterReassignments)
	}
	return f
}

func TestReorderReplicas(t *testing.T) {
	for version := range int16(2) {
		t.Run(fmt.Sprint(version), func(t *testing.T) {
			f := newReorderBroker(t, version, nil, 0)
			if err := newTestClient(t).ReorderReplicas(testContext(t), f.node(5), testOrders, nil); err != nil {
				t.Fatal(err)
			}
			sent := kmsg.NewPtrAlterPartitionAssignmentsRequest()
			f.readOnly(keyAlterReassignments, sent)
			if sent.AllowReplicationFactorChange != (version == 0) || !slices.Equal(sent.Topics[0].Partitions[0].Replicas, []int32{2, 1}) {
				t.Errorf("sent %+v", sent)
			}
		})
	}
}

func TestReorderReplicasFails(t *testing.T) {
	lost := errors.New("lock lost")
	for want, f := range map[error]*fakeBroker{
		ErrReassigning:  newReorderBroker(t, 1, []kmsg.ListPartitionReassignmentsResponseTopic{{Topic: "other"}}, 0),
		ErrUnknownTopic: newReorderBroker(t, 1, nil, 3),
		lost:            newReorderBroker(t, 1, nil, 0),
	} {
		var confirm func() error
		if errors.Is(want, lost) {
			confirm = func() error { return lost }
		}
		if err := newTestClient(t).ReorderReplicas(testContext(t), f.node(5), testOrders, confirm); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}
}

// A small partition can move between the poll and the request. Reordering must not move it back.
func TestReorderAfterFinishedReassignment(t *testing.T) {
	for _, order := range []cluster.Move{
		{PartitionName: testOrders[0].PartitionName, Replicas: []int32{3, 1}},
		{Topic: "deleted", Replicas: []int32{2, 1}},
	} {
		f := newReorderBroker(t, 1, nil, 0)
		f.allow()
		if err := newTestClient(t).ReorderReplicas(testContext(t), f.node(5), []cluster.Move{order}, nil); !errors.Is(err, ErrReassigning) {
			t.Errorf("%+v: %v", order, err)
		}
	}
}
