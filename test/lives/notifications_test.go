package lives

import (
	"fmt"
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/evenkeel/evenkeel/exporter/api"
)

var notificationSteps = []step{
	{text: "silence all alerts", do: func(l *life, _ arguments) {
		synctest.Wait()
		l.pager.receive(l.evenkeel.firingAlerts())
		l.pager.silenceAll()
	}},
	expect("no notification", func(l *life, _ arguments) bool { return len(l.pager.sent) == 0 }),
	expect("one SEVERITY notification", func(l *life, a arguments) bool {
		return len(l.pager.sent) == 1 && l.pager.sent[0].severity() == a["SEVERITY"]
	}),
}

// notification is an alert that has started firing.
type notification struct {
	labels labels.Labels
	at     time.Time
}

func notificationOf(a api.Alert) notification { return notification{labels: a.Labels, at: *a.FiredAt} }

// alert returns the name and the subject, such as "KafkaBrokerDown 1".
func (n notification) alert() string {
	subject := n.labels.Get("broker") + n.labels.Get("consumergroup") + n.labels.Get("topic")
	return strings.TrimSpace(about(n.labels.Get("alertname"), subject))
}

func (n notification) severity() string { return n.labels.Get("severity") }

func (n notification) isAtLeast(severity string) bool {
	ascending := []string{"info", "warning", "critical"}
	return slices.Index(ascending, n.severity()) >= slices.Index(ascending, severity)
}

func (n notification) equals(other notification) bool {
	return labels.Equal(n.labels, other.labels) && n.at.Equal(other.at)
}

func (n notification) String() string {
	return fmt.Sprintf("%s at %s", n.labels, n.at.Format(time.TimeOnly))
}

// isSilencedBy reports whether matchers on all labels of an earlier alert match this one. As in Alertmanager,
// additional labels make no difference.
func (n notification) isSilencedBy(earlier notification) bool {
	for name, value := range earlier.labels.Map() {
		if n.labels.Get(name) != value {
			return false
		}
	}
	return true
}

// pager stands in for Alertmanager. Its silences never expire.
type pager struct {
	silenced []notification
	// sent contains the notifications since the last call of silenceAll.
	sent []notification
}

func (p *pager) receive(firing []api.Alert) {
	for _, a := range firing {
		n := notificationOf(a)
		if !slices.ContainsFunc(p.silenced, n.isSilencedBy) && !slices.ContainsFunc(p.sent, n.equals) {
			p.sent = append(p.sent, n)
		}
	}
}

func (p *pager) silenceAll() {
	p.silenced = append(p.silenced, p.sent...)
	p.sent = nil
}
