package replication

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// isrPeriod is how long an episode counts towards flapping.
	isrPeriod = 30 * time.Minute
	// blamePeriod is how long a new episode can still turn out to be the fault of its leader.
	blamePeriod = 20 * time.Second
)

// isrEpisodes adds the stalls and shrinks of one poll to a history. An episode lasts from when a follower falls behind
// a leader until it has recovered, and counts for one of the two.
type isrEpisodes struct {
	history  *cluster.ReplicaHistory
	snapshot *cluster.Snapshot
	changes  Changes
	latest   map[cluster.Link]cluster.ISREpisode
	// counted contains when each broker's latest count began.
	counted map[int32]time.Time
}

func observeISREpisodes(h, before *cluster.ReplicaHistory, s *cluster.Snapshot, changes Changes) {
	h.ISRSteps = after(before.ISRSteps, s.Finished.Add(-isrPeriod))
	h.Stalls = map[int32]int{}
	maps.Copy(h.Stalls, before.Stalls)
	all := isrEpisodes{history: h, snapshot: s, changes: changes, latest: map[cluster.Link]cluster.ISREpisode{}, counted: map[int32]time.Time{}}
	// The followers of a failing leader can show up one poll or one ISR check apart.
	var young []cluster.Link
	for _, e := range before.ISREpisodes {
		if age := s.Finished.Sub(e.Last); age < 0 || age >= isrPeriod {
			continue
		}
		all.latest[e.Link] = e
		if s.Finished.Sub(e.Start) < blamePeriod {
			young = append(young, e.Link)
		}
		if e.Counted.After(all.counted[e.Broker]) {
			all.counted[e.Broker] = e.Counted
		}
	}
	failing := sortedLinks(slices.Collect(maps.Keys(changes.ShrunkLinks)), slices.Collect(maps.Keys(s.Replication.Stalled)))
	culprits := all.culprits(sortedLinks(failing, young))
	for _, link := range failing {
		all.addFailure(link, culprits[link])
	}
	for _, link := range young {
		if e := all.latest[link]; e.Broker == link.Follower && culprits[link] == link.Leader {
			all.moveToLeader(e)
		}
	}
	for _, link := range slices.SortedFunc(maps.Keys(all.latest), cluster.CompareLinks) {
		h.ISREpisodes = append(h.ISREpisodes, all.withRecovery(all.latest[link]))
	}
}

func sortedLinks(a, b []cluster.Link) []cluster.Link {
	return slices.Compact(slices.SortedFunc(slices.Values(slices.Concat(a, b)), cluster.CompareLinks))
}

// moveToLeader takes back the count of an episode's follower, unless another link shares that count.
func (all *isrEpisodes) moveToLeader(e cluster.ISREpisode) {
	moved := e
	moved.Broker = e.Link.Leader
	moved.Counted = all.count(moved.Broker, cluster.ISREpisode{})
	all.latest[e.Link] = moved
	for _, other := range all.latest {
		if other.Broker == e.Broker && other.Counted.Equal(e.Counted) {
			return
		}
	}
	steps := all.history.ISRSteps[e.Broker]
	if i := slices.IndexFunc(steps, e.Counted.Equal); i >= 0 {
		all.history.ISRSteps[e.Broker] = slices.Delete(steps, i, i+1)
	}
}

// culprits returns the broker for which each failing link counts. Older lag on other links is no evidence.
func (all *isrEpisodes) culprits(failing []cluster.Link) map[cluster.Link]int32 {
	culprits := map[cluster.Link]int32{}
	isUnexplained := map[cluster.Link]bool{}
	for _, link := range failing {
		culprits[link] = link.Follower
		if all.isUnexplained(link) {
			isUnexplained[link] = true
		}
	}
	if len(isUnexplained) == 0 {
		return culprits
	}
	isLagging, _, _ := readLinks(all.snapshot)
	maps.DeleteFunc(isLagging, func(_ cluster.Link, lags bool) bool { return lags })
	maps.Copy(isLagging, isUnexplained)
	suspects := blame(isLagging, isUnexplained)
	for link := range isUnexplained {
		if suspects.blamesLeader(link) {
			culprits[link] = link.Leader
		}
	}
	return culprits
}

