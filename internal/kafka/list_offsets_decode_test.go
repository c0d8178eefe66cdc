package kafka

import (
	"math/rand/v2"
	"reflect"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func randomOffsets(seed uint64) kmsg.ListOffsetsResponse {
	random := rand.New(rand.NewPCG(seed, 1))
	response := kmsg.ListOffsetsResponse{ThrottleMillis: 7}
	for _, name := range []string{"a", "b", "not requested"} {
		topic := kmsg.ListOffsetsResponseTopic{Topic: name}
		topic.UnknownTags.Set(random.Uint32N(300), make([]byte, random.IntN(3)))
		for range random.IntN(5) {
			topic.Partitions = append(topic.Partitions, kmsg.ListOffsetsResponseTopicPartition{
				Partition:   random.Int32N(4),
				ErrorCode:   int16(random.IntN(9) / 8),
				Offset:      random.Int64()>>random.IntN(80) - 1,
				LeaderEpoch: random.Int32(),
			})
		}
		response.Topics = append(response.Topics, topic)
	}
	return response
}

// FuzzDecodeOffsets checks that the decoder agrees with kmsg, that a partial response is an error, and that nothing panics.
func FuzzDecodeOffsets(f *testing.F) {
	for seed := range uint64(20) {
		f.Add(seed, []byte{0xff, 0xff, 0xff, 0xff, byte(seed)})
	}
	f.Fuzz(func(t *testing.T, seed uint64, noise []byte) {
		sent := randomOffsets(seed)
		decode := func(body []byte) (*offsetsResponse, error) {
			request := offsetsRequest{&kmsg.ListOffsetsRequest{Version: sent.Version}, Node{}, Latest, map[string][]int32{"a": {0, 1, 2}, "b": {1, 3}}}
			response := request.ResponseKind().(*offsetsResponse)
			return response, response.ReadFrom(body)
		}
		sent.Version = leaderEpochVersion
		want, _ := decode(sent.AppendTo(nil))
		sent.Version = maxListOffsetsVersion
		body := sent.AppendTo(nil)
		if got, err := decode(body); err != nil || got.ThrottleMillis != 7 || !reflect.DeepEqual(got.result, want.result) {
			t.Fatalf("%v: got %v, want %v", err, got.result, want.result)
		}
		for n := range body {
			if _, err := decode(body[:n]); err == nil {
				t.Fatalf("no error for %d of %d bytes", n, len(body))
			}
			_, _ = decode(append(body[:n:n], noise...))
		}
	})
}
