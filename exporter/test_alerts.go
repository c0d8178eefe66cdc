package exporter

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// testID cannot be the failure label of a real alert.
var testID = regexp.MustCompile(`^test-[0-9a-z]{1,16}$`)

var (
	errOwnRules    = errors.New("alerts.rule_files replaces the built-in rules, so this instance cannot send a test")
	errDisabled    = errors.New("is disabled: enable it in alerts.overrides")
	errRealAlert   = errors.New("is firing for a real problem: test another alert or subject")
	errOtherShard  = errors.New("does not send this alert")
	errUnknownName = errors.New("evenkeel does not know")
	errNeverAlerts = errors.New("never fires this alert")
)

// serveAlertTest checks a test, starts it, or only reports how far it has got. Each step can be repeated.
func (e *Exporter) serveAlertTest(w http.ResponseWriter, r *http.Request, watcher *watch.Watcher) {
	var q api.AlertTest
	if err := json.NewDecoder(r.Body).Decode(&q); err != nil || !testID.MatchString(q.ID) {
		http.Error(w, "invalid request: use evenkeel test-alert", http.StatusBadRequest)
		return
	}
	var status api.AlertTestStatus
	var err error
	switch step := r.FormValue("step"); step {
	case "check":
		_, status.IsPending, err = e.newAlertTest(r, watcher, q)
	case "start":
		err = e.startAlertTest(r, watcher, q)
	case "status":
		status = e.alertTestStatus(watcher, q.ID)
	default:
		err = fmt.Errorf("unknown step %.40q", step)
	}
	if err != nil {
		http.Error(w, fmt.Sprintf("cluster %s: %s", watcher.Config.Name, err), http.StatusBadRequest)
		return
	}
	api.WriteJSON(w, status)
}

func (e *Exporter) startAlertTest(r *http.Request, watcher *watch.Watcher, q api.AlertTest) error {
	t, _, err := e.newAlertTest(r, watcher, q)
	if err != nil {
		return err
	}
	if err := watcher.Tests.Add(t); err != nil {
		return err
	}
	// If this poll fails, or a reload stops it, the next one publishes the test.
	_, _ = watcher.Refresh(r.Context())
	return nil
}

// newAlertTest returns the test that a request asks for, and whether the real alert is pending.
func (e *Exporter) newAlertTest(r *http.Request, watcher *watch.Watcher, q api.AlertTest) (t cluster.AlertTest, isPending bool, err error) {
	a, err := e.testableAlert(watcher.Config, &q)
	if err != nil {
		return t, false, err
	}
	s, err := watch.Await(r.Context(), watcher, time.Time{})
	if err != nil {
		return t, false, err
	}
	// Groups and topics can still be tested while the cluster is unreachable.
	severity, err := subjectSeverity(watcher.Config, cmp.Or(watcher.LastComplete(), s), &a, q.Subject())
	if err != nil {
		return t, false, err
	}
	now := time.Now()
	t = cluster.AlertTest{
		ID:       q.ID,
		Alert:    a.Name,
		Subject:  q.Subject(),
		Severity: cmp.Or(a.Severity, severity, q.Severity, "warning"),
		By:       humanize.Printable(fmt.Sprintf("%.64s", cmp.Or(userOf(r), "unknown user"))),
		Start:    now,
		End:      now.Add(q.For),
	}
	isActive, isFiring := watch.RealAlert(s, t)
	if isFiring {
		return t, false, fmt.Errorf("%s %w", a.Name, errRealAlert)
	}
	return t, isActive, nil
}

// testableAlert returns the alert of a test with its overrides, if this instance would send it.
func (e *Exporter) testableAlert(c config.Cluster, q *api.AlertTest) (alert.Alert, error) {
	table, err := alerts.Table(c.AlertOverrides)
	if err := cmp.Or(err, q.Validate()); err != nil {
		return alert.Alert{}, err
	}
	e.mu.RLock()
	hasOwnRules := e.cfg.Alerts.Evaluate && len(e.cfg.Alerts.RuleFiles) > 0
	e.mu.RUnlock()
	switch a := table[q.Alert]; {
	case hasOwnRules:
		return a, errOwnRules
	case a.Disabled:
		return a, fmt.Errorf("%s %w", a.Name, errDisabled)
	case !q.IsOfShard(c.Shard):
		return a, fmt.Errorf("shard %s %w: name every shard with --url", c.Shard, errOtherShard)
	default:
		return a, nil
	}
}

