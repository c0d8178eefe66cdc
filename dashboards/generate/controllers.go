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

const notFollowing = "not following"

var votersDown = `max by (server) (` + kraft(`kafka_quorum_voter_up{}`) + `) == 0`

// serverStates are the modes of ZooKeeper servers and the roles of KRaft controllers.
var serverStates = func() (all []state) {
	for _, s := range []struct{ mode, color string }{
		{"unreachable", orange}, {"not_serving", orange}, {"read_only", orange}, {"unknown", grey}, {"shared", blue},
		{"standalone", green}, {"observer", purple}, {"follower", blue}, {"leader", green},
	} {
		all = append(all, state{s.mode, s.color, `max by (server) (` + zooKeeper(`zk_server_mode{mode="`+s.mode+`"}`) + `) == 1`})
	}
	return append(all,
		// The leader still lists a dead voter as a follower.
		state{notFollowing, orange, votersDown},
		state{"follower", blue, `max by (server) (` + kraft(`kafka_quorum_node_role{role="follower"}`) + `) == 1`},
		state{"leader", green, `max by (server) (` + kraft(`kafka_quorum_node_role{role="leader"}`) + `) == 1`})
}()

func controllers() *dashboard.DashboardBuilder {
	modes := map[string]string{}
	for _, s := range serverStates {
		modes[s.text] = s.color
	}
	backlog := `max by (server) (` + zooKeeper(`zk_outstanding_requests{}`) + `) or max by (server) (` + kraft(`kafka_quorum_lag_records{}`) + `)`
	behind := `max by (node) (kafka_quorum_voter_up{}) == 0`
	return newBoard("controllers", "Kafka: ZooKeeper and controllers", "The servers that store a cluster's metadata: ZooKeeper, or KRaft controllers.", false).
		WithPanel(tile("Quorum", "Whether the servers can store changes. Without a quorum, no leader is elected. Good: yes."+runbook("ZooKeeperQuorumLost"), green,
			`max(zk_ensemble_has_quorum{}) or max(kafka_quorum_leader_id{}) >= bool 0`).Mappings(mappings([]state{{"yes", green, ""}, {"no", red, ""}})).Span(8)).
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
			backlog,
		)).
		WithPanel(grid(
			"Servers",
			"One row per ZooKeeper server or KRaft node. Brokers are observers of a KRaft quorum. Latency is the average since the server's statistics were reset.",
			"Mode",
			column{header: "Server", label: "server"},
			column{
				header: "Mode",
				label:  "mode",
				config: colored(colors(modes)),
				expr: `max by (server, mode) (` + zooKeeper(currentState("zk_server_mode", "", "zk_server", "mode", "follower")) + `)
or ` + withLabels(votersDown, "mode", notFollowing) + `
or on (server) max by (server, mode) (label_replace(` + kraft(`kafka_quorum_node_role{}`) + `, "mode", "$1", "role", "(.*)")) == 1`,
			},
			column{
				header: "Response",
				label:  "status",
				expr:   `max by (server, status) (` + zooKeeper(currentState("zk_server_status", "", "zk_server", "status", "ok")) + `)`,
			},
			column{header: "Version", label: "version", expr: `max by (server, version) (` + zooKeeper(`zk_server_info{}`) + `)`},
			column{header: "Backlog", expr: backlog},
			column{header: "Latency", expr: `max by (server) (` + zooKeeper(`zk_avg_latency{}`) + `)`, config: unit("ms")},
			column{header: "Connections", expr: `max by (server) (` + zooKeeper(`zk_num_alive_connections{}`) + `)`},
		))
}
