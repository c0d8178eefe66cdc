package lifecycle

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// withRecurring returns the current problems with the alerts of their episodes, and with the recurring ones that are
// absent at the moment. It does not change its arguments.
func withRecurring(d *Detection, current, early []cluster.Problem, firing map[cluster.ProblemKey][]*episode) []cluster.Problem {
	if len(firing) == 0 {
		return current
	}
	var all []*Finding
	isCurrent := map[cluster.ProblemKey]bool{}
	for _, p := range current {
		isCurrent[p.Key] = true
		all = append(all, &Finding{Problem: p})
	}
	for _, p := range early {
		if firing[p.Key] != nil && !isCurrent[p.Key] {
			isCurrent[p.Key] = true
			all = append(all, &Finding{Problem: p})
		}
	}
	for key, own := range firing {
		if !isCurrent[key] {
			all = append(all, &Finding{Problem: d.absentProblem(own[0])})
		}
	}
	for _, p := range all {
		own := firing[p.Key]
		for _, e := range own {
			p.addAlert(e.Firing)
		}
		recurring := slices.DeleteFunc(slices.Clone(own), func(e *episode) bool { return e.Problem == nil })
		if len(recurring) > 0 {
			p.markRecurring(recurring, !isCurrent[p.Key], d.Snapshot.Started)
		}
	}
	return sorted(all)
}

// absentProblem returns a recurring problem between two occurrences. Its advice was for a state that has passed.
func (d *Detection) absentProblem(e *episode) cluster.Problem {
	p := *e.Problem
	p.Alerts = nil
	p.Copies = nil
	cluster.SetAdvice(&p, advice.Join(
		advice.Do("check past logs", "The problem has passed, but is likely to return. To find the cause, check the servers' logs around the time when it last occurred."),
		advice.DataLoss("empty disk", "Do NOT wipe any server's disk, and run evenkeel check --restart before you stop a broker or a controller."),
	))
	p.Observed = true
	p.UncheckedSince = time.Time{}
	if !d.Sees(&p) {
		p.UncheckedSince = e.last().End
		d.markUnchecked(&p)
	}
	return p
}

// addAlert adds an alert, or replaces the one with the same name.
func (p *Finding) addAlert(state cluster.AlertState) {
	isSame := func(a cluster.AlertState) bool { return a.Name == state.Name }
	p.Alerts = append(slices.DeleteFunc(slices.Clone(p.Alerts), isSame), state)
	slices.SortStableFunc(p.Alerts, compareAlerts)
	p.Alert = p.Alerts[0].Name
	p.Severity = problemSeverity(&p.Alerts[0])
}

// presence is what a poll has found of a recurring problem.
type presence uint8

const (
	present presence = iota
	absent
	// milder is a lesser form, such as one missing ZooKeeper server between two losses of the quorum.
	milder
)

// markRecurring says how often the most important of some episodes has occurred.
func (p *Finding) markRecurring(recurring []*episode, isAbsent bool, now time.Time) {
	e := recurring[0]
	switch {
	case p.Recurrence != nil:
		// A problem from the state file is described already.
	case isAbsent:
		e.describe(&p.Problem, absent, now)
	case !e.IsPresent && p.Alert == e.Alert:
		e.describe(&p.Problem, milder, now)
	default:
		e.describe(&p.Problem, present, now)
	}
	p.Recurrence = &cluster.Recurrence{IsAbsent: isAbsent}
	for _, e := range recurring {
		// The latest occurrence may have had another cause.
		p.Brokers = slices.Compact(slices.Sorted(slices.Values(slices.Concat(p.Brokers, e.Problem.Brokers))))
		if e.Origin.Node != cluster.NoNode {
			p.Recurrence.Nodes = append(p.Recurrence.Nodes, e.Origin.Node)
		}
	}
	p.Part = false
	p.Since = e.Firing.Start
}

// describe renders the texts of a recurring problem from those of single occurrences.
func (e *episode) describe(p *cluster.Problem, found presence, now time.Time) {
	all := e.Earlier
	for _, o := range e.Occurrences {
		all.add(o)
	}
	frequency := fmt.Sprintf("it occurred %s in the last %s, for about %s in total",
		cluster.Plural(all.Count, "time", "times"), cluster.Duration(now.Sub(all.Since)), cluster.Duration(all.Total))
	count := cluster.CountFigure("Occurrences", all.Count)
	if e.Seen.Equal(now) {
		p.Figures = append([]cluster.Figure{count}, p.Figures...)
	} else {
		frequency += ", most recently at " + cluster.InUTC(e.Seen)
		p.Figures = []cluster.Figure{count, cluster.TimeFigure("Time since it last occurred", now.Sub(e.Seen))}
	}
	// The title names what recurs, which a milder form must not hide.
	subject := *p
	if found == milder {
		subject = *e.Problem
	}
	steadyFrequency := "it has kept occurring since " + cluster.InUTC(all.Since)
	p.Steady.Text, p.Steady.Reason = found.texts(cluster.WithSteadyTexts(subject), cluster.WithSteadyTexts(*p), steadyFrequency)
	p.Text, p.Reason = found.texts(subject, *p, frequency)
	p.Effects = subject.Effects
}

// texts returns the text and the reason of a recurring problem from the subject that recurs and its current form.
func (found presence) texts(subject, current cluster.Problem, frequency string) (text, reason string) {
	mark := "recurring, but not at the moment"
	if found == present {
		mark = "recurring"
	}
	atTheMoment := ""
	if found == milder {
		atTheMoment = "at the moment: " + current.Text
	}
	return fmt.Sprintf("%s (%s)", subject.Text, mark), cluster.JoinReasons(frequency, atTheMoment, current.Reason)
}

// report returns the problems that have started or were resolved. A recurring problem starts and is resolved only once.
func (es *Episodes) report(current, started, resolved []cluster.Problem) (allStarted, allResolved []cluster.Problem) {
	before := es.reported
	es.reported = map[cluster.ProblemKey]cluster.Problem{}
	for _, p := range current {
		old, wasRecurring := before[p.Key]
		delete(before, p.Key)
		if p.Recurrence == nil {
			continue
		}
		es.reported[p.Key] = p
		if !wasRecurring || p.Severity < old.Severity {
			allStarted = append(allStarted, p)
		}
	}
	isCovered := func(p cluster.Problem) bool {
		_, isRecurring := es.reported[p.Key]
		_, hasEnded := before[p.Key]
		return isRecurring || hasEnded
	}
	allStarted = append(allStarted, slices.DeleteFunc(started, isCovered)...)
	return allStarted, slices.AppendSeq(slices.DeleteFunc(resolved, isCovered), maps.Values(before))
}
