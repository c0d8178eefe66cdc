package kafka

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// wireExample returns a request for one topic, and a response to it that kmsg has encoded.
func wireExample(partitions int32) (*positionRequest, []byte) {
	request := &positionRequest{ListOffsetsRequest: kmsg.NewListOffsetsRequest(), timestamp: int64(Earliest), partitions: map[string][]int32{}}
	request.Version = maxListOffsetsVersion
	request.IsolationLevel = readCommitted
	topic := kmsg.ListOffsetsResponseTopic{Topic: "t"}
	topic.UnknownTags.Set(3, []byte("later"))
	for id := range partitions {
		request.partitions["t"] = append(request.partitions["t"], 2*id)
		topic.Partitions = append(topic.Partitions,
			kmsg.ListOffsetsResponseTopicPartition{Partition: id, Offset: int64(id)<<30 - 1, ErrorCode: int16(id % 70 / 66)})
	}
	response := kmsg.ListOffsetsResponse{Version: request.Version, ThrottleMillis: 7, Topics: []kmsg.ListOffsetsResponseTopic{topic}}
	return request, response.AppendTo(nil)
}

func TestListOffsetsWireAgreesWithKmsg(t *testing.T) {
	request, body := wireExample(200)
	if !bytes.Equal(request.AppendTo(nil), request.withTopics().AppendTo(nil)) {
		t.Error("the requests differ")
	}
	got := request.ResponseKind().(*positionResponse)
	want := request.ResponseKind().(*positionResponse)
	if err := errors.Join(got.ReadFrom(body), want.readWithKmsg(body)); err != nil || len(got.failed) == 0 {
		t.Fatalf("%v, with %d failed partitions", err, len(got.failed))
	}
	want.Topics = nil
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	for n := range body {
		if request.ResponseKind().ReadFrom(body[:n]) == nil {
			t.Fatalf("no error for %d of %d bytes", n, len(body))
		}
	}
}

func BenchmarkListOffsetsWire(b *testing.B) {
	request, body := wireExample(20_000)
	var buffer []byte
	for name, call := range map[string]func() error{
		"own": func() error {
			buffer = request.AppendTo(buffer[:0])
			return request.ResponseKind().ReadFrom(body)
		},
		"kmsg": func() error {
			buffer = request.withTopics().AppendTo(buffer[:0])
			return request.ResponseKind().(*positionResponse).readWithKmsg(body)
		},
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if err := call(); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
