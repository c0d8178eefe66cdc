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
// broker cannot describe some, such as volumes without a mount point, it returns an error and the others. For
// the topics that are being moved, which must be sorted, it keeps the size of each replica.
func (c *Client) LogDirs(ctx context.Context, n Node, moved ...string) ([]cluster.LogDir, error) {
	to := c.to(n, versionRange{newest: 5})
	response, err := kmsg.NewPtrDescribeLogDirsRequest().RequestWith(ctx, to)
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
		dir := cluster.LogDir{Path: d.Dir, Logs: make(map[string]cluster.TopicLogs, len(d.Topics))}
		dir.Failed = sarama.KError(d.ErrorCode) == sarama.ErrKafkaStorageError
		if d.ErrorCode != 0 && !dir.Failed {
			err = to.wrap(fmt.Errorf("log directory %s: %w", d.Dir, sarama.KError(d.ErrorCode)))
			continue
		}
		if d.TotalBytes > 0 { // -1 before Kafka 3.3
			dir.Total = d.TotalBytes
			dir.Usable = d.UsableBytes
		}
		for _, t := range d.Topics {
			var logs cluster.TopicLogs
			for _, p := range t.Partitions {
				logs.Add(cluster.TopicLogs{Replicas: 1, Bytes: p.Size, Largest: p.Partition, LargestBytes: p.Size})
			}
			dir.Logs[t.Topic] = logs
			if _, isMoved := slices.BinarySearch(moved, t.Topic); isMoved {
				addSizes(&dir, t)
			}
		}
		dirs = append(dirs, dir)
	}
	slices.SortFunc(dirs, func(a, b cluster.LogDir) int { return strings.Compare(a.Path, b.Path) })
	return dirs, err
}

func addSizes(dir *cluster.LogDir, t kmsg.DescribeLogDirsResponseDirTopic) {
	if dir.Sizes == nil {
		dir.Sizes = map[cluster.PartitionName]int64{}
	}
	for _, p := range t.Partitions {
		dir.Sizes[cluster.PartitionName{Topic: t.Topic, Partition: p.Partition}] = p.Size
	}
}
