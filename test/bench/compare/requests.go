//go:build linux

package main

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"net"
	"slices"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// bareClient sends requests that were encoded before, and throws the answers away.
type bareClient struct {
	conns []net.Conn
	// calls are those of one kind of request, by its name.
	calls map[string][]call
}

type call struct {
	conn  net.Conn
	frame []byte
}

// newBareClient prepares the requests for a cluster in which nothing changes.
func newBareClient(bootstrap string) (*bareClient, error) {
	c := &bareClient{calls: map[string][]call{}}
	conn, err := c.dial(bootstrap)
	if err != nil {
		return c, err
	}
	metadata := &kmsg.MetadataResponse{Version: 12}
	if err := c.add("Metadata", conn, &kmsg.MetadataRequest{Version: 12}).decode(metadata); err != nil {
		return c, err
	}
	for _, b := range metadata.Brokers {
		conn, err := c.dial(net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port))))
		if err != nil {
			return c, err
		}
		listed := &kmsg.ListGroupsResponse{Version: 4}
		if err := c.add("ListGroups", conn, &kmsg.ListGroupsRequest{Version: 4}).decode(listed); err != nil {
			return c, err
		}
		describe := &kmsg.DescribeGroupsRequest{Version: 5}
		fetch := &kmsg.OffsetFetchRequest{Version: 8}
		for _, g := range listed.Groups {
			describe.Groups = append(describe.Groups, g.Group)
			fetch.Groups = append(fetch.Groups, kmsg.OffsetFetchRequestGroup{Group: g.Group})
		}
		c.add("DescribeGroups", conn, describe)
		c.add("OffsetFetch", conn, fetch)
		c.add("ListOffsets, start", conn, listOffsets(metadata, b.NodeID, -2, 0))
		c.add("ListOffsets, end", conn, listOffsets(metadata, b.NodeID, -1, 0))
		c.add("ListOffsets, last stable", conn, listOffsets(metadata, b.NodeID, -1, 1))
		c.add("ListOffsets, sample of log ends", conn, sampleLogEnds(metadata, b.NodeID))
		c.add("DescribeLogDirs", conn, &kmsg.DescribeLogDirsRequest{Version: 4})
	}
	return c, nil
}

func listOffsets(metadata *kmsg.MetadataResponse, leader int32, timestamp int64, isolation int8) *kmsg.ListOffsetsRequest {
	request := &kmsg.ListOffsetsRequest{Version: 6, ReplicaID: -1, IsolationLevel: isolation}
	for _, topic := range metadata.Topics {
		t := kmsg.ListOffsetsRequestTopic{Topic: *topic.Topic}
		for _, p := range topic.Partitions {
			if p.Leader == leader {
				t.Partitions = append(t.Partitions, kmsg.ListOffsetsRequestTopicPartition{Partition: p.Partition, CurrentLeaderEpoch: -1, Timestamp: timestamp})
			}
		}
		request.Topics = append(request.Topics, t)
	}
	return request
}

// sampleLogEnds returns the most expensive request for stalled followers, in which each partition has another topic.
func sampleLogEnds(metadata *kmsg.MetadataResponse, leader int32) kmsg.Request {
	const partitions = 32
	request := listOffsets(metadata, leader, -1, 0)
	request.ReplicaID = -2
	request.Topics = request.Topics[:partitions]
	for i, t := range request.Topics {
		request.Topics[i].Partitions = t.Partitions[:min(len(t.Partitions), 1)]
	}
	return request
}

func (c *bareClient) dial(address string) (net.Conn, error) {
	conn, err := net.DialTimeout("tcp", address, time.Minute)
	if err == nil {
		c.conns = append(c.conns, conn)
	}
	return conn, err
}

func (c *bareClient) close() {
	for _, conn := range c.conns {
		_ = conn.Close()
	}
}

func (c *bareClient) add(kind string, conn net.Conn, request kmsg.Request) call {
	added := call{conn, kmsg.NewRequestFormatter(kmsg.FormatterClientID("bare")).AppendRequest(nil, request, 0)}
	c.calls[kind] = append(c.calls[kind], added)
	return added
}

// send sends all requests of one kind, several times.
func (c *bareClient) send(kind string, times int) error {
	for range times {
		for _, call := range c.calls[kind] {
			if err := call.send(io.Discard); err != nil {
				return fmt.Errorf("%s: %w", kind, err)
			}
		}
	}
	return nil
}

func (c call) send(answer io.Writer) error {
	if err := c.conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		return err
	}
	if _, err := c.conn.Write(c.frame); err != nil {
		return err
	}
	var size uint32
	if err := binary.Read(c.conn, binary.BigEndian, &size); err != nil {
		return err
	}
	_, err := io.CopyN(answer, c.conn, int64(size))
	return err
}

func (c call) decode(response kmsg.Response) error {
	const header = 5 // the correlation ID, and no tagged fields
	var answer bytes.Buffer
	if err := c.send(&answer); err != nil {
		return err
	}
	answer.Next(header)
	return response.ReadFrom(answer.Bytes())
}

// printRequestCosts prints what each kind of request costs the brokers, when they have had time to optimize their code.
func printRequestCosts(c *testbed.Cluster) error {
	const repetitions = 50
	bare, err := newBareClient(c.Bootstrap()[0])
	defer bare.close()
	if err != nil {
		return err
	}
	fmt.Println("\n| request | brokers' CPU time |\n|---|---|")
	for _, kind := range slices.Sorted(maps.Keys(bare.calls)) {
		if err := bare.send(kind, repetitions); err != nil {
			return err
		}
		before, beforeErr := brokersCPU(c)
		err := bare.send(kind, repetitions)
		after, afterErr := brokersCPU(c)
		if err := cmp.Or(err, beforeErr, afterErr); err != nil {
			return err
		}
		fmt.Printf("| %s | %v |\n", kind, (after-before)/repetitions)
	}
	return nil
}

// brokersCPU returns the CPU time that the brokers have used since they started.
func brokersCPU(c *testbed.Cluster) (time.Duration, error) {
	var sum time.Duration
	for _, b := range c.Brokers() {
		used, err := b.CPU()
		if err != nil {
			return 0, err
		}
		sum += used
	}
	return sum, nil
}
