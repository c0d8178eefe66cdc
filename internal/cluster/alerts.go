package cluster

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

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

// AlertTest is an alert that a user has fired with evenkeel test-alert. It is not a problem, and nothing that decides may
// read it.
type AlertTest struct {
	// ID is the value of the failure label. Each test has its own, so that a silence for one hides no other alert.
	ID       string    `json:"id"`
	Alert    string    `json:"alert"`
	Subject  string    `json:"subject,omitempty"`
	Severity string    `json:"severity"`
	By       string    `json:"by"`
	Start    time.Time `json:"start"`
	End      time.Time `json:"end"`
}

// Title returns a text such as "Test of KafkaBrokerDown (2) by ann".
func (t AlertTest) Title() string {
	name := t.Alert
	if t.Subject != "" {
		name += " (" + humanize.Printable(t.Subject) + ")"
	}
	return "Test of " + name + " by " + t.By
}

// State returns the alert of the test.
func (t AlertTest) State() AlertState {
	return AlertState{Name: t.Alert, Subject: t.Subject, Severity: t.Severity, Active: true, Start: t.Start, Fires: t.Start, Test: &t}
}
