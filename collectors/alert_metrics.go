package collectors

import (
	"maps"
	"regexp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// problemLabels are the name of the alert and its labels.
var problemLabels = []string{"alert", "severity", "broker", "consumergroup", "topic", "zk_server", "collector", "kafka_cluster_id", "failure", "fallback_for"}

var diagnosisLabels = slices.Concat(problemLabels, problems.DiagnosisNames, []string{"explanation", "first_step"})

// activeAlerts yields the alerts with their series.
func (v *view) activeAlerts(yield func(cluster.AlertState, alertSeries) bool) {
	// A name that somebody has chosen identifies the cluster.
	id := ""
	if v.Cluster == config.DefaultClusterName {
		id = v.clusterIdentity()
	}
	for _, state := range lifecycle.ActiveAlerts(append(v.RiskFindings(), v.Problems...)) {
		subject := builtInAlerts[state.Name].Label
		if !v.reports(subject == "consumergroup" || subject == "topic", problems.OwnAlert(state)) {
			continue
		}
		isNewFailure := state.Name == alert.NewFailure.Name
		// The rule cannot know the delay, which is that of the failure's own alert.
		if isNewFailure && v.Finished.Before(state.Fires) {
			continue
		}
		if !yield(state, seriesOf(state, id, "")) {
			return
		}
		if isNewFailure && !yield(state, seriesOf(fallbackFor(state), id, state.Subject)) {
			return
		}
	}
}

var builtInAlerts = alert.Defaults()

// alertSeries has the values of the problemLabels, and the start that the rules compare with their delay.
type alertSeries struct {
	labels []string
	start  time.Time
}

func seriesOf(state cluster.AlertState, clusterID, fallback string) alertSeries {
	values := []string{state.Name, state.Severity, "", "", "", "", "", clusterID, "", fallback}
	if i := slices.Index(problemLabels, builtInAlerts[state.Name].Label); i >= 0 {
		values[i] = state.Subject
	}
	return alertSeries{values, state.Start}
}

// fallbackFor returns a warning that fires at once in the rule files of 0.7.0 and earlier, which lack KafkaNewFailure.
// Later rules ignore it.
func fallbackFor(failure cluster.AlertState) cluster.AlertState {
	a := alert.CollectorFailing
	subject := failure.Subject
	if failure.Later.Broker != "" {
		a = alert.BrokerDown
		subject = failure.Later.Broker
	}
	return cluster.AlertState{Name: a.Name, Subject: subject, Severity: a.Severity, Start: failure.Fires.Add(-a.After)}
}

func writeProblems(v *view, w *metrics.Writer) {
	for _, series := range v.activeAlerts {
		w.Int(series.start.Unix(), series.labels...)
	}
}

// ownerLabel is not "owner", which many people already add to their targets.
const ownerLabel = "kafka_owner"

func writeOwners(w *metrics.Writer, owners map[string]string, isExposed func(name string) bool) {
	for _, name := range slices.Sorted(maps.Keys(owners)) {
		if isExposed(name) {
			w.Int(1, name, owners[name])
		}
	}
}

// heldDiagnosis is a diagnosis that stays as it is, because each change of a label is another series in Prometheus.
type heldDiagnosis struct {
	problems.Diagnosis
	taken time.Time
	// start is that of the alert. It moves back when the problem turns out to be recurring.
	start time.Time
}

func (h heldDiagnosis) labelValues() []string {
	d := forLabels(h.Diagnosis)
	values := d.Values()
	// A repeated notification has the same figures hours later.
	d.Problem += h.taken.UTC().Format(" (as of 2006-01-02 15:04 UTC)")
	return append(values, d.Explanation(), d.FirstStep)
}

// minHold is how long a diagnosis stays although the problem has changed.
const minHold = 5 * time.Minute

func writeDiagnoses(v *view, w *metrics.Writer) {
	e := v.exposition
	current := problems.Diagnose(v.Snapshot, e.cfg.ExternalURL)
	all := make(map[lifecycle.AlertKey]heldDiagnosis, len(current))
	for state, series := range v.activeAlerts {
		key := lifecycle.AlertKey{Name: state.Name, Subject: state.Subject}
		held, exists := e.diagnoses[key]
		// The last poll before the alert fires is the one whose texts the first notification has.
		lastPoll := state.Fires.Add(-e.cfg.Poll.Interval - e.cfg.Poll.Timeout)
		isDue := held.taken.Before(lastPoll) && !v.Finished.Before(lastPoll)
		hasChanged := v.Finished.Sub(held.taken).Abs() >= minHold && differsInWords(held.Diagnosis, current[key])
		if !exists || isDue || hasChanged || isUnsafe(held.Brief, current[key].Brief) || state.Start.Before(held.start) {
			held = heldDiagnosis{current[key], v.Finished, state.Start}
		}
		all[key] = held
		w.Int(held.taken.Unix(), append(series.labels, held.labelValues()...)...)
	}
	e.diagnoses = all
}

// isUnsafe reports whether held advice lacks a current warning of data loss, or a part of the current backup.
func isUnsafe(held, current advice.Advice) bool {
	if current.Has(cluster.BackupID) && !slices.Equal(held.Steps, current.Steps) {
		return true
	}
	return slices.ContainsFunc(current.Warnings, func(w advice.Warning) bool { return w.IsDataLoss && !held.Has(w.ID) })
}

// quantity matches a number with the word after it, such as "59 s" and "1,200 messages". Its first group matches the
// numbers that are names instead, as in "broker 2", "kafka2:9092" and "/brokers/2".
var quantity = regexp.MustCompile(`(?i)((?:broker|controller)s? \d+(?:(?:, | and )\d+)*|[a-z/:=-]\d[\d.]*)|\d[\d.]*(?:,\d{3})*(?: \w+)?`)

// differsInWords ignores the quantities that change with every poll. Any change of the advice counts.
func differsInWords(a, b problems.Diagnosis) bool {
	words := func(d problems.Diagnosis) string {
		return quantity.ReplaceAllString(d.Problem+"\n"+d.Reason+"\n"+d.Effects, "$1")
	}
	return a.Action != b.Action || a.ProblemURL != b.ProblemURL || words(a) != words(b)
}

// forLabels replaces what must not be shortened to fit into a label: people paste commands, and follow links.
func forLabels(d problems.Diagnosis) problems.Diagnosis {
	d.Action = fitSteps(d.Action, d.Brief)
	d.FirstStep = fitSteps(d.FirstStep, d.Brief)
	if len(d.ProblemURL) > metrics.MaxLabelValue || len(d.RunbookURL) > metrics.MaxLabelValue {
		d.ProblemURL = ""
		d.RunbookURL = ""
	}
	return d
}

// fitSteps replaces steps that are too long for a label. No step is shown without all warnings. If the warnings alone
// are too long, the first ones stay.
func fitSteps(text string, brief advice.Advice) string {
	if len(text) > metrics.MaxLabelValue {
		text = advice.Join(brief, problems.SeeStatusPage).Flat().String()
	}
	for n := len(brief.Warnings); len(text) > metrics.MaxLabelValue; n-- {
		text = advice.Join(advice.Advice{Warnings: brief.Warnings[:n]}, problems.SeeStatusPage).Flat().String()
	}
	return text
}
