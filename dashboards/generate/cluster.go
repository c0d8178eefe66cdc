package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

func brokerColors() []dashboard.ValueMapping {
	all := map[string]string{"alive": green, "unknown": grey}
	for _, status := range []string{"unregistered", "fenced", "unresolvable", "refused", "timeout", "tls_error", "auth_error", "protocol_error"} {
		all[status] = orange
	}
	return colors(all)
}

func cluster() *dashboard.DashboardBuilder {
	return withHealth(newBoard("cluster", "Kafka: cluster", "What is wrong with a cluster, and which broker is causing it.", false).
		WithPanel(tile(
			"State",
			"The health of the cluster, as in `evenkeel check`.",
			green,
			clusterState,
		).Mappings(clusterStates).Text(common.NewVizTextDisplayOptionsBuilder().ValueSize(32)))).
		WithPanel(problemTable(false).Height(8)).
		WithPanel(brokerLiveness().Span(8).Height(7)).
		WithPanel(brokersByRack().Span(8).Height(7)).
		WithPanel(serverModes().Span(8).Height(7)).
		WithPanel(isrChanges()).
		WithPanel(leaderImbalance()).
		WithPanel(highestLag()).
		WithPanel(replicationStalls()).
		WithPanel(elections()).
		WithPanel(ranked(narrow(graph("Messages per second", "Messages produced to the ten busiest topics. Good: no sudden change.", "short",
			"{{topic}}", busiestTopics(produced(ofApplications)))), common.LegendPlacementBottom)).
		WithPanel(grid(
			"Brokers",
			"One row per broker. Partitions at risk would go offline or reject writes if the broker stopped now. A partition can count for both. "+
				"A restart can be unsafe at 0, too: run `evenkeel check --restart=ID` first.",
			"Out of sync",
			column{header: "Broker", label: "broker"},
			column{header: "State", label: "status", expr: currentState("kafka_broker_status{}", "broker", "status", "alive", ""), config: colored(brokerColors())},
			column{header: "Rack", label: "rack", expr: `max by (broker, rack) (kafka_broker_rack{})`},
			column{header: "Leaders", expr: `max by (broker) (kafka_broker_leaders{})`},
			column{header: "Preferred leaders", expr: `max by (broker) (kafka_broker_preferred_leaders{})`},
			column{header: "Out of sync", expr: `max by (broker) (kafka_broker_out_of_sync_replicas{})`},
			column{
				header: "At risk",
				expr:   `max by (broker) (kafka_broker_stop_would_offline_partitions{}) + max by (broker) (kafka_broker_stop_would_break_min_isr_partitions{})`,
			},
			column{header: "Response time", expr: `max by (broker) (kafka_broker_response_seconds{})`, config: unit("s")},
			column{header: "Running for", expr: `time() - max by (broker) (kafka_broker_start_timestamp_seconds{})`, config: unit("s")},
		)).
		WithRow(partitionRow()).
		WithRow(riskRow()).
		WithRow(probeRow()).
		WithRow(certificateRow()).
		WithRow(dashboard.NewRowBuilder("evenkeel").Collapsed(true).
			WithPanel(timeline(
				"Collectors",
				"Whether evenkeel could read the data. Good: all the time."+runbook("EvenkeelCollectorFailing"),
				"unknown",
				mappings(state{"failed", orange}, state{"ok", green}),
				"{{collector}}",
				"max by (collector) ("+trough("evenkeel_collector_success{}")+")",
			)).
			WithPanel(graph("Requests to brokers per second", "What evenkeel itself sends to the cluster.", "short",
				"{{api}}", `sum by (api) (rate(evenkeel_kafka_requests_total{}[$__rate_interval])) > 0`)))
}

