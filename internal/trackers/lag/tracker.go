package lag

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	day  = 24 * time.Hour
	week = 7 * day

	// transactionsTopic exists if the cluster has ever had a transaction.
	transactionsTopic = "__transaction_state"
	// minGroupRetention is how long the history of a deleted group is kept at least.
	minGroupRetention = 5 * time.Minute
)

// Tracker evaluates the consumer groups of consecutive snapshots. It is not safe for concurrent use.
type Tracker struct {
	slots
	logs      logs
	lookups   OffsetLookups
	histories map[string]*history
	memories  map[string]*GroupMemory
	// unsaved contains the deleted groups that Memory leaves out.
	unsaved map[string]bool

	// lastRead is when the last poll has asked for offsets, or zero if it did not get that far.
	lastRead time.Time
	// previous is the time of the last snapshot with groups. hadAllGroups is true if all of their coordinators answered.
	previous     time.Time
	hadAllGroups bool
	hadOldGroups bool
	wereUnread   map[string]error
	// hadPartitions contains the number of partitions of each topic in that snapshot.
	hadPartitions map[string]int
}

// NewTracker returns a Tracker for snapshots with the given poll interval. Snapshots may also arrive more often.
func NewTracker(interval time.Duration) *Tracker {
	return &Tracker{
		interval:      interval,
		logs:          logs{topics: map[string]*topicLog{}, maxParked: maxSavedMarks / maxMarks},
		histories:     map[string]*history{},
		memories:      map[string]*GroupMemory{},
		hadPartitions: map[string]int{},
	}
}

// Lookups returns the offset lookups for the next poll. The caller owns the maps.
func (t *Tracker) Lookups() OffsetLookups {
	lookups := t.lookups
	lookups.tracker = t
	return lookups
}

// Observe evaluates the groups of a new snapshot and sets the related fields of Group and Commit. It must be called
// before the snapshot is published. The results are the responses to its [Searches].
func (t *Tracker) Observe(s *cluster.Snapshot, results []TimestampOffset) {
	t.lookups = OffsetLookups{LastStable: map[string]map[int32]bool{}, Since: map[string]map[int32]time.Time{}}
	t.lastRead = s.Outcomes[cluster.SourceOffsets].Started
	metadata, ok := s.Metadata.Get()
	if !ok {
		return
	}
	t.logs.restore(metadata)
	for _, loss := range s.History.Losses {
		t.logs.forgetLost(loss)
	}
	found, ok := s.Groups.Get()
	if !ok {
		t.logs.observe(metadata, s.Outcomes[cluster.SourceOffsets], results, t.interval, noSlot)
		return
	}
	t.advanceSlot(s.Finished)
	t.chooseOffsetStorage(found)
	t.logs.addConsumed(metadata, found)
	t.logs.observe(metadata, s.Outcomes[cluster.SourceOffsets], results, t.interval, t.slot)
	p := &poll{
		Tracker:         t,
		now:             s.Finished,
		elapsed:         s.Finished.Sub(t.started),
		metadata:        metadata,
		found:           found,
		hasTransactions: metadata.Topic(transactionsTopic) != nil,
		isSearchingAges: s.IsSearchingAges,
		mirrors:         mirrorPrefixes(metadata),
	}
	for g := range cluster.AllGroups(found) {
		p.newGroup(g).evaluate()
	}
	t.previous = s.Finished
	t.wereUnread = found.Unread
	t.hadAllGroups = !slices.Contains(s.UnreadGroupPartitions(), true)
	t.hadOldGroups = !found.OldUnknown
	clear(t.hadPartitions)
	for i := range metadata.Topics {
		t.hadPartitions[metadata.Topics[i].Name] = len(metadata.Topics[i].Partitions)
	}
	findHandovers(t.memories, s.Finished, metadata)
	// Snapshots share the old groups.
	found.Old = slices.Clone(found.Old)
	for i := range found.Old {
		found.Old[i].Topics = cluster.CloneOffsets(found.Old[i].Topics)
		dropMissingPartitions(found.Old[i].Topics, metadata)
	}
	found.Expired = t.expired(s.Finished, found.OffsetsRetention)
	t.forget(s.Finished, cluster.MissingGroups(s), found)
	t.logs.prune(t.memories, t.histories, t.slot, s.Finished)
}

