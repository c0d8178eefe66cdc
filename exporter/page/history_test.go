package page

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/report/recent"
)

func TestFoldEvents(t *testing.T) {
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.UTC)
	event := func(minutesAgo time.Duration, text string) recent.Event {
		return recent.Event{At: now.Add(-minutesAgo * time.Minute), Text: text}
	}
	got := foldEvents([]recent.Event{
		event(0, "joined"), event(1, "left"), event(20, "joined"), event(21, "left"), event(40, "joined"), event(90, "left"),
	}, now)
	want := []recent.Event{event(0, "joined (3 times since 11:20:00)"), event(1, "left (2 times since 11:39:00)"), event(90, "left")}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestOutagesAreNotFolded(t *testing.T) {
	at := func(minute int) time.Time { return time.Date(2026, 3, 4, 12, minute, 0, 0, time.UTC) }
	for name, events := range map[string][]recent.Event{
		"crashes": {
			{At: at(9), Text: "joined"}, {At: at(8), Text: "down", Bad: true}, {At: at(8), Text: "left"},
			{At: at(3), Text: "joined"}, {At: at(2), Text: "left"}, {At: at(1), Text: "down", Bad: true},
		},
		"maintenance": {
			{At: at(9), Text: "joined"}, {At: at(8), Text: "left"}, {At: at(7), Text: "announced"},
			{At: at(3), Text: "joined"}, {At: at(2), Text: "left"},
		},
	} {
		if got := foldEvents(events, at(10)); !slices.Equal(got, events) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
