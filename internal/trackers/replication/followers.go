package replication

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// stuckFollowers returns since when each broker has copied nothing that its out-of-sync replicas lack. A replica that
// has reached the high watermark lacks nothing. Brokers with a replica whose log end is unknown start over, and so do
// those whose out-of-sync replicas, leaders or throttles have changed. It also returns the checksums that show this.
func stuckFollowers(previous, next *cluster.Snapshot) (since map[int32]time.Time, checksums map[int32]uint32) {
	if next.Summary == nil || len(next.Summary.LaggingLinks) == 0 {
		return nil, nil
	}
	since = map[int32]time.Time{}
	checksums = map[int32]uint32{}
	metadata, _ := next.Metadata.Get()
	for t, p := range metadata.Partitions() {
		// Without a leader, there is nothing to copy.
		if p.Leader == cluster.NoLeader {
			continue
		}
		for _, id := range p.MissingReplicas() {
			name := cluster.NameOf(t, p)
			checksums[id] = crc32.Update(checksums[id], crc32.IEEETable, fmt.Appendf(nil, "%s %d ", name, p.Leader))
			if _, isThrottled := next.ThrottleOfCopy(t, p, id); isThrottled {
				checksums[id] = crc32.Update(checksums[id], crc32.IEEETable, []byte("throttled "))
			}
			end, isKnown := next.Replication.LogEnds[cluster.ReplicaOf(t, p, id)]
			before, wasKnown := previous.Replication.LogEnds[cluster.ReplicaOf(t, p, id)]
			isCopying := wasKnown && end != before && !isComplete(&next.Observed, t, p, id)
			since[id] = cmp.Or(since[id], previous.History.StuckSince[id], next.Finished)
			// The first poll of a process continues from the state file.
			isNew := !wasKnown && !previous.Finished.IsZero()
			if isCopying || !isKnown || isNew {
				since[id] = next.Finished
			}
		}
	}
	for id := range since {
		if checksums[id] != previous.History.StuckChecksums[id] {
			since[id] = next.Finished
		}
	}
	return since, checksums
}

// isComplete reports whether a replica that is out of sync is known to have reached the high watermark.
func isComplete(s *cluster.Observed, t *cluster.Topic, p *cluster.Partition, broker int32) bool {
	end := s.Replication.LogEnds[cluster.ReplicaOf(t, p, broker)]
	return end.Known() && p.End.Known() && !end.Before(p.End)
}

// workingLinks returns the lagging links that have replicated at least as many partitions as are lagging, and when they
// last did. An idle partition stays in sync across a broken link, but a high watermark only advances if the whole ISR
// has fetched. Evidence ends with a stall, or when another partition drops out.
func workingLinks(previous, next *cluster.Snapshot) map[cluster.Link]time.Time {
	if next.Summary == nil || len(next.Summary.LaggingLinks) == 0 {
		return nil
	}
	advanced := map[cluster.Link]int{}
	before, _ := previous.Metadata.Get()
	after, _ := next.Metadata.Get()
	cluster.ForEachCommonPartition(before, after, func(_ *cluster.Topic, old, cur *cluster.Partition) {
		if old.Leader != cur.Leader || !old.End.Before(cur.End) {
			return
		}
		for _, id := range cur.ISR {
			if old.InISR(id) {
				advanced[cluster.Link{Leader: cur.Leader, Follower: id}]++
			}
		}
	})
	working := map[cluster.Link]time.Time{}
	for link, lagging := range next.Summary.LaggingLinks {
		at, wasWorking := previous.History.WorkingLinks[link]
		switch {
		case next.Replication.Stalled[link]:
			continue
		case advanced[link] >= lagging:
			at = previous.Started
		case !wasWorking, lagging > previous.Summary.LaggingLinks[link]:
			continue
		}
		working[link] = at
	}
	return working
}

// minStuck is how long a follower must copy nothing of a partition until that is to blame. It is shorter than the delay
// of KafkaUnderMinISR, so that the page has the right advice.
const minStuck = time.Minute

// hasStuckPartitions reports whether the out-of-sync replicas of a link's follower have stopped copying, while the link
// has gone on to replicate other partitions. A slow or broken link would not tell them apart.
func hasStuckPartitions(s *cluster.Snapshot, link cluster.Link) bool {
	return isStuck(s, link.Follower) && s.History.WorkingLinks[link].After(s.History.StuckSince[link.Follower])
}

// isStuck reports whether the out-of-sync replicas of a follower have copied nothing for minStuck.
func isStuck(s *cluster.Snapshot, follower int32) bool {
	since, isKnown := s.History.StuckSince[follower]
	return isKnown && s.Finished.Sub(since) >= minStuck
}
