package main

import (
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

const (
	// subjectLabels say what a problem is about.
	subjectLabels = "kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector, failure"
	// problemLabels identify a problem, whichever instance reports it.
	problemLabels = "alert, " + subjectLabels

	// ofCluster selects the problems that are not about one group or topic. Risks are no faults, and last for months.
	ofCluster = `consumergroup="",topic="",alert!~".*(Loss|Election|Throttle|Reassignment|Transaction|Topic)Risk"`

	// polling has a series for each instance whose last poll is recent. The limit is that of EvenkeelAbsent.
	polling      = `time() - evenkeel_poll_timestamp_seconds{} <= 120`
	whilePolling = ` and on (job, instance, kafka_cluster) ` + polling

	// diagnosed is the age of each problem. Instances may word it differently, so only the latest diagnosis counts.
	diagnosed = `0 * topk by (` + problemLabels + `) (1,
  max by (` + problemLabels + `, severity, problem, reason, action, runbook_url) (kafka_problem_diagnosis_timestamp_seconds{}` + whilePolling + `)
) + on (` + problemLabels + `) group_left ()
(time() - min by (` + problemLabels + `) (kafka_problem_start_timestamp_seconds{fallback_for=""}` + whilePolling + `))`

	// notPolled is the age of the last poll of each cluster that no instance polls. A cluster is remembered for a day,
	// unless its instance still runs without it, or it was renamed, as in EvenkeelAbsent.
	notPolled = `time() - max by (kafka_cluster) (
  evenkeel_poll_timestamp_seconds{}
  or topk by (kafka_cluster) (1, last_over_time(evenkeel_poll_timestamp_seconds{}[1d]) unless on (job, instance) evenkeel_build_info)
  unless on (job, instance, kafka_cluster) (
    last_over_time(evenkeel_cluster_known{}[1d])
    and on (kafka_cluster_id) evenkeel_cluster_known{}
    unless on (kafka_cluster_id) count_over_time(
      (count by (kafka_cluster_id) (group by (kafka_cluster_id, kafka_cluster) (evenkeel_cluster_known{})) > 1)[1d:1m]
    ) > 15
  )
) unless group by (kafka_cluster) (` + polling + `)
or NaN * group by (kafka_cluster) (evenkeel_poll_failures_total{} unless on (kafka_cluster) evenkeel_poll_timestamp_seconds{})`

	shardMissing = `NaN * (count by (kafka_cluster) (group by (kafka_cluster, shard) (evenkeel_shard_info{}` + whilePolling + `))
< max by (kafka_cluster) (evenkeel_shards{}))`

	// inMaintenance is the time that each node has left. A node that is overdue has a problem instead.
	inMaintenance = `topk by (kafka_cluster, node) (1,
  max by (kafka_cluster, node, reason) (kafka_maintenance_deadline_timestamp_seconds{}` + whilePolling + `)
) - time() > 0`

	// belowAlerts starts the severity of rows that need nobody yet. The table sorts by the alphabet, and hides this prefix.
	belowAlerts = "z-"
)

var brokersInMaintenance = replaceLabel(inMaintenance, "broker", "$1", "node", "(.*)")

func replaceLabel(expr, label, value, from, pattern string) string {
	return fmt.Sprintf(`label_replace(%s, %q, %q, %q, %q)`, expr, label, value, from, pattern)
}

// withLabels sets labels, given as names and values, on each series of an expression.
func withLabels(expr string, pairs ...string) string {
	for i := 0; i < len(pairs); i += 2 {
		expr = replaceLabel(expr, pairs[i], pairs[i+1], "", "")
	}
	return expr
}

// absence returns rows for a problem that evenkeel cannot report itself.
func absence(expr, problem, reason string) string {
	return withLabels(expr,
		"alert", "EvenkeelAbsent",
		"severity", "critical",
		"problem", problem,
		"reason", reason,
		"action", "Check that evenkeel is running and that Prometheus scrapes it, and read its log.",
	)
}

// countdown returns rows without an age. In their action, $1 is the value of the expression in minutes.
func countdown(seconds, action string) string {
	return replaceLabel(`NaN * count_values without () ("action", clamp_min(ceil((`+seconds+`) / 60), 1))`, "action", action, "action", "(.*)")
}

// undiagnosedRows lists the problems by their alerts, in case the diagnosis metric is dropped for its long labels.
func undiagnosedRows() string {
	const ages = `topk by (` + problemLabels + `) (1,
  time() - min by (` + problemLabels + `, severity) (kafka_problem_start_timestamp_seconds{fallback_for=""}` + whilePolling + `))`
	rows := `label_join(` + withOwnRunbooks(ages) + `, "problem", " ", "alert", "broker", "consumergroup", "topic", "zk_server", "collector", "failure")`
	return withLabels(rows, "action", "Prometheus has no diagnosis. See the status page, or run evenkeel check.")
}

func maintenanceRows() string {
	brokers := brokersInMaintenance + ` and on (kafka_cluster, broker) kafka_broker_status{}`
	rows := countdown(brokers+" or on (kafka_cluster, node) "+inMaintenance, "Finish or extend the maintenance within $1 min.")
	rows = replaceLabel(rows, "problem", "Controller $1 is in maintenance", "node", "(.+)")
	rows = replaceLabel(rows, "problem", "ZooKeeper server $1 is in maintenance", "node", "(.*[^0-9].*)")
	rows = replaceLabel(rows, "problem", "Broker $1 is in maintenance", "broker", "(.+)")
	return withLabels(rows, "severity", belowAlerts+"maintenance", "node", "")
}

// stuckGroupRows explains the groups that are not consuming, but have no problem. Those for which no alert is expected
// share a row, because a cluster can have hundreds of batch jobs.
func stuckGroupRows() string {
	const (
		expected       = `min by (kafka_cluster, consumergroup, alert) (kafka_consumergroup_expected_alert_timestamp_seconds{}` + whilePolling + `)`
		withoutProblem = ` unless on (kafka_cluster, consumergroup) (kafka_problem_start_timestamp_seconds{}` + whilePolling + `)`
	)
	upcoming := countdown(expected+" - time()"+withoutProblem, "Check the consumers. If nothing changes, the alert fires in about $1 min.")
	upcoming = replaceLabel(withOwnRunbooks(upcoming), "problem", "Consumer group $1 is not consuming", "consumergroup", "(.*)")
	others := "NaN * group by (kafka_cluster) (" + stuck + withoutProblem + " unless on (kafka_cluster, consumergroup) " + expected + ")"
	return withLabels(upcoming, "severity", belowAlerts+"upcoming", "reason", "messages are waiting, but not yet for long enough to alert") +
		"\nor " + withLabels(others,
		"severity", belowAlerts+"info",
		"problem", "Some consumer groups are not consuming",
		"reason", "messages are waiting, but no alert is expected for these groups",
		"action", "Fix any outage first. For the cause, see the status page or run evenkeel lag.",
	)
}

// problemRows always returns a row, because an empty table would look healthy. A row after "or on ()" appears only if
// there is none before it.
func problemRows() string {
	rows := diagnosed +
		"\nor on (" + problemLabels + ") " + undiagnosedRows() +
		"\nor " + maintenanceRows() +
		"\nor " + stuckGroupRows() +
		"\nor " + absence(notPolled, "The cluster is not monitored", "Prometheus has no recent poll from evenkeel") +
		"\nor " + absence(shardMissing, "Part of the cluster is not monitored", "an evenkeel shard is missing") +
		"\nor on () " + withLabels("NaN * group("+polling+")", "severity", "ok", "problem", "No problems") +
		"\nor on () " + absence("vector(NaN)", "Nothing is monitored", "Prometheus has no metrics from evenkeel for this job and cluster")
	// Without an order, rows of the same severity would change places with each refresh.
	return "sort(" + withRunbookURL(rows) + ")"
}

func problemTable(severalClusters bool) *table.PanelBuilder {
	severities := colors(map[string]string{"critical": red, "warning": orange, "ok": green})
	for text, color := range map[string]string{"upcoming": yellow, "maintenance": purple, "info": grey} {
		severities[0].ValueMap.Options[belowAlerts+text] = dashboard.ValueMappingResult{Text: &text, Color: &color}
	}
	clusterName := column{label: "kafka_cluster"}
	if severalClusters {
		clusterName.header = "Cluster"
		clusterName.config = append(link("cluster", "kafka_cluster", "${__value.raw}"), width(120))
	}
	noAge := map[string]any{"type": "special", "options": map[string]any{"match": "nan", "result": map[string]string{"text": "–"}}}
	columns := []column{
		{header: "Severity", label: "severity", config: append(filled(severities), width(115))},
		clusterName,
		{header: "Problem", label: "problem", config: wrapped()},
		{header: "For", expr: problemRows(), config: []dashboard.DynamicConfigValue{
			{Id: "unit", Value: "s"},
			{Id: "decimals", Value: 0},
			{Id: "mappings", Value: []any{noAge}},
			{Id: "custom.align", Value: "left"},
			width(85),
		}},
		{header: "Why", label: "reason", config: wrapped()},
		{header: "Do", label: "action", config: wrapped()},
		runbookColumn(),
		{label: "alert"},
		{label: "runbooks"},
		{label: "runbook_url"},
	}
	for label := range strings.SplitSeq(subjectLabels, ", ") {
		if label != clusterName.label {
			columns = append(columns, column{label: label})
		}
	}
	const description = "evenkeel's diagnosis at the end of the selected time range. A problem is listed before its alert fires. " +
		"Upcoming alerts and maintenance follow the problems. Numbers in the texts are not kept up to date."
	return grid("Problems", description, "Severity", columns...).SortBy(ascending("Severity"))
}

// wrapped shows long text as plain text in several lines. Releases of Grafana have different settings for that, and
// those without any show the whole text in the cell's inspector.
func wrapped() []dashboard.DynamicConfigValue {
	return []dashboard.DynamicConfigValue{
		{Id: "custom.cellOptions", Value: map[string]any{"type": "auto", "wrapText": true}},
		{Id: "custom.wrapText", Value: true},
		{Id: "custom.inspect", Value: true},
	}
}

// problemEvent marks the problems that any of the matchers select, even those that are shorter than a step of the chart.
// Grafana renders title and text as HTML, so names that users choose appear only as tags.
func problemEvent(name, color string, matchers ...string) *dashboard.AnnotationQueryBuilder {
	var starts []string
	for _, m := range matchers {
		starts = append(starts, `min_over_time(kafka_problem_start_timestamp_seconds{fallback_for="",`+m+`}[$__interval])`)
	}
	expr := `1000 * min by (severity, ` + problemLabels + `) (` + strings.Join(starts, " or ") + `)`
	return event(name, color, "{{severity}}", expr).TitleFormat("{{alert}}").TagKeys(strings.ReplaceAll(subjectLabels, " ", ""))
}
