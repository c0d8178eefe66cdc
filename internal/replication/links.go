package replication

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// linkMemory is how long a link's failure is remembered. A recurring KafkaUnderReplicated lasts for as long.
var linkMemory = 2 * alert.UnderReplicated.After

// links follows replica lag per pair of leader and follower. A single poll is not enough for that: whom it blames depends
// on the other brokers, and a link disappears from it when the leader hands its partitions over.
type links struct {
	all map[cluster.Link]LinkState
}

// LinkState is what the state file contains of a link.
type LinkState struct {
	Leader   int32 `json:"leader"`
	Follower int32 `json:"follower"`
	// IsLeaderBlamed is true if any poll has blamed the leader since the link began to lag.
	IsLeaderBlamed bool   `json:"leader_blamed,omitempty"`
	Outage         outage `json:"outage,omitzero"`
}

func (l LinkState) link() cluster.Link { return cluster.Link{Leader: l.Leader, Follower: l.Follower} }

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

// addViews adds the links that count for their leader, and those that are broken.
func (ls *links) addViews(s *cluster.Snapshot) {
	s.History.IsLeaderBlamed = map[cluster.Link]bool{}
	for _, l := range ls.sorted() {
		s.History.IsLeaderBlamed[l.link()] = l.IsLeaderBlamed
		if l.Outage.isLong() {
			s.History.BrokenLinks = append(s.History.BrokenLinks, l.link())
		}
	}
}

func (ls *links) update(s *cluster.Snapshot) {
	for link, l := range ls.all {
		// A negative age means that the clock was wrong.
		if age := s.Started.Sub(l.Outage.End); age < 0 || age >= linkMemory {
			l.Outage = outage{}
			ls.set(link, l)
		}
	}
	if s.Summary == nil || !s.Summary.StatesKnown || len(s.Summary.LaggingLinks)+len(ls.all) == 0 {
		return
	}
	suspects := FindSuspects(s)
	for link, r := range ls.read(s) {
		l := ls.all[link]
		blamesLeader := suspects.blamesLeader(link)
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
func (ls *links) read(s *cluster.Snapshot) map[cluster.Link]*linkReading {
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
func (ls *links) set(link cluster.Link, l LinkState) {
	if !l.IsLeaderBlamed && l.Outage.Start.IsZero() {
		delete(ls.all, link)
		return
	}
	if ls.all == nil {
		ls.all = map[cluster.Link]LinkState{}
	}
	l.Leader = link.Leader
	l.Follower = link.Follower
	ls.all[link] = l
}

func (ls *links) sorted() []LinkState {
	return slices.SortedFunc(maps.Values(ls.all), func(a, b LinkState) int { return cluster.CompareLinks(a.link(), b.link()) })
}
