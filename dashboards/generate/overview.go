package main

import "github.com/grafana/grafana-foundation-sdk/go/dashboard"

// clusterStates are the states of a cluster, the worst first.
var clusterStates = []state{
	{"not monitored", red, `group by (kafka_cluster) (` + notPolled + `)`},
	{"unreachable", red, `max by (kafka_cluster) (kafka_cluster_reachable{}) == 0`},
	{"partitions offline", red, `max by (kafka_cluster) (kafka_offline_partitions{}) > 0`},
	{"no ZooKeeper quorum", red, `max by (kafka_cluster) (zk_ensemble_has_quorum{}) == 0`},
	{"no controller", red, `max by (kafka_cluster) (kafka_active_controllers{}) == 0`},
	{"below min ISR", red, `max by (kafka_cluster) (kafka_under_min_isr_partitions{}) > 0`},
	{"critical problem", red, `group by (kafka_cluster) (kafka_problem_start_timestamp_seconds{` + ofKafka + `,severity="critical"})`},
	{"shard missing", red, `group by (kafka_cluster) (` + shardMissing + `)`},
	{"broker down", orange, unlessAnnounced(brokersDown+` > 0`, `kafka_broker_up{} == 0`)},
	{"ZooKeeper server down", orange, unannouncedDown(`zk_up{}`, "zk_server")},
	{"controller down", orange, unannouncedDown(`kafka_quorum_voter_up{}`, "node")},
	{"under-replicated", orange, unlessAnnounced(underReplicated+` > 0`, `kafka_broker_out_of_sync_replicas{} > 0`)},
	{"warning", orange, `group by (kafka_cluster) (kafka_problem_start_timestamp_seconds{` + ofKafka + `,alert!="KafkaLeadershipImbalanced"})`},
	{"leaders misplaced", yellow, unlessAnnounced(
		`max by (kafka_cluster) (kafka_not_preferred_partitions{electable="true"}) > 0`,
		`kafka_broker_leader_imbalance_ratio{} > 0 unless kafka_broker_up{} == 0`,
	)},
	{"unconfirmed", grey, `min by (kafka_cluster) (evenkeel_limited{what="controller_unconfirmed"}) == 1`},
	{"maintenance", purple, `group by (kafka_cluster) (` + inMaintenance + ` and on (kafka_cluster) kafka_offline_partitions{})`},
	{"healthy", green, `max by (kafka_cluster) (kafka_offline_partitions{}) + max by (kafka_cluster) (kafka_brokers{})`},
	{"unknown", grey, `max by (kafka_cluster) (evenkeel_poll_timestamp_seconds{})`},
}

// unlessAnnounced selects the clusters with a fault, unless the affected brokers are known and all in maintenance.
func unlessAnnounced(fault, brokers string) string {
	others := brokers + ` unless on (kafka_cluster, broker) ` + brokersInMaintenance
	return fault + ` unless group by (kafka_cluster) (` + brokers + ` unless on (kafka_cluster) (` + others + `))`
}

// unannouncedDown selects the clusters with a server that is down and not in maintenance. The label names the server.
func unannouncedDown(up, label string) string {
	announced := replaceLabel(inMaintenance, label, "$1", "node", "(.*)")
	server := `(kafka_cluster, ` + label + `) `
	return `group by (kafka_cluster) (max by ` + server + `(` + up + `) == 0 unless on ` + server + announced + `)`
}

const (
	// ofKafka selects the problems that count for the state of a cluster.
	ofKafka = ofCluster + `,alert!~"Evenkeel.*"`

	brokersDown     = `max by (kafka_cluster) (kafka_brokers_expected{}) - max by (kafka_cluster) (kafka_brokers{})`
	underReplicated = `sum by (kafka_cluster) (max by (kafka_cluster, reason) (kafka_under_replicated_partitions{}))`
	notPreferred    = `sum by (kafka_cluster) (max by (kafka_cluster, electable) (kafka_not_preferred_partitions{}))`
	// stuck selects the groups that consume nothing although messages are waiting. Groups
	// without an objective are quiet or abandoned.
	stuck = `max by (kafka_cluster, consumergroup) (kafka_consumergroup_status{status=~"stopped|stalled|blocked_by_transaction"}) == 1
  and on (kafka_cluster, consumergroup) max by (kafka_cluster, consumergroup) (kafka_consumergroup_lag_objective_seconds{})`
	stuckGroups = `count by (kafka_cluster) (` + stuck + `) or ` + noGroups
	// noGroups is 0 for each cluster whose groups are all known. A count has no result if there is
	// nothing to count.
	noGroups = `0 * max by (kafka_cluster) (kafka_partitions{}) and on (kafka_cluster) max by (kafka_cluster) (evenkeel_collector_success{collector="lag"}) == 1
unless group by (kafka_cluster) (evenkeel_collector_success{collector="lag"} == 0 and on (job, instance, kafka_cluster) evenkeel_shards{})
unless ` + shardMissing
	// ofApplications leaves out the messages that only store commits.
	ofApplications = `topic!="__consumer_offsets"`
)

var clusterProduced = "sum by (kafka_cluster) (" + produced("kafka_cluster, topic", ofApplications) + ")"

// total adds up a count of problems that has a series for each cluster. It is 0 only if the count of every cluster is known.
func total(count string) string {
	unknown := `group by (kafka_cluster) (evenkeel_poll_timestamp_seconds{} or ` + notPolled + `) unless on (kafka_cluster) (` + count + `)`
	return "sum(" + count + ") > 0\nor sum(" + count + ") unless on () (" + unknown + ")"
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
			"Groups not consuming",
			"Consumer groups that are not consuming although messages are waiting. Good: 0."+runbook("KafkaConsumerGroupLagging"),
			orange,
			total(stuckGroups),
		)).
		WithPanel(problemTable(true).Height(12)).
		WithPanel(grid("Clusters", "One row per cluster, with its worst problem. Click a name to see the cluster.", "State",
			column{header: "Cluster", label: "kafka_cluster", config: link("cluster", "kafka_cluster", "${__value.raw}")},
			column{header: "State", expr: worst(clusterStates), config: colored(mappings(clusterStates))},
			column{header: "Brokers", expr: `max by (kafka_cluster) (kafka_brokers_expected{})`},
			column{header: "Down", expr: brokersDown},
			column{header: "Partitions", expr: `max by (kafka_cluster) (kafka_partitions{})`},
			column{header: "Under-replicated", expr: underReplicated},
			column{header: "Not on preferred leader", expr: notPreferred},
			column{header: "Groups not consuming", expr: stuckGroups},
			column{header: "Messages/s", expr: clusterProduced},
		)).
		WithPanel(timeline("State of the clusters", "The worst problem of each cluster. Good: green.", "unknown", mappings(clusterStates),
			"{{kafka_cluster}}", worst(clusterStates))).
		WithPanel(graph("Messages per second", "Messages produced to each cluster. Good: no sudden change.", "short",
			"{{kafka_cluster}}", clusterProduced))
}
