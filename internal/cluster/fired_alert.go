package cluster

import "time"

// FiredAlert is an alert that is firing, or that has resolved in this poll. With another severity it is another alert,
// as it is in Alertmanager.
type FiredAlert struct {
	Name     string `json:"name"`
	Subject  string `json:"subject,omitempty"`
	Severity string `json:"severity"`
	// Test is the ID of an [AlertTest], or empty for a real alert.
	Test string `json:"test,omitempty"`

	Fired time.Time `json:"fired"`
	// IsNew is true only in the first poll that has the alert.
	IsNew bool `json:"-"`
	// Inactive is since when the alert has been without a cause, or zero if it has one.
	Inactive time.Time `json:"inactive,omitzero"`
	// Resolved is set only in the last poll that has the alert.
	Resolved time.Time `json:"resolved,omitzero"`
	// ResolvedAfter is set if the alert has resolved while evenkeel was not running, between this time and Resolved.
	ResolvedAfter time.Time `json:"resolved_after,omitzero"`
}

// IsFiring reports whether the alert has not resolved yet.
func (a FiredAlert) IsFiring() bool { return a.Resolved.IsZero() }

// TestID returns the ID of the alert's test, or "" for a real alert.
func (a AlertState) TestID() string {
	if a.Test == nil {
		return ""
	}
	return a.Test.ID
}
