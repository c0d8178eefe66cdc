package lives

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/test/util/simulation"
)

const (
	topicSilent        = "KafkaTopicSilent"
	unexpectedMessages = "KafkaTopicUnexpectedMessages"
)

// trafficTruth is what was written to the topics of one name.
type trafficTruth struct {
	// topic is nil while none exists, or while it is excluded.
	topic *topic
	// found is when that last changed.
	found time.Time
	// ends contains the sum of the end offsets of each topic that had the name.
	ends map[*topic]int64
	// written is the time of the last message, and noticed when evenkeel could first see it, or the new topic.
	written time.Time
	noticed time.Time
	// seen is when evenkeel last saw a message arrive, and unexpected when it did although it expected none.
	seen       time.Time
	unexpected time.Time
	// hidden is the last time that an end offset could not be read, and rejected that producers failed.
	hidden   time.Time
	rejected time.Time
}

func (t *truth) observeTraffic() {
	names := slices.Concat(values["TOPIC"], slices.Collect(maps.Keys(t.traffic)))
	for name, topic := range t.Topics {
		if topic.Rate > 0 {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		known := cmp.Or(t.traffic[name], &trafficTruth{ends: map[*topic]int64{}})
		t.traffic[name] = known
		t.observeWrites(name, known)
	}
	objective := t.settings.traffic
	switch known := t.traffic[objective.topic]; {
	case known == nil:
	case t.hasUnmatchedObjective():
		t.demand("an objective applies to no topic: "+objective.topic, 10*time.Minute, "EvenkeelDegraded")
	case objective.maxSilence > 0:
		t.observeSilence(known, objective.maxSilence)
	default:
		alert := about(unexpectedMessages, objective.topic)
		t.allow(!known.written.IsZero() && time.Since(known.noticed) < time.Hour, alert)
		if time.Since(known.unexpected) < time.Hour-slack {
			t.demand("unexpected messages came to "+objective.topic, 0, alert)
		}
	}
}

// hasUnmatchedObjective reports whether the topic of the objective does not exist, or is excluded.
func (t *truth) hasUnmatchedObjective() bool {
	known := t.traffic[t.settings.traffic.topic]
	return known != nil && known.topic == nil
}

func (t *truth) observeWrites(name string, known *trafficTruth) {
	current := t.Topics[name]
	if name == t.settings.excludedTopic {
		current = nil
	}
	if current != known.topic {
		*known = trafficTruth{topic: current, found: time.Now(), noticed: time.Now(), written: known.written, ends: known.ends}
	}
	if current == nil {
		return
	}
	var end int64
	for _, p := range current.Partitions {
		end += p.End
		if !t.isReadable(p, simulation.ListOffsets) {
			known.hidden = time.Now()
		}
		if t.IsUnderMinISR(p) {
			known.rejected = time.Now()
		}
	}
	hasGrown := end > known.ends[current]
	known.ends[current] = end
	if hasGrown {
		known.written = time.Now()
	}
	mayBeUnnoticed := t.isHidden(name) && time.Since(known.noticed) <= slack
	if hasGrown || mayBeUnnoticed {
		known.noticed = time.Now()
	}
	isSeen := hasGrown && t.isWatched(known)
	if isSeen {
		known.seen = time.Now()
	}
	if t.settings.traffic != (trafficObjective{topic: name}) {
		known.unexpected = time.Time{}
	} else if isSeen {
		known.unexpected = time.Now()
	}
}

// isWatched reports whether evenkeel sees the messages of a topic arrive. What it contains at first does not count.
func (t *truth) isWatched(known *trafficTruth) bool {
	return !t.isHidden(known.topic.Name) && time.Since(known.found) > slack
}

// observeSilence adds a fault if a topic gets no messages, unless an outage with its own alert explains that.
func (t *truth) observeSilence(known *trafficTruth, maxSilence time.Duration) {
	alert := about(topicSilent, known.topic.Name)
	t.allow(time.Since(known.written) > maxSilence-slack, alert)
	if time.Since(known.noticed) > maxSilence && time.Since(known.rejected) > settingsAge && t.isWatched(known) {
		t.demand("no messages come to "+known.topic.Name, 2*time.Minute, alert)
	}
}
