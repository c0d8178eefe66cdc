package kafka

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ErrIncomplete is returned if a broker has not received any metadata from the controller.
var ErrIncomplete = errors.New("broker has not received metadata; check that the controller can reach its advertised listener")

// Metadata is the response to a Metadata request.
type Metadata struct {
	Brokers       map[int32]*cluster.Registration // unfenced brokers by id, each with the endpoint of the queried listener
	ClusterID     string                          // "" before Kafka 0.10.1
	Controller    int32                           // -1 if there is none or it is not named (see Identity.NamesController)
	TopicMetadata *cluster.TopicMetadata
}

// Metadata returns all brokers and topics. It never requests a topic by name, because that
// may create the topic.
func (c *Client) Metadata(ctx context.Context, n Node) (*Metadata, error) {
	response, err := c.requestMetadata(ctx, n, nil)
	if err != nil {
		return nil, err
	}
	return &Metadata{
		Brokers:       listedBrokers(response),
		ClusterID:     text(response.ClusterID),
		Controller:    response.ControllerID,
		TopicMetadata: topicMetadata(response),
	}, nil
}

// ListBrokers returns the brokers of [Client.Metadata] without requesting any topics.
func (c *Client) ListBrokers(ctx context.Context, n Node) (map[int32]*cluster.Registration, error) {
	response, err := c.requestMetadata(ctx, n, noTopics)
	if err != nil {
		return nil, err
	}
	return listedBrokers(response), nil
}

func listedBrokers(response *kmsg.MetadataResponse) map[int32]*cluster.Registration {
	brokers := make(map[int32]*cluster.Registration, len(response.Brokers))
	for _, b := range response.Brokers {
		brokers[b.NodeID] = registration(b.NodeID, b.Host, b.Port, b.Rack)
	}
	return brokers
}

// CheckMetadata returns [ErrIncomplete] if a broker has no metadata. It requests no topics, but Kafka 0.9 returns them.
func (c *Client) CheckMetadata(ctx context.Context, n Node) error {
	_, err := c.requestMetadata(ctx, n, noTopics)
	return err
}

// ClusterID returns the ID of the cluster that a new client would reach at an address, or "" before Kafka 0.10.1. It
// opens a connection for that, because the existing ones outlive a change in DNS or in a load balancer.
func (c *Client) ClusterID(ctx context.Context, n Node) (string, error) {
	to := c.to(n, versionRange{newest: maxMetadataVersion})
	to.conn = c.broker(n).singleConn
	response, err := (&kmsg.MetadataRequest{Topics: noTopics}).RequestWith(ctx, to)
	if err != nil {
		return "", err
	}
	return text(response.ClusterID), nil
}

// NamedController returns the controller that a broker's metadata names, or -1.
func (c *Client) NamedController(ctx context.Context, n Node) (int32, error) {
	request := &kmsg.MetadataRequest{Topics: noTopics}
	response, err := request.RequestWith(ctx, c.to(n, versionRange{newest: maxMetadataVersion}))
	if err != nil {
		return -1, err
	}
	return response.ControllerID, nil
}

const maxMetadataVersion = 12

// noTopics is not nil, which would request all topics.
var noTopics = []kmsg.MetadataRequestTopic{}

// requestMetadata requests all topics if topics is nil.
func (c *Client) requestMetadata(ctx context.Context, n Node, topics []kmsg.MetadataRequestTopic) (*kmsg.MetadataResponse, error) {
	request := &kmsg.MetadataRequest{Topics: topics, AllowAutoTopicCreation: false}
	response, err := request.RequestWith(ctx, c.to(n, versionRange{newest: maxMetadataVersion}))
	if err != nil {
		return nil, err
	}
	if len(response.Brokers) == 0 {
		return nil, fmt.Errorf("%s: %w", n, ErrIncomplete)
	}
	return response, nil
}

// registration returns a broker from a response in the type used for registrations in
// ZooKeeper.
func registration(id int32, host string, port int32, rack *string) *cluster.Registration {
	return &cluster.Registration{ID: id, Rack: text(rack), Endpoints: []cluster.Endpoint{{Host: host, Port: int(port)}}}
}

// topicMetadata converts the topics of a response.
func topicMetadata(response *kmsg.MetadataResponse) *cluster.TopicMetadata {
	all := &cluster.TopicMetadata{
		Topics:               make([]cluster.Topic, 0, len(response.Topics)),
		OfflineReplicasKnown: response.Version >= 5,
	}
	addFault := func(target string, code int16) {
		if len(all.Faults) < maxFaults {
			err := fmt.Errorf("metadata of %s: %w", target, sarama.KError(code))
			all.Faults = append(all.Faults, cluster.Fault{Target: target, Reason: Reason(err), Err: err})
		}
	}
	for _, topic := range response.Topics {
		t := cluster.Topic{Name: text(topic.Topic), Partitions: make([]cluster.Partition, 0, len(topic.Partitions))}
		if topic.TopicID != [16]byte{} {
			t.ID = base64.RawURLEncoding.EncodeToString(topic.TopicID[:])
		}
		// A topic whose leaders are not elected yet has an error code as well, but also has
		// partitions.
		t.Unreadable = topic.ErrorCode != 0 && len(topic.Partitions) == 0
		if t.Unreadable {
			addFault("topic "+t.Name, topic.ErrorCode)
		}
		for _, p := range topic.Partitions {
			converted := partition(p)
			if converted.State == cluster.StateUnknown {
				addFault("partition "+cluster.PartitionName{Topic: t.Name, Partition: p.Partition}.String(), p.ErrorCode)
			}
			t.Partitions = append(t.Partitions, converted)
		}
		sortByPartition(t.Partitions, func(p *cluster.Partition) int32 { return p.ID })
		all.Topics = append(all.Topics, t)
	}
	slices.SortFunc(all.Topics, func(a, b cluster.Topic) int { return strings.Compare(a.Name, b.Name) })
	return all
}

// partition converts a partition. Its state is unknown if there is an error that may be about the
// leader.
func partition(from kmsg.MetadataResponseTopicPartition) cluster.Partition {
	p := cluster.Partition{
		ID:          from.Partition,
		State:       cluster.StateRecorded,
		Leader:      from.Leader,
		LeaderEpoch: from.LeaderEpoch,
		Replicas:    from.Replicas,
		ISR:         from.ISR,
		Offline:     from.OfflineReplicas,
		Version:     cluster.NoVersion,
	}
	switch sarama.KError(from.ErrorCode) {
	case sarama.ErrNoError, sarama.ErrReplicaNotAvailable:
		// A missing replica says nothing about the leader.
	case sarama.ErrLeaderNotAvailable:
		p.Leader = cluster.NoLeader
	default:
		// Includes leaders that do not have the queried listener.
		p.State = cluster.StateUnknown
		return p
	}
	p.Leader = max(p.Leader, cluster.NoLeader)
	return p
}
