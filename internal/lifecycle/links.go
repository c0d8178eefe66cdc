package lifecycle

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Links follows replica lag per pair of leader and follower. A single poll is not enough for that: whom it blames depends
// on the other brokers, and a link disappears from it when the leader hands its partitions over.
type Links struct {
	all map[cluster.Link]linkState
}

type linkState struct {
	Leader   int32 `json:"leader"`
	Follower int32 `json:"follower"`
	// IsLeaderBlamed is true if any poll has blamed the leader since the link began to lag.
	IsLeaderBlamed bool `json:"leader_blamed,omitempty"`
	// Outage spans the polls in which the link replicated nothing, and neither broker was to blame. It may be zero.
	Outage occurrence `json:"outage,omitzero"`
}

func (l linkState) link() cluster.Link { return cluster.Link{Leader: l.Leader, Follower: l.Follower} }

func (l linkState) isBroken() bool {
	return l.Outage.End.Sub(l.Outage.Start) >= alert.UnderReplicated.After
}

// Broken returns the links whose outage has lasted for the built-in delay of KafkaUnderReplicated, in order. A link
// stays broken until it replicates again, or no poll has shown the outage for two delays.
func (ls *Links) Broken() (broken []cluster.Link) {
	for _, l := range ls.sorted() {
		if l.isBroken() {
			broken = append(broken, l.link())
		}
	}
	return broken
}

// IsLeaderBlamed reports whether the present lag of a link counts for its leader.
func (ls *Links) IsLeaderBlamed(link cluster.Link) bool { return ls.all[link].IsLeaderBlamed }

// Update adds a snapshot.
func (ls *Links) Update(s *cluster.Snapshot) {
	for link, l := range ls.all {
		// A negative age means that the clock was wrong.
		if age := s.Started.Sub(l.Outage.End); age < 0 || age >= quietDelays*alert.UnderReplicated.After {
			l.Outage = occurrence{}
			ls.set(link, l)
		}
	}
	if s.Summary == nil || !s.Summary.StatesKnown || len(s.Summary.LaggingLinks)+len(ls.all) == 0 {
		return
	}
	inSync := readInSync(s)
	ls.observeLag(s, inSync)
	for link, l := range ls.all {
		if s.Summary.LaggingLinks[link] > 0 {
			continue
		}
		l.IsLeaderBlamed = false
		if inSync[link] != noPartitions || !l.isBroken() {
			l.Outage = occurrence{}
		}
		ls.set(link, l)
	}
}

func (ls *Links) observeLag(s *cluster.Snapshot, inSync map[cluster.Link]linkTraffic) {
	suspects := cluster.FindLagSuspects(s, s.History.CatchingUp)
	leaders := slices.Concat(suspects.Leaders, suspects.Deserted)
	for link := range s.Summary.LaggingLinks {
		l := ls.all[link]
		blamesLeader := slices.Contains(leaders, link.Leader)
		blamesBroker := blamesLeader || slices.Contains(suspects.Followers, link.Follower)
		l.IsLeaderBlamed = l.IsLeaderBlamed || blamesLeader
		switch {
		case inSync[link] == busyPartitions:
			// Only single replicas are stuck.
			l.Outage = occurrence{}
		case inSync[link] != unmeasuredPartitions && !blamesBroker && slices.Contains(suspects.Links, link):
			l.Outage.Start = cmp.Or(l.Outage.Start, s.Started)
			l.Outage.End = s.Started
		}
		ls.set(link, l)
	}
}

// linkTraffic describes the partitions of a link that are in sync. Idle ones stay so even if the link is broken.
type linkTraffic uint8

const (
	noPartitions linkTraffic = iota
	idlePartitions
	unmeasuredPartitions
	busyPartitions
)

func readInSync(s *cluster.Snapshot) map[cluster.Link]linkTraffic {
	all := map[cluster.Link]linkTraffic{}
	metadata, _ := s.Metadata.Get()
	for _, p := range metadata.Partitions() {
		traffic := idlePartitions
		switch {
		case !p.WriteRateKnown:
			traffic = unmeasuredPartitions
		case p.WriteRate > 0:
			traffic = busyPartitions
		}
		for _, id := range p.ISR {
			link := cluster.Link{Leader: p.Leader, Follower: id}
			all[link] = max(all[link], traffic)
		}
	}
	return all
}

// set stores the state of a link, or forgets the link if there is nothing to remember.
func (ls *Links) set(link cluster.Link, l linkState) {
	if !l.IsLeaderBlamed && l.Outage.Start.IsZero() {
		delete(ls.all, link)
		return
	}
	if ls.all == nil {
		ls.all = map[cluster.Link]linkState{}
	}
	l.Leader = link.Leader
	l.Follower = link.Follower
	ls.all[link] = l
}

func (ls *Links) sorted() []linkState {
	return slices.SortedFunc(maps.Values(ls.all), func(a, b linkState) int { return cluster.CompareLinks(a.link(), b.link()) })
}

// Save adds the links to saved problems.
func (ls *Links) Save(saved *Saved) { saved.Links = ls.sorted() }

// Restore restores saved links before the first Update.
func (ls *Links) Restore(saved Saved, now time.Time) {
	if !saved.isRecent(now) {
		return
	}
	for _, l := range saved.Links {
		ls.set(l.link(), l)
	}
}
