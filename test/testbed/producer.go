package testbed

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
)

// Producer writes messages to all partitions of a topic in turn until Stop is called, and records
// when each offset was written. It retries failed messages for five minutes. The time of a
// message is when it was passed to the client; from 0.10 on, it is also the message's CreateTime.
type Producer struct {
	client              sarama.AsyncProducer
	sent, acked, failed atomic.Int64
	failure             atomic.Value // error of the last failed message
	retryPause          retryPause
	quit                chan struct{}
	closing             func()
	finished            chan struct{}

	mu sync.Mutex
	// indexes and acks record by partition when messages were produced and acknowledged.
	indexes, acks map[int32]*offsetIndex
}

// StartProducer starts a producer with acks=all. perSecond limits the rate over all partitions; 0
// means no limit. It runs in this process. Stop of the cluster ends it.
func (c *Cluster) StartProducer(ctx context.Context, topic string, perSecond int) (*Producer, error) {
	p := &Producer{
		quit:     make(chan struct{}),
		finished: make(chan struct{}),
		indexes:  map[int32]*offsetIndex{},
		acks:     map[int32]*offsetIndex{},
	}
	p.closing = sync.OnceFunc(func() { close(p.quit) })
	conf := c.clientConfig()
	conf.Net.MaxOpenRequests = 1 // preserves the order on retries
	conf.Producer.Partitioner = sarama.NewRoundRobinPartitioner
	p.retryPause.apply(conf)
	var err error
	p.client, err = await(ctx, func() (sarama.AsyncProducer, error) {
		return sarama.NewAsyncProducer(addresses(c.responsive()), conf)
	})
	if err != nil {
		return nil, fmt.Errorf("testbed: start a producer to %s: %w", topic, err)
	}
	c.cleanup(p.abandon)
	var every time.Duration
	if perSecond > 0 {
		every = time.Second / time.Duration(perSecond)
	}
	go p.send(topic, every)
	go p.count()
	return p, nil
}

// Sent returns the number of messages passed to the client.
func (p *Producer) Sent() int64 { return p.sent.Load() }

// Acked returns the number of acknowledged messages.
func (p *Producer) Acked() int64 { return p.acked.Load() }

// Failed returns the number of messages that failed after all retries.
func (p *Producer) Failed() int64 { return p.failed.Load() }

// Failure returns the error of the last failed message, or nil.
func (p *Producer) Failure() error {
	err, _ := p.failure.Load().(*sarama.ProducerError)
	if err == nil {
		return nil
	}
	return err
}

// Stop ends the producer when every message is acknowledged or has failed, which takes about ten
// seconds if a leader is down. It returns an error if ctx is done first; the producer then ends
// replacements. It can be called more than once.
func (p *Producer) Stop(ctx context.Context) error {
	ctx, cancel := withDeadline(ctx)
	defer cancel()
	p.closing()
	select {
	case <-p.finished:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("testbed: stop the producer: %w; %d messages are pending", context.Cause(ctx), p.pending())
	}
}

// abandon closes the producer after the cluster has stopped.
func (p *Producer) abandon() error {
	p.retryPause.end()
	p.closing()
	<-p.finished
	return nil
}

// send produces one message per interval.
func (p *Producer) send(topic string, every time.Duration) {
	defer p.close()
	const arrears = 100 * time.Millisecond // after a stall, catch up on at most this much time
	for due := time.Now(); ; due = due.Add(every) {
		if wait := time.Until(due); wait > 0 {
			select {
			case <-p.quit:
				return
			case <-time.After(wait):
			}
		}
		now := time.Now()
		if earliest := now.Add(-arrears); due.Before(earliest) {
			due = earliest
		}
		value := sarama.StringEncoder("message " + strconv.FormatInt(p.Sent(), 10))
		select {
		case <-p.quit:
			return
		case p.client.Input() <- &sarama.ProducerMessage{Topic: topic, Value: value, Timestamp: now}: // blocks while too many are in flight
			p.sent.Add(1)
		}
	}
}

// close gives pending messages some time, because sarama gives up the batches that it is retrying when it is closed.
func (p *Producer) close() {
	deadline := time.Now().Add(10 * time.Second)
	for p.pending() > 0 && !p.retryPause.ended.Load() && time.Now().Before(deadline) {
		time.Sleep(10 * time.Millisecond)
	}
	p.client.AsyncClose()
}

func (p *Producer) pending() int64 { return p.Sent() - p.Acked() - p.Failed() }

// count reads the client's results until it is closed.
func (p *Producer) count() {
	defer close(p.finished)
	var wg sync.WaitGroup
	wg.Go(func() {
		for message := range p.client.Successes() {
			p.acked.Add(1)
			p.record(message)
		}
	})
	wg.Go(func() {
		for err := range p.client.Errors() {
			p.failure.Store(err)
			p.failed.Add(1)
		}
	})
	wg.Wait()
}