// subjectSeverity returns the severity of a subject's objective, or "". It fails if the alert cannot fire for the subject.
func subjectSeverity(c config.Cluster, s *cluster.Snapshot, a *alert.Alert, subject string) (string, error) {
	if subject == "" {
		return "", nil
	}
	if known := subjectsOf(s, a.Label); !slices.Contains(known, subject) {
		hint := api.Suggest(subject, known)
		if len(known) == 0 {
			hint = ", or any other: run evenkeel check"
		}
		return "", fmt.Errorf("%w the %s %.200q%s", errUnknownName, api.SubjectFlags[a.Label], subject, hint)
	}
	switch a.Label {
	case "consumergroup":
		objective, hasAlerts := c.Groups.Objective(subject)
		if !hasAlerts {
			return "", fmt.Errorf("group %q %w, because it matches groups.quiet", subject, errNeverAlerts)
		}
		return string(objective.Severity), nil
	case "topic":
		t := s.Traffic.Topics[subject]
		if !t.HasObjective() {
			return "", fmt.Errorf("topic %q %w, because it has no objective", subject, errNeverAlerts)
		}
		if a.Name == alert.TopicSilent.Name && t.MaxSilence == 0 {
			return "", fmt.Errorf("topic %q %w, because its objective has no max_silence", subject, errNeverAlerts)
		}
		return t.Severity, nil
	default:
		return "", nil
	}
}

// subjectsOf returns the values that a label of an alert can have.
func subjectsOf(s *cluster.Snapshot, label string) (names []string) {
	groups, hasGroups := s.Groups.Get()
	switch {
	case label == "broker":
		for i := range s.Brokers {
			names = append(names, fmt.Sprint(s.Brokers[i].ID))
		}
	case label == "consumergroup" && hasGroups:
		for g := range cluster.AllGroups(groups) {
			names = append(names, g.Name)
		}
	case label == "topic":
		names = slices.Collect(maps.Keys(s.Traffic.Topics))
	case label == "zk_server" && s.Ensemble != nil:
		for i := range s.Ensemble.Servers {
			names = append(names, s.Ensemble.Servers[i].Name)
		}
	case label == "collector":
		for _, c := range collectors.All() {
			names = append(names, c.Name)
		}
	}
	return names
}

func (e *Exporter) alertTestStatus(watcher *watch.Watcher, id string) (status api.AlertTestStatus) {
	status.Scraper, status.IsRunning = watcher.Tests.Scraper(id)
	for _, sender := range e.alerting.Senders() {
		delivery := api.AlertDelivery{Alertmanager: sender.Name(), IsAccepted: sender.HasAccepted("failure", id)}
		if err := sender.Err(); err != nil {
			delivery.Error = err.Error()
		}
		status.Deliveries = append(status.Deliveries, delivery)
	}
	if evaluator := e.alerting.Evaluators()[watcher.Config.Name]; evaluator != nil && len(status.Deliveries) > 0 {
		for _, a := range evaluator.Alerts() {
			if a.Labels.Get("failure") == id {
				status.Labels = a.Labels.Map()
			}
		}
	} else if p, _ := watcher.Current(time.Now()); p != nil {
		status.Labels = collectors.TestLabels(watcher.Config, p.Snapshot, id)
	}
	return status
}

// testsInScrape returns the tests that a scrape has if it begins now.
func testsInScrape(watchers []*watch.Watcher) map[*watch.AlertTests][]cluster.AlertTest {
	all := map[*watch.AlertTests][]cluster.AlertTest{}
	for _, watcher := range watchers {
		if p, _ := watcher.Current(time.Now()); p != nil && len(p.Snapshot.AlertTests) > 0 {
			all[watcher.Tests] = p.Snapshot.AlertTests
		}
	}
	return all
}