// isUnexplained is false if the follower is stopping or starting, which is no evidence against its leader.
func (all *isrEpisodes) isUnexplained(link cluster.Link) bool {
	s := all.snapshot
	b := s.Broker(link.Follower)
	if b == nil || b.Status() != cluster.BrokerAlive || link.Leader == cluster.NoLeader || s.Summary == nil {
		return false
	}
	return !s.Summary.Load(b.ID).ShuttingDown && !all.hasJustRestarted(b.ID)
}

func (all *isrEpisodes) hasJustRestarted(broker int32) bool {
	return all.snapshot.Finished.Sub(all.snapshot.Starts[cluster.NodeName(broker)]) < cluster.ISRStep
}

// addFailure continues or begins the episode of a link that is stalled or has shrunk.
func (all *isrEpisodes) addFailure(link cluster.Link, blamed int32) {
	s := all.snapshot
	e := all.latest[link]
	if all.isNew(link, e) {
		e = cluster.ISREpisode{Link: link, Broker: blamed, Start: s.Finished, Counted: all.count(blamed, e)}
	}
	if s.Replication.Stalled[link] && !e.HasStalled {
		e.HasStalled = true
		all.history.Stalls[link.Follower]++
		all.history.NewStalls = append(all.history.NewStalls, link)
	}
	e.HasShrunk = e.HasShrunk || all.changes.ShrunkLinks[link] > 0
	e.Last = s.Finished
	e.IsOpen = true
	all.latest[link] = e
}

// isNew reports whether a failure of a link follows its last episode, which is zero if there was none.
func (all *isrEpisodes) isNew(link cluster.Link, last cluster.ISREpisode) bool {
	s := all.snapshot
	switch {
	case last.IsOpen:
		return false
	case s.Replication.Stalled[link]:
		return true
	case !last.HasShrunk:
		// The high watermark can show the end of a stall one poll before the metadata shows the shrink that ended it.
		return s.Finished.Sub(last.Last) >= cluster.ISRStep
	default:
		// A leader drops the partitions of one stall in several of its checks.
		return s.Finished.Sub(last.Start) >= cluster.ReplicaLagTime(&s.Observed)
	}
}

// count counts a new episode for a broker, and returns when that count began. Episodes on different links count once
// if they begin at about the same time.
func (all *isrEpisodes) count(broker int32, previous cluster.ISREpisode) time.Time {
	now := all.snapshot.Finished
	last := all.counted[broker]
	isRepeated := !previous.Start.Before(last) || previous.Counted.Equal(last)
	// A broker that is catching up may join and leave ISRs several times.
	countsAgain := isRepeated && !all.hasJustRestarted(broker)
	if now.Sub(last) < cluster.ISRStep && !countsAgain {
		return last
	}
	// One outage counts once, although an offline partition keeps the broker in its ISR until it gets another leader.
	steps := all.history.ISRSteps[broker]
	if b := all.snapshot.Broker(broker); b != nil && !b.DownSince.IsZero() && slices.ContainsFunc(steps, b.DownSince.Add(-cluster.ISRStep).Before) {
		return last
	}
	all.history.ISRSteps[broker] = append(steps, now)
	all.counted[broker] = now
	return now
}

// withRecovery closes an episode if the poll shows that its follower keeps up again. It need not do so in all
// partitions, or one stuck replica would hide all later episodes.
func (all *isrEpisodes) withRecovery(e cluster.ISREpisode) cluster.ISREpisode {
	s := all.snapshot
	if !cluster.KnowsISRs(s) || s.Replication.StallsUnknown || s.Replication.Stalled[e.Link] {
		return e
	}
	hasRejoined := all.changes.ExpandedLinks[e.Link] > 0
	isStale := s.Finished.Sub(e.Last) >= cluster.ISRStep
	if s.Summary.LaggingLinks[e.Link] == 0 || !e.HasShrunk || hasRejoined || isStale {
		e.IsOpen = false
	}
	return e
}

// after returns the times after a limit.
func after(times map[int32][]time.Time, limit time.Time) map[int32][]time.Time {
	recent := map[int32][]time.Time{}
	for id, all := range times {
		for _, t := range all {
			if t.After(limit) {
				recent[id] = append(recent[id], t)
			}
		}
	}
	return recent
}
