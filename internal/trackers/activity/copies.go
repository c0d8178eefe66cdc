package activity

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// maxCopySamples limits the sizes over which the rate of a copy is averaged. They are about two minutes apart.
	maxCopySamples = 8
	// maxCopyTime is the latest end that is worth showing.
	maxCopyTime = 30 * 24 * time.Hour
)

// CopyTracker follows the replicas that reassignments are copying to each broker. Its zero value is ready to use.
type CopyTracker struct {
	progress map[int32]copyProgress
}

// copyProgress has the bytes that were left to copy to a broker, since they have kept falling under the same throttle.
type copyProgress struct {
	samples  []cluster.GapSample
	throttle cluster.CopyThrottle
}

// Update returns the copies by the broker that is getting them, or nil if they are unknown. The poll has read the sizes
// of the brokers in sizesRead.
func (c *CopyTracker) Update(s *cluster.Snapshot, sizesRead map[int32]time.Time) map[int32]cluster.Copies {
	if !cluster.KnowsReassignments(s) {
		return nil
	}
	all := measureCopies(s)
	before := c.progress
	c.progress = map[int32]copyProgress{}
	for id, copies := range all {
		progress := before[id]
		if !copies.IsMeasured || progress.throttle != copies.Throttle {
			progress = copyProgress{throttle: copies.Throttle}
		}
		if at, isRead := sizesRead[id]; isRead && copies.IsMeasured {
			progress.add(cluster.GapSample{At: at, Gap: copies.BytesLeft})
		}
		c.progress[id] = progress
		if end := progress.end(); end.After(s.Finished) && !s.IsUnregistered(id) {
			copies.End = end
			all[id] = copies
		}
	}
	return all
}

// add starts over if the gap has not narrowed, because the copy has stalled or more partitions are moving.
func (p *copyProgress) add(sample cluster.GapSample) {
	if n := len(p.samples); n > 0 && sample.Gap >= p.samples[n-1].Gap {
		p.samples = nil
	}
	p.samples = append(p.samples[max(len(p.samples)-maxCopySamples+1, 0):], sample)
}

// end returns when nothing will be left to copy, or zero if that is unknown.
func (p *copyProgress) end() time.Time {
	if len(p.samples) < 2 {
		return time.Time{}
	}
	first := p.samples[0]
	last := p.samples[len(p.samples)-1]
	seconds := last.At.Sub(first.At).Seconds() * float64(last.Gap) / float64(first.Gap-last.Gap)
	if seconds > maxCopyTime.Seconds() {
		return time.Time{}
	}
	return last.At.Add(time.Duration(seconds) * time.Second)
}

func measureCopies(s *cluster.Snapshot) map[int32]cluster.Copies {
	all := map[int32]cluster.Copies{}
	if s.Summary.Reassigning == 0 {
		return all
	}
	metadata, _ := s.Metadata.Get()
	for t, p := range metadata.Partitions() {
		if t.Deleting {
			continue
		}
		name := cluster.NameOf(t, p)
		for _, id := range p.NewReplicas() {
			whole, isLeaderKnown := s.Broker(p.Leader).ReplicaSize(name)
			// A replica that is newer than its broker's sizes had copied nothing when these were read.
			copied, _ := s.Broker(id).ReplicaSize(name)
			isMeasured := isLeaderKnown && s.Broker(id) != nil && len(s.Broker(id).LogDirs) > 0

			copies := all[id]
			copies.IsMeasured = isMeasured && (copies.IsMeasured || copies.Replicas == 0)
			copies.Replicas++
			copies.Bytes += whole
			copies.BytesLeft += max(whole-copied, 0)
			copies.Throttle.Add(findThrottle(&s.Observed, t, p, id))
			all[id] = copies
		}
	}
	return all
}

// findThrottle returns what limits the copy of one replica, on its own broker or on that of its leader.
func findThrottle(s *cluster.Observed, t *cluster.Topic, p *cluster.Partition, follower int32) (throttle cluster.CopyThrottle) {
	throttle.IsUnknown = !t.KnowsThrottleOfMove
	for _, side := range cluster.ThrottleSides {
		broker := follower
		if side == cluster.LeaderSide {
			broker = p.Leader
		}
		rate, isThrottled := s.Throttle(t, p.ID, broker, side)
		lacksRate := t.ThrottleLists[side].Has(p.ID, broker) && s.Throttles.Rates[broker] == nil
		throttle.Add(cluster.CopyThrottle{IsUnknown: lacksRate, HasThrottled: isThrottled, Rate: rate})
	}
	throttle.HasFree = !throttle.HasThrottled
	return throttle
}
