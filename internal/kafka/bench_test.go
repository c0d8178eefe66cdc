//go:build unix

package kafka

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/fakekafka"
	"github.com/evenkeel/evenkeel/test/util/fakeserver"
)

// One of three brokers of a large cluster with 399 topics of 50 partitions and 1,000
// groups, each with commits for 35 partitions of two topics. It leads and coordinates a
// third of them.
const (
	benchTopics         = 399
	benchPartitionCount = 50
	benchGroups         = 333
	benchMembers        = 3
	benchCommits        = 35
	benchBrokers        = 3
)

func benchTopic(i int) string { return fmt.Sprintf("shop.eu-west.order-events-%d", i%benchTopics) }
func benchGroup(i int) string { return fmt.Sprintf("shop.eu-west.consumer-%d", i) }

// benchPartitions returns the partitions that the broker leads.
func benchPartitions() (requested map[string][]int32, partitions int) {
	requested = make(map[string][]int32, benchTopics)
	for i := range benchTopics {
		for p := range int32(benchPartitionCount) {
			if (i+int(p))%benchBrokers == 0 {
				requested[benchTopic(i)] = append(requested[benchTopic(i)], p)
				partitions++
			}
		}
	}
	return requested, partitions
}

func benchListOffsets() kmsg.Response {
	response := &kmsg.ListOffsetsResponse{Version: maxListOffsetsVersion}
	requested, _ := benchPartitions()
	for topic, partitions := range requested {
		t := kmsg.ListOffsetsResponseTopic{Topic: topic}
		for _, p := range partitions {
			t.Partitions = append(t.Partitions, kmsg.ListOffsetsResponseTopicPartition{
				Partition: p, Timestamp: -1, Offset: int64(p) << 30, LeaderEpoch: 7,
			})
		}
		response.Topics = append(response.Topics, t)
	}
	return response
}

func benchOffsetFetch() kmsg.Response {
	response := &kmsg.OffsetFetchResponse{Version: batchVersion}
	for g := range benchGroups {
		group := kmsg.OffsetFetchResponseGroup{Group: benchGroup(g)}
		for i := range 2 {
			t := kmsg.OffsetFetchResponseGroupTopic{Topic: benchTopic(g + i)}
			for p := range int32(benchCommits) {
				t.Partitions = append(t.Partitions, kmsg.OffsetFetchResponseGroupTopicPartition{
					Partition: (p*11 + int32(g)) % benchCommits, Offset: int64(p) << 30, LeaderEpoch: 7, Metadata: new(string),
				})
			}
			group.Topics = append(group.Topics, t)
		}
		response.Groups = append(response.Groups, group)
	}
	return response
}

func benchDescribeGroups() kmsg.Response {
	response := &kmsg.DescribeGroupsResponse{Version: 5}
	for g := range benchGroups {
		group := kmsg.DescribeGroupsResponseGroup{
			Group: benchGroup(g), State: "Stable", ProtocolType: consumerProtocol, Protocol: "range", AuthorizedOperations: 328,
		}
		for m := range benchMembers {
			assigned := new(message).int16(1).int32(2)
			for i := range 2 {
				assigned.str(benchTopic(g + i)).int32(benchCommits / benchMembers)
				for p := range int32(benchCommits / benchMembers) {
					assigned.int32(p*benchMembers + int32(m))
				}
			}
			assigned.int32(-1) // no user data
			group.Members = append(group.Members, kmsg.DescribeGroupsResponseGroupMember{
				MemberID: fmt.Sprintf("consumer-%d-8f14e45f-ceea-467f-a8c3-1f0c3d6b2a11", m), ClientID: "consumer", ClientHost: "/10.0.0.1",
				ProtocolMetadata: subscription(1, benchTopic(g), benchTopic(g+1)), MemberAssignment: assigned.Bytes(),
			})
		}
		response.Groups = append(response.Groups, group)
	}
	return response
}

func benchListGroups() kmsg.Response {
	response := &kmsg.ListGroupsResponse{Version: 5}
	for g := range benchGroups {
		response.Groups = append(response.Groups, kmsg.ListGroupsResponseGroup{
			Group: benchGroup(g), ProtocolType: consumerProtocol, GroupState: "Stable", GroupType: "classic",
		})
	}
	return response
}

