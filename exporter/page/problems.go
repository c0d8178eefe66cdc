package page

import (
	"cmp"
	"net/url"
	"strconv"
	"strings"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// problemCard is a problem with links. The paths are relative to the cluster's overview, which
// the template adds.
type problemCard struct {
	cluster.Problem
	Class   string
	Group   string // path of the group's page; empty for other problems
	Runbook string // relative to /; empty if there is none
	Firing  string // when its alert fires; empty if it causes none
}

func (c *current) problemCard(p *cluster.Problem) problemCard {
	card := problemCard{
		Problem: *p,
		Class:   severityClasses[p.Severity],
		Firing:  cmp.Or(api.FormatAlert(p.ActiveAlerts(), c.Now), cluster.DescribeExpectedAlert(p.ExpectedAlert, c.Now)),
	}
	if _, ok := alerts.Runbook(p.Alert); ok {
		card.Runbook = problems.RunbookPath(p.Alert, c.Name, p.Key)
	}
	if !p.Observed {
		card.Class = classUnknown
	}
	if p.Key.Kind == cluster.KindGroup && cluster.JudgedGroup(c.Snapshot, p.Subject) != nil {
		card.Group = "/groups/" + url.PathEscape(p.Subject)
	}
	return card
}

// Since says since when there is a problem. It is empty if that is unknown.
func (c *current) Since(p cluster.Problem) string {
	since := "since " + dated(p.Since, c.Now) + " UTC"
	if p.OrEarlier {
		since += " or earlier"
	}
	switch {
	case p.Since.IsZero():
		return ""
	case !p.Observed:
		return since + "; not checked in the last poll"
	case problems.IsLateGroup(&p):
		// A duration would be mistaken for the group's lag.
		return since
	default:
		return "for " + api.FormatAge(p.Since, c.Now) + ", " + since
	}
}

// PathOf returns the path of a topic, partition or group, or "" if it has no page.
func (c *current) PathOf(name string) string {
	metadata, _ := c.Snapshot.Metadata.Get()
	if metadata.Topic(name) != nil {
		return "/topics/" + url.PathEscape(name)
	}
	if i := strings.LastIndexByte(name, '-'); i > 0 && metadata.Topic(name[:i]) != nil {
		if _, err := strconv.Atoi(name[i+1:]); err == nil {
			return "/topics/" + url.PathEscape(name[:i])
		}
	}
	if cluster.JudgedGroup(c.Snapshot, name) != nil {
		return "/groups/" + url.PathEscape(name)
	}
	return ""
}

// problemCards returns the current problems of a subject.
func (c *current) problemCards(subject problems.Subject, name string) (cards []problemCard) {
	if c.Snapshot == nil {
		return nil
	}
	for _, p := range problems.Of(c.Snapshot, subject, name) {
		cards = append(cards, c.problemCard(&p))
	}
	return cards
}
