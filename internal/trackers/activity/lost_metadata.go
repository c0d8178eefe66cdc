package activity

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

const (
	// sampleSize is how many topics stand for all in the state file.
	sampleSize = 20
	// maxCommandGap is how old a state file may be for a command to compare the cluster with it. Commands do not write
	// the file, so they would report a rebuilt cluster forever.
	maxCommandGap = 24 * time.Hour
)

// Fingerprint is what shows whether the cluster at some addresses is still the same. It is immutable.
type Fingerprint struct {
	Addresses []string  `json:"addresses"`
	At        time.Time `json:"at"`
	ID        string    `json:"id,omitempty"`
	// Election is that of the active controller. It only falls if the metadata was lost, or in a migration.
	Election  int64             `json:"election,omitempty"`
	Inventory cluster.Inventory `json:"inventory,omitzero"`
	// Committed is the end of the KRaft metadata log. It is zero until a migration is complete.
	Committed LogPosition `json:"committed,omitzero"`
	// Intact is where that log ended when the topics were last there.
	Intact LogPosition `json:"intact,omitzero"`
	// Lost stays after it was accepted, so that a late restore is not taken for another loss.
	Lost *cluster.LostMetadata `json:"lost,omitempty"`
	// AcceptedID is that of a cluster that was accepted before the first poll has read it.
	AcceptedID string `json:"accepted_id,omitempty"`
}

// LossDetector notices that a cluster has lost its metadata. It is not safe for concurrent use.
type LossDetector struct {
	Fingerprint
	// known is like the sample of the inventory, but has all topics. It is nil after a restart.
	known map[string]string
}

// Observe adds a poll of the cluster at the configured addresses. It returns a loss until the metadata is restored or
// the loss is accepted, and otherwise nil.
func (d *LossDetector) Observe(s *cluster.Snapshot, addresses []string) *cluster.LostMetadata {
	if s.IsSinglePoll && s.Finished.Sub(d.At) > maxCommandGap {
		*d = LossDetector{}
	}
	d.useAddresses(addresses)
	hasNewID := d.ID != "" && s.ClusterID != "" && d.ID != s.ClusterID
	switch {
	case !hasNewID && d.showsOldCopy(&s.Observed):
		// The topics of an old copy are not back, and the cluster is not working.
	case d.Lost != nil && isRestored(d.Lost, &s.Observed):
		*d = LossDetector{Addresses: d.Addresses}
	case hasNewID || d.hasLostTopics(&s.Observed):
		d.addLoss(&s.Observed)
	case hasLostLog(s, d.Committed):
		d.addLoss(&s.Observed)
		d.Lost.IsLogReset = true
	}
	d.checkHidden(s)
	d.At = s.Finished
	d.ID = cmp.Or(s.ClusterID, d.ID)
	if d.AcceptedID != "" && d.AcceptedID == d.ID {
		d.Accept(d.ID)
	}
	d.Committed = followLog(s, d.Committed)
	if d.showsOldCopy(&s.Observed) {
		return d.Lost
	}
	if showsAllTopics(&s.Observed) {
		metadata, _ := s.Metadata.Get()
		d.Election = activeController(&s.Observed).Election
		d.Inventory = inventoryOf(metadata)
		if !d.isLost() {
			d.Intact = d.Committed
		}
		d.known = make(map[string]string, len(metadata.Topics))
		for i := range metadata.Topics {
			d.known[metadata.Topics[i].Name] = metadata.Topics[i].ID
		}
	}
	if !d.isLost() {
		return nil
	}
	if !d.Lost.IsReplaced && isWorking(s) && hasAllOf(&s.Observed, d.Lost.Former) {
		d.Lost = new(*d.Lost)
		d.Lost.IsReplaced = true
	}
	return d.Lost
}

// checkHidden decides whether an ACL hides the topics that have disappeared, and then withdraws the loss. The signs of
// hidden topics also follow a real loss, so the KRaft metadata log must be seen to continue.
func (d *LossDetector) checkHidden(s *cluster.Snapshot) {
	if !d.isLost() || !d.Lost.MayBeHidden {
		return
	}
	now := followLog(s, LogPosition{})
	canCompare := now != LogPosition{} && d.Intact != LogPosition{}
	hasSteppedBack := canCompare && now.isBefore(d.Intact)
	hasNewID := s.ClusterID != "" && s.ClusterID != d.Lost.FormerID
	metadata, _ := s.Metadata.Get()
	// Topics that are visible under their old names have been created again.
	isRecreated := slices.ContainsFunc(slices.Collect(maps.Keys(d.Lost.Former.Sample)), func(name string) bool { return metadata.Topic(name) != nil })
	switch {
	case hasSteppedBack, hasNewID, isRecreated, d.Lost.IsLogReset:
		d.Lost = new(*d.Lost)
		d.Lost.MayBeHidden = false
	case s.HiddenTopics && canCompare:
		d.Lost = nil
	}
}

// Accept ends the loss that the cluster with this ID has caused, or will cause when it is first polled. A later loss
// is reported as usual.
func (d *LossDetector) Accept(id string) {
	if id != d.ID {
		d.AcceptedID = id
		return
	}
	d.AcceptedID = ""
	if d.Lost != nil {
		d.Lost = new(*d.Lost)
		d.Lost.IsAccepted = true
	}
}

func (d *LossDetector) isLost() bool { return d.Lost != nil && !d.Lost.IsAccepted }

