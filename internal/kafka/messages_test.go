package kafka

import (
	"hash/crc32"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/test/util/fakekafka"
)

// newMessageBroker returns a broker that leads partition 1 of the topic probe, which has a message at offset 7.
func newMessageBroker(t *testing.T, produce, fetch int16) *fakeBroker {
	t.Helper()
	versions := fakekafka.Versions{Newest: map[kmsg.Key]int16{kmsg.ApiVersions: 3, kmsg.Produce: produce, kmsg.Fetch: fetch}}
	f := newFakeBroker(t, func(r fakekafka.Request) fakekafka.Response { return versions.Respond(r, answerForProbe) })
	f.detectResponse = nil
	f.allow(kmsg.Produce, kmsg.Fetch)
	return f
}

func answerForProbe(request kmsg.Request) kmsg.Response {
	if write, ok := request.(*kmsg.ProduceRequest); ok {
		p := kmsg.ProduceResponseTopicPartition{Partition: write.Topics[0].Partitions[0].Partition}
		if p.Partition != 1 {
			p.ErrorCode = kerr.NotLeaderForPartition.Code
		}
		return &kmsg.ProduceResponse{Topics: []kmsg.ProduceResponseTopic{
			{Topic: write.Topics[0].Topic, Partitions: []kmsg.ProduceResponseTopicPartition{p}},
		}}
	}
	asked := request.(*kmsg.FetchRequest).Topics[0]
	p := kmsg.FetchResponseTopicPartition{Partition: asked.Partitions[0].Partition}
	if asked.Topic == "probe" && p.Partition == 1 && asked.Partitions[0].FetchOffset == 7 {
		p.RecordBatches = messageSetV0(7, "a")
	}
	return &kmsg.FetchResponse{Topics: []kmsg.FetchResponseTopic{{Topic: asked.Topic, Partitions: []kmsg.FetchResponseTopicPartition{p}}}}
}

// messageSetV0 encodes one message without attributes and without a key.
func messageSetV0(offset int64, value string) []byte {
	content := new(message).int8(0).int8(0).int32(-1).blob([]byte(value)).Bytes()
	checksum := new(message).int32(int32(crc32.ChecksumIEEE(content))).Bytes()
	return new(message).int64(offset).blob(append(checksum, content...)).Bytes()
}

func TestMessages(t *testing.T) {
	for _, versions := range [][2]int16{{1, 1}, {2, 3}, {9, 12}} { // Kafka 0.9, 0.10 and 3.0
		f := newMessageBroker(t, versions[0], min(versions[1], 10))
		n := f.node(5)
		c := newTestClient(t)
		if _, err := c.Produce(testContext(t), n, "probe", 1, nil, []byte("a")); err != nil {
			t.Error(err)
		}
		if _, err := c.Produce(testContext(t), n, "probe", 0, nil, []byte("a")); !IsRejection(err) {
			t.Errorf("write to another broker's partition: %v", err)
		}
		messages, err := c.Fetch(testContext(t), n, "probe", 1, 7)
		if err != nil || len(messages) != 1 || messages[0].Offset != 7 || string(messages[0].Value) != "a" {
			t.Errorf("read %+v, %v", messages, err)
		}
		if len(f.received(keyMetadata)) > 0 {
			t.Error("it requested metadata, which may create the topic")
		}
	}
}
