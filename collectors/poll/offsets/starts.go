package offsets

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// Start offsets cost a broker more than end offsets, and rarely change. So a topic keeps those of the previous poll until
// its turn, unless they matter now.

// urgentTopics contains when the start offsets of a topic last mattered. Each poll reads them for a while after that,
// because a group that has just skipped deleted messages is no longer behind.
type urgentTopics map[string]time.Time

// reusableTopic is a topic as the previous poll had it, with the offsets that its groups have now.
type reusableTopic struct {
	before *cluster.Topic
	groups []*cluster.GroupOffsets
}

// reusableStarts returns the topics whose start offsets this poll need not read.
func (p *Reader) reusableStarts(r *round.Round, metadata *cluster.TopicMetadata) map[string]reusableTopic {
	if p.urgent == nil {
		p.urgent = urgentTopics{}
	}
	maps.DeleteFunc(p.urgent, func(_ string, at time.Time) bool { return r.Started.Sub(at) > round.MaxReuse })
	groups, ok := r.Groups.Get()
	if !ok {
		groups = &cluster.Groups{}
	}
	for g := range cluster.AllGroups(groups) {
		p.urgent.addGroup(r, g, metadata)
	}
	// The advice for a hanging transaction depends on whether its first message still exists.
	for _, open := range r.Prev.Transactions.Lasting {
		p.urgent[open.Topic] = r.Started
	}
	reusable := make(map[string]reusableTopic, len(p.reused))
	r.ReusedStarts = make(map[string]bool, len(p.reused))
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if before := r.PrevTopic(t); before != nil && !r.HasTurn(t.Name) && p.urgent[t.Name].IsZero() {
			reusable[t.Name] = reusableTopic{before: before}
			r.ReusedStarts[t.Name] = true
		}
	}
	for g := range cluster.AllGroups(groups) {
		for i, offsets := range g.Topics {
			if t, isReusable := reusable[offsets.Topic]; isReusable {
				t.groups = append(t.groups, &g.Topics[i])
				reusable[offsets.Topic] = t
			}
		}
	}
	return reusable
}

// hasUntouchedMessages reports whether a log has grown, and a group has committed none of the new messages. If they have
// been deleted, the group may skip them before the next poll could find it behind.
func (t reusableTopic) hasUntouchedMessages(p *cluster.Partition) bool {
	previousEnd := t.before.End(p.ID)
	if !previousEnd.Before(p.End) {
		return false
	}
	return slices.ContainsFunc(t.groups, func(g *cluster.GroupOffsets) bool {
		i, found := cluster.FindCommit(g.Commits, p.ID)
		return found && g.Commits[i].Offset == previousEnd
	})
}

// addGroup adds the topics in which a group could lose messages that were there in the previous poll.
func (u urgentTopics) addGroup(r *round.Round, g *cluster.Group, metadata *cluster.TopicMetadata) {
	before := r.PrevGroup(g.Name)
	if before != nil && staysUnused(g, before) {
		return
	}
	wasOnTime := before != nil && before.Verdict.Status == cluster.StatusOK && before.LateSince.IsZero()
	for i := range g.Topics {
		offsets := &g.Topics[i]
		if !wasOnTime || !hasReached(offsets, r.PrevTopic(metadata.Topic(offsets.Topic))) {
			u[offsets.Topic] = r.Started
		}
	}
}

// staysUnused reports whether a group has no losses to count, and no ages to search for from the start of a log.
func staysUnused(g, before *cluster.Group) bool {
	hasAges := before.LagTime.Known() && !before.IsLagTimePartial
	return before.Abandoned && g.Members == 0 && hasAges
}

// hasReached reports whether a group has committed all messages of a topic, which may be nil.
func hasReached(offsets *cluster.GroupOffsets, t *cluster.Topic) bool {
	if t == nil || offsets.ShareLags != nil {
		return false
	}
	return !slices.ContainsFunc(offsets.Commits, func(c cluster.Commit) bool { return c.Offset.Before(t.End(c.Partition)) })
}