// showsOldCopy reports whether brokers may still be serving the metadata that the controllers have lost.
func (d *LossDetector) showsOldCopy(s *cluster.Observed) bool {
	return d.isLost() && d.Lost.IsLogReset && !brokersFollowQuorum(s)
}

// useAddresses starts again if the addresses have changed. A loss stays as long as one of them does.
func (d *LossDetector) useAddresses(addresses []string) {
	addresses = slices.Sorted(slices.Values(addresses))
	if slices.Equal(d.Addresses, addresses) {
		return
	}
	next := Fingerprint{Addresses: addresses}
	if slices.ContainsFunc(addresses, func(a string) bool { return slices.Contains(d.Addresses, a) }) {
		next.Lost = d.Lost
	}
	*d = LossDetector{Fingerprint: next}
}

// addLoss keeps describing the original cluster if that is still being missed, or if its ID has returned.
func (d *LossDetector) addLoss(s *cluster.Observed) {
	lost := cluster.LostMetadata{At: s.Finished, FormerID: d.ID, Former: d.Inventory}
	// No ACL hides a topic in ZooKeeper.
	lost.MayBeHidden = s.Ensemble == nil || s.HasKRaftController()
	hasFormerID := d.Lost != nil && d.ID != s.ClusterID && d.Lost.FormerID == s.ClusterID
	isStillMissed := d.isLost() && !d.Lost.IsReplaced
	if isStillMissed || hasFormerID {
		lost = *d.Lost
		lost.IsAccepted = false
		lost.IsReplaced = false
	}
	d.Lost = &lost
	d.Inventory = cluster.Inventory{}
	d.known = nil
}

// showsAllTopics is false while a broker may not have received its metadata yet.
func showsAllTopics(s *cluster.Observed) bool {
	if controller, isRead := s.Controller.Get(); isRead && !controller.Exists {
		return false
	}
	return s.Reachable() && cluster.ShowsDeletions(s) && s.OutdatedBroker == nil
}

func isWorking(s *cluster.Snapshot) bool {
	return showsAllTopics(&s.Observed) && s.Summary.Offline == 0
}

// hasLostTopics reports whether the topics are gone, and nobody can have deleted them.
func (d *LossDetector) hasLostTopics(s *cluster.Observed) bool {
	if len(d.Inventory.Sample) == 0 {
		return false
	}
	if errors.Is(s.Registrations.Err(), cluster.ErrNoCluster) {
		return true
	}
	if !showsAllTopics(s) {
		return false
	}
	metadata, _ := s.Metadata.Get()
	// Without topic IDs, a topic that a client has created again looks like the old one.
	election := activeController(s).Election
	if election != 0 && election < d.Election && 2*len(metadata.Topics) <= d.Inventory.Topics {
		return true
	}
	if hasAnyOf(metadata, d.Inventory.Sample) || hasAnyOf(metadata, d.known) {
		return false
	}
	for name := range d.Inventory.Sample {
		if isKafkasTopic(name) {
			return true
		}
	}
	return false
}

// isRestored also counts the partitions, because clients may have created some topics again under their old names.
func isRestored(lost *cluster.LostMetadata, s *cluster.Observed) bool {
	metadata, ok := s.Metadata.Get()
	if !ok || s.ZooKeeper.IsUnread || s.ClusterID != lost.FormerID {
		return false
	}
	if len(lost.Former.Sample) == 0 {
		return true
	}
	return hasAnyOf(metadata, lost.Former.Sample) && 10*inventoryOf(metadata).Partitions >= 9*lost.Former.Partitions
}

// hasAllOf reports whether all former topics exist again. After a real loss, clients may create the topics that they
// use, so one missing topic, partition or replica is enough to refute that. Kafka creates its own topics on demand.
func hasAllOf(s *cluster.Observed, former cluster.Inventory) bool {
	if len(former.Sample) == 0 {
		return false
	}
	metadata, _ := s.Metadata.Get()
	for name := range former.Sample {
		if !isKafkasTopic(name) && metadata.Topic(name) == nil {
			return false
		}
	}
	now := inventoryOf(metadata)
	return userTopics(now) >= userTopics(former) && now.Partitions >= former.Partitions && now.Replicas >= former.Replicas
}

// userTopics counts the topics without Kafka's own, all of which are in the sample.
func userTopics(inventory cluster.Inventory) int {
	return inventory.Topics - lists.Count(slices.Collect(maps.Keys(inventory.Sample)), isKafkasTopic)
}

// hasAnyOf reports whether one of some topics still exists with the same ID.
func hasAnyOf(metadata *cluster.TopicMetadata, topics map[string]string) bool {
	for name, id := range topics {
		if old, _ := cluster.SameTopic(metadata, &cluster.Topic{Name: name, ID: id}); old != nil {
			return true
		}
	}
	return false
}

func isKafkasTopic(topic string) bool { return strings.HasPrefix(topic, "__") }

// inventoryOf samples Kafka's internal topics, and others from all over the alphabet.
func inventoryOf(metadata *cluster.TopicMetadata) cluster.Inventory {
	inventory := cluster.Inventory{Topics: len(metadata.Topics), Sample: map[string]string{}}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !isKafkasTopic(t.Name) {
			inventory.Partitions += len(t.Partitions)
			for j := range t.Partitions {
				inventory.Replicas += len(t.Partitions[j].Replicas)
			}
		}
		isSampled := i%(len(metadata.Topics)/sampleSize+1) == 0 || isKafkasTopic(t.Name)
		if isSampled && !t.Deleting {
			inventory.Sample[t.Name] = t.ID
		}
	}
	return inventory
}
