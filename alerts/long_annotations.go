package alerts

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/prometheus/prometheus/model/rulefmt"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems"
)

const diagnosisMetric = "kafka_problem_diagnosis_timestamp_seconds"

// alertName is the name of the alert in a template. Prometheus has no $labels.alertname, and old releases of vmalert
// have no $labels.__name__.
const alertName = "(or $labels.__name__ $labels.alertname \"\")"

// formatTime is a pipeline that formats a Unix time as "2006-01-02 15:04:05 UTC". Old releases of Prometheus and
// vmalert have no toTime.
const formatTime = `humanizeTimestamp | printf "%.19s UTC"`

// since ends the description of an alert whose value is the start of its problem.
const since = "Since {{ $value | " + formatTime + " }}."

// descriptionFormat shows the diagnosis, or else a general text. Releases up to 0.6.0 export no first step.
const descriptionFormat = "{{ range printf `topk(1, %s{alert=%q%s,first_step!=\"\"})`%s | query -}}" + `
{{ .Labels.explanation }}
Do: {{ .Labels.first_step }}
{{ else }}%s`

// addDiagnosis adds the annotations that evenkeel's own evaluator gets from the problem itself. Prometheus looks them
// up in a metric: as labels of the alert, they would make it another one whenever they change. Annotations share no
// variables, so each needs a query.
func addDiagnosis(r *rulefmt.Rule, a *alert.Alert, kept []string) {
	names := slices.Concat(identity, kept)
	// The alert's owner may have replaced that of the cluster, which the metric has.
	if hasOwner(a) {
		names = slices.DeleteFunc(names, func(name string) bool { return name == "owner" })
	}
	if a.Expr == "" {
		names = append(names, "kafka_cluster_id")
	}
	if a.Label != "" {
		names = append(names, a.Label)
	}
	var matchers, values string
	for _, name := range names {
		matchers += "," + name + "=%q"
		values += " " + labelValue(name)
	}
	lookUp := func(body string) string {
		const format = "{{ range printf `topk(1, %s{alert=%%q%s})` %s%s | query }}{{ %s }}{{ end }}"
		return fmt.Sprintf(format, diagnosisMetric, matchers, alertName, values, body)
	}
	description := fmt.Sprintf(descriptionFormat, diagnosisMetric, a.Name, matchers, values, annotation(a, a.Description))
	if a.Expr == "" {
		r.Annotations["description"] = description + " {{ end -}}\n" + since
	} else {
		r.Annotations["description"] = description + "{{ end }}"
	}
	for _, name := range problems.DiagnosisNames {
		r.Annotations[name] = lookUp(fmt.Sprintf("label %q .", name))
	}
	r.Annotations["as_of"] = lookUp("value . | " + formatTime)
	published := fmt.Sprintf("{{ $url := printf %q %s }}", RunbookURL("%s"), alertName)
	r.Annotations["runbook_url"] = published + lookUp(`$url = or (label "runbook_url" .) $url`) + "{{ $url }}"
}

var alertNameLabel = regexp.MustCompile(`\$labels\.alertname\b`)

// withAlertName fills in $labels.alertname, which Prometheus lacks, so that one annotation can link a page per alert.
func withAlertName(annotations map[string]string, name string) map[string]string {
	filled := map[string]string{}
	for key, text := range annotations {
		filled[key] = alertNameLabel.ReplaceAllLiteralString(text, strconv.Quote(name))
	}
	return filled
}

// labelValue returns a label as an argument in a template. In old releases of vmalert, a missing label is nil.
func labelValue(name string) string {
	// Every problem has this label.
	if name == "kafka_cluster" {
		return "$labels." + name
	}
	return `(or $labels.` + name + ` "")`
}

// annotation replaces the placeholders of a text by the template language of Prometheus.
func annotation(a *alert.Alert, text string) string {
	subject := "$labels." + a.Label
	// Anybody can name a group, and a line break in the name would add a line to the notification.
	if a.Label == "consumergroup" {
		subject = "reReplaceAll `[\\p{Cc}\\pZ]` \" \" " + labelValue(a.Label)
	}
	return strings.NewReplacer(
		"CLUSTER", "{{ $labels.kafka_cluster }}",
		"SUBJECT", "{{ "+subject+" }}",
		"STATUS", brokerStatus(a),
		"COUNT", count(a),
	).Replace(text)
}

// count returns a template for the value of an alert in a text. An alert goes on while its value is unknown or 0.
func count(a *alert.Alert) string {
	return `{{ $count := "some" }}{{ range query ` + "`" + promQL(a.Value, nil) + "` }}" +
		"{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}" +
		"{{ end }}{{ print $count | reReplaceAll `^(\\d+)(\\d{3})$` `$1,$2` }}"
}

// brokerStatus returns a template for why the brokers of an alert cannot be reached.
func brokerStatus(a *alert.Alert) string {
	by := "kafka_cluster, cluster, status"
	if a.Label != "" {
		by += ", " + a.Label
	}
	return "{{ range query `group by (" + by + `) (kafka_broker_status{status!="alive"} == 1)` + "` }}" +
		"{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker $labels.broker) }}" +
		" Status: {{ .Labels.status }}.{{ end }}{{ end }}"
}

// whichCluster returns a template for what distinguishes clusters with the same name: the label cluster, and for the
// default name an address.
func whichCluster(a *alert.Alert) string {
	known := "evenkeel_cluster_known{kafka_cluster_id=%q}"
	switch a.Name {
	case watchdog:
		return ""
	case absent:
		known = "last_over_time(" + known + "[1d])"
	}
	return "\n{{- with $labels.cluster }} ({{ . }}){{ end }}" +
		"{{ with $labels.kafka_cluster_id }}{{ range printf `topk(1, " + known + ")` . | query }} (at {{ .Labels.address }}){{ end }}{{ end }}"
}
