package testbed

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/IBM/sarama"
)

// Transactions is a transactional producer in this process.
type Transactions struct {
	id         string
	retryPause retryPause

	mu        sync.Mutex // held during client calls
	client    sarama.SyncProducer
	abandoned bool
}

// StartTransactions starts a producer with a transactional ID. It requires 0.11 or later. It
// aborts an open transaction with the same ID. The first call in a cluster creates the transaction
// topic, which takes a few seconds. The transaction timeout is 15 minutes, the maximum that
// brokers allow.
func (c *Cluster) StartTransactions(ctx context.Context, id string) (*Transactions, error) {
	t := &Transactions{id: id}
	conf := c.clientConfig()
	t.retryPause.apply(conf)
	conf.Net.MaxOpenRequests = 1
	conf.Producer.Idempotent = true
	conf.Producer.Transaction.ID = id
	conf.Producer.Transaction.Timeout = 15 * time.Minute
	conf.Producer.Partitioner = sarama.NewManualPartitioner
	var err error
	t.client, err = await(ctx, func() (sarama.SyncProducer, error) {
		return sarama.NewSyncProducer(addresses(c.responsive()), conf)
	})
	if err != nil {
		return nil, fmt.Errorf("testbed: start transactions of %s: %w", id, err)
	}
	c.cleanup(func() error {
		_ = t.Abandon() // fails, because the brokers are stopped
		return nil
	})
	return t, nil
}

// Begin begins a transaction. Brokers learn about it with the first message.
func (t *Transactions) Begin() error {
	return t.do(context.Background(), "begin", sarama.SyncProducer.BeginTxn)
}

// Send writes n messages to a partition within the transaction, with acks=all.
func (t *Transactions) Send(ctx context.Context, topic string, partition int32, n int) error {
	var messages []*sarama.ProducerMessage
	for i := range n {
		value := sarama.StringEncoder(fmt.Sprintf("message %d", i))
		messages = append(messages, &sarama.ProducerMessage{Topic: topic, Partition: partition, Value: value})
	}
	return t.do(ctx, fmt.Sprintf("send to %s/%d", topic, partition), func(client sarama.SyncProducer) error {
		return client.SendMessages(messages)
	})
}

// Commit commits the transaction. Shortly after it returns, a commit marker follows, which takes
// an offset in every partition of the transaction.
func (t *Transactions) Commit(ctx context.Context) error {
	return t.do(ctx, "commit", sarama.SyncProducer.CommitTxn)
}

// Abandon closes the producer's connections and leaves its transaction open, like a killed
// process. Consumers with read_committed stop before its first message until the transaction times
// out or StartTransactions is called with the same ID. It can be called more than once.
func (t *Transactions) Abandon() error {
	t.retryPause.end()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.abandoned {
		return nil
	}
	t.abandoned = true
	if err := t.client.Close(); err != nil {
		return fmt.Errorf("testbed: abandon the transactions of %s: %w", t.id, err)
	}
	return nil
}

// do calls f unless the producer has been abandoned.
func (t *Transactions) do(ctx context.Context, what string, f func(sarama.SyncProducer) error) error {
	_, err := await(ctx, func() (struct{}, error) {
		t.mu.Lock()
		defer t.mu.Unlock()
		if t.abandoned {
			return struct{}{}, errors.New("it is abandoned")
		}
		return struct{}{}, f(t.client)
	})
	if err != nil {
		return fmt.Errorf("testbed: transaction of %s: %s: %w", t.id, what, err)
	}
	return nil
}

// HangTransaction writes a transactional message that no coordinator knows of, as one does that arrives after its
// transaction was aborted. From Kafka 3.6 on, that requires transaction.partition.verification.enable=false.
func (c *Cluster) HangTransaction(ctx context.Context, topic string, partition int32) error {
	return c.HangTransactionSince(ctx, topic, partition, time.Now())
}

// HangTransactionSince is HangTransaction with the timestamp of the message. By default, find-hanging of
// kafka-transactions.sh lists only transactions that are older than 15 minutes.
func (c *Cluster) HangTransactionSince(ctx context.Context, topic string, partition int32, since time.Time) error {
	request := &sarama.ProduceRequest{Version: 3, TransactionalID: new("hanging"), RequiredAcks: sarama.WaitForAll, Timeout: 3000}
	request.AddBatch(topic, partition, &sarama.RecordBatch{
		Version:         2,
		ProducerID:      HangingProducer,
		IsTransactional: true,
		FirstTimestamp:  since,
		MaxTimestamp:    since,
		Records:         []*sarama.Record{{Key: []byte("key"), Value: []byte("message")}},
	})
	return c.withClient(ctx, func(client sarama.Client) error {
		leader, err := client.Leader(topic, partition)
		if err != nil {
			return err
		}
		response, err := leader.Produce(request)
		if err != nil {
			return err
		}
		if code := response.GetBlock(topic, partition).Err; !errors.Is(code, sarama.ErrNoError) {
			return fmt.Errorf("testbed: hang a transaction in %s/%d: %w", topic, partition, code)
		}
		return nil
	})
}

// HangOffsetCommit is HangTransaction for the partition of the offsets topic that has a group.
func (c *Cluster) HangOffsetCommit(ctx context.Context, group, topic string) error {
	request := &sarama.TxnOffsetCommitRequest{
		TransactionalID: "hanging",
		GroupID:         group,
		ProducerID:      HangingProducer,
		Topics:          map[string][]*sarama.PartitionOffsetMetadata{topic: {{Offset: 1}}},
	}
	return c.withClient(ctx, func(client sarama.Client) error {
		coordinator, err := client.Coordinator(group)
		if err != nil {
			return err
		}
		response, err := coordinator.TxnOffsetCommit(request)
		if err != nil {
			return err
		}
		if code := response.Topics[topic][0].Err; !errors.Is(code, sarama.ErrNoError) {
			return fmt.Errorf("testbed: hang a commit of group %s: %w", group, code)
		}
		return nil
	})
}

// HangingProducer is the producer ID of hanging transactions. Their epoch is 0.
const HangingProducer = 4711

// AbortByProducer aborts a hanging transaction with the tool of a later release, as Kafka before 3.0 requires.
func (c *Cluster) AbortByProducer(ctx context.Context, topic string, partition int32) error {
	return c.Paste(ctx, fmt.Sprintf(
		"kafka-transactions.sh --bootstrap-server %s abort --topic %s --partition %d --producer-id %d --producer-epoch 0 --coordinator-epoch 0",
		c.responsive()[0].addr, shellQuote(topic), partition, HangingProducer))
}
