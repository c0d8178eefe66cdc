package api

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/agnivade/levenshtein"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/config"
)

// The limits for the duration of a test.
const (
	minAlertTest = 10 * time.Second
	maxAlertTest = time.Hour
)

// SubjectFlags contains the flag of test-alert for each label that names the subject of an alert.
var SubjectFlags = map[string]string{
	"broker":        "broker",
	"consumergroup": "group",
	"topic":         "topic",
	"zk_server":     "zk-server",
	"collector":     "collector",
}

var (
	errUnknownAlert = errors.New("unknown alert")
	errNotTestable  = errors.New("cannot be tested")
	errTestFlag     = errors.New("does not take")
	errNoSubject    = errors.New("requires")
	errTestDuration = errors.New("--for must be between 10s and 1h")
)

// AlertTest asks an instance to fire an alert as a test.
type AlertTest struct {
	// ID is the same on all replicas, so that their alerts are deduplicated.
	ID    string `json:"id"`
	Alert string `json:"alert"`
	// Subjects contains the values of the [SubjectFlags] by label.
	Subjects map[string]string `json:"subjects"`
	// Severity is only for an alert whose severity depends on the problem.
	Severity string        `json:"severity"`
	For      time.Duration `json:"for"`
}

// AlertTestStatus says how far a test has got.
type AlertTestStatus struct {
	// IsPending is true if the real alert is pending. Only the check before the start sets it.
	IsPending bool `json:"pending"`
	IsRunning bool `json:"running"`
	// Labels is empty until the alert fires.
	Labels map[string]string `json:"labels"`
	// Scraper describes the last client that has scraped the alert, and is empty until one has.
	Scraper string `json:"scraper"`
	// Deliveries is empty unless the instance sends its alerts itself.
	Deliveries []AlertDelivery `json:"deliveries"`
}

// AlertDelivery says whether an Alertmanager has accepted a test, or why the last request has failed.
type AlertDelivery struct {
	Alertmanager string `json:"alertmanager"`
	IsAccepted   bool   `json:"accepted"`
	Error        string `json:"error"`
}

// Subject returns the value of the alert's own label, or "".
func (q *AlertTest) Subject() string { return q.Subjects[alert.BuiltIn[q.Alert].Label] }

// IsOfShard reports whether a shard sends the alert.
func (q *AlertTest) IsOfShard(shard config.Shard) bool {
	if alert.BuiltIn[q.Alert].HasOwner() {
		return shard.Owns(q.Subject())
	}
	return shard.First()
}

// Validate checks what does not depend on the instance.
func (q *AlertTest) Validate() error {
	a, isKnown := alert.BuiltIn[q.Alert]
	switch {
	case !isKnown:
		return fmt.Errorf("%w %.200q%s", errUnknownAlert, q.Alert, Suggest(q.Alert, alert.Names()))
	case a.IsRuleOnly:
		return fmt.Errorf("%s %w, because its rule fires it, and not an instance", a.Name, errNotTestable)
	case q.For < minAlertTest, q.For > maxAlertTest:
		return errTestDuration
	}
	for _, label := range slices.Sorted(maps.Keys(q.Subjects)) {
		if flag := SubjectFlags[label]; q.Subjects[label] != "" && (label != a.Label || flag == "") {
			return fmt.Errorf("%s %w --%s", a.Name, errTestFlag, flag)
		}
	}
	if flag := SubjectFlags[a.Label]; flag != "" && q.Subject() == "" {
		return fmt.Errorf("%s %w --%s", a.Name, errNoSubject, flag)
	}
	switch {
	case q.Severity == "":
		return nil
	case a.Severity != "", a.HasOwner():
		return fmt.Errorf("%s %w --severity, because the configuration sets its severity", a.Name, errTestFlag)
	case q.Severity != "warning" && q.Severity != "critical":
		return fmt.Errorf("%s %w --severity=%.40q: use warning or critical", a.Name, errTestFlag, q.Severity)
	default:
		return nil
	}
}

// Suggest returns the end of an error about an unknown name, with up to three similar ones. It is "" if there are none.
func Suggest(name string, known []string) string {
	const maxEdits = 2
	name = strings.ToLower(name)
	var similar []string
	for _, other := range slices.Sorted(slices.Values(known)) {
		lower := strings.ToLower(other)
		if strings.Contains(lower, name) || levenshtein.ComputeDistance(name, lower) <= maxEdits {
			similar = append(similar, fmt.Sprintf("%.200q", other))
		}
	}
	if len(similar) == 0 {
		return ""
	}
	return "; did you mean " + strings.Join(similar[:min(len(similar), 3)], " or ") + "?"
}
