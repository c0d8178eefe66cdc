// Package history stores recent events, polls and metrics of a cluster for the status page. Events and polls
// can be saved across restarts.
package history

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// Limits of the history.
const (
	maxEvents      = 200
	maxFailedPolls = 50
	maxDowntimes   = 50
	maxTextBytes   = 1000
	// Retention applies to events, failed polls and downtimes.
	Retention = 24 * time.Hour
)

// History is the recent history of one cluster. It is safe for concurrent use.
type History struct {
	mu          sync.Mutex
	points      []Point // oldest first
	lag         lagHistory
	events      []Event      // oldest first
	failedPolls []FailedPoll // oldest first
	downtimes   []Downtime   // oldest first
	firstPoll   time.Time
	lastPoll    time.Time
}

// Event is a change in a cluster.
type Event struct {
	// At is the time of the election or command, or of the poll that detected the change.
	At time.Time `json:"at"`
	// Text is what happened.
	Text string `json:"text"`
	// Bad is true if a problem started.
	Bad bool `json:"problem,omitempty"`
}

// FailedPoll is a poll that could not read everything, or the last of consecutive polls with the same errors.
type FailedPoll struct {
	// At is when the poll ended.
	At   time.Time     `json:"at"`
	Took time.Duration `json:"took"`
	// Failed contains the sources that could not be read completely, with the reasons.
	Failed []string `json:"failed"`
	// Earlier is how many polls before it had the same errors, and Since is when the first of them ended.
	Earlier int       `json:"earlier,omitempty"`
	Since   time.Time `json:"since,omitzero"`
}

// Add adds an event.
func (h *History) Add(at time.Time, text string, problem bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.events = trim(append(h.events, Event{at, shorten(text), problem}), maxEvents)
}

// AddOnce adds an event that may be reported late and repeatedly, such as a command to another instance.
func AddOnce(h *History, at time.Time, text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	text = shorten(text)
	if slices.ContainsFunc(h.events, func(e Event) bool { return e.At.Equal(at) && e.Text == text }) {
		return
	}
	i := len(h.events)
	for i > 0 && h.events[i-1].At.After(at) {
		i--
	}
	h.events = trim(slices.Insert(h.events, i, Event{At: at, Text: text}), maxEvents)
}

// Observe adds the snapshot of a new poll.
func (h *History) Observe(s *cluster.Snapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if failed := failures(s); len(failed) > 0 {
		h.addFailedPoll(FailedPoll{At: s.Finished, Took: s.Finished.Sub(s.Started), Failed: failed})
	}
	if h.firstPoll.IsZero() || h.firstPoll.After(s.Finished) {
		h.firstPoll = s.Finished
	}
	h.lastPoll = s.Finished
	h.expire(s.Finished)
	h.lag.observe(s)
	h.addPoint(s)
}

func (h *History) addFailedPoll(p FailedPoll) {
	if n := len(h.failedPolls); n > 0 {
		last := &h.failedPolls[n-1]
		if last.At.Equal(h.lastPoll) && slices.Equal(last.Failed, p.Failed) {
			p.Earlier = last.Earlier + 1
			p.Since = cmp.Or(last.Since, last.At)
			*last = p
			return
		}
	}
	h.failedPolls = trim(append(h.failedPolls, p), maxFailedPolls)
}

func failures(s *cluster.Snapshot) (failed []string) {
	for _, source := range cluster.Sources {
		switch o := s.Outcomes[source]; {
		case o.Err != nil:
			failed = append(failed, shorten(problems.SourceName(source)+": "+o.Err.Error()))
		case len(o.Faults) > 0:
			text := problems.SourceName(source) + ": " + o.Faults[0].Target + ": " + o.Faults[0].Reason
			if len(o.Faults) > 1 {
				text += " and more"
			}
			failed = append(failed, shorten(text))
		}
	}
	return failed
}

// shorten keeps the state file small, however long the names and errors from the cluster are.
func shorten(text string) string {
	if len(text) <= maxTextBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxTextBytes], "") + "…"
}

// trim removes the first elements until at most n are left.
func trim[T any](all []T, n int) []T {
	if len(all) > n {
		return slices.Delete(all, 0, len(all)-n)
	}
	return all
}

// Events returns the events of the last 24 hours, newest first. The caller owns the slice.
func (h *History) Events(now time.Time) []Event {
	h.mu.Lock()
	defer h.mu.Unlock()
	return newestFirst(h.events, func(e Event) bool { return now.Sub(e.At) < Retention })
}

// FailedPolls returns the incomplete polls of the last 24 hours, newest first. The caller owns the slice.
func (h *History) FailedPolls(now time.Time) []FailedPoll {
	h.mu.Lock()
	defer h.mu.Unlock()
	return newestFirst(h.failedPolls, func(p FailedPoll) bool { return now.Sub(p.At) < Retention })
}

func newestFirst[T any](all []T, match func(T) bool) (matching []T) {
	for _, v := range slices.Backward(all) {
		if match(v) {
			matching = append(matching, v)
		}
	}
	return matching
}
