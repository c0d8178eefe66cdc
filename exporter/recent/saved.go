package recent

import (
	"cmp"
	"slices"
	"time"
)

// Downtime is a period in which evenkeel was not running: from the last saved poll to the next start.
type Downtime struct {
	// From is the time of the last poll that was saved in the state file.
	From time.Time `json:"from"`
	// To is when evenkeel started again.
	To time.Time `json:"to"`
}

// Saved is the part of a history that the state file contains. Its lists are sorted oldest first.
type Saved struct {
	FirstPoll   time.Time    `json:"first_poll,omitzero"`
	LastPoll    time.Time    `json:"last_poll,omitzero"`
	Events      []Event      `json:"events,omitempty"`
	FailedPolls []FailedPoll `json:"incomplete_polls,omitempty"`
	Downtimes   []Downtime   `json:"downtimes,omitempty"`
}

// Save returns a copy of what has to survive a restart.
func (h *History) Save() Saved {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Saved{
		FirstPoll:   h.firstPoll,
		LastPoll:    h.lastPoll,
		Events:      slices.Clone(h.events),
		FailedPolls: slices.Clone(h.failedPolls),
		Downtimes:   slices.Clone(h.downtimes),
	}
}

// Restore continues a saved history, which may be empty. The time since its last poll becomes a downtime.
func Restore(saved Saved, now time.Time) *History {
	h := &History{
		firstPoll:   saved.FirstPoll,
		lastPoll:    saved.LastPoll,
		events:      slices.Clone(saved.Events),
		failedPolls: slices.Clone(saved.FailedPolls),
		downtimes:   slices.Clone(saved.Downtimes),
	}
	if !saved.LastPoll.IsZero() && now.After(saved.LastPoll) {
		h.downtimes = trim(append(h.downtimes, Downtime{From: saved.LastPoll, To: now}), maxDowntimes)
	}
	return h
}

// expire drops old entries, and those far in the future after the clock was set back.
func (h *History) expire(now time.Time) {
	isExpired := func(at time.Time) bool { return now.Sub(at).Abs() >= Retention }
	h.events = slices.DeleteFunc(h.events, func(e Event) bool { return isExpired(e.At) })
	h.failedPolls = slices.DeleteFunc(h.failedPolls, func(p FailedPoll) bool { return isExpired(p.At) })
	h.downtimes = slices.DeleteFunc(h.downtimes, func(d Downtime) bool { return isExpired(d.To) })
}

// Downtimes returns those that ended in the last 24 hours, newest first. The caller owns the slice.
func (h *History) Downtimes(now time.Time) []Downtime {
	h.mu.Lock()
	defer h.mu.Unlock()
	return newestFirst(h.downtimes, func(d Downtime) bool { return now.Sub(d.To) < Retention })
}

// FirstPoll returns when recording began, which may be before a restart. It is zero until then.
func (h *History) FirstPoll() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.firstPoll
}

// CompleteSince returns the time from which no event or incomplete poll has been dropped for lack of space.
// The summary of a busy hour stands for its events.
func (h *History) CompleteSince() (events, failedPolls time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()
	events = h.firstPoll
	if len(h.events) >= maxEvents {
		events = h.events[0].At
	}
	failedPolls = h.firstPoll
	if len(h.failedPolls) >= maxFailedPolls {
		failedPolls = cmp.Or(h.failedPolls[0].Since, h.failedPolls[0].At)
	}
	return events, failedPolls
}
