package kafka

import (
	"context"
	"fmt"
	"slices"
	"strings"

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
