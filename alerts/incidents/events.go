package incidents

import (
	"slices"
	"time"
)

// eventMargin is how long before or after an incident an event may be related to it, as an announcement or an election.
const eventMargin = 10 * time.Minute

type event struct {
	Entry
	brokers []int32
}

// AddEvent adds a change in the cluster or an operator's command to the incidents that it may be related to. The brokers
// may be nil. An event that is added again is ignored.
func (r *Record) AddEvent(at time.Time, text string, brokers []int32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	e := event{Entry: Entry{At: at, Kind: EntryEvent, Text: shorten(text)}, brokers: brokers}
	isTaken := false
	for _, in := range slices.Backward(r.live) {
		// An event belongs to an incident that has ended only if no newer one has it.
		if isTaken && !in.End.IsZero() {
			continue
		}
		if in.addEvent(e) {
			isTaken = true
			r.saveBy(r.LastPoll.Add(saveTimeline))
		}
	}
	// A command may follow one incident, and lead up to the next.
	if !isTaken || len(brokers) == 0 {
		r.recentEvents = append(r.recentEvents[max(len(r.recentEvents)-keptEntries+1, 0):], e)
	}
}

// addEvent reports whether an event is new and related to the incident.
func (in *live) addEvent(e event) bool {
	if in.Scope != ScopeCluster || in.Start.Sub(e.At) > eventMargin {
		return false
	}
	if !in.End.IsZero() && e.At.Sub(in.End) > eventMargin {
		return false
	}
	// A fault that has been standing for long only has the events of its own brokers.
	isOwn := slices.ContainsFunc(e.brokers, func(id int32) bool { return slices.Contains(in.Brokers, id) })
	if !isOwn && e.At.Sub(in.Changed) > maxStandstill {
		return false
	}
	if slices.ContainsFunc(in.Timeline, func(known Entry) bool { return known.At.Equal(e.At) && known.Text == e.Text }) {
		return false
	}
	in.add(e.Entry)
	return true
}
