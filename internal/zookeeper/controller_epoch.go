package zookeeper

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	epochPath = "/controller_epoch"
	// maxEpochReads is how many partition states one poll compares with the controller epoch.
	maxEpochReads = 1000
	// minFencedVersion is the registration version of brokers that are known to raise the epoch in the same
	// transaction that makes them the controller, and to write only while it is unchanged.
	minFencedVersion = 5
)

// epochScan reads each partition state once in the term of a controller. A controller refuses to change a state that
// has a higher epoch than its own, as after a migration to KRaft was rolled back.
type epochScan struct {
	election int64
	passes   int
	// found is read again in every poll.
	found []cluster.PartitionName
}

func (s *Session) epochScan() epochScan { return *cmp.Or(s.epochs.Load(), &epochScan{}) }

func countPasses(metadata *cluster.TopicMetadata) int {
	return countPartitions(metadata)/maxEpochReads + 1
}

// next returns the partitions of the next pass. They are spread over all topics, because a command makes only one.
func (e *epochScan) next(metadata *cluster.TopicMetadata) []cluster.PartitionName {
	stride := countPasses(metadata)
	names := slices.Clone(e.found)
	if e.passes >= stride {
		return names
	}
	i := 0
	for t, p := range metadata.Partitions() {
		if i%stride == e.passes {
			names = append(names, cluster.PartitionName{Topic: t.Name, Partition: p.ID})
		}
		i++
	}
	return names
}

// checkEpoch returns nil unless the epoch of the controller is outdated. The result is only valid if the controller
// is still the same afterwards.
func (s *Session) checkEpoch(ctx context.Context, brokers *Brokers, metadata *cluster.TopicMetadata, f *faults) (*cluster.StaleEpoch, error) {
	controller, _ := brokers.Controller.Get()
	scan := s.epochScan()
	if scan.election != controller.Election {
		scan = epochScan{election: controller.Election, found: scan.found}
	}
	if !controller.Exists {
		return nil, nil
	}
	node, err := s.get(ctx, epochPath)
	if err != nil {
		return nil, s.ignoreZnodeError(epochPath, err, f)
	}
	current, err := strconv.ParseInt(strings.TrimSpace(string(node.data)), 10, 32)
	if err != nil {
		f.add(s.target(epochPath), s.damaged(epochPath, err))
		return nil, nil
	}
	stale := &cluster.StaleEpoch{Current: int32(current), Version: node.stat.Version}
	stale.Partition, stale.Needed, err = s.highestEpoch(ctx, scan.next(metadata))
	if err != nil {
		return nil, err
	}
	scan.passes++
	if stale.Needed > stale.Current {
		scan.found = []cluster.PartitionName{stale.Partition}
		s.epochs.Store(&scan)
		return stale, nil
	}
	// Other partitions may still be affected.
	if scan.found != nil {
		s.epochs.Store(nil)
		return s.checkEpoch(ctx, brokers, metadata, f)
	}
	s.epochs.Store(&scan)
	if b := brokers.Registrations[controller.ID]; b != nil && b.Version >= minFencedVersion && node.stat.Mzxid > controller.Election {
		return stale, nil
	}
	return nil, nil
}

// highestEpoch returns the partition whose state has the highest controller epoch. It skips unreadable states.
func (s *Session) highestEpoch(ctx context.Context, names []cluster.PartitionName) (cluster.PartitionName, int32, error) {
	if len(names) == 0 {
		return cluster.PartitionName{}, 0, nil
	}
	epochs := make([]int32, len(names))
	err := each(len(names), func(i int) error {
		if state, ok := s.cachedState(names[i]); ok {
			epochs[i] = state.controllerEpoch
			return nil
		}
		node, err := s.get(ctx, pathOfState(names[i]))
		if isZnodeError(err) {
			return nil
		}
		epochs[i] = parseState(node.data).controllerEpoch
		return err
	})
	highest := slices.Max(epochs)
	return names[slices.Index(epochs, highest)], highest, err
}
