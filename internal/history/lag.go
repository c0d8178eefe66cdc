package history

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// The lag of each group and partition is stored as the highest value of each step. The limit on
// the number of partitions bounds the memory to about 10 MB for each cluster.
const (
	LagStep          = 2 * time.Minute
	lagSteps         = int(Span / LagStep)
	maxLagPartitions = 50_000
)

// lagSeries contains the highest lag of each step plus one; 0 if it was unknown.
type lagSeries [lagSteps]float32

func (s *lagSeries) add(step int, lag float64) { s[step] = max(s[step], float32(lag)+1) }

// lagHistory contains the lag of all groups within the last hour.
type lagHistory struct {
	step       int64 // current step since the Unix epoch
	groups     map[string]*groupLag
	partitions int // number of series in all groups
}

type groupLag struct {
	seen   int64 // last step
	first  Sample
	total  lagSeries
	topics map[string][]lagSeries // by partition
}

func (h *lagHistory) observe(s *cluster.Snapshot) {
	groups, groupsOK := s.Groups.Get()
	metadata, metadataOK := s.Metadata.Get()
	if !groupsOK || !metadataOK {
		return
	}
	h.advance(s.Finished)
	step := int(h.step % int64(lagSteps))
	for i := range groups.Groups {
		g := &groups.Groups[i]
		lag := h.groups[g.Name]
		if lag == nil {
			lag = &groupLag{topics: map[string][]lagSeries{}}
			h.groups[g.Name] = lag
		}
		lag.seen = h.step
		total := int64(0)
		known := !g.OffsetsUnknown && cluster.ConsumesTopics(g.Protocol)
		for j := range g.Topics {
			offsets := &g.Topics[j]
			topic := metadata.Topic(offsets.Topic)
			if !topic.IsMonitored() || g.HasAbandoned(offsets.Topic) {
				continue
			}
			known = known && len(offsets.Uncommitted) == 0
			partitions := h.series(lag, topic, offsets)
			for _, c := range offsets.Commits {
				n, ok := offsets.Lag(c, topic)
				if !ok {
					known = false
					continue
				}
				total += n
				if uint(c.Partition) < uint(len(partitions)) {
					partitions[c.Partition].add(step, float64(n))
				}
			}
		}
		if known {
			lag.total.add(step, float64(total))
		}
		if known && !lag.first.Known {
			lag.first.At = s.Finished
			lag.first.add(float64(total), true)
		}
	}
}

// series returns the series of the partitions of a topic. There are none before a message waits for the group,
// and the last ones are missing if there are too many.
func (h *lagHistory) series(g *groupLag, t *cluster.Topic, offsets *cluster.GroupOffsets) []lagSeries {
	series := g.topics[t.Name]
	waits := func(c cluster.Commit) bool {
		n, _ := offsets.Lag(c, t)
		return n > 0
	}
	missing := min(len(t.Partitions)-len(series), maxLagPartitions-h.partitions)
	if missing > 0 && (series != nil || slices.ContainsFunc(offsets.Commits, waits)) {
		series = append(series, make([]lagSeries, missing)...)
		g.topics[t.Name] = series
		h.partitions += missing
	}
	return series
}

// advance clears the steps since the last snapshot, and removes groups and partitions without a
// value in the last hour.
func (h *lagHistory) advance(now time.Time) {
	step := now.Unix() / int64(LagStep/time.Second)
	if step == h.step {
		return
	}
	if h.groups == nil || step < h.step || step-h.step >= int64(lagSteps) {
		*h = lagHistory{step: step, groups: map[string]*groupLag{}}
		return
	}
	for name, g := range h.groups {
		for topic, partitions := range g.topics {
			isEmpty := true
			for i := range partitions {
				partitions[i].clear(h.step+1, step)
				isEmpty = isEmpty && partitions[i] == lagSeries{}
			}
			if isEmpty {
				delete(g.topics, topic)
				h.partitions -= len(partitions)
			}
		}
		g.total.clear(h.step+1, step)
		if step-g.seen >= int64(lagSteps) {
			delete(h.groups, name)
		}
	}
	h.step = step
}

// clear removes the values of the steps from first to last.
func (s *lagSeries) clear(first, last int64) {
	for step := first; step <= last; step++ {
		s[step%int64(lagSteps)] = 0
	}
}

// samples returns the series, oldest first.
func (s *lagSeries) samples(current int64) []Sample {
	samples := make([]Sample, 0, lagSteps)
	for step := current - int64(lagSteps) + 1; step <= current; step++ {
		sample := Sample{At: time.Unix(step*int64(LagStep/time.Second), 0)}
		if v := s[step%int64(lagSteps)]; v > 0 {
			sample.add(float64(v-1), true)
		}
		samples = append(samples, sample)
	}
	return samples
}

// GroupLag is the lag of a group within the last hour, oldest first. Each sample is the highest
// lag within two minutes.
type GroupLag struct {
	Total []Sample
	// First is the first total that was known, so a chart has a line before the first step has ended.
	First      Sample
	Partitions map[cluster.PartitionName][]Sample // only those that were requested
}

// GroupLag returns the lag of a group and of some of its partitions.
func (h *History) GroupLag(group string, partitions []cluster.PartitionName) GroupLag {
	h.mu.Lock()
	defer h.mu.Unlock()
	lag := GroupLag{Partitions: map[cluster.PartitionName][]Sample{}}
	g := h.lag.groups[group]
	if g == nil {
		return lag
	}
	lag.Total = g.total.samples(h.lag.step)
	lag.First = g.first
	for _, p := range partitions {
		if series := g.topics[p.Topic]; uint(p.Partition) < uint(len(series)) {
			lag.Partitions[p] = series[p.Partition].samples(h.lag.step)
		}
	}
	return lag
}