func partitionRow() *dashboard.RowBuilder {
	return dashboard.NewRowBuilder("Partitions and leaders").Collapsed(true).
		WithPanel(graph(
			"Messages per second by leader",
			"Messages produced to the partitions that each broker leads. Not available with sharding. Good: similar on all brokers.",
			"short",
			"broker {{broker}}",
			`max by (broker) (avg_over_time(kafka_broker_messages_in_per_second{}[$__interval]))`,
		)).
		WithPanel(graph("Under-replicated partitions", "By reason: the broker is down, its log directory failed, or the replica is too slow. Good: 0.", "short",
			"{{reason}}", "max by (reason) ("+peak("kafka_under_replicated_partitions{}")+")")).
		WithPanel(graph("Leaders by broker", "Good: flat lines. After a restart, a broker leads no partitions until a preferred leader election.", "short",
			"broker {{broker}}", "max by (broker) ("+trough("kafka_broker_leaders{}")+")")).
		WithPanel(graph(
			"Blocked elections",
			"Partitions that are not led by their preferred leader, by what blocks evenkeel's election. Mode off has no elections to block. Good: none."+runbook("KafkaLeadershipImbalanced"),
			"short",
			"{{reason}}",
			"max by (reason) ("+peak("evenkeel_rebalance_blocked{}")+"\n"+`unless ignoring (reason, mode) evenkeel_rebalance_mode{mode="off"} == 1) > 0`,
		).NoValue("none, or unknown")).
		WithPanel(graph("Partitions being reassigned", "The table of problems has the topics and the throttle. Good: falling to 0.", "short",
			"partitions", "max("+peak("kafka_reassigning_partitions{}")+")")).
		WithPanel(graph(
			"Reassignment: data left to copy",
			"By the broker that is getting the replicas. Sizes are read every two minutes. Good: falling to 0."+runbook("KafkaStalledReassignmentRisk"),
			"bytes",
			"broker {{broker}}",
			"max by (broker) ("+peak("kafka_broker_reassignment_remaining_bytes{}")+")",
		).NoValue("none, or unknown"))
}

func riskRow() *dashboard.RowBuilder {
	return dashboard.NewRowBuilder("Disks and risks").Collapsed(true).
		WithPanel(graph("Free disk space", "Free space per log directory. Good: no line reaches 0."+runbook("KafkaDiskFilling"), "bytes",
			"broker {{broker}}: {{log_dir}}", "min by (broker, log_dir) ("+trough("kafka_broker_log_dir_usable_bytes{}")+")")).
		WithPanel(timeline(
			"Risks",
			"What would hurt in the next restart or failure. The status page lists the topics and the fixes. Good: none."+runbook("KafkaBrokerLossRisk"),
			"none, or unknown",
			colors(map[string]string{"1": orange}),
			"{{kind}}",
			"max by (kind) ("+peak("kafka_risk{}")+") == 1",
		).ShowValue(common.VisibilityModeNever))
}

// probeRow is collapsed, because the probe is off by default.
func probeRow() *dashboard.RowBuilder {
	byBroker := func(title, description, unit, expr string) *timeseries.PanelBuilder {
		return graph(title, description, unit, "broker {{broker}}", expr).NoValue("no data: is probe.enabled set?")
	}
	percentile := func(histogram string) string {
		return `histogram_quantile(0.99, sum by (broker, le) (rate(` + histogram + `_bucket{}[$__rate_interval])))`
	}
	return dashboard.NewRowBuilder("Probe").Collapsed(true).
		WithPanel(byBroker(
			"Time to write",
			"99th percentile of the time until all in-sync replicas have a probe record. Good: no sudden change."+runbook("KafkaWritesSlow"),
			"s",
			percentile("kafka_probe_acknowledgment_duration_seconds"),
		)).
		WithPanel(byBroker(
			"Time to write and read back",
			"99th percentile of the time until the probe has read its record. Good: little more than the time to write.",
			"s",
			percentile("kafka_probe_read_duration_seconds"),
		)).
		WithPanel(byBroker(
			"Time without an accepted write",
			"How long a broker has gone without acknowledging a probe record. Good: 0."+runbook("KafkaBrokerAcceptsNothing"),
			"s",
			"max by (broker) ("+peak("kafka_probe_waiting_seconds{}")+")",
		)).
		WithPanel(byBroker(
			"Records lost",
			"Probe records that were acknowledged, but are missing from the log. Good: 0.",
			"short",
			`max by (broker) (increase(kafka_probe_records_lost_total{}[$__rate_interval]))`,
		))
}

// certificateRow is collapsed, because a certificate that expires soon is in the table of problems.
func certificateRow() *dashboard.RowBuilder {
	const daysLeft = `floor((min by (holder) (
  label_replace(kafka_broker_certificate_expiry_timestamp_seconds{}, "holder", "broker $1", "broker", "(.*)")
  or label_replace(zk_server_certificate_expiry_timestamp_seconds{}, "holder", "ZooKeeper server $1", "zk_server", "(.*)")
  or label_replace(evenkeel_certificate_expiry_timestamp_seconds{}, "holder", "evenkeel, as a client of $1", "target", "(.*)")
) - time()) / 86400)`
	certificates := grid(
		"Certificates",
		"Days until the first certificate of each chain expires. Negative if it has expired."+runbook("KafkaCertificateExpiring"),
		"Days left",
		column{header: "Certificate of", label: "holder"},
		column{header: "Days left", expr: daysLeft, config: unit("none")},
	)
	return dashboard.NewRowBuilder("Certificates").Collapsed(true).
		WithPanel(certificates.SortBy(ascending("Days left")).NoValue("no data: does evenkeel connect with TLS?").Span(12))
}
