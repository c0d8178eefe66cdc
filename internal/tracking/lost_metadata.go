package tracking

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// sampleSize is how many topics stand for all in the state file.
	sampleSize = 20
	// maxCommandGap is how old a state file may be for a command to compare the cluster with it. Commands do not write
	// the file, so they would report a rebuilt cluster forever.
	maxCommandGap = 24 * time.Hour
)

// ClusterMemory is what shows whether the cluster at some addresses still has its metadata. It is immutable.
type ClusterMemory struct {
	Addresses []string  `json:"addresses"`
	At        time.Time `json:"at"`
	ID        string    `json:"id,omitempty"`
	// Election is that of the active controller. It only falls if the metadata was lost, or in a migration.
	Election  int64                 `json:"election,omitempty"`
	Inventory cluster.Inventory     `json:"inventory,omitzero"`
	Lost      *cluster.LostMetadata `json:"lost,omitempty"`
}

// FollowCluster returns the memory after a poll of the cluster at the configured addresses.
func FollowCluster(m ClusterMemory, s *cluster.Snapshot, addresses []string) ClusterMemory {
	addresses = slices.Sorted(slices.Values(addresses))
	elapsed := s.Finished.Sub(m.At)
	isOutdated := s.IsSinglePoll && elapsed > maxCommandGap
	if isOutdated || !slices.Equal(m.Addresses, addresses) {
		m = ClusterMemory{Addresses: addresses}
	}
	hasNewID := m.ID != "" && s.ClusterID != "" && m.ID != s.ClusterID
	switch {
	case m.Lost != nil:
		m.Lost = followLoss(*m.Lost, s, elapsed)
	case hasNewID || m.hasLostTopics(s):
		m.Lost = &cluster.LostMetadata{At: s.Finished, FormerID: m.ID, Former: m.Inventory}
	}
	if hasNewID {
		m.Inventory = cluster.Inventory{}
	}
	m.At = s.Finished
	m.ID = cmp.Or(s.ClusterID, m.ID)
	if showsAllTopics(s) {
		m.Election = activeController(s).Election
		m.Inventory = inventoryOf(s)
	}
	return m
}

// showsAllTopics is false while a broker may not have received its metadata yet.
func showsAllTopics(s *cluster.Snapshot) bool {
	if controller, isRead := s.Controller.Get(); isRead && !controller.Exists {
		return false
	}
	return s.Reachable() && cluster.ShowsDeletions(s) && s.OutdatedBroker == nil
}

// hasLostTopics reports whether all topics are gone, and nobody can have deleted them.
func (m *ClusterMemory) hasLostTopics(s *cluster.Snapshot) bool {
	if len(m.Inventory.Sample) == 0 {
		return false
	}
	if errors.Is(s.Registrations.Err(), cluster.ErrNoCluster) {
		return true
	}
	if !showsAllTopics(s) || hasAnyOf(s, m.Inventory) {
		return false
	}
	_, hadOffsetsTopic := m.Inventory.Sample[cluster.OffsetsTopic]
	election := activeController(s).Election
	hasStartedOver := election != 0 && election < m.Election
	return hadOffsetsTopic || hasStartedOver
}

// followLoss returns nil once the metadata is restored, or the cluster has worked without it for long enough.
func followLoss(lost cluster.LostMetadata, s *cluster.Snapshot, elapsed time.Duration) *cluster.LostMetadata {
	isWorking := showsAllTopics(s) && s.Summary.Offline == 0
	if isWorking && elapsed > 0 && elapsed <= cluster.MaxSavedAge {
		lost.Working += elapsed
	}
	if lost.Working >= cluster.RebuildPeriod || isRestored(&lost, s) {
		return nil
	}
	return &lost
}

// isRestored also counts the partitions, because clients may have created some topics again under their old names.
func isRestored(lost *cluster.LostMetadata, s *cluster.Snapshot) bool {
	if !s.Metadata.OK() || s.ClusterID != lost.FormerID {
		return false
	}
	if len(lost.Former.Sample) == 0 {
		return true
	}
	return hasAnyOf(s, lost.Former) && 2*inventoryOf(s).Partitions > lost.Former.Partitions
}

// hasAnyOf reports whether a topic of an inventory still exists. The snapshot must have metadata.
func hasAnyOf(s *cluster.Snapshot, inventory cluster.Inventory) bool {
	metadata, _ := s.Metadata.Get()
	for name, id := range inventory.Sample {
		if old, _ := sameTopic(metadata, &cluster.Topic{Name: name, ID: id}); old != nil {
			return true
		}
	}
	return false
}

// inventoryOf samples the offsets topic, and others from all over the alphabet. The snapshot must have metadata.
func inventoryOf(s *cluster.Snapshot) cluster.Inventory {
	metadata, _ := s.Metadata.Get()
	inventory := cluster.Inventory{Topics: len(metadata.Topics), Sample: map[string]string{}}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		inventory.Partitions += len(t.Partitions)
		isSampled := i%(len(metadata.Topics)/sampleSize+1) == 0 || t.Name == cluster.OffsetsTopic
		if isSampled && !t.Deleting {
			inventory.Sample[t.Name] = t.ID
		}
	}
	return inventory
}
