package groups

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/trackers/lag"
	"github.com/evenkeel/evenkeel/internal/util/retry"
)

// hiddenTopics keeps a revoked ACL from ending the lag of a group. Brokers omit a denied topic from the group's offsets,
// as if it had been deleted. Topics without such lag are not checked, because topics are often deleted with their ACLs.
type hiddenTopics struct {
	// lagging contains by group where it was last seen to lag.
	lagging map[string]lag.LaggingTopics
	denials map[string]retry.Backoff
}

// FindHiddenTopics marks the offsets of a lagging group as unknown if an ACL may hide the topic in which it was lagging.
func (p *Reader) FindHiddenTopics(ctx context.Context, r *round.Round) {
	groups, ok := r.Groups.Get()
	if !ok {
		return
	}
	h := &p.hiddenTopics
	h.observe(r)
	vanished := h.vanished(r, groups)
	maps.DeleteFunc(h.denials, func(topic string, _ retry.Backoff) bool { return vanished[topic] == nil })
	ctx, cancel := round.WithShare(ctx, 2)
	defer cancel()
	var firstErr error
	for _, topic := range slices.Sorted(maps.Keys(vanished)) {
		err := h.check(ctx, r, topic)
		if err == nil {
			continue
		}
		for _, g := range vanished[topic] {
			g.OffsetsUnknown = true
		}
		// The failures that have left no broker to ask are reported already.
		if firstErr == nil && !errors.Is(err, cluster.ErrDepends) {
			firstErr = err
		}
	}
	if firstErr != nil {
		outcome := r.Outcomes[cluster.SourceOffsets]
		outcome.Faults = append(outcome.Faults, cluster.Fault{Target: "unlisted topics", Reason: kafka.Reason(firstErr), Err: firstErr})
		r.SetOutcome(cluster.SourceOffsets, outcome)
	}
}

// observe remembers where groups were lagging in the previous poll.
func (h *hiddenTopics) observe(r *round.Round) {
	maps.DeleteFunc(h.lagging, func(_ string, l lag.LaggingTopics) bool { return r.Started.Sub(l.Seen) > maxHidden })
	before, ok := r.Prev.Groups.Get()
	if !ok {
		return
	}
	for i := range before.Groups {
		switch g := &before.Groups[i]; {
		case g.LateSince.IsZero():
			delete(h.lagging, g.Name)
		case !g.OffsetsUnknown:
			h.lagging[g.Name] = lag.LaggingTopics{Names: laggingTopics(r.Prev, g), Seen: r.Prev.Finished}
		}
	}
}

// laggingTopics returns the monitored topics in which a group is not known to meet its objective.
func laggingTopics(s *cluster.Snapshot, g *cluster.Group) (names []string) {
	metadata, _ := s.Metadata.Get()
	for _, t := range g.Topics {
		if !metadata.Topic(t.Topic).IsMonitored() || g.HasAbandoned(t.Topic) {
			continue
		}
		isOnTime := t.LagTime.Known() && t.LagTime.Duration() <= g.MaxLag
		if !isOnTime {
			names = append(names, t.Topic)
		}
	}
	return names
}

// vanished returns by topic the groups that were lagging in it, if an ACL may be hiding it now.
func (h *hiddenTopics) vanished(r *round.Round, groups *cluster.Groups) map[string][]*cluster.Group {
	metadata, _ := r.Metadata.Get()
	vanished := map[string][]*cluster.Group{}
	for name, l := range h.lagging {
		g := cluster.FindGroup(groups.Groups, name)
		if g == nil || g.OffsetsUnknown {
			continue
		}
		for _, topic := range l.Names {
			if mayBeHidden(metadata, g, topic) && r.Config.Topics.Match(topic) {
				vanished[topic] = append(vanished[topic], g)
			}
		}
	}
	return vanished
}

func mayBeHidden(metadata *cluster.TopicMetadata, g *cluster.Group, topic string) bool {
	t := metadata.Topic(topic)
	// No ACL hides the name of a topic in ZooKeeper.
	if t == nil {
		return !metadata.DeletionsKnown
	}
	// The group may never have committed there, but brokers would also deny the end offsets.
	if slices.ContainsFunc(t.Partitions, func(p cluster.Partition) bool { return p.End.Known() }) {
		return false
	}
	return !slices.ContainsFunc(g.Topics, func(offsets cluster.GroupOffsets) bool { return offsets.Topic == topic })
}

// check returns nil if evenkeel may describe a topic. It repeats a recent denial, because brokers log each one.
func (h *hiddenTopics) check(ctx context.Context, r *round.Round, topic string) error {
	denial := h.denials[topic]
	if err := denial.Check(r.Started); err != nil {
		return err
	}
	err := r.AskAny(ctx, func(ctx context.Context, n kafka.Node) error { return r.Kafka.CheckTopicACL(ctx, n, topic) })
	if kafka.IsUnauthorized(err) {
		denial.Record(r.Started, err, retry.Fixed(round.ACLCheckInterval))
		h.denials[topic] = denial
	}
	return err
}
