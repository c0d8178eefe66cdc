package main

import (
	"fmt"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

var topicStates = []state{
	{"offline", red, topicOffline + ` > 0`},
	{"below min ISR", red, ofTopic("kafka_topic_under_min_isr_partitions") + ` > 0`},
	{"silent", orange, `max by (topic) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicSilent",topic=~"$topic"})`},
	{"unexpected messages", orange, `max by (topic) (kafka_problem_start_timestamp_seconds{alert="KafkaTopicUnexpectedMessages",topic=~"$topic"})`},
	{"under-replicated", orange, topicUnderReplicated + ` > 0`},
	{"leaders misplaced", yellow, ofTopic("kafka_topic_not_preferred_partitions") + ` > 0`},
	{"healthy", green, topicOffline + ` + ` + topicUnderReplicated},
	{"unknown", grey, topicPartitions},
}

var (
	topicPartitions      = ofTopic("kafka_topic_partitions")
	topicOffline         = ofTopic("kafka_topic_offline_partitions")
	topicUnderReplicated = ofTopic("kafka_topic_under_replicated_partitions")
	topicProduced        = produced("topic", `topic=~"$topic"`)
)

const (
	partitionProduced = `max by (topic, partition) (clamp_min(deriv(kafka_topic_partition_current_offset{topic=~"$topic"}[$__rate_interval]), 0))`
	partitionStored   = `max by (topic, partition) (kafka_topic_partition_current_offset{topic=~"$topic"}) - max by (topic, partition) (kafka_topic_partition_oldest_offset{topic=~"$topic"})`

	// withoutPartitions is for the panels about single partitions.
	withoutPartitions = "No per-partition series. See evenkeel's status page."
)

func ofTopic(metric string) string { return `max by (topic) (` + metric + `{topic=~"$topic"})` }

// produced returns the messages per second of each topic. The slope of the offsets includes the polls between two
// scrapes, and unlike rate(), it does not dip if samples are missing. The rate between two polls is used while the
// offsets have no slope: if a partition is offline, or if the topic was just truncated or recreated.
func produced(labels, selector string) string {
	return fmt.Sprintf(`max by (%[1]s) (
  deriv(kafka_topic_current_offset%[2]s) unless resets(kafka_topic_current_offset%[2]s) > 0
  or avg_over_time(kafka_topic_messages_in_per_second%[2]s)
)`, labels, "{"+selector+"}[$__rate_interval]")
}

// busiestTopics is produced for ten topics. The filter is an operator with its right side, and may be empty.
func busiestTopics(selector, filter string) string {
	average := `max by (topic) (avg_over_time(kafka_topic_messages_in_per_second{` + selector + `}` + wholeRange + `))`
	return produced("topic", selector) + "\nand topk(10, " + average + filter + ")"
}

func topics() *dashboard.DashboardBuilder {
	return newBoard("topics", "Kafka: topics", "Traffic and replication of each topic.", false).
		WithVariable(ownerVariable("topic")).
		WithVariable(variable("topic", "Topic", `label_values(kafka_topic_partitions{job=~"$job",kafka_cluster=~"$kafka_cluster"}, topic)`, true)).
		WithPanel(graph("Messages produced per second", "The ten busiest topics. Good: no sudden change.", "short",
			"{{topic}}", busiestTopics(`topic=~"$topic"`, ""))).
		WithPanel(graph(
			"Messages consumed per second",
			"Messages for which consumer groups committed offsets, for the ten busiest topics. A topic with two groups counts twice.",
			"short",
			"{{topic}}",
			consumed("topic", `topic=~"$topic"`),
		)).
		WithPanel(grid("Topics", "One row per topic, the worst first. Click a name to see its partitions below.", "State",
			column{header: "Topic", label: "topic", config: append(link("topics", "kafka_cluster", "${kafka_cluster}", "topic", "${__value.raw}"), width(300))},
			column{header: "State", expr: worst(topicStates), config: colored(mappings(topicStates))},
			column{header: "Partitions", expr: topicPartitions},
			column{header: "Replicas", expr: ofTopic("kafka_topic_replication_factor")},
			column{header: "Min ISR", expr: ofTopic("kafka_topic_min_in_sync_replicas")},
			column{header: "Messages/s", expr: topicProduced},
			column{header: "Silent for", expr: `time() - max by (topic) (kafka_topic_last_message_timestamp_seconds{topic=~"$topic"})`, config: unit("s")},
			column{header: "Messages stored", expr: ofTopic("kafka_topic_current_offset") + " - " + ofTopic("kafka_topic_oldest_offset")},
			column{header: "Size", expr: ofTopic("kafka_topic_size_bytes"), config: unit("bytes")},
		).Height(12)).
		WithRow(dashboard.NewRowBuilder("Partitions").Collapsed(true).
			WithPanel(grid("Partitions", "Every partition of the selected topics. Without per-partition series, open the topic on evenkeel's status page.", "Messages/s",
				column{header: "Topic", label: "topic"},
				column{header: "Partition", label: "partition"},
				column{header: "Leader", expr: `max by (topic, partition) (kafka_topic_partition_leader{topic=~"$topic"})`},
				column{header: "Preferred leader", expr: `max by (topic, partition) (kafka_topic_partition_leader_is_preferred{topic=~"$topic"})`, config: colored(yesNo)},
				column{header: "Replicas", expr: `max by (topic, partition) (kafka_topic_partition_replicas{topic=~"$topic"})`},
				column{header: "In sync", expr: `max by (topic, partition) (kafka_topic_partition_in_sync_replica{topic=~"$topic"})`},
				column{header: "Messages/s", expr: partitionProduced},
				column{header: "Messages stored", expr: partitionStored},
			).Height(12).NoValue(withoutPartitions).
				// The default is shown for the empty table, and must not appear in its cells.
				OverrideByRegexp(".*", []dashboard.DynamicConfigValue{{Id: "noValue", Value: "–"}})))
}

var yesNo = mappings([]state{{"yes", plain, ""}, {"no", yellow, ""}})
