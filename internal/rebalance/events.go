package rebalance

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Limits of the events in the state. Each instance copies them to its own history, which keeps more.
const (
	maxEvents   = 20
	eventPeriod = 24 * time.Hour
)

// Event is an election or a command. It is part of the state, so that all instances learn of it.
type Event struct {
	At   time.Time `json:"at"`
	Text string    `json:"text"`
}

// addEvent adds an event unless the state has it already.
func (s *State) addEvent(e Event) {
	isSame := func(other Event) bool { return other.At.Equal(e.At) && other.Text == e.Text }
	if slices.ContainsFunc(s.Events, isSame) {
		return
	}
	s.Events = append(s.Events, e)
	slices.SortStableFunc(s.Events, func(a, b Event) int { return a.At.Compare(b.At) })
	s.Events = s.Events[max(len(s.Events)-maxEvents, 0):]
}

// commandEvent returns "Elections paused by ann: migration".
func commandEvent(c Command, o Order) Event {
	var text string
	switch {
	case c.Action == Pause:
		text = "Elections paused"
	case c.Action == Resume:
		text = "Elections resumed"
	case c.For == 0:
		text = fmt.Sprintf("Exclusion of broker %d lifted", c.Broker)
	default:
		text = fmt.Sprintf("Broker %d excluded from elections", c.Broker)
	}
	if !o.Until.IsZero() {
		text += " until " + cluster.InUTC(o.Until)
	}
	return Event{At: o.Since, Text: fmt.Sprintf("%.300s", text+o.byAndReason())}
}

// changeEvents returns events such as "evenkeel elected 3 leaders on broker 2".
func changeEvents(at time.Time, mode string, reordered int, restored []Candidate) (events []Event) {
	if reordered > 0 {
		events = append(events, Event{At: at, Text: "evenkeel reordered the replicas of " + cluster.Plural(reordered, "partition", "partitions")})
	}
	if len(restored) == 0 {
		return events
	}
	var ids []int32
	for _, c := range restored {
		ids = append(ids, c.Preferred)
	}
	text := fmt.Sprintf("evenkeel elected %s on %s", cluster.Plural(len(restored), "leader", "leaders"), cluster.BrokerNames(ids).Brokers())
	if mode == ModeManual {
		text += " (manual election)"
	}
	return append(events, Event{At: at, Text: text})
}

// publish makes a state that was loaded or stored visible in the status and the history.
func (r *Runner) publish(s State) {
	r.mu.Lock()
	r.status.Paused = s.Paused
	r.status.Excluded = maps.Clone(s.Excluded)
	r.maintenance = maps.Clone(s.Maintenance)
	r.mu.Unlock()
	r.record(s.Events)
}

// record adds events to the history of this instance.
func (r *Runner) record(events []Event) {
	if r.opts.Record == nil {
		return
	}
	for _, e := range events {
		r.opts.Record(e.At, e.Text)
	}
}
