package main

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

func serverModes() *statetimeline.PanelBuilder {
	return timeline(
		"ZooKeeper or KRaft quorum",
		"The mode of each ZooKeeper server, or the role of each KRaft controller. KRaft roles are unknown without a leader. Good: one leader, and no change.",
		"unknown",
		serverStates,
		"{{server}}",
		"max by (server) ("+peak("kafka_metadata_server_state{}")+")",
	)
}

// brokerStates are the values of kafka_broker_health.
var brokerStates = mappings(
	state{"alive", green},
	state{"maintenance", purple},
	state{"unknown", grey},
	state{"unreachable", orange},
	state{"down", orange},
)

// brokerLiveness has as many lanes as are legible. "@ end()" chooses the same brokers at each step.
func brokerLiveness() *statetimeline.PanelBuilder {
	return timeline(
		"Broker liveness",
		"When each broker was down. In a larger cluster, it shows the nine brokers that were down the longest. Good: green."+runbook("KafkaBrokerDown"),
		"unknown",
		brokerStates,
		"broker {{broker}}",
		"max by (broker) ("+peak("kafka_broker_health{}")+")\nand topk(9, max by (broker) (sum_over_time(kafka_broker_health{}[$__range] @ end())))",
	)
}

func brokersByRack() *timeseries.PanelBuilder {
	return graph(
		"Brokers not alive",
		"How many brokers of each rack were down, unreachable, in maintenance or unknown. Good: 0."+runbook("KafkaManyBrokersDown"),
		"short",
		"brokers {{rack}}",
		"sum by (rack) (max by (rack, broker) ("+peak("kafka_broker_health{}")+") > bool 0)",
	).Decimals(0).AxisSoftMax(2)
}

// narrow makes three graphs fit side by side.
func narrow(p *timeseries.PanelBuilder) *timeseries.PanelBuilder {
	return p.Span(8).Height(10).Legend(peakLegend())
}

// eventGraph shows rates that are usually 0, so its legend starts with the highest peak.
func eventGraph(title, description, name, expr string) *timeseries.PanelBuilder {
	return ranked(narrow(graph(title, description, "suffix:/min", name, expr)), common.LegendPlacementBottom).AxisSoftMax(1)
}

func rateOf(counter string) string { return `60 * rate(` + counter + `[$__rate_interval])` }

// perMinute is unknown instead of 0 while an instance cannot read the partitions, because its counters then stand still.
func perMinute(counter string) string {
	return rateOf(counter) + " > 0\nor " + rateOf(counter) + " and on (instance, kafka_cluster) kafka_offline_partitions"
}

func perBroker(counter string) string { return `max by (broker) (` + perMinute(counter) + `)` }

// mostCounted selects up to five brokers whose counter has increased.
func mostCounted(counter string) string {
	return "topk(5, max by (broker) (" + rateOf(counter) + ") > 0)"
}

func isrChanges() *timeseries.PanelBuilder {
	const shrinks = `kafka_isr_shrinks_total{}`
	return eventGraph(
		"ISR shrinks and expansions",
		"Replicas that left or joined an ISR, and the five brokers whose replicas left most often. Without ZooKeeper, this is a lower bound. "+
			"Good: 0, except during restarts."+runbook("KafkaISRFlapping"),
		"shrinks",
		"sum("+perBroker(shrinks)+")",
	).
		WithTarget(overTime("expansions", "sum("+perBroker(`kafka_isr_expands_total{}`)+")").RefId("B")).
		WithTarget(overTime("shrinks on broker {{broker}}", mostCounted(shrinks)).RefId("C"))
}

func replicationStalls() *timeseries.PanelBuilder {
	const stalls = `kafka_replication_stalls_total{}`
	const unlessLimited = ` unless on (instance, kafka_cluster) evenkeel_limited{{what="replication_stalls"}} == 1`
	return eventGraph(
		"Replication stalls",
		"How often an in-sync follower held back a leader for several seconds, and the five followers that did so most often. "+
			"Unknown instead of 0 if evenkeel could miss stalls. Good: 0."+runbook("KafkaISRFlapping"),
		"stalls",
		"sum(max by (broker) ("+perMinute(stalls)+unlessLimited+"))",
	).WithTarget(overTime("stalls of broker {{broker}}", mostCounted(stalls)).RefId("B"))
}

func leaderImbalance() *timeseries.PanelBuilder {
	return withLimit(narrow(graph(
		"Leader imbalance",
		"The share of its preferred partitions that each broker does not lead. The dashed line is Kafka's default threshold of 10%. "+
			"By default, the alert only fires above it. Good: back to 0 soon after a restart."+runbook("KafkaLeadershipImbalanced"),
		"percentunit",
		"broker {{broker}}",
		"max by (broker) ("+peak("kafka_broker_leader_imbalance_ratio{}")+")",
	)), 0.1).Legend(peakLegend().SortBy("Max"))
}

func elections() *timeseries.PanelBuilder {
	highest := func(counter string) string { return "max(" + perMinute(counter) + ")" }
	byResult := "sum by (result) (" + rateOf("evenkeel_rebalance_partitions_total{}") + ") > 0"
	return eventGraph(
		"Elections",
		"Partitions that changed their leader, the results of evenkeel's preferred leader elections, and controller elections. "+
			"Good: 0, except around restarts."+runbook("EvenkeelElectionFailed"),
		"leader changes",
		highest(`kafka_leader_elections_total{}`),
	).
		WithTarget(overTime("by evenkeel: {{result}}", byResult).RefId("B")).
		WithTarget(overTime("unclean", highest(`kafka_unclean_leader_elections_total{}`)).RefId("C")).
		WithTarget(overTime("controller", highest(`kafka_controller_changes_total{}`)).RefId("D"))
}

func highestLag() *timeseries.PanelBuilder {
	return ranked(narrow(graph(
		"Highest lag",
		"The age of the oldest waiting message, for the ten consumer groups with the most lag at each time. Unused and quiet groups are left out. "+
			"Good: no line keeps rising."+runbook("KafkaConsumerGroupLagging"),
		"s",
		"{{consumergroup}}",
		"topk(10, max by (consumergroup) ("+peak("kafka_consumergroup_active_lag_seconds{}")+"))",
	)), common.LegendPlacementBottom).AxisSoftMax(10).NoValue("unknown, or no active groups")
}
