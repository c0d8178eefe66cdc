package cluster

import (
	"time"

	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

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
