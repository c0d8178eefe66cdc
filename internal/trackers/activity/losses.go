package activity

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// truncation compares an earlier high watermark with what is left of the log.
type truncation struct {
	cluster.Loss
	// epoch is the leader epoch of the earlier high watermark.
	epoch int32
}

func (t truncation) isLoss() bool { return t.After.Before(t.Before) }

// settles reports whether the check of an epoch has decided what became of the messages below a high watermark.
func (t truncation) settles(end cluster.Offset) bool {
	return t.isLoss() || t.Before.Int() >= end.Int()
}

func nameOfLoss(l cluster.Loss) cluster.PartitionName {
	return cluster.PartitionName{Topic: l.Topic, Partition: l.Partition}
}

// observeLosses counts truncated logs and unclean elections. Elections are those that the metadata proves unclean.
func (c *Counters) observeLosses(h *cluster.Activity, s *cluster.Snapshot, elections []cluster.Loss) {
	h.DataLoss = c.before.DataLoss
	h.UncleanElections = c.before.UncleanElections
	h.Truncations = cloneCounts(c.before.Truncations)
	if s.Finished.Sub(h.DataLoss.At) > time.Hour {
		h.DataLoss.Topics = nil
		clear(c.uncleanEpochs)
	}
	metadata, ok := s.Metadata.Get()
	if !ok {
		h.LastCopies = c.before.LastCopies
		h.SuspectedCopies = c.before.SuspectedCopies
		return
	}
	maps.DeleteFunc(h.Truncations, func(topic string, _ int) bool { return metadata.Topic(topic) == nil })
	for i := range metadata.Topics {
		h.Truncations[metadata.Topics[i].Name] += 0 // creates the counter
	}
	var messages int64
	for _, t := range c.findTruncations(&s.Observed, metadata) {
		h.Truncations[t.Topic]++
		messages += t.Before.Int() - t.After.Int()
		hasNewLeader := t.OldLeader != cluster.NoLeader && t.OldLeader != t.NewLeader
		t.Unclean = hasNewLeader && c.countUnclean(h, metadata, t.Loss, t.epoch)
		h.Losses = append(h.Losses, t.Loss)
	}
	for _, loss := range elections {
		p := metadata.Topic(loss.Topic).Partition(loss.Partition)
		if c.countUnclean(h, metadata, loss, p.LeaderEpoch-1) {
			h.Losses = append(h.Losses, loss)
		}
	}
	if len(h.Losses) > 0 {
		h.DataLoss = addDataLoss(h.DataLoss, s.Finished, h.Losses, messages)
	}
	c.observeLastCopies(h, s, metadata)
}

// countUnclean counts an unclean election that took place after an epoch, and reports whether it is new. The metadata
// and the log can show the same election in different polls.
func (c *Counters) countUnclean(h *cluster.Activity, metadata *cluster.TopicMetadata, loss cluster.Loss, after int32) bool {
	t := metadata.Topic(loss.Topic)
	p := t.Partition(loss.Partition)
	if last, found := c.uncleanEpochs[nameOfLoss(loss)]; found && last.epoch > after && t.HasIdentity(last.identity) {
		return false
	}
	c.uncleanEpochs[nameOfLoss(loss)] = topicEpoch{identity: t.Identity(), epoch: max(p.LeaderEpoch, p.EndEpoch)}
	h.UncleanElections++
	return true
}

// topicEpoch is a leader epoch. A recreated topic has another identity, and uses the same epochs again.
type topicEpoch struct {
	identity string
	epoch    int32
}

// addDataLoss keeps the topics and messages of an earlier loss that is still being reported.
func addDataLoss(earlier cluster.DataLoss, at time.Time, losses []cluster.Loss, messages int64) cluster.DataLoss {
	var topics []string
	if at.Sub(earlier.At) < cluster.DataLossPeriod {
		topics = slices.Clone(earlier.Topics)
		messages += earlier.Messages
	}
	for i := range losses {
		topics = append(topics, losses[i].Topic)
	}
	slices.Sort(topics)
	return cluster.DataLoss{At: at, Topics: slices.Compact(topics), Messages: messages}
}

// findTruncations returns the logs that have lost messages, sorted by partition.
func (c *Counters) findTruncations(s *cluster.Observed, metadata *cluster.TopicMetadata) []truncation {
	checks := c.watermarks.check(metadata, s.Replication.EpochEnds)
	found := c.observeEnds(s, metadata, checks)
	isChecked := map[cluster.PartitionName]bool{}
	for _, t := range found {
		isChecked[nameOfLoss(t.Loss)] = true
	}
	for name := range s.Replication.EpochEnds {
		isChecked[name] = true
		if checks[name].isLoss() {
			found = append(found, checks[name])
		}
	}
	c.watermarks = c.watermarks.advance(s, isChecked)
	slices.SortFunc(found, func(a, b truncation) int { return nameOfLoss(a.Loss).Compare(nameOfLoss(b.Loss)) })
	return found
}

// endRegression is a high watermark that moved backwards.
type endRegression struct {
	truncation
	since time.Time
}

// observeEnds returns the truncated logs for which no leader has reported the end of an epoch. That applies before
// Kafka 2.1, to old message formats, and to a broker that returns in the same epoch.
//
// After a clean election, the new leader may briefly report an older high watermark than its predecessor (KIP-207). So
// a truncation counts only if the end is still below its previous value after cluster.TruncationDelay. A log that grows
// beyond its old end within that time is missed.
func (c *Counters) observeEnds(s *cluster.Observed, metadata *cluster.TopicMetadata, checks map[cluster.PartitionName]truncation) (truncated []truncation) {
	for _, p := range metadata.Partitions() {
		p.LastKnownEnd = p.End
		p.LastEndLeader = p.Leader
	}
	before := c.ends
	pending := c.regressions
	c.ends = metadata
	c.regressions = map[cluster.PartitionName]endRegression{}
	cluster.ForEachCommonPartition(before, metadata, func(topic *cluster.Topic, old, cur *cluster.Partition) {
		key := cluster.NameOf(topic, cur)
		regression, isPending := pending[key]
		if isPending && cur.End.Before(regression.After) {
			regression.After = cur.End
		}
		switch {
		case !cur.End.Known():
			cur.LastKnownEnd = old.LastKnownEnd
			cur.LastEndLeader = old.LastEndLeader
			cur.EndEpoch = old.EndEpoch
			if isPending {
				c.regressions[key] = regression
			}
		case isPending && !cur.End.Before(regression.Before):
		case isPending && checks[key].settles(regression.Before):
		case isPending && s.Finished.Sub(regression.since) < cluster.TruncationDelay:
			c.regressions[key] = regression
		case isPending:
			regression.NewLeader = cur.Leader
			truncated = append(truncated, regression.truncation)
		case cur.End.Before(old.LastKnownEnd):
			loss := cluster.Loss{Topic: topic.Name, Partition: cur.ID, OldLeader: old.LastEndLeader, Before: old.LastKnownEnd, After: cur.End}
			c.regressions[key] = endRegression{truncation{loss, old.EndEpoch}, s.Finished}
		}
	})
	c.compareRestoredEnds(s, metadata, checks)
	if metadata == c.rated {
		c.ratedRegressions = maps.Clone(c.regressions)
	}
	maps.DeleteFunc(c.regressions, func(name cluster.PartitionName, r endRegression) bool { return checks[name].settles(r.Before) })
	return truncated
}
