package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
)

var groupColors = colors(map[string]string{
	"stopped": orange, "stalled": orange, "blocked_by_transaction": orange, "ahead_of_log": orange, "rewound": orange, "members_missing": orange,
	"slow": yellow, "catching_up": yellow, "unknown": grey, "ok": green,
})

// ofObjective is the lag of each group as a share of what its objective allows.
const ofObjective = `max by (consumergroup) (kafka_consumergroup_max_lag_seconds{consumergroup=~"$consumergroup"})
/ on (consumergroup) min by (consumergroup) (kafka_consumergroup_lag_objective_seconds{consumergroup=~"$consumergroup"})`

// consumed is the rate of commits by a label, for the ten values that are busiest over the whole time range. If they
// were chosen at each step, a group that stops would leave the chart, and the legend would keep its last rate.
func consumed(label string) string {
	offsets := `kafka_consumergroup_current_offset_sum{` + label + `=~"$` + label + `"}`
	sum := func(expr string) string {
		return `sum by (` + label + `) (max by (consumergroup, topic) (` + expr + `))`
	}
	return sum(`clamp_min(deriv(`+offsets+`[$__rate_interval]), 0)`) + "\nand topk(10, " + sum(`delta(`+offsets+`[$__range] @ end())`) + ")"
}

func groups() *dashboard.DashboardBuilder {
	count := func(groups string) string { return "count(" + groups + ")\nor sum(" + noGroups + ")" }
	statusTile := func(title, status, description string) *stat.PanelBuilder {
		inStatus := `max by (consumergroup) (kafka_consumergroup_status{consumergroup=~"$consumergroup",status="` + status + `"}) == 1`
		return tile(title, description+runbook("KafkaConsumerGroupLagging"), orange, count(inStatus))
	}
	return newBoard("groups", "Kafka: consumer groups", "Which groups are lagging, and why.", false).
		WithVariable(ownerVariable("consumergroup")).
		WithVariable(variable(
			"consumergroup",
			"Group",
			`label_values(kafka_consumergroup_members{job=~"$job",kafka_cluster=~"$kafka_cluster"}, consumergroup)`,
			true,
		)).
		WithPanel(tile(
			"Groups",
			"All groups, including share groups, Kafka Streams and Kafka Connect workers.",
			plain,
			count(`max by (consumergroup) (kafka_consumergroup_members{consumergroup=~"$consumergroup"})`),
		)).
		WithPanel(tile(
			"Behind their objective",
			"Groups with more lag than their objective allows. Good: 0."+runbook("KafkaConsumerGroupLagging"),
			orange,
			count(ofObjective+" > 1"),
		)).
		WithPanel(statusTile("Stalled", "stalled", "Members are connected, but are not committing although messages are waiting. Good: 0.")).
		WithPanel(statusTile("Stopped", "stopped", "No members, and messages are waiting. Good: 0, except for groups that run intermittently.")).
		WithPanel(statusTile("Blocked by a transaction", "blocked_by_transaction", "An open transaction is blocking all new messages. Good: 0.")).
		WithPanel(tile(
			"Messages lost",
			"Messages deleted before a group consumed them, in the selected time range. Good: 0."+runbook("KafkaConsumerGroupLostMessages"),
			orange,
			`sum(max by (consumergroup, topic) (increase(kafka_consumergroup_lost_messages_total{consumergroup=~"$consumergroup"}[$__range])))`,
		)).
		WithPanel(groupTable().Height(12)).
		WithPanel(graph("Lag as a share of the objective", "The ten worst groups, if at 10% or more. Good: below 100%.", "percentunit",
			"{{consumergroup}}", "topk(10, "+ofObjective+") > 0.1")).
		WithPanel(graph("Messages consumed per second", "Committed by the ten busiest groups. Good: no sudden change.", "short",
			"{{consumergroup}}",
			consumed("consumergroup"))).
		WithRow(dashboard.NewRowBuilder("Partitions").Collapsed(true).
			WithPanel(graph("Lag by partition",
				"The ten partitions with the highest lag. One line far above the others indicates a slow consumer or a hot key. "+
					"Without per-partition series, open the group on evenkeel's status page.",
				"short",
				"{{consumergroup}} {{topic}}/{{partition}}",
				`topk(10, max by (consumergroup, topic, partition) (kafka_consumergroup_lag{consumergroup=~"$consumergroup"}))`).Span(24).NoValue(withoutPartitions)))
}

func groupTable() *table.PanelBuilder {
	return grid(
		"Groups",
		"One row per group, the worst first. Lag is compared with the lowest objective of the group. Click a name to see its partitions below.",
		"Lag / objective",
		column{
			header: "Group",
			label:  "consumergroup",
			config: append(link("groups", "kafka_cluster", "${kafka_cluster}", "consumergroup", "${__value.raw}"), width(300)),
		},
		column{
			header: "Status",
			label:  "status",
			expr:   `max by (consumergroup, status) (kafka_consumergroup_status{consumergroup=~"$consumergroup"}) == 1`,
			config: colored(groupColors),
		},
		column{
			header: "Lag / objective",
			expr:   ofObjective,
			config: append(unit("percentunit"), dashboard.DynamicConfigValue{Id: "decimals", Value: 0}),
		},
		column{
			header: "Time lag",
			expr:   `max by (consumergroup) (kafka_consumergroup_max_lag_seconds{consumergroup=~"$consumergroup"})`,
			config: unit("s"),
		},
		column{
			header: "Lag in messages",
			expr:   `sum by (consumergroup) (max by (consumergroup, topic) (kafka_consumergroup_lag_sum{consumergroup=~"$consumergroup"}))`,
		},
		column{header: "Protocol", label: "protocol", expr: `max by (consumergroup, protocol) (kafka_consumergroup_info{consumergroup=~"$consumergroup"})`},
		column{header: "State", label: "state", expr: `max by (consumergroup, state) (kafka_consumergroup_state{consumergroup=~"$consumergroup"}) == 1`},
		column{header: "Members", expr: `max by (consumergroup) (kafka_consumergroup_members{consumergroup=~"$consumergroup"})`},
		column{
			header: "Last commit",
			expr:   `time() - max by (consumergroup) (kafka_consumergroup_last_commit_change_timestamp_seconds{consumergroup=~"$consumergroup"})`,
			config: unit("s"),
		},
	)
}