// retryPause is the pause between retries. After ended is set, the remaining retries follow without
// a pause.
type retryPause struct{ ended atomic.Bool }

func (p *retryPause) end() { p.ended.Store(true) }

func (p *retryPause) pause(int, int) time.Duration {
	if p.ended.Load() {
		return 0
	}
	return 250 * time.Millisecond
}

// apply uses the pause for retries of requests and of metadata. Without the latter, sarama does
// not retry messages for partitions without a leader.
func (p *retryPause) apply(conf *sarama.Config) {
	conf.Producer.Retry.BackoffFunc = p.pause
	conf.Producer.Transaction.Retry.BackoffFunc = p.pause
	conf.Metadata.Retry.BackoffFunc = p.pause
	conf.Metadata.Retry.Max = conf.Producer.Retry.Max
}

// OffsetBefore returns the offset after the last acknowledged message of a partition that was
// produced before t. Call it after Stop, or at least a second after t, when all messages from that
// time are acknowledged. The result is at most 5 ms of messages too low, and never too high. It
// returns false if t is before the first message.
func (p *Producer) OffsetBefore(partition int32, t time.Time) (offset int64, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	j, ok := p.indexes[partition]
	if !ok {
		return 0, false
	}
	return j.offsetBefore(t.UnixNano())
}

// ProduceTime returns when the message at an offset was produced, within 5 ms. It returns false if
// the offset is not acknowledged, or was not written by this producer.
func (p *Producer) ProduceTime(partition int32, offset int64) (t time.Time, ok bool) {
	return p.timeIn(p.indexes, partition, offset)
}

// AckTime is like ProduceTime, but returns when the message was acknowledged. Consumers could read it by then.
func (p *Producer) AckTime(partition int32, offset int64) (t time.Time, ok bool) {
	return p.timeIn(p.acks, partition, offset)
}

func (p *Producer) timeIn(indexes map[int32]*offsetIndex, partition int32, offset int64) (t time.Time, ok bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	j, ok := indexes[partition]
	if !ok {
		return time.Time{}, false
	}
	at, ok := j.timeOf(offset)
	return time.Unix(0, at), ok
}

func (p *Producer) record(message *sarama.ProducerMessage) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.indexes[message.Partition] == nil {
		p.indexes[message.Partition] = new(offsetIndex)
		p.acks[message.Partition] = new(offsetIndex)
	}
	p.indexes[message.Partition].add(message.Offset, message.Timestamp.UnixNano())
	p.acks[message.Partition].add(message.Offset, time.Now().UnixNano())
}

// indexInterval is the maximum time between two entries, if there are messages between them. The
// first and the last of three consecutive entries are farther apart.
const indexInterval = int64(5 * time.Millisecond)

// offsetIndex is a sparse index of the times of a partition's messages. Its last entry is always the
// last message.
type offsetIndex struct{ entries []indexEntry }

// indexEntry records that all messages up to offset were produced at or before a time, in nanoseconds
// since 1970.
type indexEntry struct{ offset, at int64 }

// add appends a message. Messages must be added in the order of their offsets.
func (j *offsetIndex) add(offset, at int64) {
	n := len(j.entries)
	if n > 0 {
		last := j.entries[n-1]
		if offset <= last.offset {
			return // a new leader truncated acknowledged messages
		}
		at = max(at, last.at) // a retried message can follow later ones
	}
	if n > 1 && at-j.entries[n-2].at < indexInterval {
		j.entries[n-1] = indexEntry{offset, at}
		return
	}
	j.entries = append(j.entries, indexEntry{offset, at})
}

// offsetBefore returns the offset after the last entry before a time.
func (j *offsetIndex) offsetBefore(at int64) (offset int64, ok bool) {
	i, _ := slices.BinarySearchFunc(j.entries, at, func(m indexEntry, at int64) int { return cmp.Compare(m.at, at) })
	if i == 0 {
		return 0, false
	}
	return j.entries[i-1].offset + 1, true
}

// timeOf returns the time of an offset, interpolated between two entries.
func (j *offsetIndex) timeOf(offset int64) (at int64, ok bool) {
	i, found := slices.BinarySearchFunc(j.entries, offset, func(m indexEntry, offset int64) int { return cmp.Compare(m.offset, offset) })
	switch {
	case found:
		return j.entries[i].at, true
	case i == 0 || i == len(j.entries):
		return 0, false
	}
	from := j.entries[i-1]
	to := j.entries[i]
	share := float64(offset-from.offset) / float64(to.offset-from.offset)
	return from.at + int64(share*float64(to.at-from.at)), true
}
