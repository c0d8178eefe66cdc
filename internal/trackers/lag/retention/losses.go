// Package retention compares a group with the retention of its topics. It counts the unread messages that were deleted,
// and forecasts whether the group will catch up before more are.
package retention

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/age"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/commits"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/status"
	"github.com/evenkeel/evenkeel/internal/trackers/lag/window"
)

// SavedLimits is what the state file contains of the retention in one topic of a group.
type SavedLimits struct {
	// Overtaken is how far the committed offsets are before the starts of the logs.
	Overtaken int64 `json:"overtaken,omitempty"`
	// MessageSize is the last known average, if the topic has retention.bytes. LosesBySize is true if the expected loss is
	// due to that setting.
	MessageSize float64 `json:"message_size,omitempty"`
	LosesBySize bool    `json:"loses_by_size,omitempty"`
}

// Input is what it takes to compare a group with the retention of its topics.
type Input struct {
	*commits.Group
	Ages     *age.Ages
	Statuses *status.Result
	// Saved has an entry for each tracked topic, and is updated in place. EarlierAges is what the previous poll has saved.
	Saved       []SavedLimits
	EarlierAges []age.SavedAges
	// HasSchedule is true if the group is usually behind at this time.
	IsLagging, IsDormant, HasSchedule bool
	// Oldest is when the oldest unread message was written, plus its retry delay.
	Oldest time.Time
}

// window returns the window of a partition with the trend that its status follows from.
func (g *Input) window(t *commits.Topic, p *commits.Partition) window.Window {
	w := g.Window(t, p, window.Slots)
	w.Checkpoints = g.Statuses.Of(p).Checkpoints
	w.TrendStart = g.Statuses.Of(p).TrendStart
	return w
}

// isNearRetention reports whether the unread messages of a partition take half of the retention.
func (g *Input) isNearRetention(t *commits.Topic, p *commits.Partition, w *window.Window) bool {
	// A partition that cannot be read may have an age, but its window is empty.
	if !p.IsReadable {
		return false
	}
	retention, _ := g.retention(t, p, w)
	return retention > 0 && g.Ages.Of(p).OfMessage() >= retention/2
}

// retention returns at which age the oldest unread message of a partition is deleted, or 0 if that is unknown. For
// retention.bytes, it assumes that producers keep the pace at which they wrote the unread messages.
func (g *Input) retention(t *commits.Topic, p *commits.Partition, w *window.Window) (retention time.Duration, isBySize bool) {
	byTime := t.Settings.MaxAge()
	limit := g.maxMessages(t)
	if limit == 0 || g.Ages.Of(p).OfMessage() == 0 {
		return byTime, false
	}
	last := w.Last()
	unread := float64(last.Lag())
	pace := unread / g.Ages.Of(p).OfMessage().Seconds()
	// The input of a job may arrive in one batch, long before its run.
	if g.HasSchedule && !g.IsLagging {
		pace = min(pace, w.Rate(func(p window.Point) int64 { return p.End }))
	}
	full := window.Arrival(g.Now, max(limit+g.restOfSegment(t, last, pace)-unread, 0), pace)
	bySize := g.Ages.Of(p).OfMessage() + full.Sub(g.Now)
	if full.IsZero() || bySize >= cmp.Or(byTime, cluster.Forever) {
		return byTime, false
	}
	return bySize, true
}

// maxMessages returns how many messages retention.bytes keeps in a partition, or 0 if no such limit is known.
func (g *Input) maxMessages(t *commits.Topic) float64 {
	if g.Saved[t.Index].MessageSize <= 0 || !t.Settings.Deletes() {
		return 0
	}
	return float64(max(t.Settings.RetentionBytes, 0)) / g.Saved[t.Index].MessageSize
}

// restOfSegment estimates how many unread messages belong to the oldest segment once that is complete. Kafka deletes
// a segment only when the later ones alone fill retention.bytes. Where those begin is too uncertain to count on.
func (g *Input) restOfSegment(t *commits.Topic, p window.Point, pace float64) float64 {
	segment := min(float64(t.Settings.SegmentBytes)/g.Saved[t.Index].MessageSize, t.Settings.SegmentTime.Seconds()*pace)
	read := max(p.Committed-p.Start, 0)
	return max(segment-float64(read), 0)
}

