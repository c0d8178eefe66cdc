//go:build cluster && verify

package acceptance

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// teamRoutes are those of a shared Alertmanager. Its Slack receiver sends the default text of Telegram and Discord.
const teamRoutes = `
route:
  receiver: rest
  group_by: [alertname]
  group_wait: 15s
  group_interval: 15s
  repeat_interval: 30s
  routes: [{receiver: kafka, matchers: [team="kafka"]}]
receivers:
  - name: rest
    webhook_configs: [{url: "http://chat.example.org/rest"}]
  - name: kafka
    slack_configs: [{api_url: "http://chat.example.org/kafka", text: 'BEGIN{{ template "telegram.default.message" . }}END'}]
`

// TestAlertsNotifications_TeamRules checks what a team gets from two replicas with the rule file as it is checked in.
// The same faults must also alert with minimal metrics.
func TestAlertsNotifications_TeamRules(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1})
	must(t, c.CreateTopic(ctx, "orders", onThreeBrokers))
	_, err := c.StartProducer(ctx, "orders", 20)
	must(t, err)
	groups := []string{"billing-service", "search-indexer", "warehouse-export"}
	var consumers []*testbed.Consumer
	for _, group := range groups {
		consumer, err := c.StartConsumer(ctx, group, "orders")
		must(t, err)
		consumers = append(consumers, consumer)
	}
	settings := fmt.Sprintf(`clusters:
  - name: prod
    kafka: {brokers: [%s]}
    poll: `+pollConfig+`
    owners: [{name: billing, groups: ^billing}]
    groups: {watch: [%s], objectives: [{max_lag: 30s}]}
web: {external_url: "https://evenkeel.example.org"}
alerts:
  overrides:
    KafkaBrokerDown: {for: 10s}
    KafkaConsumerGroupLagging: {for: 10s}
`, strings.Join(c.Bootstrap(), ", "), strings.Join(groups, ", "))
	file := tempFile(t, settings)
	first := start(t, "--config.file="+file)
	second := start(t, "--config.file="+file)
	for _, group := range groups {
		first.waitForMetrics("the group is followed", 2*time.Minute, statusOf(group, "ok"))
		second.waitForMetrics("the group is followed", 2*time.Minute, statusOf(group, "ok"))
	}
	rules, err := filepath.Abs("../../alerts/rules.yml")
	must(t, err)
	in := startInboxWith(t, teamRoutes)
	prometheus := startPrometheus(t, first.url+","+second.url, in.alertmanager.url, "2s", []string{rules})
	minimal := startMinimal(t, settings, rules, len(groups))
	awaitMinimal := func(patterns ...string) {
		first.waitFor(fmt.Sprintf("a notification with minimal metrics matches %q", patterns), 3*time.Minute, func() error {
			_, err := minimal.match(patterns)
			return err
		})
	}
	await := func(patterns ...string) (text string) {
		first.waitFor(fmt.Sprintf("a notification matches %q", patterns), 3*time.Minute, func() (err error) {
			text, err = in.match(patterns)
			return err
		})
		text = text[strings.Index(text, "BEGIN"):strings.Index(text, "END")]
		t.Logf("%d bytes: %s", len(text), text)
		return text
	}

	for _, consumer := range consumers {
		must(t, consumer.Stop())
	}
	await("/kafka", "no members", groups[0])
	for _, group := range groups {
		awaitMinimal("KafkaConsumerGroupLagging", "no members", group)
	}
	// Stalled groups have the longest diagnosis.
	for _, group := range groups {
		_, err := c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: group, Topics: []string{"orders"}, NeverCommits: true})
		must(t, err)
	}
	// A reason may first say that the other groups stopped at the same time.
	stalled := ` is lagging\nWhy: .*partitions `
	lagging := await("/kafka", "owner = billing", "Messages waiting: ", "problem_url = https://evenkeel.example.org/",
		groups[0]+stalled, groups[1]+stalled, groups[2]+stalled)
	// Alertmanager cuts the end off a longer message, which is the last alert's link to its expression.
	if n := len([]rune(lagging[:strings.LastIndex(lagging, "Source: ")])); n > 4096 {
		t.Errorf("three alerts have %d characters", n)
	}
	must(t, c.Broker(2).KillAndExpire(ctx))
	await("/kafka", "Broker 2 in cluster prod is down", "Start broker 2")
	awaitMinimal("Broker 2 in cluster prod is down", "Start broker 2")
	awaitMinimal("KafkaManyBrokersDown")

	first.waitFor("both replicas have all alerts", time.Minute, func() error {
		n, err := prometheus.count("kafka_alert_firing")
		if err == nil && n != 8 {
			err = fmt.Errorf("got %d series", n)
		}
		return err
	})
	if all := in.unsilenced(t); len(all) != 4 {
		t.Errorf("want four alerts, got %v", all)
	}
	if message, err := in.find([]string{"/rest "}); err == nil {
		t.Errorf("the catch-all receiver got %s", message)
	}
}

// startMinimal starts two shards with minimal metrics and a Prometheus, and returns what they notify.
func startMinimal(t *testing.T, settings, rules string, groups int) *inbox {
	// With this severity, the alert does not replace KafkaBrokerDown.
	configFlag := "--config.file=" + tempFile(t, settings+"    KafkaManyBrokersDown: {threshold: 1, for: 10s, severity: info}\n")
	first := start(t, configFlag, "--metrics.minimal", "--shard=0/2")
	second := start(t, configFlag, "--metrics.minimal", "--shard=1/2")
	in := startInboxWith(t, teamRoutes)
	prometheus := startPrometheus(t, first.url+","+second.url, in.alertmanager.url, "2s", []string{rules})
	first.waitFor("each group has one status", 2*time.Minute, func() error {
		n, err := prometheus.count(`kafka_consumergroup_status{status="ok"} == 1 unless on () kafka_consumergroup_status == 0`)
		if err == nil && n != groups {
			err = fmt.Errorf("got %d series", n)
		}
		return err
	})
	return in
}
