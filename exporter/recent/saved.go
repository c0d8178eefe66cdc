package recent

import (
	"cmp"
	"slices"
	"time"
)

// Saved is the part of a history that the state file contains.
type Saved struct {
	FirstPoll   time.Time    `json:"first_poll,omitzero"`
	LastPoll    time.Time    `json:"last_poll,omitzero"`
	FailedPolls []FailedPoll `json:"incomplete_polls,omitempty"`
}

// Save returns a copy of what has to survive a restart.
func (h *History) Save() Saved {
	h.mu.Lock()
	defer h.mu.Unlock()
	return Saved{FirstPoll: h.firstPoll, LastPoll: h.lastPoll, FailedPolls: slices.Clone(h.failedPolls)}
}

// Restore continues a saved history, which may be empty.
func Restore(saved Saved) *History {
	return &History{firstPoll: saved.FirstPoll, lastPoll: saved.LastPoll, failedPolls: slices.Clone(saved.FailedPolls)}
}

// FirstPoll returns when recording began, which may be before a restart. It is zero until then.
func (h *History) FirstPoll() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.firstPoll
}

// CompleteSince returns the time from which no incomplete poll has been dropped for lack of space.
func (h *History) CompleteSince() time.Time {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.failedPolls) < maxFailedPolls {
		return h.firstPoll
	}
	return cmp.Or(h.failedPolls[0].Since, h.failedPolls[0].At)
}