// Losses is when retention last deleted messages that a group had not consumed, or zero if it never did.
type Losses struct {
	LostAt time.Time `json:"lost_at,omitzero"`
}

// deleted contains the start of a log in the previous snapshot, and the offset up to which deleted messages are counted.
type deleted struct{ start, counted cluster.Offset }

// History is what this process has counted for a group.
type History struct {
	deleted commits.PerTopic[[]deleted]
	// lost contains by topic how many messages were deleted before the group consumed them. Snapshots share the map, so
	// each poll replaces it.
	lost map[string]int
}

// Count counts the lost messages of the topics that the group is expected to consume.
func (l *Losses) Count(g *Input, h *History, isUsed bool) {
	h.lost = maps.Clone(h.lost)
	if h.lost == nil {
		h.lost = map[string]int{}
	}
	for i := range g.Tracked {
		t := &g.Tracked[i]
		deleted := commits.ByPartition(h.deleted.Of(t), t)
		if isUsed && !t.IsLeftover && t.Offsets.ShareLags == nil {
			l.observeTopic(g, t, deleted, h.lost)
			continue
		}
		for j := range t.Tracked {
			deleted[t.Tracked[j].ID] = deletedWhileUnused(&t.Tracked[j])
		}
	}
	if !g.OffsetsUnknown {
		maps.DeleteFunc(h.lost, func(topic string, _ int) bool { return !g.HasOffsets(topic) })
	}
	g.Lost = h.lost
}

// deletedWhileUnused forgets what retention has deleted, which is no loss even if the group starts again. But a group
// that has just advanced has read up to its commit, so the messages after that were still there when it resumed.
func deletedWhileUnused(p *commits.Partition) deleted {
	if p.HasChanged && cluster.OffsetAt(p.Before).Before(p.Commit.Offset) {
		return deleted{start: p.Start, counted: p.Commit.Offset}
	}
	return deleted{}
}

func (l *Losses) observeTopic(g *Input, t *commits.Topic, deleted []deleted, lostByTopic map[string]int) {
	var overtaken, lost int64
	isRead := false
	isComplete := !t.Unreadable && !g.OffsetsUnknown
	isRestarted := false
	for i := range t.Tracked {
		p := &t.Tracked[i]
		if !p.IsReadable {
			isComplete = false
			continue
		}
		if n := p.Start.Int() - g.firstUnread(t, p); n > 0 && g.isLimited(t, p) {
			overtaken += n
			isFirstSight := !deleted[p.ID].counted.Known()
			isRestarted = isRestarted || isFirstSight && g.mayHaveLostBeforeStart(t, p)
		}
		isRead = true
		lost += g.countLost(t, p, &deleted[p.ID])
	}
	if isRead {
		lostByTopic[t.Name] += int(lost)
	}
	if lost > 0 {
		l.LostAt = g.Now
	}
	// A restart forgets the start of each log, but not how far retention had overtaken the group.
	if isRestarted && overtaken > g.Saved[t.Index].Overtaken {
		l.LostAt = g.Now
	}
	if isComplete {
		g.Saved[t.Index].Overtaken = overtaken
	}
}

// firstUnread returns the committed offset. Right after a restart, it returns the saved one of a lagging group, which may
// have skipped the deleted messages in between.
func (g *Input) firstUnread(t *commits.Topic, p *commits.Partition) int64 {
	if p.Before != commits.NoCommit || !g.IsLagging {
		return p.LastCommit
	}
	saved := g.EarlierAges[t.Index].Witness
	if g.Now.Sub(saved.Seen) > g.MaxGap() || saved.Partition != p.ID || !t.HasIdentity(saved.Topic) {
		return p.LastCommit
	}
	return min(saved.Offset, p.LastCommit)
}

