package activity

import (
	"cmp"
	"maps"
	"math"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// minRateInterval is the minimum time over which rates are computed.
const minRateInterval = 5 * time.Second

// maxRateGap is how long end offsets are kept for the next rate while no new ones can be read. They keep all partitions
// of their poll in memory.
const maxRateGap = 5 * time.Minute

// observeRates sets how much is written to the partitions, from the end offsets of two polls. A poll soon
// after another one, as after an event, has the same rates.
func (c *Counters) observeRates(next *cluster.Observed) {
	metadata, ok := next.Metadata.Get()
	if !ok {
		return
	}
	isRead := next.Outcomes[cluster.SourceOffsets].Err == nil
	// The rest of a poll takes a varying time.
	readAt := cmp.Or(next.Outcomes[cluster.SourceOffsets].Finished, next.Finished)
	elapsed := readAt.Sub(c.ratedAt)
	if !isRead && elapsed > maxRateGap {
		c.rated = nil
	}
	if !isRead || elapsed >= 0 && elapsed < minRateInterval {
		cluster.ForEachCommonPartition(c.ends, metadata, func(_ *cluster.Topic, old, cur *cluster.Partition) {
			cur.WriteRate = old.WriteRate
			cur.MeanWriteRate = old.MeanWriteRate
			cur.WriteRateKnown = old.WriteRateKnown && isRead
		})
		return
	}
	cluster.ForEachCommonPartition(c.rated, metadata, func(t *cluster.Topic, old, cur *cluster.Partition) {
		// A new leader may briefly report an older end offset. Its return to the true one would look like a spike.
		regression, wasBehind := c.ratedRegressions[cluster.PartitionName{Topic: t.Name, Partition: cur.ID}]
		if wasBehind && cur.End.Known() && !cur.End.Before(regression.Before) {
			return
		}
		messages, known := cluster.Lag(cur.End, old.End)
		isOffline := cur.State == cluster.StateAbsent || cur.State == cluster.StateRecorded && cur.Leader == cluster.NoLeader
		cur.WriteRate = float64(messages) / elapsed.Seconds()
		cur.WriteRateKnown = known || isOffline // nobody can write to it
	})
	c.window.observe(metadata, elapsed, c.Interval)
	c.rated = metadata
	c.ratedAt = readAt
}

// rateWindow averages the write rates of the last poll intervals. It has a slot for each interval.
type rateWindow struct {
	slot    int
	lengths [cluster.RateIntervals]time.Duration
	topics  map[string]topicWindow
}

type topicWindow struct {
	id      string
	created int64
	// messages contains for each partition the messages in each slot, or NaN if they are unknown.
	messages [][cluster.RateIntervals]float32
}

// observe adds the rates of the time that has elapsed, and sets the averages.
func (w *rateWindow) observe(metadata *cluster.TopicMetadata, elapsed, interval time.Duration) {
	// The window starts again after a gap, which would outweigh the polls that follow it.
	if elapsed < 0 || elapsed > cluster.RateIntervals*max(interval, minRateInterval) {
		*w = rateWindow{}
		elapsed = 0
	}
	// Polls after events share a slot, so that they do not shorten the window.
	if w.lengths[w.slot] >= interval*3/4 {
		w.slot = (w.slot + 1) % cluster.RateIntervals
		w.lengths[w.slot] = 0
	}
	isNewSlot := w.lengths[w.slot] == 0
	w.lengths[w.slot] += elapsed
	maps.DeleteFunc(w.topics, func(name string, _ topicWindow) bool { return metadata.Topic(name) == nil })
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		window := w.topics[t.Name].continued(t)
		for j := range t.Partitions {
			p := &t.Partitions[j]
			messages := &window.messages[j]
			if isNewSlot {
				messages[w.slot] = 0
			}
			messages[w.slot] += float32(p.WriteRate * elapsed.Seconds())
			if !p.WriteRateKnown {
				messages[w.slot] = float32(math.NaN())
			}
			p.MeanWriteRate = w.mean(messages, p.WriteRate)
		}
		w.topics = lazymap.Put(w.topics, t.Name, window)
	}
}

// continued returns the window for a topic. It is empty if the topic was recreated, or has another number of partitions.
func (w topicWindow) continued(t *cluster.Topic) topicWindow {
	if len(w.messages) == len(t.Partitions) && t.ID == w.id && t.Created == w.created {
		return w
	}
	w = topicWindow{id: t.ID, created: t.Created, messages: make([][cluster.RateIntervals]float32, len(t.Partitions))}
	for i := range w.messages {
		for slot := range w.messages[i] {
			w.messages[i][slot] = float32(math.NaN())
		}
	}
	return w
}

// mean returns the messages per second in the known slots, or the last rate if there is none.
func (w *rateWindow) mean(messages *[cluster.RateIntervals]float32, last float64) float64 {
	var sum float64
	var length time.Duration
	for slot, n := range messages {
		if !math.IsNaN(float64(n)) {
			sum += float64(n)
			length += w.lengths[slot]
		}
	}
	if length == 0 {
		return last
	}
	return sum / length.Seconds()
}
