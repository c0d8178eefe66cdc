package rebalance

import (
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/sharedstate"
)

func TestNextElection(t *testing.T) {
	const never = -1
	pause := func(d time.Duration) change {
		return func(c *scene) { c.memory.State.Paused = &sharedstate.Entry{Since: t0, Until: t0.Add(c.now + d)} }
	}
	endlessPause := func(c *scene) { c.memory.State.Paused = &sharedstate.Entry{Since: t0} }
	balanced := func(c *scene) {
		for i := range c.topics[0].Partitions {
			c.topics[0].Partitions[i].Leader = 0
		}
	}
	otherBroker := func(c *scene) { c.topics[2].Partitions[0].Leader = 3 }
	settling := observedFor(7 * time.Minute)
	closed := opened(2 * time.Hour)
	for name, tt := range map[string]struct {
		change  change
		in      time.Duration
		reasons []Reason
	}{
		"no block":                    {nothing, 0, nil},
		"settling":                    {settling, 3 * time.Minute, []Reason{Settling}},
		"backoff outlasts settling":   {both(settling, lost(7*time.Minute)), 13 * time.Minute, []Reason{Settling, Backoff}},
		"the oldest loss expires":     {lost(24*time.Hour-25*time.Minute, 0), 25 * time.Minute, []Reason{Backoff}},
		"pause in a closed window":    {both(pause(40*time.Second), closed), 22 * time.Hour, []Reason{Paused, OutsideWindow}},
		"pause outlasts the window":   {both(pause(time.Hour), opened(time.Minute)), 24*time.Hour - time.Minute, []Reason{Paused}},
		"settling outlasts a pause":   {both(pause(time.Minute), settling), 3 * time.Minute, []Reason{Paused, Settling}},
		"endless pause":               {both(endlessPause, settling), never, []Reason{Paused, Settling}},
		"nothing to elect":            {both(balanced, closed), never, []Reason{OutsideWindow}},
		"its broker is down":          {both(down(0), closed), never, []Reason{OutsideWindow, ReplicaUnavailable}},
		"one of two brokers is unfit": {both(otherBroker, troubled(0), settling), 3 * time.Minute, []Reason{BrokerProblem, Settling}},
		"the earlier of two brokers":  {both(otherBroker, settling, lost(time.Minute)), 3 * time.Minute, []Reason{Settling, Settling, Backoff}},
	} {
		c := newScene(4, 4)
		tt.change(c)
		d := c.decide()
		want := t0.Add(c.now + tt.in)
		if tt.in == never {
			want = time.Time{}
		}
		var reasons []Reason
		for _, b := range d.Blocks() {
			reasons = append(reasons, b.Reason)
		}
		if !d.Next.Equal(want) || !slices.Equal(reasons, tt.reasons) {
			t.Errorf("%s: got %s and %v, want %s and %v", name, d.Next, reasons, want, tt.reasons)
		}
	}
}
