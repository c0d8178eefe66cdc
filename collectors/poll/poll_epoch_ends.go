package poll

import (
	"context"
	"errors"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// readEpochEnds asks the leaders where the past epochs end in which earlier polls have read high watermarks.
func (r *pollState) readEpochEnds(ctx context.Context) {
	requested := r.pastEpochsByLeader()
	leaders := slices.DeleteFunc(answering(r.Snapshot), func(n kafka.Node) bool { return requested[n.ID] == nil || !r.mayAskForOffsets(n) })
	responses := make([]kafka.Offsets, len(leaders))
	errs := concurrently(leaders, func(i int, n kafka.Node) (err error) {
		responses[i], err = r.reader.brokers.EpochEnds(ctx, n, requested[n.ID])
		return err
	})
	r.Replication.EpochEnds = map[cluster.PartitionName]cluster.Offset{}
	for i, err := range errs {
		for topic, partitions := range responses[i] {
			for id, end := range partitions {
				err = moreSevere(err, end.Err)
				if end.Err == nil {
					r.Replication.EpochEnds[cluster.PartitionName{Topic: topic, Partition: id}] = end.Offset
				}
			}
		}
		if err != nil && !errors.Is(err, kafka.ErrUnsupported) {
			r.addOffsetsFault(leaders[i].ID, "check for lost messages", err)
		}
	}
}

func (r *pollState) pastEpochsByLeader() map[int32]map[string]map[int32]int32 {
	metadata, ok := r.Metadata.Get()
	if !ok || r.lookups.PastEpochs == nil {
		return nil
	}
	epochs := map[int32]map[string]map[int32]int32{}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		for id, epoch := range r.lookups.PastEpochs(t) {
			leader := t.Partition(id).Leader
			if epochs[leader] == nil {
				epochs[leader] = map[string]map[int32]int32{}
			}
			if epochs[leader][t.Name] == nil {
				epochs[leader][t.Name] = map[int32]int32{}
			}
			epochs[leader][t.Name][id] = epoch
		}
	}
	return epochs
}
