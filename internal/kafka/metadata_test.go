package kafka

import (
	"errors"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

func TestMetadata(t *testing.T) {
	id := "cluster-1"
	rack := "a"
	orders := "orders"
	going := "going"
	bills := "bills"
	response := &kmsg.MetadataResponse{
		ClusterID: &id, ControllerID: 2,
		Brokers: []kmsg.MetadataResponseBroker{{NodeID: 1, Host: "k1", Port: 9092, Rack: &rack}, {NodeID: 2, Host: "::1", Port: 9093}},
		Topics: []kmsg.MetadataResponseTopic{
			{Topic: &orders, Partitions: []kmsg.MetadataResponseTopicPartition{
				{ErrorCode: 9, Partition: 1, Leader: 1, LeaderEpoch: 4, Replicas: []int32{1, 2}, ISR: []int32{1}, OfflineReplicas: []int32{2}}, // a replica is not available
				{Partition: 0, Leader: 2, LeaderEpoch: 7, Replicas: []int32{2, 1}, ISR: []int32{2, 1}},
				{ErrorCode: 5, Partition: 2, Leader: -1, LeaderEpoch: 8, Replicas: []int32{2, 1}, ISR: []int32{1}, OfflineReplicas: []int32{1}},
				{ErrorCode: 72, Partition: 3, Leader: 1, LeaderEpoch: 9, Replicas: []int32{1}, ISR: []int32{1}},
			}},
			{ErrorCode: 3, Topic: &going},
			{Topic: &bills},
		},
	}
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response {
		if r.Key == keyAPIVersions {
			return apiVersionsResponse(map[int16]int16{keyMetadata: 8, keyUpdateMetadata: 5})
		}
		return r.Answer(response)
	})
	c := newTestClient(t)
	got, err := c.Metadata(testContext(t), f.node(4))
	if err != nil {
		t.Fatal(err)
	}
	want := &Metadata{
		Brokers: map[int32]*cluster.Registration{
			1: {ID: 1, Rack: "a", Endpoints: []cluster.Endpoint{{Host: "k1", Port: 9092}}},
			2: {ID: 2, Endpoints: []cluster.Endpoint{{Host: "::1", Port: 9093}}},
		},
		ClusterID: "cluster-1", Controller: 2,
		TopicMetadata: &cluster.TopicMetadata{OfflineReplicasKnown: true, Topics: []cluster.Topic{
			{Name: "bills"},
			{Name: "going", Unreadable: true},
			{Name: "orders", Partitions: []cluster.Partition{
				{ID: 0, State: cluster.StateRecorded, Replicas: []int32{2, 1}, Leader: 2, ISR: []int32{2, 1}, LeaderEpoch: 7, Version: cluster.NoVersion},
				{ID: 1, State: cluster.StateRecorded, Replicas: []int32{1, 2}, Leader: 1, ISR: []int32{1}, Offline: []int32{2}, LeaderEpoch: 4, Version: cluster.NoVersion},
				{ID: 2, State: cluster.StateRecorded, Replicas: []int32{2, 1}, Leader: cluster.NoLeader, ISR: []int32{1}, Offline: []int32{1}, LeaderEpoch: 8, Version: cluster.NoVersion},
				{ID: 3, State: cluster.StateUnknown, Replicas: []int32{1}, Leader: 1, ISR: []int32{1}, LeaderEpoch: 9, Version: cluster.NoVersion},
			}},
		}},
	}
	var faults []string
	for _, fault := range got.TopicMetadata.Faults {
		faults = append(faults, fault.Target)
	}
	if !slices.Equal(faults, []string{"partition orders-3", "topic going"}) {
		t.Errorf("faults of %q", faults)
	}
	got.TopicMetadata.Faults = nil
	if diff := cmp.Diff(want, got, cmpopts.EquateEmpty(), cmpopts.IgnoreUnexported(cluster.Partition{}),
		cmp.Comparer(func(a, b cluster.Offset) bool { return a == b })); diff != "" {
		t.Errorf("Metadata (-want +got):\n%s", diff)
	}
	sent := kmsg.NewPtrMetadataRequest()
	f.readOnly(keyMetadata, sent)
	if sent.Version != 8 || sent.Topics != nil || sent.AllowAutoTopicCreation {
		t.Errorf("%+v was sent, want version 8 for all topics without creation", sent)
	}
}

// Version 0 requests all topics with an empty list.
func TestMetadataVersion0(t *testing.T) {
	f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response {
		m := new(message).int32(1).int32(1).str("k1").int32(9092).int32(1)
		m.int16(0).str("orders").int32(1)
		m.int16(0).int32(0).int32(1).int32(1).int32(1).int32(1).int32(1)
		return m.response()
	})
	got, err := newTestClient(t).Metadata(testContext(t), f.node(2))
	if err != nil {
		t.Fatal(err)
	}
	p := got.TopicMetadata.Topics[0].Partitions[0]
	if got.Controller != -1 || got.ClusterID != "" || got.TopicMetadata.OfflineReplicasKnown || p.LeaderEpoch != -1 || p.Leader != 1 {
		t.Errorf("Metadata = %+v, partition %+v", got, p)
	}
	if seen := f.received(keyMetadata); len(seen) != 1 || seen[0].Version != 0 || string(seen[0].Body) != "\x00\x00\x00\x00" {
		t.Errorf("%+v were sent, want one request of version 0 with an empty list", seen)
	}
}

func TestMetadataWithoutBrokers(t *testing.T) {
	f := newFakeBroker(t, func(fakekafka.Request) fakekafka.Response { return new(message).int32(0).int32(0).response() })
	got, err := newTestClient(t).Metadata(testContext(t), f.node(2))
	if got != nil || !errors.Is(err, ErrIncomplete) {
		t.Errorf("Metadata = %v, %v; want %v", got, err, ErrIncomplete)
	}
}

func TestCheckMetadataRequestsNoTopics(t *testing.T) {
	f := newKRaftBroker(t, func(r fakekafka.Request) fakekafka.Response { return r.Answer(&kmsg.MetadataResponse{}) })
	if err := newTestClient(t).CheckMetadata(testContext(t), f.node(0)); !errors.Is(err, ErrIncomplete) {
		t.Errorf("CheckMetadata = %v, want %v", err, ErrIncomplete)
	}
	sent := kmsg.NewPtrMetadataRequest()
	f.readOnly(keyMetadata, sent)
	if sent.Topics == nil || len(sent.Topics) > 0 {
		t.Errorf("%+v was sent, want an empty list of topics", sent)
	}
}

func TestClusterIDRequestsNoTopics(t *testing.T) {
	f := newKRaftBroker(t, func(r fakekafka.Request) fakekafka.Response {
		return r.Answer(&kmsg.MetadataResponse{ClusterID: new("green")})
	})
	if id, err := newTestClient(t).ClusterID(testContext(t), f.node(0)); id != "green" || err != nil {
		t.Errorf("ClusterID = %q, %v; want green", id, err)
	}
	sent := kmsg.NewPtrMetadataRequest()
	f.readOnly(keyMetadata, sent)
	if sent.Topics == nil || len(sent.Topics) > 0 {
		t.Errorf("%+v was sent, want an empty list of topics", sent)
	}
}
