package kafka

import (
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// randomCommits returns a response as kmsg encodes it, and what it says.
func randomCommits(seed uint64, groups, partitions int) (body []byte, want []fetchedGroup) {
	random := rand.New(rand.NewPCG(seed, 1))
	response := kmsg.OffsetFetchResponse{Version: batchVersion, ThrottleMillis: 7}
	for range groups {
		g := kmsg.OffsetFetchResponseGroup{Group: strings.Repeat("g", random.IntN(200)), ErrorCode: int16(random.IntN(2))}
		fetched := fetchedGroup{name: g.Group, code: g.ErrorCode}
		for range random.IntN(3) {
			topic := kmsg.OffsetFetchResponseGroupTopic{Topic: strings.Repeat("t", random.IntN(200))}
			topic.UnknownTags.Set(uint32(random.IntN(300)), make([]byte, random.IntN(3)))
			offsets := cluster.GroupOffsets{Topic: topic.Topic, Commits: []cluster.Commit{}}
			for range random.IntN(partitions) {
				p := kmsg.OffsetFetchResponseGroupTopicPartition{
					Partition: random.Int32(),
					Offset:    random.Int64()>>random.IntN(80) - 1,
					Metadata:  []*string{nil, new(""), new("text")}[random.IntN(3)],
					ErrorCode: int16(random.IntN(9) / 8),
				}
				topic.Partitions = append(topic.Partitions, p)
				addCommit(&offsets, p.Partition, p.Offset, p.ErrorCode)
			}
			g.Topics = append(g.Topics, topic)
			fetched.topics = append(fetched.topics, offsets)
		}
		response.Groups = append(response.Groups, g)
		want = append(want, fetched)
	}
	return response.AppendTo(nil), want
}

// FuzzDecodeCommits checks that a response arrives whole, that a part of it is an error, and that nothing panics.
func FuzzDecodeCommits(f *testing.F) {
	for seed := range uint64(20) {
		f.Add(seed, []byte{0xff, 0xff, 0xff, 0xff, byte(seed)})
	}
	f.Fuzz(func(t *testing.T, seed uint64, noise []byte) {
		body, want := randomCommits(seed, 3, 5)
		var got batchResponse
		if err := got.ReadFrom(body); err != nil || got.ThrottleMillis != 7 || !reflect.DeepEqual(got.groups, want) {
			t.Fatalf("%v: got %v, want %v", err, got.groups, want)
		}
		for n := range body {
			if new(batchResponse).ReadFrom(body[:n]) == nil {
				t.Fatalf("no error for %d of %d bytes", n, len(body))
			}
			_ = new(batchResponse).ReadFrom(append(body[:n:n], noise...))
		}
	})
}

// BenchmarkDecodeCommits compares the decoder with kmsg, whose result would still have to be converted.
func BenchmarkDecodeCommits(b *testing.B) {
	body, _ := randomCommits(1, 1000, 140)
	request := kmsg.OffsetFetchRequest{Version: batchVersion}
	for name, request := range map[string]kmsg.Request{"own": &batchRequest{request}, "kmsg": &request} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				response := request.ResponseKind()
				if err := response.ReadFrom(body); err != nil {
					b.Fatal(err)
				}
				if ofKmsg, ok := response.(*kmsg.OffsetFetchResponse); ok {
					convertCommits(ofKmsg)
				}
			}
		})
	}
}

// convertCommits does what a poll would have to do with the response of kmsg.
func convertCommits(response *kmsg.OffsetFetchResponse) {
	for _, g := range response.Groups {
		for _, topic := range g.Topics {
			t := cluster.GroupOffsets{Topic: topic.Topic, Commits: make([]cluster.Commit, 0, len(topic.Partitions))}
			for _, p := range topic.Partitions {
				addCommit(&t, p.Partition, p.Offset, p.ErrorCode)
			}
		}
	}
}
