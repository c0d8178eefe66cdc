package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

var brokerColors = colors(map[string]string{
	"alive": green, "unregistered": red, "fenced": orange, "unresolvable": red, "refused": red, "timeout": red,
	"tls_error": red, "auth_error": red, "protocol_error": red, "unknown": grey,
})

func cluster() *dashboard.DashboardBuilder {
	problem := colors(map[string]string{"1": red})
	return withHealth(newBoard("cluster", "Kafka: cluster", "What is wrong with a cluster, and which broker causes it.", false).
		WithPanel(tile(
			"State",
			"The worst problem of the cluster.",
			green,
			worst(clusterStates),
		).Mappings(mappings(clusterStates)).Text(common.NewVizTextDisplayOptionsBuilder().ValueSize(32)))).
		WithPanel(graph("Messages per second", "Messages produced to the ten busiest topics. Good: no sudden change.", "short",
			"{{topic}}", "topk(10, sum by (topic) ("+produced+"))")).
		WithPanel(timeline(
			"Brokers with problems",
			"When a broker was down or did not answer, and why. Good: none."+runbook("KafkaBrokerUnreachable"),
			"none",
			problem,
			"broker {{broker}}: {{status}}",
			`max by (broker, status) (kafka_broker_status{status!="alive"}) == 1`,
		).ShowValue(common.VisibilityModeNever)).
		WithPanel(grid(
			"Brokers",
			"One row for each broker. Partitions at risk would go offline or reject writes if the broker stopped now: restart it only at 0.",
			"Out of sync",
			column{header: "Broker", label: "broker"},
			column{header: "State", label: "status", expr: `max by (broker, status) (kafka_broker_status{}) == 1`, config: colored(brokerColors)},
			column{header: "Rack", label: "rack", expr: `max by (broker, rack) (kafka_broker_rack{})`},
			column{header: "Leaders", expr: `max by (broker) (kafka_broker_leaders{})`},
			column{header: "Preferred leaders", expr: `max by (broker) (kafka_broker_preferred_leaders{})`},
			column{header: "Out of sync", expr: `max by (broker) (kafka_broker_out_of_sync_replicas{})`},
			column{
				header: "At risk",
				expr:   `max by (broker) (kafka_broker_stop_would_offline_partitions{}) + max by (broker) (kafka_broker_stop_would_break_min_isr_partitions{})`,
			},
			column{header: "Response time", expr: `max by (broker) (kafka_broker_response_seconds{})`, config: unit("s")},
			column{header: "Registered for", expr: `time() - max by (broker) (kafka_broker_registered_timestamp_seconds{})`, config: unit("s")},
		)).
		WithPanel(graph("Under-replicated partitions", "By reason: the broker is down, its log directory failed, or the replica is too slow. Good: none.", "short",
			"{{reason}}", `max by (reason) (kafka_under_replicated_partitions{}) > 0`)).
		WithPanel(graph("Free disk space", "Of each log directory. Good: no line reaches 0."+runbook("KafkaDiskFilling"), "bytes",
			"broker {{broker}}: {{log_dir}}", `min by (broker, log_dir) (kafka_broker_log_dir_usable_bytes{})`)).
		WithPanel(graph("Leaders by broker", "Good: level lines. After a restart, a broker leads nothing until a preferred leader election.", "short",
			"broker {{broker}}", `max by (broker) (kafka_broker_leaders{})`)).
		WithPanel(timeline(
			"Risks",
			"What would hurt in the next restart or failure. The status page has the topics and the repairs. Good: none."+runbook("KafkaBrokerLossRisk"),
			"none",
			colors(map[string]string{"1": orange}),
			"{{kind}}",
			`max by (kind) (kafka_risk{}) == 1`,
		).ShowValue(common.VisibilityModeNever)).
		WithRow(dashboard.NewRowBuilder("Preferred leader elections").Collapsed(true).
			WithPanel(graph(
				"Preferred leaders not elected",
				"Partitions that are not led by their preferred leader, by what blocks the election. Good: none."+runbook("KafkaLeadershipImbalanced"),
				"short",
				"{{reason}}",
				`max by (reason) (evenkeel_rebalance_blocked{}) > 0`,
			))).
		WithRow(dashboard.NewRowBuilder("evenkeel").Collapsed(true).
			WithPanel(timeline(
				"Collectors",
				"Whether evenkeel could read the data. Good: all the time."+runbook("EvenkeelCollectorFailing"),
				"unknown",
				mappings([]state{{"ok", green, ""}, {"failed", red, ""}}),
				"{{collector}}",
				`max by (collector) (evenkeel_collector_success{})`,
			)).
			WithPanel(graph("Requests to brokers per second", "What evenkeel itself sends to the cluster.", "short",
				"{{api}}", `sum by (api) (rate(evenkeel_kafka_requests_total{}[$__rate_interval])) > 0`)))
}
