package main

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

// clusterStates are the values of kafka_cluster_health, and one for its absence.
var clusterStates = mappings(
	state{"healthy", green},
	state{"warning", orange},
	state{"unknown", grey},
	state{"critical", red},
	state{"not monitored", red},
)

const (
	clusterState = "4 * group by (kafka_cluster) (" + notMonitored + ")\nor max by (kafka_cluster) (kafka_cluster_health{})"

	brokersDown     = `max by (kafka_cluster) (kafka_brokers_expected{}) - max by (kafka_cluster) (kafka_brokers{})`
	underReplicated = `sum by (kafka_cluster) (max by (kafka_cluster, reason) (kafka_under_replicated_partitions{}))`
	notPreferred    = `sum by (kafka_cluster) (max by (kafka_cluster, electable) (kafka_not_preferred_partitions{}))`

	// knownStuckGroups leaves out the shards that are missing, or that cannot read their groups.
	knownStuckGroups = `sum by (kafka_cluster) (max by (kafka_cluster, shard) (kafka_stuck_consumergroups{}))`
	stuckGroups      = knownStuckGroups + `
unless max by (kafka_cluster) (evenkeel_shards) > count by (kafka_cluster) (group by (kafka_cluster, shard) (kafka_stuck_consumergroups))`

	// ofApplications leaves out the messages that only store commits.
	ofApplications = `topic!="__consumer_offsets"`
)

var clusterProduced = "sum by (kafka_cluster) (max by (kafka_cluster, topic) (" + produced(ofApplications) + "))"

// total adds up a count of problems that has a series for each cluster. It is 0 only if the count of every cluster is known.
func total(count string) string { return partialTotal(count, count) }

// partialTotal is total for a count of which only a part may be known.
func partialTotal(part, whole string) string {
	return "sum(" + part + ") > 0\nor sum(" + whole + "\nor NaN * " + configured + ") == 0"
}

// withHealth adds a number for each kind of problem.
func withHealth(board *dashboard.DashboardBuilder) *dashboard.DashboardBuilder {
	return board.
		WithPanel(tile(
			"Brokers down",
			"Brokers that are not registered or not responding. Good: 0."+runbook("KafkaBrokerDown"),
			orange,
			total(brokersDown),
		)).
		WithPanel(tile(
			"Offline partitions",
			"Partitions without a leader: clients cannot produce to or consume from them. Good: 0."+runbook("KafkaOfflinePartitions"),
			red,
			total(`max by (kafka_cluster) (kafka_offline_partitions{})`),
		)).
		WithPanel(tile("Below min ISR", "Partitions that reject writes with acks=all. Good: 0."+runbook("KafkaUnderMinISR"), red,
			total(`max by (kafka_cluster) (kafka_under_min_isr_partitions{})`))).
		WithPanel(tile(
			"Under-replicated",
			"Partitions with a replica out of sync. Good: 0, except while a broker restarts."+runbook("KafkaUnderReplicated"),
			orange,
			total(underReplicated),
		)).
		WithPanel(tile(
			"Not on preferred leader",
			"Partitions that are not led by their preferred leader. Good: back to 0 soon after a restart."+runbook("KafkaLeadershipImbalanced"),
			yellow,
			total(notPreferred),
		))
}

func overview() *dashboard.DashboardBuilder {
	return withHealth(newBoard("overview", "Kafka: overview", "Which cluster has a problem.", true)).
		WithPanel(tile(
			"Groups not committing",
			"Consumer groups that are not committing although messages are waiting, without unused and quiet ones. Good: 0."+runbook("KafkaConsumerGroupLagging"),
			orange,
			partialTotal(knownStuckGroups, stuckGroups),
		)).
		WithPanel(problemTable(true).Height(12)).
		WithPanel(grid("Clusters", "One row per cluster, the worst first. Click a name to see the cluster.", "State",
			column{header: "Cluster", label: "kafka_cluster", config: link("cluster", "kafka_cluster")},
			column{header: "State", expr: clusterState, config: colored(clusterStates)},
			column{header: "Brokers", expr: `max by (kafka_cluster) (kafka_brokers_expected{})`},
			column{header: "Down", expr: brokersDown},
			column{header: "Partitions", expr: `max by (kafka_cluster) (kafka_partitions{})`},
			column{header: "Under-replicated", expr: underReplicated},
			column{header: "Not on preferred leader", expr: notPreferred},
			column{header: "Groups not committing", expr: stuckGroups},
			column{header: "Messages/s", expr: clusterProduced},
		)).
		WithPanel(timeline("State of the clusters", "The health of each cluster. A gap means that it was not monitored. Good: green.", "unknown", clusterStates,
			"{{kafka_cluster}}", "max by (kafka_cluster) ("+peak("kafka_cluster_health{}")+")\nunless "+shardMissing)).
		WithPanel(graph("Messages per second", "Messages produced to each cluster. Good: no sudden change.", "short",
			"{{kafka_cluster}}", clusterProduced))
}
