package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/statetimeline"
	"github.com/grafana/grafana-foundation-sdk/go/timeseries"
)

func serverModes() *statetimeline.PanelBuilder {
	return timeline(
		"ZooKeeper or KRaft quorum",
		"The mode of each ZooKeeper server, or the role of each KRaft controller. KRaft roles are unknown without a leader. Good: one leader, and no change.",
		"unknown",
		mappings(serverStates),
		"{{server}}",
		worst(serverStates),
	)
}

// brokerFaults are the statuses of a broker that is down.
var brokerFaults = []string{"unregistered", "fenced", "unresolvable", "refused", "timeout", "tls_error", "auth_error", "protocol_error"}

func brokerLiveness() *statetimeline.PanelBuilder {
	inStatus := func(status, color string) state {
		return state{status, color, `max by (broker) (kafka_broker_status{status="` + status + `"}) == 1`}
	}
	states := []state{{"maintenance", purple, `min by (broker) (kafka_broker_up{}) == 0 and on (broker) ` + brokersInMaintenance}}
	for _, status := range brokerFaults {
		states = append(states, inStatus(status, orange))
	}
	states = append(states, inStatus("alive", green), inStatus("unknown", grey))

	const (
		lowest = `min by (broker) (min_over_time(kafka_broker_up{}` + wholeRange + `))`
		shared = `(` + lowest + ` == 1 and on () count(` + lowest + `) > 12)`
		// A removed broker keeps its status for a day.
		current = `kafka_broker_up{} or kafka_broker_status{status="unknown"} == 1`
	)
	lanes := "(" + worst(states) + ")\nand max by (broker) (" + current + ")"
	return timeline(
		"Broker liveness",
		"When each broker was down, and why. With more than 12 brokers, those that were never down share a lane, "+
			"which is grey while any of them is unknown. Good: green."+runbook("KafkaBrokerDown"),
		"unknown",
		mappings(states),
		"{{lane}}",
		"min by (lane) ("+replaceLabel(lanes+" unless "+shared, "lane", "broker $1", "broker", "(.*)")+
			"\nor "+withLabels(lanes+" and "+shared, "lane", "brokers never down")+")",
	)
}

// narrow makes three graphs fit side by side.
func narrow(p *timeseries.PanelBuilder) *timeseries.PanelBuilder {
	return p.Span(8).Height(10).Legend(peakLegend())
}

// eventGraph shows rates that are usually 0, so its legend starts with the highest peak.
func eventGraph(title, description, name, expr string) *timeseries.PanelBuilder {
	return narrow(graph(title, description, "suffix:/min", name, expr)).AxisSoftMax(1).Legend(peakLegend().SortBy("Max"))
}

// perMinute is unknown instead of 0 while an instance cannot read the partitions, because its counters then stand still.
func perMinute(counter string) string {
	rate := `60 * rate(` + counter + `[$__rate_interval])`
	return rate + ` > 0 or ` + rate + ` and on (job, instance) kafka_offline_partitions{}`
}

func perBroker(counter string) string { return `max by (broker) (` + perMinute(counter) + `)` }

// mostCounted selects up to five brokers whose counter has increased.
func mostCounted(counter string) string {
	return fmt.Sprintf("%s\nand topk(5, max by (broker) (increase(%s%s)) > 0)", perBroker(counter), counter, wholeRange)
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
	all := "sum(" + perBroker(stalls) + ")"
	return eventGraph(
		"Replication stalls",
		"How often an in-sync follower held back a leader for several seconds, and the five followers that did so most often. "+
			"Unknown instead of 0 if evenkeel could miss stalls. Good: 0."+runbook("KafkaISRFlapping"),
		"stalls",
		all+" > 0\nor "+all+` unless min(evenkeel_limited{what="replication_stalls"} and on (job, instance) `+stalls+`) == 1`,
	).WithTarget(overTime("stalls of broker {{broker}}", mostCounted(stalls)).RefId("B"))
}

func leaderImbalance() *timeseries.PanelBuilder {
	return withLimit(narrow(graph(
		"Leader imbalance",
		"The share of its preferred partitions that each broker does not lead. The dashed line is Kafka's default threshold of 10%. "+
			"By default, the alert only fires above it. Good: back to 0 soon after a restart."+runbook("KafkaLeadershipImbalanced"),
		"percentunit",
		"broker {{broker}}",
		`max by (broker) (kafka_broker_leader_imbalance_ratio{})`,
	)), 0.1).Legend(peakLegend().SortBy("Max"))
}

func elections() *timeseries.PanelBuilder {
	highest := func(counter string) string { return "max(" + perMinute(counter) + ")" }
	const requested = `evenkeel_rebalance_partitions_total{}`
	byResult := `sum by (result) (` + perMinute(requested) + `) and max by (result) (increase(` + requested + wholeRange + `)) > 0`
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
	return narrow(graph(
		"Highest lag",
		"The age of the oldest waiting message, for the consumer groups with the most lag. Quiet and abandoned groups are left out. "+
			"Good: no line keeps rising."+runbook("KafkaConsumerGroupLagging"),
		"s",
		"{{consumergroup}}",
		mostLagging("consumergroup", `kafka_consumergroup_max_lag_seconds{}`)+withObjective,
	)).AxisSoftMax(10).NoValue("unknown, or no active groups")
}