// mayHaveLostBeforeStart reports whether retention may have overtaken the group while evenkeel was not running.
func (g *Input) mayHaveLostBeforeStart(t *commits.Topic, p *commits.Partition) bool {
	// What was deleted before the group returned to a topic is no loss.
	if t.WasLeftover {
		return false
	}
	if g.IsLagging {
		return true
	}
	wasInUse := g.Known.Before(g.Started) && g.Activity.Expected && !g.IsDormant
	// A commit that only appears in a later poll belongs to a topic that the group was not consuming at the start.
	isFromStart := p.Before == commits.NoCommit && !p.HasChanged
	return wasInUse && isFromStart && g.mayHaveWaited(p)
}

// mayHaveWaited reports whether the next message may be older than those of a consumer that deletes what it has read.
func (g *Input) mayHaveWaited(p *commits.Partition) bool { return g.Ages.Of(p).Most > g.Resolution() }

// countLost counts the unread messages that were deleted since the previous poll.
//
// Kafka Streams deletes what it has consumed, perhaps between the requests for its commits and for the start
// of the log. So commits are compared with the start that was read before them.
func (g *Input) countLost(t *commits.Topic, p *commits.Partition, d *deleted) int64 {
	// A group that returns to a topic skips what was deleted while it was away, so counting begins with the next poll.
	if t.WasLeftover {
		*d = deleted{counted: p.Start}
		return 0
	}
	if !d.start.Known() {
		*d = deleted{start: p.Start, counted: p.Start}
	}
	committed := p.LastCommit
	start := d.start
	// What is in the log now was not deleted. A topic without an ID may have been recreated unnoticed.
	if p.Start.Before(start) {
		start = p.Start
	}
	// Since the previous poll, a lagging or slow group may have continued at the start of the log. After a gap in the
	// observations, it may as well have read everything.
	isRecent := g.Observations > 1 && p.Commits[g.PreviousSlot()] >= 0
	wasJustRead := isRecent || p.WasReadInSlot
	if wasJustRead && p.Before < p.Start.Int() && g.maySkip(t, p, d) && g.isLimited(t, p) {
		committed = p.Before
		start = p.Start
	}
	// The start from before a gap is outdated, and the group may skip the deleted messages before the next poll.
	if !isRecent && g.mayHaveWaited(p) && g.isLimited(t, p) {
		start = p.Start
	}
	// This commit was read again after the start.
	if p.Commit.IsOvertaken {
		start = p.Start
	}
	n := max(start.Int()-max(committed, d.counted.Int()), 0)
	*d = deleted{start: p.Start, counted: start}
	return n
}

// maySkip reports whether the group is so far behind that retention may overtake it between two polls.
func (g *Input) maySkip(t *commits.Topic, p *commits.Partition, d *deleted) bool {
	// A commit that is still the same was not just about to change when the previous start of the log was read.
	isSettled := p.LastCommit == p.Before || p.Gap > g.Resolution()
	wasOvertaken := isSettled && p.Before < d.start.Int()
	if wasOvertaken || g.IsLagging || g.Statuses.Of(p).IsFallingBehind {
		return true
	}
	// The status does not show a group that stays near the retention, because skipping messages looks like progress.
	w := g.window(t, p)
	return w.IsFull() && !w.CaughtUp() && !w.Rewound() && g.isNearRetention(t, p, &w)
}

// isLimited reports whether retention may move the start of a log. Otherwise its consumers delete what they have read.
func (g *Input) isLimited(t *commits.Topic, p *commits.Partition) bool {
	// Without the configs, only the topics that Kafka Streams purges are known to lose nothing.
	if t.Settings.CleanupPolicy == "" && t.Settings.RetentionTime == 0 {
		return !strings.HasSuffix(t.Name, "-repartition")
	}
	limit := g.maxMessages(t)
	// The size of a message is only an average.
	isFull := limit > 0 && float64(p.End.Int()-p.Start.Int()) >= 0.9*limit
	return isFull || t.Settings.MaxAge() > 0
}
