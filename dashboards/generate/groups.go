package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/stat"
	"github.com/grafana/grafana-foundation-sdk/go/table"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

var groupColors = colors(map[string]string{
	"stopped": orange, "stalled": orange, "blocked_by_transaction": orange, "ahead_of_log": orange, "rewound": orange, "members_missing": orange,
	"slow": yellow, "catching_up": yellow, "unknown": grey, "ok": green,
})

const (
	selectedGroups = `consumergroup=~"$consumergroup"`
	groupAndTopic  = selectedGroups + "," + selectedTopics

	// ofTopics drops the groups that only have offsets in other topics than the selected ones. Groups whose offsets are
	// unknown stay.
	ofTopics = "\n" + `unless on (kafka_cluster, consumergroup) (kafka_consumergroup_current_offset_sum{{topic!~"$topic"}}
  unless on (kafka_cluster, consumergroup) kafka_consumergroup_current_offset_sum{{topic=~"$topic"}})`
	ofSelection = ofGroupOwner + ofTopics

	// inUse and inConsumedTopics compare within an instance. Another one, without state, may take a failed group for unused.
	inUse            = "\n" + `unless on (instance, kafka_cluster, consumergroup) kafka_consumergroup_lag_ignored{{reason="unused"}}`
	inConsumedTopics = "\n" + `unless ignoring (reason) kafka_consumergroup_lag_ignored{{reason=~"unused|old_topic"}}`

	// ofObjective is the lag of each group as a share of what its objective allows.
	ofObjective = `max by (consumergroup) (kafka_consumergroup_active_lag_seconds{` + selectedGroups + `}` + ofSelection + `)
/ min by (consumergroup) (kafka_consumergroup_lag_objective_seconds{})`

	groupTopicName = "{{consumergroup}} / {{topic}}"
)

// lagGraph shows the ten highest lines of a metric among those that count. With the operator "and", it shows the others.
func lagGraph(title, description, unit, metric, operator string) *timeseries.PanelBuilder {
	lag := peak(metric+"{"+groupAndTopic+"}") + "\n" + operator + " ignoring (reason) " + peak("kafka_consumergroup_lag_ignored")
	return graph(title, description, unit, groupTopicName, "topk(10, max by (consumergroup, topic) ("+lag+ofGroupOwner+"))")
}

// consumedGraph has a separate query for the groups that are behind. Otherwise, a stalled group would drop out of the
// busiest ten instead of falling to 0. "@ end()" keeps a group in the same query at each step.
func consumedGraph() *timeseries.PanelBuilder {
	const wasBehind = " ignoring (topic) max_over_time(kafka_consumergroup_active_lag_seconds[1h] @ end()) > 60"
	const description = "Committed by the ten busiest groups, per topic, and by groups that were more than a minute behind " +
		"in the last hour of the time range (the 20 slowest lines). Good: the same as produced."
	rates := func(operator string) string {
		consumed := slope("kafka_consumergroup_current_offset_sum{" + groupAndTopic + "}")
		return "max by (consumergroup, topic) (" + consumed + "\n" + operator + wasBehind + ofGroupOwner + ")"
	}
	return graph("Messages consumed per second", description, "short", groupTopicName, "topk(10, "+rates("unless")+")").
		WithTarget(overTime(groupTopicName, "bottomk(20, "+rates("and")+")").RefId("B"))
}

// withLagAndRates adds the four graphs that the dashboard opens with.
func withLagAndRates(board *dashboard.DashboardBuilder) *dashboard.DashboardBuilder {
	const isRead = "\nand on (kafka_cluster, topic) (kafka_consumergroup_current_offset_sum{{" + selectedGroups + "}}" + ofGroupOwner + ")"
	lines := " Shows the ten highest at each time, without the lag that does not count. Good: no line keeps rising." + runbook("KafkaConsumerGroupLagging")
	for _, p := range []*timeseries.PanelBuilder{
		lagGraph("Lag in messages", "Messages that a group has not committed."+lines, "short", "kafka_consumergroup_lag_sum", "unless"),
		lagGraph("Lag in seconds", "The age of the oldest message that a group has not committed."+lines, "s", "kafka_consumergroup_topic_lag_seconds", "unless"),
		graph("Messages produced per second", "The ten busiest topics that the selected groups read. Good: no sudden change.", "short",
			"{{topic}}", busiestTopics(slope("kafka_topic_current_offset{"+selectedTopics+"}")+isRead)),
		consumedGraph(),
	} {
		board.WithPanel(ranked(p, common.LegendPlacementBottom).Height(10).AxisSoftMax(10).NoValue("unknown, or no lag that counts"))
	}
	return board
}

// orNone is 0 if all shards can read their groups. It follows a count, which has no result if there is nothing to count.
const orNone = "\nor 0 * (count(group by (shard) (kafka_stuck_consumergroups{})) >= (max(evenkeel_shards{}) or vector(1)))"

func countGroups(groups string) string { return "count(" + groups + ")" + orNone }

func statusTile(title, status, description string) *stat.PanelBuilder {
	const counts = "\nunless on (instance, kafka_cluster, consumergroup) " + `kafka_consumergroup_lag_ignored{{reason=~"unused|quiet"}}`
	inStatus := `max by (consumergroup) (kafka_consumergroup_status{` + selectedGroups + `,status="` + status + `"} == 1` + counts + ofSelection + `)`
	return tile(title, description+" Unused and quiet groups, and those with offsets in ZooKeeper, are left out."+runbook("KafkaConsumerGroupLagging"), orange, countGroups(inStatus))
}

