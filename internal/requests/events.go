package requests

import (
	"fmt"
	"slices"
	"time"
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

// AddEvent adds an event unless the state has it already.
func AddEvent(s *State, e Event) {
	isSame := func(other Event) bool { return other.At.Equal(e.At) && other.Text == e.Text }
	if slices.ContainsFunc(s.Events, isSame) {
		return
	}
	s.Events = append(s.Events, e)
	slices.SortStableFunc(s.Events, func(a, b Event) int { return a.At.Compare(b.At) })
	s.Events = s.Events[max(len(s.Events)-maxEvents, 0):]
}

func (s *State) addEventf(at time.Time, format string, args ...any) {
	AddEvent(s, Event{At: at, Text: fmt.Sprintf("%.300s", fmt.Sprintf(format, args...))})
}