// advanceSlot starts a new slot, unless the current one started less than an interval ago.
func (t *Tracker) advanceSlot(now time.Time) {
	t.started = cmp.Or(t.started, now)
	elapsed := now.Sub(t.started) - t.times[t.slot]
	if t.observations > 0 && elapsed < t.interval*3/4 {
		return
	}
	// The window starts again after a gap.
	if elapsed > t.maxGap() {
		t.observations = 0
	}
	t.slot = (t.slot + 1) % windowSlots
	t.observations = min(t.observations+1, windowSlots)
	t.times[t.slot] = now.Sub(t.started)
	t.logs.clearSlot(t.slot)
	for _, h := range t.histories {
		h.clearSlot(t.slot)
	}
}

// chooseOffsetStorage keeps the offsets of a group in Kafka apart from those of the same name in ZooKeeper. Those in
// Kafka count, even while their coordinator is down.
func (t *Tracker) chooseOffsetStorage(groups *cluster.Groups) {
	groups.InZooKeeper = slices.DeleteFunc(groups.InZooKeeper, func(g cluster.Group) bool {
		m := t.memories[g.Name]
		return m != nil && !m.InZooKeeper
	})
	if groups.Unread == nil {
		groups.Unread = map[string]error{}
	}
	for name, m := range t.memories {
		switch {
		case !m.InZooKeeper:
		case cluster.FindGroup(groups.Groups, name) != nil:
			delete(t.histories, name)
		case cluster.FindGroup(groups.InZooKeeper, name) != nil:
		case groups.OldUnknown, groups.OldLimited:
			groups.Unread[name] = cluster.ErrDepends
		}
	}
}

// expired returns the lagging groups whose offsets Kafka has deleted.
func (t *Tracker) expired(now time.Time, retention time.Duration) (expired []cluster.ExpiredGroup) {
	for name, m := range t.memories {
		if !m.Seen.Equal(now) && m.hasExpired(retention) {
			expired = append(expired, cluster.ExpiredGroup{Name: name, Active: m.lastActive(), Seen: m.Seen})
		}
	}
	return expired
}

// forget removes the groups that were not found for a day, or for a week if they cannot be read.
func (t *Tracker) forget(now time.Time, isMissing func(name string) bool, groups *cluster.Groups) {
	var deleted []string
	for name, m := range t.memories {
		missing := now.Sub(m.Seen).Abs()
		// A coordinator that has just moved may lack a group for a moment.
		if missing <= t.resolution() {
			continue
		}
		isDeleted := isMissing(name)
		m.IsDeleted = m.IsDeleted || isDeleted
		switch {
		case missing >= week, isDeleted && missing >= day:
			delete(t.memories, name)
			delete(t.histories, name)
		case isDeleted && !m.hasExpired(groups.OffsetsRetention):
			m.forgetOffsets()
			// From now on, its offsets in ZooKeeper count.
			if old := findOldGroup(groups, name); old != nil && len(old.Topics) > 0 {
				delete(t.memories, name)
				delete(t.histories, name)
			} else {
				deleted = append(deleted, name)
			}
		case t.unsaved[name]:
			// A coordinator that cannot be read does not bring the group back.
			deleted = append(deleted, name)
		}
		if isDeleted && missing > max(t.windowLength(), minGroupRetention) {
			delete(t.histories, name)
		}
	}
	t.limitSaved(deleted)
}

// slots contains the times of the last observations, one per poll interval, in a ring.
type slots struct {
	interval time.Duration
	// times count from started.
	times [windowSlots]time.Duration
	// slot is the index of the current observation, and observations is how many there are without a gap.
	slot         int
	observations int
	// started is the time of the first observation of this process.
	started time.Time
}

func (s *slots) previousSlot() int { return slotBefore(s.slot) }

func slotBefore(slot int) int {
	if slot == 0 {
		return windowSlots - 1
	}
	return slot - 1
}

// windowLength returns how long it takes to fill a window.
func (s *slots) windowLength() time.Duration { return windowSlots * s.interval }

// resolution returns the precision of the write times of recent messages.
func (s *slots) resolution() time.Duration { return 2 * s.interval }

// maxGap returns how far apart two observations may be to count as consecutive.
func (s *slots) maxGap() time.Duration { return 3 * s.resolution() }
