package replication

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Asking for all partitions would double the requests for end offsets, so a poll asks for the busiest of each link. A
// leader with few followers gets more of them, because a follower can have several fetcher threads.
const (
	samplePerLeader  = 32
	minSamplePerLink = 3
)

// ratePeriod turns the write rate of the previous poll into messages.
const ratePeriod = 15 * time.Second

// candidate is a partition with what shows how busy it is.
type candidate struct {
	topic     *cluster.Topic
	partition *cluster.Partition
	// messages covers the last two intervals, because a stalled partition looks idle in the last one.
	messages float64
	// lastWrite is that of the whole topic. It is zero if unknown.
	lastWrite time.Time
}

// isBusier falls back on the last write for producers that pause, and on the length of the log in the first poll.
func (c candidate) isBusier(other candidate) bool {
	if c.messages != other.messages {
		return c.messages > other.messages
	}
	if !c.lastWrite.Equal(other.lastWrite) {
		return c.lastWrite.After(other.lastWrite)
	}
	return other.partition.End.Before(c.partition.End)
}

// ranking contains the busiest candidates, in descending order.
type ranking []candidate

func (r *ranking) add(c candidate) {
	i := len(*r)
	for i > 0 && c.isBusier((*r)[i-1]) {
		i--
	}
	if i < samplePerLeader {
		*r = slices.Insert((*r)[:min(len(*r), samplePerLeader-1)], i, c)
	}
}

// sample returns the leaders' replicas of the busiest partitions. It may contain duplicates.
func sample(metadata *cluster.TopicMetadata, previous *cluster.Snapshot) (leaders []cluster.Replica) {
	rankings := rankLinks(metadata, previous)
	followers := map[int32]int{}
	for link := range rankings {
		followers[link.Leader]++
	}
	for link, r := range rankings {
		n := max(samplePerLeader/followers[link.Leader], minSamplePerLink)
		for _, c := range (*r)[:min(n, len(*r))] {
			leaders = append(leaders, cluster.ReplicaOf(c.topic, c.partition, link.Leader))
		}
	}
	return leaders
}

func rankLinks(metadata *cluster.TopicMetadata, previous *cluster.Snapshot) map[cluster.Link]*ranking {
	rankings := map[cluster.Link]*ranking{}
	before, _ := previous.Metadata.Get()
	var topic, oldTopic *cluster.Topic
	var lastWrite time.Time
	for t, p := range metadata.Partitions() {
		if !isReadable(p) {
			continue
		}
		if t != topic {
			topic = t
			oldTopic = before.Topic(t.Name)
			lastWrite = lastWriteOf(previous, t)
		}
		c := candidate{topic: t, partition: p, lastWrite: lastWrite}
		if old := oldTopic.Partition(p.ID); old != nil {
			written, _ := cluster.Lag(p.End, old.End)
			c.messages = float64(written) + old.WriteRate*ratePeriod.Seconds()
		}
		for _, id := range p.ISR {
			if id == p.Leader {
				continue
			}
			link := cluster.Link{Leader: p.Leader, Follower: id}
			r := rankings[link]
			if r == nil {
				r = &ranking{}
				rankings[link] = r
			}
			r.add(c)
		}
	}
	return rankings
}

func lastWriteOf(s *cluster.Snapshot, t *cluster.Topic) time.Time {
	traffic := s.Traffic.Topics[t.Name]
	if at, known := traffic.LastMessage(); known {
		return at
	}
	return time.Time{}
}