// readStarts requests the start offsets, except for those that it can do without.
func (r *leaderReader) readStarts(ctx context.Context) error {
	requested := map[string][]int32{}
	for topic, ids := range r.led {
		t := r.metadata.Topic(topic)
		reusable := r.reusable[topic]
		for _, id := range ids {
			p := t.Partition(id)
			switch before := reusable.before.Partition(id); {
			// A log that ends at 0 also starts there.
			case p.End == cluster.OffsetAt(0):
				p.Start = p.End
			case continues(p, before) && !reusable.hasUntouchedMessages(p):
				p.Start = before.Start
			default:
				requested[topic] = append(requested[topic], id)
			}
		}
	}
	if len(requested) == 0 {
		return nil
	}
	return r.readPosition(ctx, kafka.Earliest, requested)
}

// continues reports whether the same leader has only appended to a log since an earlier poll, which may lack it.
func continues(p, before *cluster.Partition) bool {
	if before == nil || !before.Start.Known() || !before.End.Known() || !p.End.Known() {
		return false
	}
	if p.Leader != before.Leader || p.LeaderEpoch != before.LeaderEpoch {
		return false
	}
	return !p.End.Before(before.End) && !p.End.Before(before.Start)
}

// followMovedStarts makes the topics urgent in which messages have been deleted. A group that this has overtaken may skip
// them before the next poll, so it is asked at once whether it has really not committed them.
func (p *Reader) followMovedStarts(ctx context.Context, r *round.Round, metadata *cluster.TopicMetadata) {
	moved := map[string]bool{}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !hasMovedStart(t, r.PrevTopic(t)) {
			continue
		}
		p.urgent[t.Name] = r.Started
		// If the previous poll has read the start, the analysis can compare the commits with that.
		if p.reused[t.Name] {
			moved[t.Name] = true
		}
	}
	groups, ok := r.Groups.Get()
	if !ok || len(moved) == 0 {
		return
	}
	ctx, cancel := round.WithShare(ctx, 4)
	defer cancel()
	for i := range groups.Groups {
		g := &groups.Groups[i]
		before := r.PrevGroup(g.Name)
		for j := range g.Topics {
			if offsets := &g.Topics[j]; moved[offsets.Topic] && before != nil && !before.Abandoned {
				confirmOvertaken(ctx, r, g, offsets, metadata.Topic(offsets.Topic))
			}
		}
	}
}

func hasMovedStart(t, before *cluster.Topic) bool {
	for i := range t.Partitions {
		p := &t.Partitions[i]
		if old := before.Partition(p.ID); old != nil && old.Start.Before(p.Start) {
			return true
		}
	}
	return false
}

// confirmOvertaken reads the commits that are before the start of their logs again, and marks those that have not changed.
// A consumer that deletes what it has read may have committed after the poll has read its group.
func confirmOvertaken(ctx context.Context, r *round.Round, g *cluster.Group, offsets *cluster.GroupOffsets, t *cluster.Topic) {
	overtaken := map[int32]*cluster.Commit{}
	for i := range offsets.Commits {
		c := &offsets.Commits[i]
		if p := t.Partition(c.Partition); p != nil && c.Offset.Before(p.Start) {
			overtaken[c.Partition] = c
		}
	}
	coordinator := r.Broker(g.Coordinator)
	if len(overtaken) == 0 || coordinator == nil {
		return
	}
	requested := map[string][]int32{t.Name: slices.Sorted(maps.Keys(overtaken))}
	// After a failure, the next poll counts the loss, unless the group has moved on by then.
	again, _ := r.Kafka.CommittedOffsets(ctx, kafka.NodeOf(coordinator), g.Name, requested)
	for _, topic := range again {
		for _, now := range topic.Commits {
			if c := overtaken[now.Partition]; c != nil && topic.Topic == t.Name {
				c.IsOvertaken = now.Offset == c.Offset
			}
		}
	}
}
