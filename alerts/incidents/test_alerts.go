package incidents

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// ruleTest is the rule of the only problem in the incident of a test.
const ruleTest cluster.AlertRule = "test"

// recordedTest is a test whose alert has not resolved yet. It is not among the live incidents, so no problem can join it.
type recordedTest struct {
	Test     cluster.AlertTest `json:"test"`
	Incident string            `json:"incident"`
	Alert    Alert             `json:"alert"`
	// Ended is the first poll without the test. EndedAfter is set if a stop of evenkeel has ended it.
	Ended      time.Time `json:"ended,omitzero"`
	EndedAfter time.Time `json:"ended_after,omitzero"`
}

// updateTests records the tests that have started or ended, and archives those whose alerts have resolved.
func (p *pass) updateTests() {
	for _, t := range p.s.AlertTests {
		if !slices.ContainsFunc(p.Tests, func(known recordedTest) bool { return known.Test.ID == t.ID }) {
			p.startTest(t)
		}
	}
	for i := range p.Tests {
		p.updateTest(&p.Tests[i])
	}
	p.Tests = slices.DeleteFunc(p.Tests, func(t recordedTest) bool { return !t.Alert.Resolved.IsZero() })
}

// testAlert returns the alert of a test. If the snapshot has none, it has resolved in a poll that the record has missed.
func (p *pass) testAlert(id string) cluster.FiredAlert {
	if i := slices.IndexFunc(p.s.Alerts, func(a cluster.FiredAlert) bool { return a.Test == id }); i >= 0 {
		return p.s.Alerts[i]
	}
	return cluster.FiredAlert{Inactive: p.now, Resolved: p.now, ResolvedAfter: p.LastPoll}
}

func (p *pass) startTest(t cluster.AlertTest) {
	a := alertOf(p.testAlert(t.ID))
	a.Owner = problems.OwnerOfAlert(p.s, t.Alert, t.Subject)
	t.Subject = a.Subject
	id := p.newID(t.Start)
	p.Tests = append(p.Tests, recordedTest{Test: t, Incident: id, Alert: a})
	p.sent = append(p.sent, Notification{Alert: a, Incident: id, By: t.By})
	p.change(saveNow)
}

func (p *pass) updateTest(t *recordedTest) {
	a := p.testAlert(t.Test.ID)
	if a.Inactive.IsZero() {
		// During a reload, a poll of the old watcher may have missed the test.
		t.Ended = time.Time{}
		return
	}
	if t.Ended.IsZero() {
		t.Ended = p.now
		if !p.hasPolled {
			t.EndedAfter = p.LastPoll
		}
		p.change(saveNow)
	}
	if a.IsFiring() {
		return
	}
	t.Alert.Resolved = a.Resolved
	t.Alert.ResolvedAfter = a.ResolvedAfter
	p.archive.add(t.describe())
	p.sent = append(p.sent, Notification{Alert: t.Alert, Incident: t.Incident})
	p.change(saveNow)
}

func (t *recordedTest) describe() *Incident {
	in := &Incident{
		ID:         t.Incident,
		Title:      t.Test.Title(),
		Severity:   cluster.SeverityInfo.String(),
		Start:      t.Test.Start,
		End:        t.Ended,
		EndedAfter: t.EndedAfter,
		Scope:      scopeTest,
		Alerts:     []Alert{t.Alert},
		Outcome:    t.Alert.Name + " fired as a test",
	}
	in.Headline = in.Whole()
	if t.Alert.Owner != "" {
		in.Owners = []string{t.Alert.Owner}
	}
	in.Problems = []*Problem{{
		Key:        cluster.ProblemKey{Kind: "test", Subject: t.Test.ID},
		Start:      in.Start,
		End:        in.End,
		EndedAfter: in.EndedAfter,
		Severity:   in.Severity,
		Title:      in.Title,
		Rule:       ruleTest,
		Alert:      t.Alert.Name,
		Decision:   in.Outcome,
	}}
	in.Timeline = []Entry{t.Alert.firedEntry()}
	if !t.Ended.IsZero() {
		in.Timeline = append(in.Timeline, Entry{At: t.Ended, Kind: EntryRecovery, Text: "The test ended"})
	}
	if !t.Alert.Resolved.IsZero() {
		in.Timeline = append(in.Timeline, Entry{At: t.Alert.Resolved, Kind: EntryResolved, Text: t.Alert.Label() + " resolved"})
	}
	return in
}
