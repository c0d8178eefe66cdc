package activity

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

const (
	// maxSavedWatermarks limits the watermarks in the state file to about a megabyte.
	maxSavedWatermarks = 50_000
	// missingTopicPeriod is how long the watermarks of a topic are kept while incomplete metadata lacks it.
	missingTopicPeriod = time.Hour
)

// Watermarks contains the last high watermark of each partition with its leader epoch, by topic. If that epoch later
// ends below the watermark, messages were lost, however many have been written since. It is immutable.
type Watermarks map[string]TopicWatermarks

// TopicWatermarks contains the watermarks of one topic.
type TopicWatermarks struct {
	Identity string `json:"identity"`
	// Partitions is indexed by partition ID.
	Partitions   []watermark `json:"partitions"`
	MissingSince time.Time   `json:"missing_since,omitzero"`
	wasJustSeen  bool
}

// watermark is an array to keep the state file small. The zero value has no messages to lose.
type watermark [3]int64

func watermarkOf(p *cluster.Partition) watermark {
	return watermark{p.End.Int(), int64(p.EndEpoch), int64(p.Leader)}
}

func (w watermark) end() cluster.Offset { return cluster.OffsetAt(w[0]) }
func (w watermark) epoch() int32        { return int32(w[1]) }
func (w watermark) leader() int32       { return int32(w[2]) }

// needsCheck reports whether the partition had messages, and has reached a later epoch.
func (w watermark) needsCheck(p *cluster.Partition) bool {
	return w.end().Int() > 0 && p.HasEndEpoch && p.EndEpoch > w.epoch()
}

// awaitsMetadata reports whether the metadata is still in the watermark's epoch. A later epoch in the offsets may then
// belong to a topic that was recreated during the poll, and only the next metadata shows that.
func (w watermark) awaitsMetadata(p *cluster.Partition) bool {
	return p.State == cluster.StateRecorded && p.LeaderEpoch == w.epoch()
}

// of returns the watermarks of a topic, unless it was recreated. If polls have not followed the topic, that takes proof.
func (all Watermarks) of(t *cluster.Topic) []watermark {
	old := all[t.Name]
	if old.Identity == t.Identity() {
		return old.Partitions
	}
	if old.wasJustSeen && t.HasIdentity(old.Identity) {
		return old.Partitions
	}
	return nil
}

// pastEpochs returns the epochs whose ends have to be requested for a topic, by partition.
func (all Watermarks) pastEpochs(t *cluster.Topic) (epochs map[int32]int32) {
	for id, w := range all.of(t) {
		if p := t.Partition(int32(id)); p != nil && w.needsCheck(p) && !w.awaitsMetadata(p) {
			epochs = lazymap.Put(epochs, p.ID, w.epoch())
		}
	}
	return epochs
}

// check compares the watermarks with the ends that the leaders have reported for pastEpochs.
func (all Watermarks) check(metadata *cluster.TopicMetadata, ends map[cluster.PartitionName]cluster.Offset) map[cluster.PartitionName]truncation {
	checks := map[cluster.PartitionName]truncation{}
	for name, end := range ends {
		// The watermarks are gone if this poll has found another cluster.
		marks := all[name.Topic].Partitions
		if !end.Known() || int(name.Partition) >= len(marks) {
			continue
		}
		w := marks[name.Partition]
		checks[name] = truncation{
			epoch:     w.epoch(),
			Topic:     name.Topic,
			Partition: name.Partition,
			OldLeader: w.leader(),
			NewLeader: metadata.Topic(name.Topic).Partition(name.Partition).Leader,
			Before:    w.end(),
			After:     end,
		}
	}
	return checks
}

// advance returns the watermarks after a poll. A watermark that needs a check stays until it has been checked.
func (all Watermarks) advance(s *cluster.Observed, isChecked map[cluster.PartitionName]bool) Watermarks {
	metadata, _ := s.Metadata.Get()
	next := make(Watermarks, len(all))
	for name, old := range all {
		old.wasJustSeen = false
		old.MissingSince = cmp.Or(old.MissingSince, s.Finished)
		mayReturn := old.isIdentified() && s.Finished.Sub(old.MissingSince).Abs() < missingTopicPeriod
		if metadata.Topic(name) == nil && mayReturn && !cluster.ShowsDeletions(s) {
			next[name] = old
		}
	}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !t.IsMonitored() {
			continue
		}
		if marks := advanceTopic(all.of(t), t, isChecked); marks != nil {
			next[t.Name] = TopicWatermarks{Identity: t.Identity(), Partitions: marks, wasJustSeen: true}
		}
	}
	return next
}

// advanceTopic returns the old watermarks themselves if none has changed.
func advanceTopic(old []watermark, t *cluster.Topic, isChecked map[cluster.PartitionName]bool) []watermark {
	var changed []watermark
	for id := range t.Partitions {
		p := t.Partition(int32(id))
		if p == nil || !p.HasEndEpoch {
			continue
		}
		var w watermark
		if id < len(old) {
			w = old[id]
		}
		isFormerLeader := p.EndEpoch < w.epoch() && t.Identity() != noIdentity
		stays := w.needsCheck(p) || isFormerLeader
		if stays && !isChecked[cluster.NameOf(t, p)] {
			continue
		}
		if w == watermarkOf(p) {
			continue
		}
		if changed == nil {
			changed = make([]watermark, len(t.Partitions))
			copy(changed, old)
		}
		changed[id] = watermarkOf(p)
	}
	if changed == nil {
		return old
	}
	return changed
}

// noIdentity is the identity of a topic that is indistinguishable from a recreated one.
var noIdentity = new(cluster.Topic).Identity()

func (t TopicWatermarks) isIdentified() bool { return t.Identity != noIdentity }

// PastEpochs returns a function that selects the epochs whose ends the next poll requests.
func (c *Counters) PastEpochs() func(*cluster.Topic) map[int32]int32 { return c.watermarks.pastEpochs }

// SavedWatermarks returns the watermarks that have to survive a restart. If there are too many, the last topics in
// the alphabet are left out.
func (c *Counters) SavedWatermarks() Watermarks {
	saved := make(Watermarks, len(c.watermarks))
	left := maxSavedWatermarks
	for _, name := range slices.Sorted(maps.Keys(c.watermarks)) {
		if t := c.watermarks[name]; t.isIdentified() && len(t.Partitions) <= left {
			saved[name] = t
			left -= len(t.Partitions)
		}
	}
	return saved
}
