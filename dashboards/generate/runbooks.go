package main

import (
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/evenkeel/evenkeel/internal/project"
)

const (
	publishedRunbooks = project.Files + "alerts/runbooks"

	// ownRunbooks has the directory of the runbooks in a label, for each cluster whose evenkeel knows its address.
	ownRunbooks = `label_replace(topk by (kafka_cluster) (1, max by (kafka_cluster, external_url) (evenkeel_web_info{})),
  "runbooks", "$1/runbooks", "external_url", "(.*)")`
)

// runbooksVariable is the directory of the runbooks that descriptions link to.
func runbooksVariable() *dashboard.QueryVariableBuilder {
	expr := "topk(1, " + ownRunbooks + ") or on () " + withLabels("vector(1)", "runbooks", publishedRunbooks)
	// Grafana recognizes query_result only if it is one line.
	expr = strings.Join(strings.Fields(expr), " ")
	return variable("runbooks", "Runbooks", "query_result("+query(expr)+")", false).
		Regex(`/runbooks="([^"]+)"/`).Hide(dashboard.VariableHideHideVariable)
}

// runbook returns a link for a description.
func runbook(alert string) string {
	return " [Runbook](${runbooks:raw}/" + alert + ".md?cluster=${kafka_cluster:percentencode})"
}

// withOwnRunbooks adds the label of ownRunbooks to the rows of the clusters that have one.
func withOwnRunbooks(rows string) string {
	return "(" + rows + ") * on (kafka_cluster) group_left (runbooks) (" + ownRunbooks +
		" or on (kafka_cluster) group by (kafka_cluster) (evenkeel_poll_timestamp_seconds{}))"
}

// withRunbookURL sets the runbook label of each row that has an alert.
func withRunbookURL(rows string) string {
	rows = replaceLabel(rows, "runbooks", publishedRunbooks, "runbooks", "")
	rows = `label_join(` + rows + `, "runbook", " ", "runbooks", "alert")`
	rows = replaceLabel(rows, "runbook", "$1/$2.md", "runbook", "(.+) (.+)")
	rows = replaceLabel(rows, "runbook", "", "alert", "")
	// The link of a diagnosis also selects the problem.
	return replaceLabel(rows, "runbook", "$1", "runbook_url", "(.+)")
}

// runbookColumn shows the link of withRunbookURL as the name of the alert.
func runbookColumn() column {
	name := map[string]any{"pattern": `.*/runbooks/(\w+).*`, "result": map[string]string{"text": "$1"}}
	return column{header: "Runbook", label: "runbook", config: []dashboard.DynamicConfigValue{
		{Id: "mappings", Value: []any{map[string]any{"type": "regex", "options": name}}},
		{Id: "links", Value: []map[string]any{{"title": "Runbook", "url": "${__value.raw}", "targetBlank": true}}},
		width(240),
	}}
}
