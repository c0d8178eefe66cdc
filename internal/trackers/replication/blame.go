package replication

import (
	"maps"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Suspects explains why replicas on running brokers are out of sync.
type Suspects struct {
	// Leaders have lost several followers that keep up with other leaders. If they have kept none, one such follower is enough.
	Leaders []int32
	// Followers are behind several leaders, are catching up after a restart, are throttled, or lack ZooKeeper.
	Followers []int32
	// Links have a follower that is behind only this leader. Either broker, or the network between them, may be the cause.
	Links []cluster.Link
	// Deserted are the leaders in Links that have lost several followers and kept none. No other leader shows whether
	// these followers can keep up.
	Deserted []int32
	// HasStopped is true if the leaders that have kept no follower have lost several between them. Unlike Deserted, it
	// blames nobody, so it also holds if the followers are behind every leader, or if several are stuck on one partition.
	HasStopped bool
	// Stuck are the partitions that followers have stopped copying although their links work. No broker is to blame.
	Stuck []StuckPartition
}

// StuckPartition is a partition with the followers that are stuck on it.
type StuckPartition struct {
	Name      cluster.PartitionName
	Followers []int32
}

// blamesLeader reports whether the failure of a link counts for its leader.
func (s Suspects) blamesLeader(link cluster.Link) bool {
	return slices.Contains(s.Leaders, link.Leader) || slices.Contains(s.Deserted, link.Leader)
}

// linkCounts counts the peers of a broker.
type linkCounts struct{ lagging, inSync int }

// FindSuspects returns who is to blame for the replicas that are out of sync. Idle partitions stay in sync even across
// a broken link, so a link counts as lagging if any of its partitions does.
func FindSuspects(s *cluster.Snapshot) Suspects {
	if s.Summary == nil || len(s.Summary.LaggingLinks) == 0 {
		return Suspects{}
	}
	isLagging, isUnexplained, stuck := readLinks(s)
	suspects := blame(isLagging, isUnexplained)
	suspects.Stuck = stuck
	if slices.ContainsFunc(stuck, func(p StuckPartition) bool { return len(p.Followers) > 1 }) {
		suspects.HasStopped = true
	}
	return suspects
}

// blame compares who is behind whom. It is the only rule for that, whether the evidence is lag, a stall or a shrink. It
// takes ownership of isLagging.
func blame(isLagging, isUnexplained map[cluster.Link]bool) (suspects Suspects) {
	asLeader := map[int32]linkCounts{}
	asFollower := map[int32]linkCounts{}
	for link, lags := range isLagging {
		asLeader[link.Leader] = asLeader[link.Leader].with(lags)
		asFollower[link.Follower] = asFollower[link.Follower].with(lags)
	}
	maps.DeleteFunc(isLagging, func(_ cluster.Link, lags bool) bool { return !lags })
	links := slices.SortedFunc(maps.Keys(isLagging), cluster.CompareLinks)

	// Followers that are behind for a known reason only confirm what another one shows.
	isAccused := map[int32]bool{}
	for link := range isUnexplained {
		isAccused[link.Leader] = true
	}
	lost := map[int32]bool{}
	for _, link := range links {
		if isAccused[link.Leader] && asLeader[link.Leader].inSync == 0 {
			lost[link.Follower] = true
		}
	}
	suspects.HasStopped = len(lost) > 1

	witnesses := map[int32]int{}
	for _, link := range links {
		if f := asFollower[link.Follower]; isAccused[link.Leader] && f.inSync >= f.lagging && f.lagging < asLeader[link.Leader].lagging {
			witnesses[link.Leader]++
		}
	}
	leaders := map[int32]bool{}
	for id, n := range witnesses {
		if n > 1 {
			leaders[id] = true
		}
	}
	links = slices.DeleteFunc(links, func(l cluster.Link) bool { return leaders[l.Leader] || leaders[l.Follower] })

	behind := map[int32]int{}
	for _, link := range links {
		behind[link.Follower]++
	}
	for _, link := range links {
		id := link.Leader
		isDeserted := behind[link.Follower] == 1 && asLeader[id].lagging > 1 && asLeader[id].inSync == 0
		switch {
		case !isDeserted, !isAccused[id]:
		case witnesses[id] > 0:
			leaders[id] = true
		case !slices.Contains(suspects.Deserted, id):
			suspects.Deserted = append(suspects.Deserted, id)
		}
	}
	suspects.Leaders = slices.Sorted(maps.Keys(leaders))
	links = slices.DeleteFunc(links, func(l cluster.Link) bool { return leaders[l.Leader] })

	followers := map[int32]bool{}
	for _, link := range links {
		if behind[link.Follower] > 1 || !isUnexplained[link] {
			followers[link.Follower] = true
		}
		if behind[link.Follower] == 1 {
			suspects.Links = append(suspects.Links, link)
		}
	}
	suspects.Followers = slices.Sorted(maps.Keys(followers))
	return suspects
}

func (c linkCounts) with(lags bool) linkCounts {
	if lags {
		c.lagging++
	} else {
		c.inSync++
	}
	return c
}

// readLinks returns whether each link between running brokers is lagging, and whether for no known reason. Replicas
// that are stuck on a working link do not count against it.
func readLinks(s *cluster.Snapshot) (isLagging, isUnexplained map[cluster.Link]bool, stuck []StuckPartition) {
	isLagging = map[cluster.Link]bool{}
	isUnexplained = map[cluster.Link]bool{}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting || p.State != cluster.StateRecorded || s.IsUnregistered(p.Leader) {
			continue
		}
		for _, id := range p.ISR {
			if link := (cluster.Link{Leader: p.Leader, Follower: id}); id != p.Leader && !isLagging[link] {
				isLagging[link] = false
			}
		}
		var followers []int32
		for _, id := range p.MissingReplicas() {
			if b := s.Broker(id); b == nil || b.Status() != cluster.BrokerAlive {
				continue
			}
			isStopping := s.Summary.Load(id).ShuttingDown
			if slices.Contains(p.Offline, id) && !isStopping {
				continue
			}
			link := cluster.Link{Leader: p.Leader, Follower: id}
			_, isThrottled := s.ThrottleOfCopy(t, p, id)
			switch {
			case isThrottled, isStopping, s.History.CatchingUp[id], cluster.LacksZooKeeper(s, s.Broker(id)):
				isLagging[link] = true
			case hasStuckPartitions(s, link):
				followers = append(followers, id)
			default:
				isLagging[link] = true
				isUnexplained[link] = true
			}
		}
		if len(followers) > 0 {
			stuck = append(stuck, StuckPartition{Name: cluster.NameOf(t, p), Followers: followers})
		}
	}
	return isLagging, isUnexplained, stuck
}
