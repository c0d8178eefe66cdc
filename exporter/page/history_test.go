package page

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/history"
)

func TestFoldEvents(t *testing.T) {
	now := time.Date(2026, 3, 4, 12, 0, 0, 0, time.UTC)
	event := func(minutesAgo time.Duration, text string) history.Event {
		return history.Event{At: now.Add(-minutesAgo * time.Minute), Text: text}
	}
	got := foldEvents([]history.Event{
		event(0, "joined"), event(1, "left"), event(20, "joined"), event(21, "left"), event(40, "joined"), event(90, "left"),
	}, now)
	want := []history.Event{event(0, "joined (3 times since 11:20:00)"), event(1, "left (2 times since 11:39:00)"), event(90, "left")}
	if !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
