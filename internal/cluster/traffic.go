package cluster

import (
	"slices"
	"time"
)

// Traffic is when topics got messages.
type Traffic struct {
	// Topics contains the monitored topics of this shard.
	Topics map[string]TopicTraffic
	// Unmatched contains the patterns of the objectives that apply to no topic.
	Unmatched []string
	// UnwatchedMirrors contains the checkpoint topics of the mirrors whose stop would trigger no alert.
	UnwatchedMirrors []string
	IsShard          bool
}

// TopicTraffic is what the end offsets of a topic have shown. The state file contains the fields with a JSON name.
type TopicTraffic struct {
	Identity string `json:"id"`
	// End is the sum of the end offsets. Checked is when all of them were last read, or zero if they never were.
	End     int64     `json:"end"`
	Checked time.Time `json:"checked,omitzero"`
	// Ends contains the last known end of each partition, if the topic has an objective.
	Ends []int64 `json:"ends,omitempty"`
	// LowerSince is since when the sum has been below End.
	LowerSince time.Time `json:"lower_since,omitzero"`
	// SilentSince is the last poll that found new messages, or else the first one that read the topic.
	SilentSince time.Time `json:"silent_since,omitzero"`
	// Rate is how many messages came in a second, in the minutes up to then. It is 0 if evenkeel has seen none.
	Rate float32 `json:"rate,omitempty"`
	// Unexpected is how many messages came since UnexpectedSince, although the objective expects none.
	Unexpected      int64     `json:"unexpected,omitempty"`
	UnexpectedSince time.Time `json:"unexpected_since,omitzero"`

	// IsCurrent is true if this poll has shown whether messages came. WasWatched is true if a recent one has, too.
	IsCurrent  bool `json:"-"`
	WasWatched bool `json:"-"`
	// IsInternal is true if Kafka or its tools write the messages.
	IsInternal bool `json:"-"`
	// Severity is that of the objective, or empty without one. If that has no MaxSilence, it expects nothing.
	Severity   string        `json:"-"`
	MaxSilence time.Duration `json:"-"`
	// MirrorSource is the cluster from which MirrorMaker copies heartbeats to the topic, if it does. IsImplied is true if
	// the objective follows from that, and not from the configuration.
	MirrorSource string `json:"-"`
	IsImplied    bool   `json:"-"`
}

// HasObjective reports whether the configuration says which traffic the topic should have.
func (t TopicTraffic) HasObjective() bool { return t.Severity != "" }

// LastMessage returns when the topic last got a message, if evenkeel has seen that and would know of a later one.
func (t TopicTraffic) LastMessage() (at time.Time, known bool) {
	return t.SilentSince, t.IsCurrent && t.Rate > 0
}

// RatePeriod selects one of the write rates of a partition.
type RatePeriod func(*Partition) float64

// LastPoll is the period for metrics, which queries average themselves.
func LastPoll(p *Partition) float64 { return p.WriteRate }

// RecentPolls is the period for people, so that a topic that gets bursts does not read 0 between them.
func RecentPolls(p *Partition) float64 { return p.MeanWriteRate }

// WriteRate returns the messages per second that are written to the topic. It is unknown if that of a
// partition is.
func (t *Topic) WriteRate(period RatePeriod) (perSecond float64, known bool) {
	for i := range t.Partitions {
		if !t.Partitions[i].WriteRateKnown {
			return 0, false
		}
		perSecond += period(&t.Partitions[i])
	}
	return perSecond, true
}

// WriteRate returns the messages per second that are written to all topics whose offsets are read.
func (p *TopicMetadata) WriteRate(period RatePeriod) (perSecond float64, known bool) {
	for i := range p.Topics {
		t := &p.Topics[i]
		if !slices.ContainsFunc(t.Partitions, func(p Partition) bool { return p.End.Known() }) {
			continue
		}
		rate, ok := t.WriteRate(period)
		if !ok {
			return 0, false
		}
		perSecond += rate
		known = true
	}
	return perSecond, known
}

// LeaderWriteRates returns the messages per second that each broker receives as the leader of monitored topics. A
// broker is missing if the rate of one of its partitions is unknown. All are missing with sharding.
func LeaderWriteRates(s *Snapshot, period RatePeriod) map[int32]float64 {
	metadata, ok := s.Metadata.Get()
	if !ok || s.Traffic.IsShard {
		return nil
	}
	rates := make(map[int32]float64, len(s.Brokers))
	for i := range s.Brokers {
		rates[s.Brokers[i].ID] = 0
	}
	for i := range metadata.Topics {
		t := &metadata.Topics[i]
		if !t.IsMonitored() {
			continue
		}
		for j := range t.Partitions {
			p := &t.Partitions[j]
			switch sum, isKnown := rates[p.Leader]; {
			case !p.LeaderKnown():
				return nil
			case !isKnown, p.State == StateAbsent:
			case p.WriteRateKnown:
				rates[p.Leader] = sum + period(p)
			default:
				delete(rates, p.Leader)
			}
		}
	}
	return rates
}
