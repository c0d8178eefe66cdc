package poll

import (
	"testing"
	"time"
)

func TestMetadataValidity(t *testing.T) {
	t0 := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	const session = 9 * time.Second
	type step struct {
		after     time.Duration // since t0
		confirmed bool
		valid     bool
	}
	for name, steps := range map[string][]step{
		"valid after the first confirmation": {{0, true, true}, {1, true, true}},
		"invalid without a confirmation":     {{0, false, false}, {1, false, false}},
		"session timeout longer than two polls": {
			{0, true, true},
			{1, false, false},
			{2, true, false},
			{4, true, false},
			{6, true, false},
			{10, true, false},
			{11, true, true},
			{12, true, true},
		},
		"session timeout shorter than two polls": {{0, false, false}, {100, true, false}, {200, true, false}, {300, true, true}},
		"controller lost again":                  {{0, false, false}, {100, true, false}, {200, true, false}, {300, false, false}, {400, true, false}, {500, true, false}, {600, true, true}},
		"controller lost between two polls":      {{0, true, true}, {100, true, true}},
	} {
		var tr metadataValidity
		for i, s := range steps {
			if got := tr.observe(t0.Add(s.after*time.Second), s.confirmed, session); got != s.valid {
				t.Errorf("%s: step %d: got valid %v, want %v", name, i, got, s.valid)
			}
		}
	}
}

func TestMetadataStale(t *testing.T) {
	var tr metadataValidity
	for i, c := range []struct{ stale, confirmed bool }{
		{false, true},
		{false, false},
		{true, true},
		{true, true},
		{false, true},
		{false, true},
	} {
		if got := tr.stale(time.Now(), 0); got != c.stale {
			t.Errorf("before poll %d: got stale %v", i, got)
		}
		tr.observe(time.Now(), c.confirmed, 0)
	}
}
