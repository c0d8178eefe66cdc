//go:build cluster && verify

package acceptance

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"github.com/prometheus/prometheus/promql/parser"
	"go.yaml.in/yaml/v4"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestExporterPage_Dashboards runs every query of the dashboards in a Prometheus server, with one value and
// with all values of each variable, by default and with per-partition series.
func TestExporterPage_Dashboards(t *testing.T) {
	t.Parallel()
	c := startBusyCluster(t, map[string]string{"broker.rack": "r1"}, [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}})
	for _, perPartition := range []bool{true, false} {
		t.Run(fmt.Sprint("per_partition=", perPartition), func(t *testing.T) { checkDashboards(t, c.ZooKeeperConnect(), perPartition) })
	}
}

func checkDashboards(t *testing.T, zooKeeper string, perPartition bool) {
	t.Helper()
	setting := ""
	if perPartition {
		setting = "true"
	}
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: c
    zookeeper: {servers: [%s]}
    poll: `+pollConfig+`
    metrics: {per_partition: %s}
    rebalance: {mode: dry_run, settle: 1s}
    probe: {enabled: true}
    owners: [{name: team, groups: readers, topics: test}]
    topics: {objectives: [{match: test, max_silence: 1h}]}
web: {external_url: "http://127.0.0.1:9308"}
`, zooKeeper, setting))
	p := start(t, "--config.file="+file)
	p.waitForMetrics("the group is followed", time.Minute, statusOf("readers", "ok"), `kafka_consumergroup_members{consumergroup="readers"} 1`)
	rules, recorded := compatRules(t)
	prometheus := startPrometheus(t, p.url, "http://"+testbed.FreeAddress(t), "1s", rules)

	queries := dashboardQueries(t)
	for name, expr := range queries {
		if needsProblemOrTLS(expr) || needsMntr.MatchString(expr) {
			queries[name] = "(" + expr + ") or vector(0)"
		}
	}
	queries["topics are healthy"] = "max(" + queries["evenkeel-topics.json/Topics/A/all"] + ") == 0"
	maps.Copy(queries, recorded)
	maps.DeleteFunc(queries, func(_, expr string) bool { return usesKRaft(expr) && !strings.Contains(expr, "or ") }) // see TestBrokersRestarts_Check
	if perPartition {
		maps.Copy(queries, compatQueries(t, strings.TrimPrefix(p.url, "http://")))
	} else {
		maps.DeleteFunc(queries, func(name, _ string) bool { return needsPartitions.MatchString(name) })
		queries["no series has a partition"] = `absent({partition!=""}) and on () kafka_consumergroup_lag_sum`
	}
	// A broker that twice fails to describe its log directories in time is asked again after two minutes.
	prometheus.waitForResults(t, queries, 5*time.Minute)
}

// needsMntr matches the queries that have no result with ZooKeeper's default whitelist. TestZooKeeperCounters in
// dashboards/ checks their results.
var needsMntr = regexp.MustCompile(`zk_sum_fsynctime|zk_connection_rejected`)

// needsPartitions matches the names of the recorded series that are about single partitions.
var needsPartitions = regexp.MustCompile(`^(burrow|kafka-lag-exporter|kminion)/.*_partition_|/burrow_kafka_consumer_current_offset$|` +
	`/kafka_consumergroup_group_(lag|lag_seconds|max_lag|offset)$`)

// compatRules returns files with the recording rules for dashboards of other exporters, and a query for each
// series that they record.
func compatRules(t *testing.T) (files []string, queries map[string]string) {
	t.Helper()
	queries = map[string]string{}
	for _, exporter := range alerts.Exporters() {
		code, path, stderr := run(t, "rules", "--compat="+exporter, "--output="+t.TempDir())
		if code != 0 {
			t.Fatalf("status %d: %s", code, stderr)
		}
		path = strings.TrimSpace(path)
		content, err := os.ReadFile(path)
		must(t, err)
		var rules rulefmt.RuleGroups
		must(t, yaml.Unmarshal(content, &rules))
		for _, r := range rules.Groups[0].Rules {
			queries[exporter+"/"+r.Record] = r.Record
		}
		files = append(files, path)
	}
	return files, queries
}

// needsProblemOrTLS reports whether a query has no result for a healthy cluster without TLS. Prometheus only has to
// accept it here. The tests in dashboards/ and test/pictures check its results.
func needsProblemOrTLS(expr string) bool {
	const onlyEvents = `min_over_time\(kafka_problem_|kafka_maintenance_|_reassignment_remaining_|^topk\(5|^bottomk\(20|_stalls_total`
	const ignoredLag = `kafka_consumergroup_lag_ignored\{job|and ignoring \(reason\)`
	return regexp.MustCompile(onlyEvents + "|" + ignoredLag + "|_certificate_expiry_").MatchString(expr)
}

// usesKRaft reports whether a query uses metrics that exist only in KRaft mode.
func usesKRaft(expr string) bool { return strings.Contains(expr, "kafka_quorum_") }

// dashboardQueries returns the queries of all dashboards by "file/title/variant", with one value
// and with all values of each variable. Queries that show only problems have no threshold.
func dashboardQueries(t *testing.T) map[string]string {
	t.Helper()
	files, err := filepath.Glob("../../dashboards/*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	one := strings.NewReplacer(
		"$__rate_interval", "10s",
		"$__interval", "1m",
		"$__range", "1m",
		"$job", "evenkeel",
		"$kafka_cluster", "c",
		"$owner", "team",
		"$consumergroup", "readers",
		"$topic", "test",
	)
	all := strings.NewReplacer(
		"$__rate_interval", "10s",
		"$__interval", "1m",
		"$__range", "1m",
		"$job", ".*",
		"$kafka_cluster", ".*",
		"$owner", ".*",
		"$consumergroup", ".*",
		"$topic", ".*",
	)
	queries := map[string]string{}
	for _, file := range files {
		data, err := os.ReadFile(file)
		must(t, err)
		type panel struct {
			Title   string
			Targets []struct{ RefID, Expr string }
			Panels  []panel // of a collapsed row
		}
		var d struct {
			Panels      []panel
			Annotations struct{ List []struct{ Name, Expr string } }
			Templating  struct {
				List []struct{ Type, Name, Definition string }
			}
		}
		must(t, json.Unmarshal(data, &d))
		add := func(name, expr string) {
			queries[filepath.Base(file)+"/"+name+"/one"] = withoutThreshold(t, one.Replace(expr))
			queries[filepath.Base(file)+"/"+name+"/all"] = withoutThreshold(t, all.Replace(expr))
		}
		for _, row := range d.Panels {
			d.Panels = append(d.Panels, row.Panels...)
		}
		for _, panel := range d.Panels {
			for _, target := range panel.Targets {
				add(panel.Title+"/"+target.RefID, target.Expr)
			}
		}
		for _, a := range d.Annotations.List {
			add(a.Name, a.Expr)
		}
		for _, v := range d.Templating.List {
			if expr, found := strings.CutPrefix(v.Definition, "query_result"); found {
				add("variable "+v.Name, expr)
			} else if v.Type == "query" { // label_values(SELECTOR, label)
				selector := v.Definition[len("label_values("):strings.LastIndex(v.Definition, ",")]
				add("variable "+v.Name, selector)
			}
		}
	}
	return queries
}

// withoutThreshold returns the left side of a comparison, and other expressions as they are.
func withoutThreshold(t *testing.T, expr string) string {
	t.Helper()
	tree, err := parser.NewParser(parser.Options{}).ParseExpr(expr)
	must(t, err)
	if compared, ok := tree.(*parser.BinaryExpr); ok && compared.Op.IsComparisonOperator() {
		return compared.LHS.String()
	}
	return expr
}

// waitForResults waits until each query has returned data at least once.
func (s *service) waitForResults(t *testing.T, queries map[string]string, limit time.Duration) {
	t.Helper()
	empty := maps.Clone(queries)
	deadline := time.Now().Add(limit)
	for len(empty) > 0 {
		for name, expr := range empty {
			if n, err := s.count(expr); err != nil {
				t.Fatalf("%s: %s: %v", name, expr, err)
			} else if n > 0 {
				delete(empty, name)
			}
		}
		if time.Now().After(deadline) {
			for name, expr := range empty {
				t.Errorf("nothing within %v: %s: %s", limit, name, expr)
			}
			return
		}
		time.Sleep(500 * time.Millisecond)
	}
}

// publishedQueries are unmodified queries of public dashboards for kafka_exporter, by
// source/title/variant. docs/dashboards.md states that they work with evenkeel.
var publishedQueries = map[string]string{
	// Grafana dashboard 7589: kafka_exporter_overview.json in danielqsj/kafka_exporter.
	"7589/Message in per second/A":      `sum(rate(kafka_topic_partition_current_offset{instance="$instance", topic=~"$topic"}[1m])) by (topic)`,
	"7589/Lag by Consumer Group/A":      `sum(kafka_consumergroup_lag{instance="$instance",topic=~"$topic"}) by (consumergroup, topic) `,
	"7589/Message in per minute/A":      `sum(delta(kafka_topic_partition_current_offset{instance=~'$instance', topic=~"$topic"}[5m])/5) by (topic)`,
	"7589/Message consume per minute/A": `sum(delta(kafka_consumergroup_current_offset{instance=~'$instance',topic=~"$topic"}[5m])/5) by (consumergroup, topic)`,
	"7589/Partitions per Topic/A":       `sum by(topic) (kafka_topic_partitions{instance="$instance",topic=~"$topic"})`,
	"7589/variable job/A":               `kafka_consumergroup_current_offset`,
	"7589/variable instance/A":          `kafka_consumergroup_current_offset{job=~"$job"}`,
	"7589/variable topic/A":             `kafka_topic_partition_current_offset{instance='$instance',topic!='__consumer_offsets',topic!='--kafka'}`,

	// The first version of the same dashboard, without variables.
	"7589 first/Offset per Topic/A":     `sum(rate(kafka_topic_partition_current_offset{topic!="__consumer_offsets"}[1m])) by (topic)`,
	"7589 first/Lag per Topic, Group/A": `sum(kafka_consumergroup_lag) by (consumergroup, topic) `,
	"7589 first/Partitions per Topic/A": `sum by(topic) (kafka_topic_partitions{topic!="__consumer_offsets"})`,

	// kafka-mixin/dashboards/kafka-overview.json in the same repository. Its first two panels are
	// omitted, because their metrics exist only in a fork of kafka_exporter.
	"mixin/Rate of messages in/A":    `sum(delta(kafka_topic_partition_current_offset{instance=~'$instance', topic=~"$topic"}[5m])/5) by (topic)`,
	"mixin/Messages consumed/A":      `sum(delta(kafka_consumergroup_current_offset{instance=~"$instance",consumergroup=~"$consumergroup",topic=~"$topic"}[5m])/5) by (consumergroup, topic, partition)`,
	"mixin/Last offset consumed/A":   `sum(kafka_consumergroup_current_offset{instance=~"$instance",topic=~"$topic",consumergroup=~"$consumergroup"}) by (consumergroup, topic, partition) `,
	"mixin/variable consumergroup/A": `kafka_consumergroup_members`,

	// strimzi-kafka-exporter.json in strimzi/strimzi-kafka-operator, without the two panels that
	// use metrics of the JMX exporter, and without variables from kafka_exporter_build_info.
	"strimzi/Topics/A":                 `count(kafka_topic_partitions{topic=~"$topic"})`,
	"strimzi/Partitions/A":             `sum(kafka_topic_partitions{topic=~"$topic"})`,
	"strimzi/Replicas/A":               `sum(kafka_topic_partition_replicas{topic=~"$topic"})`,
	"strimzi/In Sync Replicas/A":       `sum(kafka_topic_partition_in_sync_replica{topic=~"$topic"})`,
	"strimzi/Under Replicated/A":       `sum(kafka_topic_partition_under_replicated_partition{topic=~"$topic"})`,
	"strimzi/Not on preferred node/A":  `sum(kafka_topic_partition_leader_is_preferred{topic=~"$topic"} < bool 1)`,
	"strimzi/Messages in per second/A": `sum(rate(kafka_topic_partition_current_offset{topic=~"$topic"}[1m])) by (topic)`,
	"strimzi/Consumed per second/A":    `sum(delta(kafka_consumergroup_current_offset{consumergroup=~"$consumergroup",topic=~"$topic"}[1m])/60) by (consumergroup, topic)`,
	"strimzi/Lag by Consumer Group/A":  `sum(kafka_consumergroup_lag{consumergroup=~"$consumergroup",topic=~"$topic"}) by (consumergroup, topic) `,
	"strimzi/Consumer Group Offsets/A": `sum(kafka_consumergroup_current_offset{consumergroup=~"$consumergroup",topic=~"$topic"}) by (consumergroup,partition,topic)`,
	"strimzi/Consumer Group Lag/A":     `sum(kafka_consumergroup_lag{consumergroup=~"$consumergroup",topic=~"$topic"}) by (consumergroup,partition,topic)`,
	"strimzi/Number of Partitions/A":   `sum(kafka_topic_partitions{topic=~"$topic"}) by (topic)`,
	"strimzi/Latest Offsets/A":         `sum(kafka_topic_partition_current_offset{topic=~"$topic"}) by (partition,topic)`,
	"strimzi/Oldest Offsets/A":         `sum(kafka_topic_partition_oldest_offset{topic=~"$topic"}) by (partition,topic)`,
}

// publishedRules are alerting rules for the same metrics, from Strimzi (examples/metrics),
// awesome-prometheus-alerts, and the kafka_exporter chart.
const publishedRules = `groups:
- name: strimzi
  rules:
  - alert: UnderReplicatedPartition
    expr: kafka_topic_partition_under_replicated_partition > 0
    for: 10s
    annotations: {description: 'Topic  {{ $labels.topic }} has {{ $value }} under-replicated partition {{ $labels.partition }}'}
  - alert: TooLargeConsumerGroupLag
    expr: kafka_consumergroup_lag > 1000
    for: 10s
    annotations: {description: 'Consumer group {{ $labels.consumergroup}} lag is too big ({{ $value }}) on topic {{ $labels.topic }}/partition {{ $labels.partition }}'}
  - alert: NoMessageForTooLong
    expr: changes(kafka_topic_partition_current_offset[10m]) == 0
    for: 10s
    annotations: {description: 'There is no messages in topic {{ $labels.topic}}/partition {{ $labels.partition }} for 10 minutes'}
- name: strimzi, earlier releases
  rules:
  - alert: NoMessageForTooLong
    expr: changes(kafka_topic_partition_current_offset{topic!="__consumer_offsets"}[10m]) == 0
    for: 10s
- name: awesome-prometheus-alerts
  rules:
  - alert: KafkaTopicsReplicas
    expr: 'sum(kafka_topic_partition_in_sync_replica) by (topic) < 3'
    for: 0m
  - alert: KafkaConsumersGroup
    expr: 'sum(kafka_consumergroup_lag) by (consumergroup) > 50'
    for: 1m
- name: alertrules.kafkaExporter
  rules:
  - record: isr_partition_difference
    expr: kafka_topic_partition_in_sync_replica{topic!="__consumer_offsets",topic!="__samza_*"} - kafka_topic_partition_replicas{topic!="__consumer_offsets",topic!="__samza_*"}
  - alert: Kafka_partition_leader_change_rapidly
    expr: rate(kafka_topic_partition_leader{topic!="__consumer_offsets",topic!="__samza_*"}[5m]) > 0
    for: 5m
  - alert: kafka_broker_unavailable
    expr: kafka_brokers < 3
    for: 5m
`

// compatQueries returns the published queries with one value for each variable, and the published
// rules without their thresholds. Each returns data in a healthy cluster with traffic.
func compatQueries(t *testing.T, instance string) map[string]string {
	t.Helper()
	one := strings.NewReplacer("$instance", instance, "$job", "evenkeel", "$topic", "(test)", "$consumergroup", "readers")
	queries := map[string]string{}
	for name, expr := range publishedQueries {
		queries[name] = one.Replace(expr)
	}
	exprs := parser.NewParser(parser.Options{})
	groups, errs := rulefmt.Parse([]byte(publishedRules), false, model.UTF8Validation, exprs, slog.New(slog.DiscardHandler))
	for _, err := range errs {
		t.Error(err)
	}
	if groups == nil {
		return queries
	}
	for _, g := range groups.Groups {
		for _, rule := range g.Rules {
			queries[g.Name+"/"+rule.Alert+rule.Record+"/rule"] = withoutThreshold(t, rule.Expr)
		}
	}
	return queries
}
