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
	IsLeaderBlamed bool   `json:"leader_blamed,omitempty"`
	Outage         outage `json:"outage,omitzero"`
}

func (l linkState) link() cluster.Link { return cluster.Link{Leader: l.Leader, Follower: l.Follower} }

// outage spans the polls in which a link replicated nothing, and neither broker was to blame.
type outage struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	// Partition is one that was out of sync at the end.
	Partition cluster.PartitionName `json:"partition"`
	// Resumed is the first later poll in which the link seemed to replicate, or zero.
	Resumed time.Time `json:"resumed,omitzero"`
}

func (o *outage) isLong() bool { return o.End.Sub(o.Start) >= alert.UnderReplicated.After }

// observeReplication ends the outage. A long one needs a second poll after the trial period, because a new leader
// begins with a full ISR and the write rate of its predecessor.
func (o *outage) observeReplication(now time.Time, trial time.Duration) {
	o.Resumed = cmp.Or(o.Resumed, now)
	if !o.isLong() || now.Sub(o.Resumed) >= trial {
		*o = outage{}
	}
}

// Broken returns the links whose outage has lasted for the built-in delay of KafkaUnderReplicated, in order. A link
// stays broken until it replicates again, or no poll has shown the outage for two delays.
func (ls *Links) Broken() (broken []cluster.Link) {
	for _, l := range ls.sorted() {
		if l.Outage.isLong() {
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
			l.Outage = outage{}
			ls.set(link, l)
		}
	}
	if s.Summary == nil || !s.Summary.StatesKnown || len(s.Summary.LaggingLinks)+len(ls.all) == 0 {
		return
	}
	suspects := cluster.FindLagSuspects(s, s.History.CatchingUp)
	for link, r := range ls.read(s) {
		l := ls.all[link]
		blamesLeader := slices.Contains(suspects.Leaders, link.Leader) || slices.Contains(suspects.Deserted, link.Leader)
		blamesBroker := blamesLeader || slices.Contains(suspects.Followers, link.Follower)
		isLagging := s.Summary.LaggingLinks[link] > 0
		if blamesLeader || !isLagging {
			l.IsLeaderBlamed = isLagging
		}
		switch {
		case r.isReplicating && !s.Replication.Stalled[link]:
			l.Outage.observeReplication(s.Started, cluster.TrialPeriod(s, link.Leader))
		case !isLagging && !l.Outage.isLong():
			l.Outage = outage{}
		case r.isMeasured && !blamesBroker && slices.Contains(suspects.Links, link):
			l.Outage = outage{Start: cmp.Or(l.Outage.Start, s.Started), End: s.Started, Partition: r.lagging}
		}
		ls.set(link, l)
	}
}

// linkReading is what one poll shows of a link.
type linkReading struct {
	// lagging is one of the partitions that are out of sync, if there are any.
	lagging cluster.PartitionName
	// isMeasured is true if the write rate of any partition is known. Otherwise one stuck replica looks like an outage.
	isMeasured bool
	// isReplicating is true if a partition is in sync that has traffic, or that had dropped out. Other partitions stay
	// in sync even if the link is broken.
	isReplicating bool
}

// read returns the links that are lagging or remembered.
func (ls *Links) read(s *cluster.Snapshot) map[cluster.Link]*linkReading {
	readings := map[cluster.Link]*linkReading{}
	for _, link := range slices.AppendSeq(slices.Collect(maps.Keys(ls.all)), maps.Keys(s.Summary.LaggingLinks)) {
		readings[link] = &linkReading{}
	}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		for _, id := range p.Replicas {
			link := cluster.Link{Leader: p.Leader, Follower: id}
			r := readings[link]
			if r == nil {
				continue
			}
			r.isMeasured = r.isMeasured || p.WriteRateKnown
			switch name := cluster.NameOf(t, p); {
			case !p.InISR(id):
				r.lagging = name
			case p.WriteRateKnown && p.WriteRate > 0, name == ls.all[link].Outage.Partition:
				r.isReplicating = true
			}
		}
	}
	return readings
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
