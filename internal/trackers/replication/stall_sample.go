package replication

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// samplePerLeader bounds the sample, because asking for all partitions would double the requests for end offsets. The
// links of a leader share it. Several partitions per link help because a follower can have several fetcher threads.
const samplePerLeader = 32

// fewMessages keeps a partition with rare writes from looking as if it had slowed down.
const fewMessages = 10

// ratePeriod turns the write rate of the previous poll into messages.
const ratePeriod = 15 * time.Second

// candidate is a partition with what shows how busy it is.
type candidate struct {
	topic     *cluster.Topic
	partition *cluster.Partition
	// recent and earlier are the messages of the last two intervals.
	recent, earlier float64
	// lastWrite is that of the whole topic in Unix milliseconds. It is zero if unknown.
	lastWrite int64
}

// messages covers both intervals, because a stalled partition looks idle in the last one.
func (c *candidate) messages() float64 { return c.recent + c.earlier }

// pace is below 1 if the high watermark has slowed down, as it does when a stall begins.
func (c *candidate) pace() float64 { return (c.recent + fewMessages) / (c.earlier + fewMessages) }

// isBusier falls back on the last write for producers that pause, and on the length of the log in the first poll.
func (c *candidate) isBusier(other *candidate) bool {
	if c.messages() != other.messages() {
		return c.messages() > other.messages()
	}
	if c.lastWrite != other.lastWrite {
		return c.lastWrite > other.lastWrite
	}
	return other.partition.End.Before(c.partition.End)
}

// rankedLink has the busiest partitions that a follower copies from one leader, in descending order.
type rankedLink struct {
	follower int32
	busiest  []*candidate
}

// rankedLinks are the links of one leader, sorted by follower.
type rankedLinks []rankedLink

// share returns how many partitions of each link are sampled. It falls as links are added.
func (links rankedLinks) share() int { return max(samplePerLeader/len(links), 1) }

func (links rankedLinks) with(follower int32, c *candidate) rankedLinks {
	at, found := slices.BinarySearchFunc(links, follower, func(l rankedLink, id int32) int { return cmp.Compare(l.follower, id) })
	if !found {
		links = slices.Insert(links, at, rankedLink{follower: follower})
	}
	busiest := links[at].busiest
	i := len(busiest)
	for i > 0 && c.isBusier(busiest[i-1]) {
		i--
	}
	if n := links.share(); i < n {
		links[at].busiest = slices.Insert(busiest[:min(len(busiest), n-1)], i, c)
	}
	return links
}

// sample returns the leaders' replicas of at most samplePerLeader partitions each. It may contain duplicates.
func sample(metadata *cluster.TopicMetadata, previous *cluster.Snapshot, poll int) (replicas []cluster.Replica) {
	for leader, candidates := range candidatesByLeader(metadata, previous) {
		links := rankLinks(candidates)
		if len(links) > samplePerLeader {
			// Leaders take different turns, so that a stalled follower need not wait for its turn.
			links = chooseLinks(links, poll+int(leader))
		}
		for _, l := range links {
			for _, c := range l.busiest[:min(links.share(), len(l.busiest))] {
				replicas = append(replicas, cluster.ReplicaOf(c.topic, c.partition, leader))
			}
		}
	}
	return replicas
}

// chooseLinks returns samplePerLeader of a leader's links. Half of them take turns, which finds stalls on links with
// rare writes. The others are those that have slowed down most.
func chooseLinks(links rankedLinks, turn int) rankedLinks {
	const inTurn = samplePerLeader / 2
	first := (turn % len(links)) * inTurn % len(links)
	links = slices.Concat(links[first:], links[:first])
	slices.SortStableFunc(links[inTurn:], func(a, b rankedLink) int { return cmp.Compare(a.busiest[0].pace(), b.busiest[0].pace()) })
	return links[:samplePerLeader]
}

func rankLinks(candidates []*candidate) (links rankedLinks) {
	for _, c := range candidates {
		for _, id := range c.partition.ISR {
			if id != c.partition.Leader {
				links = links.with(id, c)
			}
		}
	}
	return links
}

func candidatesByLeader(metadata *cluster.TopicMetadata, previous *cluster.Snapshot) map[int32][]*candidate {
	led := map[int32]int{}
	for _, p := range metadata.Partitions() {
		if isReadable(p) {
			led[p.Leader]++
		}
	}
	byLeader := make(map[int32][]*candidate, len(led))
	for leader, n := range led {
		byLeader[leader] = make([]*candidate, 0, n)
	}
	before, _ := previous.Metadata.Get()
	var topic, oldTopic *cluster.Topic
	var lastWrite int64
	for t, p := range metadata.Partitions() {
		if !isReadable(p) {
			continue
		}
		if t != topic {
			topic = t
			oldTopic = before.Topic(t.Name)
			lastWrite = lastWriteOf(previous, t)
		}
		c := &candidate{topic: t, partition: p, lastWrite: lastWrite}
		if old := oldTopic.Partition(p.ID); old != nil {
			written, _ := cluster.Lag(p.End, old.End)
			c.recent = float64(written)
			c.earlier = old.WriteRate * ratePeriod.Seconds()
		}
		byLeader[p.Leader] = append(byLeader[p.Leader], c)
	}
	return byLeader
}

func lastWriteOf(s *cluster.Snapshot, t *cluster.Topic) int64 {
	traffic := s.Traffic.Topics[t.Name]
	if at, known := traffic.LastMessage(); known {
		return at.UnixMilli()
	}
	return 0
}
