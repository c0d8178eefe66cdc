package testbed

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Consumer is a running consumer of a group, in a separate process. It starts at the group's
// committed offset, or at the beginning if there is none, and commits five times per second. (An
// additional member of a group with offsets in ZooKeeper starts at the end.) After Kill, the group
// removes it with its session timeout; see Spec.MemberSessionTimeout.
type Consumer struct{ *process }

// Stop makes the consumer leave its group and ends it. It can be called more than once.
func (m *Consumer) Stop() error {
	if err := m.Terminate(context.Background()); err != nil && !errors.Is(err, errNotRunning) {
		return err
	}
	return nil
}

// awaitJoin returns the consumer when try succeeds. If the process ends or ctx is done first, it
// discards the consumer.
func (m *Consumer) awaitJoin(ctx context.Context, what string, try func() error) (*Consumer, error) {
	err := waitFor(ctx, what, func() error {
		if err := m.ended(); err != nil {
			return permanent{err}
		}
		return try()
	})
	if err != nil {
		return nil, errors.Join(err, m.retire())
	}
	return m, nil
}

// consumerProgram describes a consumer that runs in its own JVM.
type consumerProgram struct {
	name, group     string // name is returned by nextConsumer
	classpath, main string
	options         []string // of the JVM
	properties      map[string]string
	// args returns the program's arguments, given the path of its properties file.
	args   func(file string) []string
	silent bool // standard output contains messages, not logs
}

// nextConsumer returns a unique name for a consumer's files and its registration in ZooKeeper.
func (c *Cluster) nextConsumer() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.consumers++
	return fmt.Sprintf("consumer-%d", c.consumers)
}

// startProgram starts a consumer process. Stop of the cluster ends it.
func (c *Cluster) startProgram(p consumerProgram) (*Consumer, error) {
	file := filepath.Join(c.dir, p.name+".properties")
	if err := writeProperties(file, p.properties); err != nil {
		return nil, err
	}
	argv := javaCommand(c.java, c.log4j, p.classpath, p.options, p.main, p.args(file)...)
	proc := c.newProcess("a consumer of group "+p.group, p.name, argv)
	proc.silent = p.silent
	return &Consumer{proc}, proc.start()
}

// ConsumedMessage is a message recorded by a Java consumer.
type ConsumedMessage struct {
	Partition int32
	Offset    int64
	ReadAt    time.Time
	Value     string
	// Assignment is the number of partition assignments that the consumer had received by then.
	Assignment int
}

// Log returns what the consumer has printed so far.
func (m *Consumer) Log() (string, error) {
	data, err := os.ReadFile(m.log)
	if err != nil {
		return "", fmt.Errorf("testbed: read the log of a consumer: %w", err)
	}
	return string(data), nil
}

// Messages returns the messages that the consumer has read so far, in order. It requires
// JavaConsumerSpec.Record. The caller owns the slice.
func (m *Consumer) Messages() ([]ConsumedMessage, error) {
	log, err := m.Log()
	if err != nil {
		return nil, err
	}
	var all []ConsumedMessage
	assignment := 0
	for line := range strings.SplitSeq(log, "\n") {
		if assignedLine.MatchString(line) {
			assignment++
			continue
		}
		message := ConsumedMessage{Assignment: assignment}
		var at int64
		n, _ := fmt.Sscanf(line, "read: %d %d %d", &message.Partition, &message.Offset, &at)
		if n == 3 {
			message.ReadAt = time.UnixMilli(at)
			message.Value = strings.SplitN(line, " ", 5)[4]
			all = append(all, message)
		}
	}
	return all, nil
}
