package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// zooKeeper and kraft name the servers of both kinds in the same label.
func zooKeeper(metric string) string {
	return `label_replace(` + metric + `, "server", "$1", "zk_server", "(.*)")`
}

func kraft(metric string) string {
	return `label_replace(` + metric + `, "server", "node $1", "node", "(.*)")`
}

// serverStates are the values of kafka_metadata_server_state.
var serverStates = mappings(
	state{"leader", green},
	state{"follower", blue},
	state{"observer", purple},
	state{"standalone", green},
	state{"shared", blue},
	state{"unknown", grey},
	state{"read-only", orange},
	state{"not serving", orange},
	state{"not following", orange},
	state{"unreachable", orange},
)

func backlog(requests, records string) string {
	return "max by (server) (" + zooKeeper(requests) + "\nor " + kraft(records) + ")"
}

func controllers() *dashboard.DashboardBuilder {
	behind := `max by (node) (kafka_quorum_voter_up{}) == 0`
	return newBoard("controllers", "Kafka: ZooKeeper and controllers", "The servers that store a cluster's metadata: ZooKeeper, or KRaft controllers.", false).
		WithPanel(tile("Quorum", "Whether the servers can store changes. Without a quorum, no leader is elected. Good: yes."+runbook("ZooKeeperQuorumLost"), green,
			`max(zk_ensemble_has_quorum{}) or max(kafka_quorum_leader_id{}) >= bool 0`).Mappings(mappings(state{"no", red}, state{"yes", green})).Span(8)).
		WithPanel(tile(
			"Servers down",
			"ZooKeeper servers that are not responding, or KRaft controllers that are not following the leader. Good: 0."+runbook("ZooKeeperQuorumAtRisk"),
			orange,
			`count(max by (zk_server) (zk_up{}) == 0) or 0 * max(zk_up{}) or count(`+behind+`) or 0 * max(kafka_quorum_voters{})`,
		).Span(8)).
		WithPanel(tile(
			"Active controller",
			"The broker or KRaft node that elects partition leaders. Good: one."+runbook("KafkaNoController"),
			plain,
			`label_replace(max by (broker) (kafka_broker_is_controller{}) == 1, "node", "broker $1", "broker", "(.*)")
or label_replace(max by (node) (kafka_quorum_node_role{role="leader"}) == 1, "node", "node $1", "node", "(.*)")`,
		).TextMode(common.BigValueTextModeName).Span(8)).
		WithPanel(serverModes()).
		WithPanel(graph(
			"Backlog",
			"Requests that a ZooKeeper server has not answered yet, or metadata records that a KRaft node is behind the leader. Good: near 0."+runbook("ZooKeeperSlow"),
			"short",
			"{{server}}",
			backlog(peak("zk_outstanding_requests{}"), peak("kafka_quorum_lag_records{}")),
		)).
		WithPanel(grid(
			"Servers",
			"One row per ZooKeeper server or KRaft node. Brokers are observers of a KRaft quorum. Latency is the average since the server's statistics were reset.",
			"Mode",
			column{header: "Server", label: "server"},
			column{
				header: "Mode",
				config: colored(serverStates),
				expr:   "max by (server) (kafka_metadata_server_state{})\nor 2 * max by (server) (" + kraft(`kafka_quorum_node_role{role="observer"} == 1`) + ")",
			},
			column{
				header: "Response",
				label:  "status",
				expr:   `max by (server, status) (` + zooKeeper(currentState("zk_server_status{}", "zk_server", "status", "ok", "")) + `)`,
			},
			column{header: "Version", label: "version", expr: `max by (server, version) (` + zooKeeper(`zk_server_info{}`) + `)`},
			column{header: "Backlog", expr: backlog("zk_outstanding_requests{}", "kafka_quorum_lag_records{}")},
			column{header: "Latency", expr: `max by (server) (` + zooKeeper(`zk_avg_latency{}`) + `)`, config: unit("ms")},
			column{header: "Connections", expr: `max by (server) (` + zooKeeper(`zk_num_alive_connections{}`) + `)`},
		)).
		WithRow(zooKeeperRow())
}

// zooKeeperRow is collapsed, because it is empty for KRaft and without mntr.
func zooKeeperRow() *dashboard.RowBuilder {
	return dashboard.NewRowBuilder("ZooKeeper disks and connections").Collapsed(true).
		WithPanel(withLimit(graph(
			"Disk sync time",
			"Average time that a ZooKeeper server takes to sync its transaction log. The line has gaps while nothing is written. Good: a few milliseconds."+runbook("ZooKeeperSlow"),
			"ms",
			"{{zk_server}}",
			`max by (zk_server) (rate(zk_sum_fsynctime{}[$__rate_interval]) / (rate(zk_cnt_fsynctime{}[$__rate_interval]) > 0))`,
		), 1000).NoValue("no data: needs writes, and mntr in ZooKeeper 3.6 or later")).
		WithPanel(graph(
			"Rejected connections",
			"Connections that a ZooKeeper server has rejected, usually because a client host has reached maxClientCnxns. Good: 0.",
			"suffix:/min",
			"{{zk_server}}",
			"max by (zk_server) ("+rateOf("zk_connection_rejected{}")+")",
		).NoValue("no data: needs mntr in ZooKeeper 3.6 or later").AxisSoftMax(1))
}
