package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// topicStates are the values of kafka_topic_health.
var topicStates = mappings(
	state{"ok", green},
	state{"traffic problem", orange},
	state{"under-replicated", orange},
	state{"at min ISR", orange},
	state{"unknown", grey},
	state{"unreachable leader", orange},
	state{"below min ISR", red},
	state{"offline", red},
)

const selectedTopics = `topic=~"$topic"`

func ofTopic(metric string) string {
	return "max by (topic) (" + metric + "{" + selectedTopics + "}" + ofTopicOwner + ")"
}

// slope returns by how much offsets rise per second. Unlike rate(), it does not dip if samples are missing. It is
// unknown if they have fallen.
func slope(selector string) string { return "deriv(" + selector + "[$__rate_interval]) >= 0" }

// produced returns the messages per second of each topic. The slope of the offsets includes the polls between two
// scrapes. The rate between two polls is used while the offsets have no slope: if a partition is offline, or if the
// topic was just truncated or recreated.
func produced(matchers string) string {
	return fmt.Sprintf("(%s\nor avg_over_time(kafka_topic_messages_in_per_second{%s}[$__rate_interval]))", slope("kafka_topic_current_offset{"+matchers+"}"), matchers)
}

func busiestTopics(rates string) string { return "topk(10, max by (topic) (" + rates + "))" }

func topics() *dashboard.DashboardBuilder {
	consumed := slope("kafka_consumergroup_current_offset_sum{"+selectedTopics+"}") + ofTopicOwner
	return newBoard("topics", "Kafka: topics", "Traffic and replication of each topic.", false).
		WithVariable(statusPageVariable()).
		WithVariable(ownerVariable("topic")).
		WithVariable(variable("topic", "Topic", `label_values(kafka_topic_partitions{job=~"$job",kafka_cluster=~"$kafka_cluster"}, topic)`, true)).
		WithPanel(ranked(graph("Messages produced per second", "The ten busiest topics. Good: no sudden change.", "short",
			"{{topic}}", busiestTopics(produced(selectedTopics)+ofTopicOwner)), common.LegendPlacementRight)).
		WithPanel(ranked(graph(
			"Messages consumed per second",
			"Messages for which consumer groups committed offsets, for the ten busiest topics. A topic with two groups counts twice.",
			"short",
			"{{topic}}",
			"topk(10, sum by (topic) (max by (consumergroup, topic) ("+consumed+")))",
		), common.LegendPlacementRight)).
		WithPanel(grid("Topics", "One row per topic, the worst first. Click a name to see only that topic, or its partitions on the status page.", "State",
			column{header: "Topic", label: "topic", config: append(link("topics", "topic", partitionsLink("topics")), width(300))},
			column{header: "State", expr: ofTopic("kafka_topic_health"), config: colored(topicStates)},
			column{header: "Partitions", expr: ofTopic("kafka_topic_partitions")},
			column{header: "Replicas", expr: ofTopic("kafka_topic_replication_factor")},
			column{header: "Min ISR", expr: ofTopic("kafka_topic_min_in_sync_replicas")},
			column{header: "Messages/s", expr: "max by (topic) (" + produced(selectedTopics) + ofTopicOwner + ")"},
			column{header: "Silent for", expr: "time() - " + ofTopic("kafka_topic_last_message_timestamp_seconds"), config: unit("s")},
			column{header: "Messages, at most", expr: ofTopic("kafka_topic_current_offset") + " - " + ofTopic("kafka_topic_oldest_offset")},
			column{header: "Size", expr: ofTopic("kafka_topic_size_bytes"), config: unit("bytes")},
		).Height(12))
}
