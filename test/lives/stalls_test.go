package lives

import (
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// In these steps, STALL is how long the followers hold back the high watermark, and SHRINK is how long they are out
	// of the ISR afterwards. With 0s, they catch up just in time.
	stallLink     = "stall broker BROKER behind the next for STALL and drop it for SHRINK"
	stallFollower = "stall broker BROKER behind all leaders for STALL and drop it for SHRINK"
	stallLeader   = "stall the followers of broker BROKER for STALL and drop them for SHRINK"

	isrFlapping = "KafkaISRFlapping"
	// flappingPeriod is how long an episode counts, and flappingEpisodes is how many make a broker flapping.
	flappingPeriod   = 30 * time.Minute
	flappingEpisodes = 4
	// episodeSpread is the time within which the failures of several links of a broker are one episode.
	episodeSpread = 2 * time.Minute
)

var stallSteps = []step{
	{text: stallLink, do: stalling(func(l *life, id int32, link cluster.Link) bool {
		return link.Follower == id && int(link.Leader) == int(id+1)%len(l.Brokers)
	})},
	{text: stallFollower, do: stalling(func(_ *life, id int32, link cluster.Link) bool { return link.Follower == id })},
	{text: stallLeader, do: stalling(func(_ *life, id int32, link cluster.Link) bool { return link.Leader == id })},
}

// stalling returns a step that stalls the matching links that have traffic.
func stalling(matches func(l *life, broker int32, link cluster.Link) bool) action {
	return func(l *life, a arguments) {
		m := l.beginMeasurement()
		var partitions map[cluster.Link]int
		var links []cluster.Link
		l.change(func() {
			partitions = l.truth.busyLinks()
			maps.DeleteFunc(partitions, func(link cluster.Link, _ int) bool { return !matches(l, int32(a.count("BROKER")), link) })
			links = slices.SortedFunc(maps.Keys(partitions), cluster.CompareLinks)
			l.Stall(links)
		})
		l.waitExactly(a.duration("STALL"))
		shrinks := a.duration("SHRINK") > 0
		if shrinks {
			l.change(l.DropStalled)
			l.waitExactly(a.duration("SHRINK"))
		}
		l.change(l.EndStall)
		if !l.endMeasurement(m) || len(links) == 0 {
			return
		}
		showsStall := l.truth.spansTwoPolls(a.duration("STALL")) && l.truth.showsReplicas()
		// Once KRaft controllers have taken over, the znodes are only a delayed copy, which evenkeel does not read.
		showsShrink := shrinks && l.truth.readsZnodes()
		for _, b := range l.Brokers {
			leaders, replicas := followedBy(b, partitions)
			m.expect(brokerSeries(stallsTotal, b), leaders*oneIf(showsStall), leaders)
			m.expect(brokerSeries(shrinksTotal, b), replicas*oneIf(showsShrink), replicas*oneIf(shrinks))
		}
		if showsStall || showsShrink {
			l.change(func() { l.truth.witnessEpisode(links, m.began) })
		}
	}
}

// busyLinks returns how many partitions with traffic each link keeps in sync.
func (t *truth) busyLinks() map[cluster.Link]int {
	partitions := map[cluster.Link]int{}
	for p := range t.Partitions() {
		for _, id := range p.ISR {
			if id != p.Leader && p.Topic.Rate > 0 && t.HasLeader(p) {
				partitions[cluster.Link{Leader: p.Leader, Follower: id}]++
			}
		}
	}
	return partitions
}

func followedBy(b *broker, partitions map[cluster.Link]int) (leaders, replicas float64) {
	for link, n := range partitions {
		if link.Follower == b.ID {
			leaders++
			replicas += float64(n)
		}
	}
	return leaders, replicas
}

// spansTwoPolls reports whether a period contains two whole polls, whenever it begins.
func (t *truth) spansTwoPolls(d time.Duration) bool { return d > 2*t.settings.interval+2*time.Second }

// stallTruth is the past of the links whose followers have held back a high watermark.
type stallTruth struct {
	// since contains when each replica that is stalled now began to be so.
	since map[stalledReplica]time.Time
	// asFollower contains when any replicas of a broker began to stall, once per leader.
	asFollower map[int32][]time.Time
	// asLeader contains when a broker began to lose several followers at once.
	asLeader map[int32][]time.Time
}

type stalledReplica struct {
	cluster.Link
	partition *partition
}

func newStallTruth() *stallTruth {
	return &stallTruth{asFollower: map[int32][]time.Time{}, asLeader: map[int32][]time.Time{}}
}

