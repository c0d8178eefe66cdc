package logdirs

import (
	"context"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

type logStarts map[cluster.PartitionName]cluster.Offset

// readReusedStarts requests the start offsets that this poll has not read of the logs that a broker leads. With an older
// start, a log that has just shrunk would seem to have smaller messages. After a failure, the offsets are unknown.
func readReusedStarts(ctx context.Context, r *round.Round, n kafka.Node) logStarts {
	metadata, _ := r.Metadata.Get()
	requested := map[string][]int32{}
	for t, p := range metadata.Partitions() {
		if p.Leader == n.ID && r.ReusedStarts[t.Name] && p.Start.Before(p.End) {
			requested[t.Name] = append(requested[t.Name], p.ID)
		}
	}
	if len(requested) == 0 {
		return nil
	}
	response, _ := r.Kafka.ListOffsets(ctx, n, kafka.Earliest, requested)
	starts := logStarts{}
	for topic, ids := range requested {
		offsets := response.Offsets[topic]
		if offsets == nil {
			offsets = make([]cluster.Offset, len(ids))
		}
		for i, id := range ids {
			starts[cluster.PartitionName{Topic: topic, Partition: id}] = offsets[i]
		}
	}
	return starts
}

// countMessages notes how many messages the replicas have now. Their sizes are used for minutes, in which retention may
// delete most of a log.
func countMessages(s *cluster.Snapshot, d *cluster.LogDir, starts logStarts) {
	metadata, _ := s.Metadata.Get()
	for i := range d.Replicas {
		replica := &d.Replicas[i]
		replica.Messages = -1
		p := metadata.Topic(replica.Topic).Partition(replica.Partition)
		if p == nil {
			continue
		}
		start, wasRequested := starts[cluster.PartitionName{Topic: replica.Topic, Partition: p.ID}]
		if !wasRequested {
			start = p.Start
		}
		if messages, known := cluster.Lag(p.End, start); known {
			replica.Messages = messages
		}
	}
}
