package lives

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

const removeSettle = "remove the settle key"

var windowSteps = []step{
	{text: removeSettle, do: reload(func(s *settings, _ arguments) { s.lacksSettle = true })},
	{text: "open a daily election window in DEADLINE for DURATION", do: reload(func(s *settings, a arguments) {
		s.window = electionWindow{opens: time.Now().Add(a.duration("DEADLINE")).Truncate(time.Minute), length: a.duration("DURATION")}
	})},
}

// addDefaultSettle lets half of the lives run without a settle key.
func addDefaultSettle(seed uint64, steps []string) []string {
	if rand.New(rand.NewPCG(seed, 175)).IntN(2) == 0 {
		return steps
	}
	// Some openings have to be the first step.
	return slices.Insert(steps, 1, removeSettle)
}

// electionWindow is the only entry of rebalance.windows, unless it is zero.
type electionWindow struct {
	opens  time.Time
	length time.Duration
}

func (w electionWindow) String() string {
	if w.opens.IsZero() {
		return ""
	}
	return fmt.Sprintf(`{cron: "%s * * *", duration: %s}`, w.opens.UTC().Format("4 15"), w.length)
}

// windowFor returns when auto mode has its first chance to elect a leader that needs some time to settle. That is the
// start itself unless the leader has to wait for a window.
func (s *settings) windowFor(start time.Time, needed time.Duration) time.Time {
	if s.window.opens.IsZero() || s.mode != "auto" {
		return start
	}
	opens := s.window.opens
	for opens.Add(s.window.length).Before(start.Add(needed)) {
		opens = opens.Add(24 * time.Hour)
	}
	if opens.Before(start.Add(needed)) {
		return start
	}
	return opens
}