func (t *truth) observeStalledLinks() {
	before := t.stalls.since
	t.stalls.since = map[stalledReplica]time.Time{}
	begun := map[cluster.Link]bool{}
	for p := range t.Partitions() {
		for _, id := range p.StalledFollowers() {
			r := stalledReplica{cluster.Link{Leader: p.Leader, Follower: id}, p}
			t.stalls.since[r] = since(before[r], true)
			if before[r].IsZero() {
				begun[r.Link] = true
			}
			t.noteFailure(r.Link)
		}
	}
	followers := map[int32]int{}
	for link := range begun {
		t.stalls.asFollower[link.Follower] = append(t.stalls.asFollower[link.Follower], time.Now())
		followers[link.Leader]++
	}
	for _, b := range t.Brokers {
		if followers[b.ID] > 1 {
			t.stalls.asLeader[b.ID] = append(t.stalls.asLeader[b.ID], time.Now())
		}
		t.allow(countWithin(t.possibleEpisodes(b), flappingPeriod+slack) >= flappingEpisodes, about(isrFlapping, b.ID))
		t.demandFlapping(b)
	}
}

// noteFailure lets problems name both ends of a link, because the responses may not show which one is at fault.
func (t *truth) noteFailure(link cluster.Link) {
	t.faulty[t.Brokers[link.Leader]] = time.Now()
	t.faulty[t.Brokers[link.Follower]] = time.Now()
	t.unrest = time.Now()
}

// possibleEpisodes returns the starts of all episodes that may count for a broker. A stall and its shrink are one.
func (t *truth) possibleEpisodes(b *broker) []time.Time {
	stalls := slices.CompactFunc(slices.Clone(t.stalls.asFollower[b.ID]), time.Time.Equal)
	stalls = slices.DeleteFunc(stalls, func(start time.Time) bool {
		return slices.ContainsFunc(b.ISRExits, func(exit time.Time) bool { return exit.After(start) && exit.Sub(start) <= maxStall })
	})
	return slices.Concat(stalls, b.ISRExits, t.stalls.asLeader[b.ID])
}

// episode is a stall or a shrink that evenkeel must have seen.
type episode struct {
	links []cluster.Link
	began time.Time
	ended time.Time
}

// witnessEpisode counts an episode for the leader if several followers have failed, and otherwise for the follower.
func (t *truth) witnessEpisode(links []cluster.Link, began time.Time) {
	b := t.Brokers[links[0].Follower]
	if links[len(links)-1].Follower != b.ID {
		b = t.Brokers[links[0].Leader]
	}
	known := t.events.brokers[b]
	if n := len(known.episodes); n > 0 {
		last := known.episodes[n-1]
		if !slices.Equal(last.links, links) && began.Sub(last.ended) < episodeSpread {
			return
		}
	}
	if !t.mayBePlanned(node{broker: b}, began) {
		known.episodes = append(known.episodes, episode{links: links, began: began, ended: time.Now()})
	}
}

func (t *truth) demandFlapping(b *broker) {
	known := t.events.brokers[b]
	known.episodes = slices.DeleteFunc(known.episodes, func(e episode) bool { return time.Since(e.began) > flappingPeriod-slack })
	if len(known.episodes) < flappingEpisodes {
		return
	}
	alerts := []string{about(isrFlapping, b.ID)}
	// If the followers of a leader have failed as often elsewhere, the responses do not show that the leader is at fault.
	for _, link := range known.episodes[0].links {
		failures := countWithin(t.possibleEpisodes(t.Brokers[link.Follower]), flappingPeriod+slack)
		if link.Leader == b.ID && failures >= 2*len(known.episodes) {
			alerts = append(alerts, about(isrFlapping, link.Follower))
		}
	}
	t.demand(about("replication stalls again and again at broker", b.ID), 0, alerts...)
}

// knownStalls returns the stalled links that evenkeel must have known of at some time since the last change.
func (t *truth) knownStalls(at time.Time) (links []cluster.Link) {
	for r, began := range t.stalls.since {
		if t.isClearSince(began) && t.spansTwoPolls(at.Sub(began)) && r.partition.Leader == r.Leader {
			links = append(links, r.Link)
		}
	}
	slices.SortFunc(links, cluster.CompareLinks)
	return slices.Compact(links)
}

// checkElectionInStall checks that a broker was at neither end of a stalled link when evenkeel elected it.
func (l *life) checkElectionInStall(b *broker) {
	for _, link := range l.truth.knownStalls(b.Elected) {
		if link.Leader == b.ID || link.Follower == b.ID {
			l.violate("an election at a stalled link", "broker %d was elected, but broker %d is stalled behind broker %d", b.ID, link.Follower, link.Leader)
		}
	}
}

// checkRestartsInStall checks that no yes depends on a stalled follower.
func (l *life) checkRestartsInStall(s *cluster.Snapshot) {
	var followers []int32
	for _, link := range l.truth.knownStalls(time.Now()) {
		followers = append(followers, link.Follower)
	}
	if len(followers) == 0 {
		return
	}
	for _, b := range l.Brokers {
		if harm := l.truth.harmOfRestart(b, followers...); harm != "" && !l.truth.mayKeepFailing(b) && mayRestart(s, b.ID) {
			l.violate("a wrong yes during a stall", "yes for broker %d, but %s without brokers %v, which are stalled", b.ID, harm, followers)
		}
	}
}
