package groups

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// While a coordinator moves, the old one has dropped its groups before the new one begins to load them. Neither lists
// them, and neither returns an error. A group that leaves the lists therefore only counts as deleted once its coordinator
// has confirmed that.

// maxMoveTime is how long the leader of a group's partition may deny being its coordinator. After that, the brokers map
// the group to another partition, as they do until their restart if the offsets topic has been given more partitions.
const maxMoveTime = 2 * time.Minute

// listings contains the groups that brokers have listed and that are not known to be deleted. It includes those of other
// shards, because they count for the patterns of objectives and owners.
type listings map[string]listing

type listing struct {
	coordinator int32
	// poll is the number of the last poll that has listed the group.
	poll int
	// deniedSince is when the coordinator first said that it is not the coordinator, or zero.
	deniedSince time.Time
}

// observe remembers the groups that the coordinators have listed.
func (l listings) observe(r *round.Round, all []coordinatedGroups) {
	for i := range all {
		for _, g := range all[i].listed {
			if r.Config.Groups.Match(g.Name) && g.ProtocolType != kafka.LockProtocol {
				l[g.Name] = listing{coordinator: all[i].node.ID, poll: r.Number}
			}
		}
	}
}

// vanishedGroups are the groups that a broker should have listed, but that none has.
type vanishedGroups struct {
	names []string
	// hasMoved is true if the broker has become the coordinator of any of them since the last poll.
	hasMoved bool
}

// vanished returns the groups that this poll has not listed, by coordinator.
func (l listings) vanished(r *round.Round) map[int32]vanishedGroups {
	metadata, _ := r.Metadata.Get()
	offsets := metadata.Topic(cluster.OffsetsTopic)
	// Kafka-compatible services may map groups to partitions differently.
	knowsLeaders := offsets != nil && len(offsets.Partitions) > 0 && !metadata.LeadersOnly
	all := map[int32]vanishedGroups{}
	for name, last := range l {
		if last.poll == r.Number {
			continue
		}
		coordinator := last.coordinator
		if knowsLeaders {
			coordinator = leaderOf(offsets, name)
		}
		v := all[coordinator]
		v.names = append(v.names, name)
		v.hasMoved = v.hasMoved || coordinator != last.coordinator
		all[coordinator] = v

		if coordinator != last.coordinator {
			l[name] = listing{coordinator: coordinator, poll: last.poll}
		}
		unlistedFor := time.Duration(r.Number-last.poll) * r.Config.Poll.Interval
		// Without the leaders, the next poll would not know whom to ask.
		if !knowsLeaders || unlistedFor > maxUnseen {
			delete(l, name)
		}
	}
	return all
}

// leaderOf returns the leader of a group's partition of the offsets topic.
func leaderOf(offsets *cluster.Topic, group string) int32 {
	p := offsets.Partition(cluster.CoordinatorPartition(group, int32(len(offsets.Partitions))))
	if p == nil {
		return cluster.NoLeader
	}
	return p.Leader
}

// findMoving marks a coordinator as incomplete if one of its groups has left the lists, but may still exist.
func (p *Reader) findMoving(ctx context.Context, r *round.Round, coordinators []kafka.Node, all []coordinatedGroups) {
	p.listings.observe(r, all)
	vanished := p.listings.vanished(r)
	if len(vanished) == 0 {
		return
	}
	answers := make([]map[string]kafka.DescribedGroup, len(all))
	errs := round.Concurrently(coordinators, func(i int, n kafka.Node) error {
		v := vanished[n.ID]
		if len(v.names) == 0 || all[i].incomplete {
			return nil
		}
		// Absence proves nothing in the poll in which the leader has changed.
		if v.hasMoved {
			all[i].incomplete = true
			return nil
		}
		// The leader may also have changed after the metadata was read.
		slices.Sort(v.names)
		described, err := r.Kafka.DescribeGroups(ctx, n, cluster.GroupTypeClassic, v.names)
		// A service that cannot describe groups will never say more.
		if errors.Is(err, kafka.ErrUnsupported) {
			return nil
		}
		answers[i] = described
		return err
	})
	for i, n := range coordinators {
		if errs[i] != nil {
			all[i].fail(errs[i])
		}
		if all[i].incomplete {
			continue
		}
		for _, name := range vanished[n.ID].names {
			d := answers[i][name]
			deniedFor := p.listings.recordDenial(r.Started, name, d)
			if all[i].mayBeMoving(d) && deniedFor < maxMoveTime {
				all[i].incomplete = true
				continue
			}
			delete(p.listings, name)
			p.hidden.recordDenial(r.Started, name, d)
		}
	}
}

// recordDenial returns for how long a broker has answered that it is not the coordinator of a group.
func (l listings) recordDenial(now time.Time, name string, d kafka.DescribedGroup) time.Duration {
	g, isKnown := l[name]
	if !isKnown || !errors.Is(d.Err, kafka.ErrNotCoordinator) {
		return 0
	}
	g.deniedSince = cmp.Or(g.deniedSince, now)
	l[name] = g
	return now.Sub(g.deniedSince)
}

// mayBeMoving reports whether the description of a group that the broker has not listed shows a move.
func (g *coordinatedGroups) mayBeMoving(d kafka.DescribedGroup) bool {
	if d.Err != nil {
		return kafka.IsRetriable(d.Err)
	}
	// Some brokers never list a group without members.
	if d.State == cluster.GroupEmpty {
		return g.identity.EmptyGroups
	}
	// The broker may have loaded the group since it returned the list.
	return d.Members > 0
}
