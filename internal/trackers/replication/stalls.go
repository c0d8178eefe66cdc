package replication

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// maxUnread is how long a stall continues while polls cannot read its partition.
const maxUnread = 2 * time.Minute

// MinStall returns how long a follower must lack a message to be stalled. That is less than half of
// replica.lag.time.max.ms and than the default poll interval, so that two polls are enough.
func MinStall(s *cluster.Observed) time.Duration {
	return min(cluster.ReplicaLagTime(s)*3/10, 9*time.Second)
}

// StallDetector finds in-sync followers that hold back a high watermark, as they do before their leader drops them. The
// zero value is ready to use.
//
// One poll reads the leader's log end. If the high watermark is still below that offset in a later poll, the followers
// report their own log ends. Those that have not reached the offset are stalled.
type StallDetector struct {
	targets map[cluster.PartitionName]target
	polls   int
}

// target is a log end that the high watermark has to reach.
type target struct {
	topic  string
	leader int32
	epoch  int32
	end    cluster.Offset
	seen   time.Time
	// stalled contains the followers that missed the previous target.
	stalled []int32
}

func isReadable(p *cluster.Partition) bool {
	return p != nil && p.State == cluster.StateRecorded && p.End.Known()
}

// isAhead reports whether the high watermark of a readable partition has yet to reach the target.
func (g target) isAhead(t *cluster.Topic, p *cluster.Partition) bool {
	return p.End.Before(g.end) && p.Leader == g.leader && p.EndEpoch == g.epoch && t.HasIdentity(g.topic)
}

func (g target) isDue(cutoff time.Time) bool { return !g.seen.After(cutoff) }

// Wanted returns the replicas whose log ends Observe needs. The cutoff is MinStall before the high watermarks
// in the metadata were requested. The metadata may be nil. The previous snapshot shows which partitions are busy.
func (d *StallDetector) Wanted(metadata *cluster.TopicMetadata, previous *cluster.Snapshot, cutoff time.Time) []cluster.Replica {
	wanted := sample(metadata, previous, d.polls)
	for name, g := range d.targets {
		t := metadata.Topic(name.Topic)
		if p := t.Partition(name.Partition); isReadable(p) && g.isAhead(t, p) && g.isDue(cutoff) {
			for _, id := range p.ISR {
				wanted = append(wanted, cluster.ReplicaOf(t, p, id))
			}
		}
	}
	return wanted
}

// Observe returns the stalled links. The log ends were requested after the high watermarks, and received by now.
func (d *StallDetector) Observe(metadata *cluster.TopicMetadata, ends map[cluster.Replica]cluster.Offset, cutoff, now time.Time) map[cluster.Link]bool {
	targets := newTargets(metadata, ends, now)
	stalled := map[cluster.Link]bool{}
	for name, g := range d.targets {
		t := metadata.Topic(name.Topic)
		p := t.Partition(name.Partition)
		switch {
		case !isReadable(p) && now.Sub(g.seen) < maxUnread:
		case !isReadable(p), !g.isAhead(t, p):
			continue
		case g.isDue(cutoff):
			late := g.lateFollowers(t, p, ends)
			// A follower that stays behind while it advances has one long stall, so it gets the next target at once.
			if next, found := targets[name]; found {
				g = next
			}
			g.stalled = late
		}
		targets[name] = g
		for _, id := range g.stalled {
			stalled[cluster.Link{Leader: g.leader, Follower: id}] = true
		}
	}
	d.targets = targets
	d.polls++
	return stalled
}

func newTargets(metadata *cluster.TopicMetadata, ends map[cluster.Replica]cluster.Offset, now time.Time) map[cluster.PartitionName]target {
	targets := map[cluster.PartitionName]target{}
	for replica, end := range ends {
		t := metadata.Topic(replica.Topic)
		if p := t.Partition(replica.Partition); p.Leader == replica.Broker && p.End.Before(end) {
			targets[cluster.NameOf(t, p)] = target{topic: t.Identity(), leader: p.Leader, epoch: p.EndEpoch, end: end, seen: now}
		}
	}
	return targets
}

// lateFollowers returns the in-sync followers that have not reached the target. A follower that does not answer
// neither starts nor ends a stall.
func (g target) lateFollowers(t *cluster.Topic, p *cluster.Partition, ends map[cluster.Replica]cluster.Offset) (late []int32) {
	for _, id := range p.ISR {
		isLate := slices.Contains(g.stalled, id)
		if end, answered := ends[cluster.ReplicaOf(t, p, id)]; answered {
			isLate = end.Before(g.end)
		}
		if isLate && id != p.Leader {
			late = append(late, id)
		}
	}
	// Below the minimum ISR, Kafka itself may hold back the high watermark.
	if len(late) > 0 || len(p.MissingReplicas()) > 0 || !g.end.Before(ends[cluster.ReplicaOf(t, p, p.Leader)]) {
		return late
	}
	// A follower confirms messages with its next fetch. If all have the messages, the one that has stopped fetching
	// shows by not getting the later ones.
	return slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return ends[cluster.ReplicaOf(t, p, id)] != g.end })
}
