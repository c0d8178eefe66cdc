package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/evenkeel/evenkeel/internal/util/project"
)

// runbooksVariable is the directory of the runbooks that descriptions link to. They are evenkeel's own if it knows its address.
func runbooksVariable() *dashboard.QueryVariableBuilder {
	// Grafana recognizes query_result only if it is one line.
	expr := `label_replace(topk(1, max by (external_url) (evenkeel_web_info{})), "runbooks", "$1/runbooks", "external_url", "(.*)")` +
		` or on () label_replace(vector(1), "runbooks", "` + project.Files + `alerts/runbooks", "", "")`
	return variable("runbooks", "Runbooks", "query_result("+query(expr)+")", false).
		Regex(`/runbooks="([^"]+)"/`).Hide(dashboard.VariableHideHideVariable)
}

// ofSelectedCluster lets evenkeel fill in the placeholders of a runbook.
const ofSelectedCluster = "?cluster=${kafka_cluster:percentencode}"

// runbook returns a link for a description.
func runbook(alert string) string {
	return " [Runbook](${runbooks:raw}/" + alert + ".md" + ofSelectedCluster + ")"
}

// runbookColumn shows the link of a problem as the name of the alert. The link is already encoded.
func runbookColumn() column {
	name := map[string]any{"pattern": `.*/runbooks/(\w+).*`, "result": map[string]string{"text": "$1"}}
	return column{header: "Runbook", label: "runbook_url", config: []dashboard.DynamicConfigValue{
		{Id: "mappings", Value: []any{map[string]any{"type": "regex", "options": name}}},
		{Id: "links", Value: []map[string]any{{"title": "Runbook", "url": "${__value.raw:raw}", "targetBlank": true}}},
		width(240),
	}}
}
