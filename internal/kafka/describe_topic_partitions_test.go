package kafka

import (
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// A large response has several pages.
func TestEligibleLeaders(t *testing.T) {
	orders := "orders"
	deleted := "deleted"
	f := newKRaftBroker(t, func(r fakekafka.Request) fakekafka.Response {
		request := kmsg.NewPtrDescribeTopicPartitionsRequest()
		if err := r.DecodeInto(request); err != nil {
			t.Error(err)
		}
		partition := kmsg.DescribeTopicPartitionsResponseTopicPartition{LeaderEpoch: 7, ISR: []int32{3}, EligibleLeaderReplicas: []int32{1, 2}}
		partition.LastKnownELR = []int32{4}
		response := &kmsg.DescribeTopicPartitionsResponse{}
		if request.Cursor == nil {
			response.NextCursor = &kmsg.DescribeTopicPartitionsResponseNextCursor{Topic: orders, Partition: 1}
		} else {
			partition.Partition = request.Cursor.Partition
		}
		response.Topics = []kmsg.DescribeTopicPartitionsResponseTopic{
			{Topic: &deleted, ErrorCode: 3},
			{Topic: &orders, Partitions: []kmsg.DescribeTopicPartitionsResponseTopicPartition{partition}},
		}
		return r.Answer(response)
	})
	got, err := newTestClient(t).EligibleLeaders(testContext(t), f.node(5), []string{orders, deleted})
	want := []EligibleLeaders{
		{Topic: orders, Partition: 0, LeaderEpoch: 7, Replicas: []int32{1, 2}, LastKnown: []int32{4}},
		{Topic: orders, Partition: 1, LeaderEpoch: 7, Replicas: []int32{1, 2}, LastKnown: []int32{4}},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("EligibleLeaders = %+v, %v; want %+v", got, err, want)
	}
}
