package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

var groupColors = colors(map[string]string{
	"stopped": orange, "stalled": orange, "blocked_by_transaction": orange, "ahead_of_log": orange, "rewound": orange, "members_missing": orange,
	"slow": yellow, "catching_up": yellow, "unknown": grey, "ok": green,
})

// ofObjective is the lag of each group as a share of what its objective allows.
const ofObjective = `max by (consumergroup) (kafka_consumergroup_max_lag_seconds{consumergroup=~"$consumergroup"})
/ on (consumergroup) min by (consumergroup) (kafka_consumergroup_lag_objective_seconds{consumergroup=~"$consumergroup"})`

const (
	groupAndTopic = `consumergroup=~"$consumergroup",topic=~"$topic"`

	// withObjective drops quiet and abandoned groups.
	withObjective = ` and on (consumergroup) group by (consumergroup) (last_over_time(kafka_consumergroup_lag_objective_seconds{}` + wholeRange + `))`
)

// ofTopics drops the groups that only have offsets in other topics than the selected ones. Groups whose offsets are
// unknown stay.
func ofTopics(groups string) string {
	return "(" + groups + `) unless on (consumergroup) (
  group by (consumergroup) (kafka_consumergroup_current_offset_sum{topic!~"$topic"})
  unless group by (consumergroup) (kafka_consumergroup_current_offset_sum{topic=~"$topic"})
)`
}

// mostLagging returns the ten lines with the highest peak, and the five that are highest at the end of the time range.
// Groups without an objective get a negative rank, so that abandoned groups only fill the places that are left.
func mostLagging(labels, lag string) string {
	highest := func(expr string) string { return "max by (" + labels + ") (" + expr + ")" }
	peak := highest("max_over_time(" + lag + wholeRange + ")")
	last := highest("last_over_time(" + lag + "[$__rate_interval] @ end())")
	return highest(lag) + " and (\n  topk(10, " + peak + withObjective + " or -1 / (1 + " + peak + "))\n  or topk(5, " + last + " > 0" + withObjective + ")\n)"
}

// consumed is the rate of commits by some labels, for the ten busiest lines.
func consumed(labels, selector string) string {
	offsets := `kafka_consumergroup_current_offset_sum{` + selector + `}`
	sum := func(expr string) string {
		return `sum by (` + labels + `) (max by (consumergroup, topic) (` + expr + `))`
	}
	return sum(`clamp_min(deriv(`+offsets+`[$__rate_interval]), 0)`) + "\nand topk(10, " + sum(`delta(`+offsets+wholeRange+`)`) + ")"
}

// withLagAndRates adds the four graphs that the dashboard opens with.
func withLagAndRates(board *dashboard.DashboardBuilder) *dashboard.DashboardBuilder {
	const (
		labels = "consumergroup, topic"
		name   = "{{consumergroup}} / {{topic}}"
		isRead = ` and group by (topic) (last_over_time(kafka_consumergroup_current_offset_sum{` + groupAndTopic + `}` + wholeRange + `))`
	)
	lines := " Shows the ten highest peaks and the five highest current values. Good: no line keeps rising." + runbook("KafkaConsumerGroupLagging")
	for _, p := range []*timeseries.PanelBuilder{
		graph("Lag in messages", "Messages that a group has not committed."+lines, "short",
			name, mostLagging(labels, `kafka_consumergroup_lag_sum{`+groupAndTopic+`}`)),
		graph("Lag in seconds", "The age of the oldest message that a group has not committed."+lines, "s",
			name, mostLagging(labels, `kafka_consumergroup_topic_lag_seconds{`+groupAndTopic+`}`)),
		graph("Messages produced per second", "The ten busiest topics that the selected groups read. Good: no sudden change.", "short",
			"{{topic}}", busiestTopics(`topic=~"$topic"`, isRead)),
		graph("Messages consumed per second", "Committed by the ten busiest groups, per topic. Good: the same as produced.", "short",
			name, consumed(labels, groupAndTopic)),
	} {
		board.WithPanel(p.Height(10).AxisSoftMax(10).Legend(peakLegend()).NoValue("unknown, or no committed offsets"))
	}
	return board
}

