package main

import (
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

const (
	// subjectLabels say what a problem is about.
	subjectLabels = "kafka_cluster, kafka_cluster_id, broker, consumergroup, topic, zk_server, collector"
	// problemLabels identify a problem, whichever instance reports it.
	problemLabels = "alert, " + subjectLabels

	// ofCluster selects the problems that are not about one group or topic. Risks are no faults, and last for months.
	ofCluster = `consumergroup="",topic="",alert!~".*(Loss|Election|Throttle|Reassignment|Transaction)Risk"`

	// polling has a series for each instance whose last poll is recent. The limit is that of EvenkeelAbsent.
	polling      = `time() - evenkeel_poll_timestamp_seconds{} <= 120`
	whilePolling = ` and on (job, instance, kafka_cluster) ` + polling

	// diagnosed is the age of each problem. Instances may word it differently, so only the latest diagnosis counts.
	diagnosed = `0 * topk by (` + problemLabels + `) (1,
  max by (` + problemLabels + `, severity, problem, reason, action) (kafka_problem_diagnosis_timestamp_seconds{}` + whilePolling + `)
) + on (` + problemLabels + `) group_left ()
(time() - min by (` + problemLabels + `) (kafka_problem_start_timestamp_seconds{}` + whilePolling + `))`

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
)

// withLabels sets labels, given as names and values, on each series of an expression.
func withLabels(expr string, pairs ...string) string {
	for i := 0; i < len(pairs); i += 2 {
		expr = fmt.Sprintf(`label_replace(%s, %q, %q, "", "")`, expr, pairs[i], pairs[i+1])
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

// problemRows always returns a row, because an empty table would look healthy. A row after "or on ()" appears only if
// there is none before it.
func problemRows() string {
	// Without an order, rows of the same severity would change places with each refresh.
	return "sort(" + diagnosed +
		"\nor " + absence(notPolled, "The cluster is not monitored", "Prometheus has no recent poll from evenkeel") +
		"\nor " + absence(shardMissing, "Part of the cluster is not monitored", "an evenkeel shard is missing") +
		"\nor on () " + withLabels("NaN * group("+polling+")", "severity", "ok", "problem", "No problems") +
		"\nor on () " + absence("vector(NaN)", "Nothing is monitored", "Prometheus has no metrics from evenkeel for this job and cluster") + ")"
}

func problemTable(severalClusters bool) *table.PanelBuilder {
	severities := colors(map[string]string{"critical": red, "warning": orange, "ok": green})
	clusterName := column{label: "kafka_cluster"}
	if severalClusters {
		clusterName.header = "Cluster"
		clusterName.config = append(link("cluster", "kafka_cluster", "${__value.raw}"), width(120))
	}
	noAge := map[string]any{"type": "special", "options": map[string]any{"match": "nan", "result": map[string]string{"text": "–"}}}
	columns := []column{
		{header: "Severity", label: "severity", config: append(filled(severities), width(100))},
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
		{header: "Runbook", label: "alert", config: []dashboard.DynamicConfigValue{
			{Id: "links", Value: []map[string]any{{"title": "Runbook", "url": runbookURL("${__value.raw}"), "targetBlank": true}}},
			width(240),
		}},
	}
	for label := range strings.SplitSeq(subjectLabels, ", ") {
		if label != clusterName.label {
			columns = append(columns, column{label: label})
		}
	}
	const description = "evenkeel's diagnosis at the end of the selected time range. A problem is listed before its alert fires. " +
		"Numbers in the texts are not kept up to date."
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
		starts = append(starts, `min_over_time(kafka_problem_start_timestamp_seconds{`+m+`}[$__interval])`)
	}
	expr := `1000 * min by (severity, ` + problemLabels + `) (` + strings.Join(starts, " or ") + `)`
	return event(name, color, "{{severity}}", expr).TitleFormat("{{alert}}").TagKeys(strings.ReplaceAll(subjectLabels, " ", ""))
}
