package problems

import (
	"fmt"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxDiskPercent is how full a plan may make a disk.
const maxDiskPercent = 90

// space adds up what a plan copies to each broker.
type space struct {
	// sizes contains the size of each partition's largest replica, by topic and partition. It is negative if unknown.
	sizes map[string][]int64
	// room is how much each broker can take. It lacks the brokers whose free space is unknown.
	room map[int32]int64
	// copied is how much each broker gets. If hasUnknownSizes is set, some get more.
	copied          map[int32]int64
	hasUnknownSizes bool
}

func newSpace(s *cluster.Snapshot) *space {
	sp := &space{sizes: map[string][]int64{}, room: map[int32]int64{}, copied: map[int32]int64{}}
	metadata, _ := s.Metadata.Get()
	// Log directories are read every few minutes. What a broker lacked of its replicas then, as during the last plan
	// or with a new disk, takes space by now or soon.
	lacking := map[int32]int64{}
	for i := range s.Brokers {
		lacking[s.Brokers[i].ID] = -sp.addSizes(&s.Brokers[i], metadata)
	}
	for t, p := range metadata.Partitions() {
		size, _ := sp.size(partitionName(t, p))
		for _, id := range p.Replicas {
			lacking[id] += size
		}
	}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if room, known := roomOn(b); known {
			sp.room[b.ID] = room - max(lacking[b.ID], 0)
		}
	}
	return sp
}

// addSizes records the sizes of a broker's replicas, and returns the sum of those that are still assigned to it.
func (sp *space) addSizes(b *cluster.Broker, metadata *cluster.TopicMetadata) (assigned int64) {
	for i := range b.LogDirs {
		for topic, replicas := range b.LogDirs[i].Sizes {
			t := metadata.Topic(topic)
			if t != nil && sp.sizes[topic] == nil {
				sp.sizes[topic] = slices.Repeat([]int64{-1}, len(t.Partitions))
			}
			sizes := sp.sizes[topic]
			for _, r := range replicas {
				p := t.Partition(r.Partition)
				if p == nil || uint(p.ID) >= uint(len(sizes)) {
					continue
				}
				sizes[p.ID] = max(sizes[p.ID], r.Bytes)
				if slices.Contains(p.Replicas, b.ID) {
					assigned += r.Bytes
				}
			}
		}
	}
	return assigned
}

// roomOn returns how much fits on the fullest disk of a broker. The broker chooses the disk of a new replica, and does
// not look at free space.
func roomOn(b *cluster.Broker) (bytes int64, known bool) {
	var rooms []int64
	for i := range b.LogDirs {
		if d := &b.LogDirs[i]; d.Total > 0 && !d.IsCordoned {
			rooms = append(rooms, d.Usable-d.Total/100*(100-maxDiskPercent))
		}
	}
	if len(rooms) == 0 {
		return 0, false
	}
	return slices.Min(rooms), true
}

func (sp *space) size(name cluster.PartitionName) (bytes int64, known bool) {
	sizes := sp.sizes[name.Topic]
	if uint(name.Partition) >= uint(len(sizes)) || sizes[name.Partition] < 0 {
		return 0, false
	}
	return sizes[name.Partition], true
}

// fits reports whether a broker has room for a partition, as far as that is known.
func (sp *space) fits(name cluster.PartitionName, broker int32) bool {
	size, _ := sp.size(name)
	room, known := sp.room[broker]
	return !known || sp.copied[broker]+size <= room
}

// add records a copy. A replica that the plan removes frees nothing, because it stays until its copy is complete.
func (sp *space) add(name cluster.PartitionName, broker int32) {
	size, known := sp.size(name)
	sp.copied[broker] += size
	sp.hasUnknownSizes = sp.hasUnknownSizes || !known
}

// checks returns a step that asks for what evenkeel could not check, or none.
func (sp *space) checks() cluster.Steps {
	const cost = " A full disk stops its broker."
	var targets, unmeasured names
	var most int64
	for _, id := range slices.Sorted(maps.Keys(sp.copied)) {
		targets.add(fmt.Sprint(id))
		if _, known := sp.room[id]; !known {
			unmeasured.add(fmt.Sprint(id))
			most = max(most, sp.copied[id])
		}
	}
	switch {
	case sp.hasUnknownSizes:
		return cluster.Steps{{Text: "Check that the partitions fit on " + targets.brokers() + ", because their sizes are unknown." + cost}}
	case unmeasured.count > 0:
		return cluster.Steps{{Text: fmt.Sprintf("Check that there is room for %s on %s, whose free space is unknown.%s",
			cluster.Size(most), unmeasured.brokers(), cost)}}
	default:
		return nil
	}
}

// amount says how much is copied.
func (sp *space) amount() string {
	if sp.hasUnknownSizes {
		return "an unknown amount"
	}
	var total int64
	for _, bytes := range sp.copied {
		total += bytes
	}
	return cluster.Size(total)
}