func groups() *dashboard.DashboardBuilder {
	count := func(groups string) string { return "count(" + ofTopics(groups) + ")\nor sum(" + noGroups + ")" }
	const lost = `sum(max by (consumergroup, topic) (increase(kafka_consumergroup_lost_messages_total{` + groupAndTopic + `}[$__range])))`
	statusTile := func(title, status, description string) *stat.PanelBuilder {
		inStatus := `max by (consumergroup) (kafka_consumergroup_status{consumergroup=~"$consumergroup",status="` + status + `"}) == 1`
		return tile(title, description+runbook("KafkaConsumerGroupLagging"), orange, count(inStatus))
	}
	board := newBoard("groups", "Kafka: consumer groups", "Which groups are lagging, and why.", false).
		WithVariable(ownerVariable("consumergroup")).
		WithVariable(variable(
			"consumergroup",
			"Group",
			`label_values(kafka_consumergroup_members{job=~"$job",kafka_cluster=~"$kafka_cluster"}, consumergroup)`,
			true,
		)).
		WithVariable(variable(
			"topic",
			"Topic",
			`label_values(kafka_consumergroup_current_offset_sum{job=~"$job",kafka_cluster=~"$kafka_cluster",consumergroup=~"$consumergroup"}, topic)`,
			true,
		))
	return withLagAndRates(board).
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
			lost+" > 0\nor "+lost+" unless on () ("+shardMissing+")",
		)).
		WithPanel(groupTable().Height(12)).
		WithRow(dashboard.NewRowBuilder("Partitions").Collapsed(true).
			WithPanel(graph("Lag by partition",
				"The partitions with the highest lag. One line far above the others indicates a slow consumer or a hot key. "+
					"Without per-partition series, open the group on evenkeel's status page.",
				"short",
				"{{consumergroup}} {{topic}}/{{partition}}",
				mostLagging("consumergroup, topic, partition", `kafka_consumergroup_lag{`+groupAndTopic+`}`)).Span(24).NoValue(withoutPartitions)))
}

func groupTable() *table.PanelBuilder {
	const lag = `max by (consumergroup, topic) (kafka_consumergroup_lag_sum{consumergroup=~"$consumergroup"})`
	columns := []column{
		{
			header: "Group",
			label:  "consumergroup",
			config: append(link("groups", "kafka_cluster", "${kafka_cluster}", "consumergroup", "${__value.raw}"), width(300)),
		},
		{
			header: "Status",
			label:  "status",
			expr:   currentState("kafka_consumergroup_status", `consumergroup=~"$consumergroup"`, "consumergroup", "status", "ok"),
			config: colored(groupColors),
		},
		{
			header: "Lag / objective",
			expr:   ofObjective,
			config: append(unit("percentunit"), dashboard.DynamicConfigValue{Id: "decimals", Value: 0}),
		},
		{
			header: "Time lag",
			expr:   `max by (consumergroup) (kafka_consumergroup_max_lag_seconds{consumergroup=~"$consumergroup"})`,
			config: unit("s"),
		},
		{
			header: "Lag in messages",
			// The sum is unknown if the lag in one topic is.
			expr: `sum by (consumergroup) (` + lag + `)
unless on (consumergroup) (group by (consumergroup, topic) (kafka_consumergroup_current_offset_sum{}) unless ` + lag + `)`,
		},
		{header: "Protocol", label: "protocol", expr: `max by (consumergroup, protocol) (kafka_consumergroup_info{consumergroup=~"$consumergroup"})`},
		{header: "State", label: "state", expr: currentState("kafka_consumergroup_state", `consumergroup=~"$consumergroup"`, "consumergroup", "state", "Stable")},
		{header: "Members", expr: `max by (consumergroup) (kafka_consumergroup_members{consumergroup=~"$consumergroup"})`},
		{
			header: "Last commit",
			expr:   `time() - max by (consumergroup) (kafka_consumergroup_last_commit_change_timestamp_seconds{consumergroup=~"$consumergroup"})`,
			config: unit("s"),
		},
	}
	for i, c := range columns {
		if c.expr != "" {
			columns[i].expr = ofTopics(c.expr)
		}
	}
	const description = "One row per group, the worst first, with its lag in all of its topics. Lag is compared with the lowest objective of the group. " +
		"Click a name to see only that group."
	return grid("Groups", description, "Lag / objective", columns...)
}
