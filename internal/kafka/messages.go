package kafka

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Message is a message in the log of a partition.
type Message struct {
	Offset int64
	Value  []byte
}

const (
	// maxAcknowledgmentTime is how long a broker waits for its followers before it answers that they are late.
	maxAcknowledgmentTime = 10 * time.Second
	// fetchTimeout is how long Fetch waits for the broker.
	fetchTimeout = 30 * time.Second
	// maxFetchWait is how long a broker waits for new messages.
	maxFetchWait = time.Second
	// maxFetchSize is how much a broker returns at once, unless a single batch is larger.
	maxFetchSize = maxSmallResponse / 4
)

// Produce appends a message to a partition. It returns the offset when all in-sync replicas have the message.
// The node must be the leader. If the connection is lost, the log may get the message twice. The message has
// no timestamp, because brokers reject one that is far from their own clock.
func (c *Client) Produce(ctx context.Context, n Node, topic string, partition int32, key, value []byte) (offset int64, err error) {
	return callBroker(ctx, c, n, c.broker(n).diskConn, kmsg.Produce.Name(), func(conn *brokerConn) (int64, error) {
		version, err := conn.apiVersions.pick(kmsg.Produce.Int16(), versionRange{newest: 3})
		if err != nil {
			return 0, err
		}
		request := &sarama.ProduceRequest{Version: version, RequiredAcks: sarama.WaitForAll}
		request.Timeout = min(timeoutMillis(ctx), int32(maxAcknowledgmentTime.Milliseconds()))
		switch version {
		case 3: // since Kafka 0.11
			record := &sarama.Record{Key: key, Value: value}
			batch := &sarama.RecordBatch{Version: 2, ProducerID: -1, ProducerEpoch: -1}
			batch.Records = []*sarama.Record{record}
			request.AddBatch(topic, partition, batch)
		case 2:
			request.AddMessage(topic, partition, &sarama.Message{Version: 1, Key: key, Value: value})
		default:
			request.AddMessage(topic, partition, &sarama.Message{Key: key, Value: value})
		}
		response, err := sendWithinLimit(ctx, c, DiskWrite, n.ID, func() (*sarama.ProduceResponse, error) {
			return conn.broker.Produce(request)
		})
		if err != nil {
			return 0, conn.redact(err)
		}
		block := response.GetBlock(topic, partition)
		if block == nil {
			return 0, errNotInResponse
		}
		c.countNotLeader(n, isNotLeader(block.Err))
		if block.Err != sarama.ErrNoError {
			return 0, block.Err
		}
		return block.Offset, nil
	})
}

// Fetch returns the next messages from an offset, or none after a second without any. The node must be the
// leader.
func (c *Client) Fetch(ctx context.Context, n Node, topic string, partition int32, from int64) ([]Message, error) {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	return callBroker(ctx, c, n, c.broker(n).requestConn, kmsg.Fetch.Name(), func(conn *brokerConn) ([]Message, error) {
		version, err := conn.apiVersions.pick(kmsg.Fetch.Int16(), versionRange{newest: 10})
		if err != nil {
			return nil, err
		}
		request := &sarama.FetchRequest{
			Version:      version,
			MaxWaitTime:  int32(maxFetchWait.Milliseconds()),
			MinBytes:     1,
			MaxBytes:     maxFetchSize,
			SessionEpoch: -1, // no session
		}
		request.AddBlock(topic, partition, from, maxFetchSize, -1)
		response, err := conn.broker.Fetch(request)
		if err != nil {
			return nil, conn.redact(err)
		}
		block := response.GetBlock(topic, partition)
		if block == nil {
			return nil, errNotInResponse
		}
		c.countNotLeader(n, isNotLeader(block.Err))
		if block.Err != sarama.ErrNoError {
			return nil, block.Err
		}
		var messages []Message
		for _, records := range block.RecordsSet {
			messages = append(messages, messagesIn(records)...)
		}
		// Brokers return whole batches.
		return slices.DeleteFunc(messages, func(m Message) bool { return m.Offset < from }), nil
	})
}

func messagesIn(records *sarama.Records) (messages []Message) {
	if batch := records.RecordBatch; batch != nil {
		for _, r := range batch.Records {
			messages = append(messages, Message{Offset: batch.FirstOffset + r.OffsetDelta, Value: r.Value})
		}
		return messages
	}
	for _, outer := range records.MsgSet.Messages { // before Kafka 0.11
		inner := outer.Messages() // several if they are compressed
		first := int64(0)
		if outer.Msg.Version > 0 { // inner offsets are relative
			first = outer.Offset - inner[len(inner)-1].Offset
		}
		for _, m := range inner {
			messages = append(messages, Message{Offset: first + m.Offset, Value: m.Msg.Value})
		}
	}
	return messages
}

// IsRejection reports whether a broker has answered a write with a reason that is no failure of its own, such as an
// invalid record, a missing permission or another leader.
func IsRejection(err error) bool {
	var code sarama.KError
	return errors.As(err, &code) && code != sarama.ErrKafkaStorageError && code != sarama.ErrUnknown
}

// LacksReplicas reports whether err says that too few replicas are in sync.
func LacksReplicas(err error) bool {
	return hasCode(err, sarama.ErrNotEnoughReplicas, sarama.ErrNotEnoughReplicasAfterAppend)
}