func benchMetadata() kmsg.Response {
	response := &kmsg.MetadataResponse{Version: 12, ClusterID: new(string)}
	for id := range int32(benchBrokers) {
		response.Brokers = append(response.Brokers, kmsg.MetadataResponseBroker{NodeID: id, Host: "k1.example.org", Port: 9092})
	}
	for i := range benchTopics {
		name := benchTopic(i)
		t := kmsg.MetadataResponseTopic{Topic: &name, TopicID: [16]byte{1, byte(i), byte(i >> 8)}, AuthorizedOperations: 328}
		for p := range int32(benchPartitionCount) {
			order := []int32{p % benchBrokers, (p + 1) % benchBrokers, (p + 2) % benchBrokers}
			t.Partitions = append(t.Partitions, kmsg.MetadataResponseTopicPartition{
				Partition: p, Leader: order[0], LeaderEpoch: 7, Replicas: order, ISR: order,
			})
		}
		response.Topics = append(response.Topics, t)
	}
	return response
}

// newReplayBroker starts a broker with fixed responses and little overhead.
func newReplayBroker(b *testing.B) Node {
	b.Helper()
	responses := map[kmsg.Key][]byte{keyAPIVersions: apiVersionsResponse(map[int16]int16{
		keyListOffsets: 6, keyMetadata: 12, keyOffsetFetch: 8, keyDescribeGroups: 5, keyListGroups: 5,
	}).Body}
	for _, r := range []kmsg.Response{benchListOffsets(), benchOffsetFetch(), benchDescribeGroups(), benchListGroups(), benchMetadata()} {
		responses[kmsg.Key(r.Key())] = r.AppendTo([]byte{0}) // tagged fields of the header
	}
	probeResponse := make([]byte, 7)
	broker := fakekafka.Broker{Errorf: b.Errorf, Handle: func(r fakekafka.Request) fakekafka.Response {
		if isProbe := r.Key == keyListOffsets && len(r.Frame) < 32; isProbe {
			return fakekafka.Response{Body: probeResponse}
		}
		return fakekafka.Response{Body: responses[r.Key]}
	}}
	server := fakeserver.New(b, fakeserver.Listen(b), broker.Serve)
	return Node{ID: 1, Addr: server.Addr().String(), Registration: 5}
}

// cpuTime returns the CPU time of the process.
func cpuTime(b *testing.B) time.Duration {
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// BenchmarkAnswers sends the largest requests of a poll and decodes the responses.
func BenchmarkAnswers(b *testing.B) {
	groups := make([]string, benchGroups)
	for i := range groups {
		groups[i] = benchGroup(i)
	}
	requested, partitions := benchPartitions()
	ctx := context.Background()
	for _, bench := range []struct {
		name string
		run  func(*Client, Node) (got int, err error)
		want int
	}{
		{"ListOffsets", func(c *Client, n Node) (int, error) {
			offsets, err := c.ListOffsets(ctx, n, Latest, requested)
			return countOffsets(offsets), err
		}, partitions},
		{"OffsetFetch", func(c *Client, n Node) (int, error) {
			commits, err := c.CommittedOffsetsOf(ctx, n, groups)
			return countCommits(commits), err
		}, benchGroups * 2 * benchCommits},
		{"DescribeGroups", func(c *Client, n Node) (members int, err error) {
			described, err := c.DescribeGroups(ctx, n, cluster.GroupTypeClassic, groups)
			for _, g := range described {
				members += g.Members
			}
			return members, err
		}, benchGroups * benchMembers},
		{"ListGroups", func(c *Client, n Node) (int, error) {
			listed, err := c.ListGroups(ctx, n)
			return len(listed), err
		}, benchGroups},
		{"Metadata", func(c *Client, n Node) (int, error) {
			m, err := c.Metadata(ctx, n)
			if err != nil {
				return 0, err
			}
			return len(m.TopicMetadata.Topics), nil
		}, benchTopics},
		{"Probe", func(c *Client, n Node) (int, error) {
			_, err := c.Probe(ctx, n)
			return 0, err
		}, 0},
	} {
		b.Run(bench.name, func(b *testing.B) {
			c := NewClient(Options{})
			n := newReplayBroker(b)
			b.Cleanup(c.Close)
			if got, err := bench.run(c, n); got != bench.want || err != nil {
				b.Fatalf("got %d, %v; want %d", got, err, bench.want)
			}
			b.ReportAllocs()
			before := cpuTime(b)
			for b.Loop() {
				if _, err := bench.run(c, n); err != nil {
					b.Fatal(err)
				}
			}
			b.ReportMetric(float64(cpuTime(b)-before)/float64(b.N), "cpu-ns/op")
		})
	}
}

func countOffsets(response LogOffsets) (known int) {
	for _, partitions := range response.Offsets {
		for _, offset := range partitions {
			if offset.Known() {
				known++
			}
		}
	}
	return known
}

func countCommits(commits map[string]GroupCommits) (known int) {
	for _, g := range commits {
		for _, t := range g.Topics {
			known += len(t.Commits)
		}
	}
	return known
}