func lostMessages() *stat.PanelBuilder {
	// The time range may include groups that have been deleted since.
	const lost = `increase(kafka_consumergroup_lost_messages_total{` + groupAndTopic + `}[$__range])
unless on (kafka_cluster, consumergroup) last_over_time(kafka_consumergroup_owner_info{{kafka_owner!~"$owner"}}[$__range])`
	return tile(
		"Messages lost",
		"Messages deleted before a group consumed them, in the selected time range. Good: 0."+runbook("KafkaConsumerGroupLostMessages"),
		orange,
		"sum(max by (consumergroup, topic) ("+lost+")) > 0"+orNone,
	)
}

func groups() *dashboard.DashboardBuilder {
	board := newBoard("groups", "Kafka: consumer groups", "Which groups are lagging, and why.", false).
		WithVariable(statusPageVariable()).
		WithVariable(ownerVariable("consumergroup")).
		WithVariable(variable("consumergroup", "Group", query("label_values(kafka_consumergroup_members{}, consumergroup)"), true)).
		WithVariable(variable("topic", "Topic", query("label_values(kafka_consumergroup_current_offset_sum{"+selectedGroups+"}, topic)"), true))
	return withLagAndRates(board).
		WithPanel(tile(
			"Groups",
			"All groups, including unused ones, share groups, Kafka Streams and Kafka Connect workers.",
			plain,
			countGroups("max by (consumergroup) (kafka_consumergroup_members{"+selectedGroups+"}"+ofSelection+")"),
		)).
		WithPanel(tile(
			"Lagging",
			"Groups whose alert for lag or lost messages is pending or firing. Good: 0."+runbook("KafkaConsumerGroupLagging"),
			orange,
			countGroups("max by (consumergroup) (kafka_problem_start_timestamp_seconds{"+selectedGroups+`,alert=~"KafkaConsumerGroup.*"}`+ofSelection+")"),
		)).
		WithPanel(statusTile("Stalled", "stalled", "Members are connected, but are not committing although messages are waiting. Good: 0.")).
		WithPanel(statusTile("Stopped", "stopped", "No members, and messages are waiting. Good: 0, except for groups that run intermittently.")).
		WithPanel(statusTile("Blocked by a transaction", "blocked_by_transaction", "An open transaction is blocking all new messages. Good: 0.")).
		WithPanel(lostMessages()).
		WithPanel(groupTable().Height(12)).
		WithPanel(ignoredLagTable().Span(12)).
		WithPanel(ranked(lagGraph("Messages that do not count", "The lag of the rows in the table beside this graph.", "short", "kafka_consumergroup_lag_sum", "and"),
			common.LegendPlacementRight).NoValue("none, or unknown"))
}

func groupTable() *table.PanelBuilder {
	const shown = inUse + ofSelection
	ofGroup := func(labels, metric string) string {
		return "max by (" + labels + ") (" + metric + "{" + selectedGroups + "}" + shown + ")"
	}
	// The sum is unknown if the lag in one topic is.
	const lag = `sum by (consumergroup) (max by (consumergroup, topic) (kafka_consumergroup_lag_sum{` + selectedGroups + `}` + inConsumedTopics + ofSelection + `))
unless group by (consumergroup) (kafka_consumergroup_current_offset_sum{} unless kafka_consumergroup_lag_sum` + inConsumedTopics + `)`
	const description = "One row per group that is not unused, the worst first, with its lag in all topics that it consumes. " +
		"Lag is compared with the lowest objective of the group. Click a name to see only that group, or its partitions on the status page."
	return grid("Groups", description, "Lag / objective",
		column{header: "Group", label: "consumergroup", config: append(link("groups", "consumergroup", partitionsLink("groups")), width(300))},
		column{
			header: "Status",
			label:  "status",
			expr:   currentState("kafka_consumergroup_status{"+selectedGroups+"}", "consumergroup", "status", "ok", shown),
			config: colored(groupColors),
		},
		column{header: "Lag / objective", expr: ofObjective, config: append(unit("percentunit"), dashboard.DynamicConfigValue{Id: "decimals", Value: 0})},
		column{header: "Time lag", expr: ofGroup("consumergroup", "kafka_consumergroup_max_lag_seconds"), config: unit("s")},
		column{header: "Lag in messages", expr: lag},
		column{header: "Protocol", label: "protocol", expr: ofGroup("consumergroup, protocol", "kafka_consumergroup_info")},
		column{header: "State", label: "state", expr: currentState("kafka_consumergroup_state{"+selectedGroups+"}", "consumergroup", "state", "Stable", shown)},
		column{header: "Members", expr: ofGroup("consumergroup", "kafka_consumergroup_members")},
		column{header: "Last commit", expr: "time() - " + ofGroup("consumergroup", "kafka_consumergroup_last_commit_change_timestamp_seconds"), config: unit("s")},
	)
}

func ignoredLagTable() *table.PanelBuilder {
	const description = "Lag that the graphs above leave out. An unused group has long stopped consuming, and a quiet one matches groups.quiet. " +
		"A group has offsets in an old_topic, but only consumes others. In its first minutes, evenkeel may be undecided whether a group is unused."
	return whenEmpty(grid("Unused groups, and other lag that does not count", description, "Why",
		column{header: "Group", label: "consumergroup", config: link("groups", "consumergroup")},
		column{header: "Topic", label: "topic"},
		column{header: "Why", label: "reason", expr: "max by (consumergroup, topic, reason) (kafka_consumergroup_lag_ignored{" + groupAndTopic + "}" + ofGroupOwner + ")"},
	), "none, or unknown")
}
