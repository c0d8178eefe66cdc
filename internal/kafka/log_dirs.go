package kafka

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// LogDirs returns the log directories of the node with the sizes of the replicas in them, sorted by path. If the
// broker cannot describe some, such as volumes without a mount point, it returns an error and the others.
func (c *Client) LogDirs(ctx context.Context, n Node) ([]cluster.LogDir, error) {
	to := &requestor{node: n, api: kmsg.DescribeLogDirs.Name()}
	response, err := c.requestLogDirs(ctx, n)
	if err == nil {
		err = to.responseError(response.ErrorCode, nil)
	}
	if err != nil {
		return nil, err
	}
	if len(response.Dirs) == 0 { // before Kafka 3.2, the response has no error code
		return nil, to.wrap(sarama.ErrClusterAuthorizationFailed)
	}
	dirs := make([]cluster.LogDir, 0, len(response.Dirs))
	for _, d := range response.Dirs {
		dir := cluster.LogDir{Path: d.Dir, IsCordoned: d.IsCordoned}
		dir.Failed = sarama.KError(d.ErrorCode) == sarama.ErrKafkaStorageError
		if d.ErrorCode != 0 && !dir.Failed {
			err = to.wrap(fmt.Errorf("log directory %s: %w", d.Dir, sarama.KError(d.ErrorCode)))
			continue
		}
		if d.TotalBytes > 0 { // -1 before Kafka 3.3
			dir.Total = d.TotalBytes
			dir.Usable = d.UsableBytes
		}
		addLogs(&dir, d.Topics)
		dirs = append(dirs, dir)
	}
	slices.SortFunc(dirs, func(a, b cluster.LogDir) int { return strings.Compare(a.Path, b.Path) })
	return dirs, err
}

func addLogs(dir *cluster.LogDir, topics []kmsg.DescribeLogDirsResponseDirTopic) {
	dir.Logs = make(map[string]cluster.TopicLogs, len(topics))
	replicas := 0
	for _, t := range topics {
		replicas += len(t.Partitions)
	}
	dir.Replicas = make([]cluster.ReplicaSize, 0, replicas)
	for _, t := range topics {
		var logs cluster.TopicLogs
		for _, p := range t.Partitions {
			logs.Add(cluster.TopicLogs{Replicas: 1, Bytes: p.Size, Largest: p.Partition, LargestBytes: p.Size})
			name := cluster.PartitionName{Topic: t.Topic, Partition: p.Partition}
			dir.Replicas = append(dir.Replicas, cluster.ReplicaSize{PartitionName: name, Bytes: p.Size})
		}
		dir.Logs[t.Topic] = logs
	}
	slices.SortFunc(dir.Replicas, func(a, b cluster.ReplicaSize) int { return a.Compare(b.PartitionName) })
}

// logDirsRequest is a DescribeLogDirs request that may outlast its caller.
type logDirsRequest struct {
	started time.Time
	cancel  context.CancelFunc
	done    chan struct{}
}

// requestLogDirs sends a request if the [ThreadLimit] allows it. The request stays open after ctx has ended, because a
// late response lifts the limit.
func (c *Client) requestLogDirs(ctx context.Context, n Node) (*kmsg.DescribeLogDirsResponse, error) {
	b := c.broker(n)
	err := c.opts.ThreadLimit.awaitTurn(ctx, DiskUsage, n.ID, func() error {
		_, err := c.opts.ThreadLimit.Check(DiskUsage, n.ID)
		return err
	})
	if err == nil {
		err = b.diskConn.cfg.throttle.wait(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", n, err)
	}
	// The last request may still hold the connection, for example if an operator has lifted the limit.
	if last := b.lastLogDirs.Load(); last != nil {
		last.cancel()
		<-last.done
	}

	lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), MaxDiskWait)
	request := &logDirsRequest{started: time.Now(), cancel: cancel, done: make(chan struct{})}
	b.lastLogDirs.Store(request)
	var response *kmsg.DescribeLogDirsResponse
	go func() {
		defer close(request.done)
		defer cancel()
		response, err = c.sendLogDirs(lasting, n, b.diskConn)
	}()
	select {
	case <-request.done:
		return response, err
	case <-ctx.Done():
	case <-time.After(timeLeft(ctx)):
	}
	return nil, fmt.Errorf("%s: no response to DescribeLogDirs: %w", n, context.DeadlineExceeded)
}

func (c *Client) sendLogDirs(ctx context.Context, n Node, to *persistentConn) (*kmsg.DescribeLogDirsResponse, error) {
	request := kmsg.NewPtrDescribeLogDirsRequest()
	response, err := callBroker(ctx, c, n, to, apiName(request), func(conn *brokerConn) (kmsg.Response, error) {
		if err := conn.prepare(request, versionRange{newest: 5}); err != nil {
			return nil, err
		}
		return sendWithinLimit(ctx, c, DiskUsage, n.ID, func() (kmsg.Response, error) { return conn.send(request) })
	})
	dirs, _ := response.(*kmsg.DescribeLogDirsResponse)
	return dirs, err
}

// finishLogDirs gives healthy brokers the time to respond. A request that is cut off counts as unanswered, so the next
// process could not read the broker's disks.
func (c *Client) finishLogDirs() {
	c.mu.Lock()
	brokers := slices.Collect(maps.Values(c.brokers))
	c.mu.Unlock()
	for _, b := range brokers {
		if last := b.lastLogDirs.Load(); last != nil {
			select {
			case <-last.done:
			case <-time.After(answerTime - time.Since(last.started)):
			}
		}
	}
}
