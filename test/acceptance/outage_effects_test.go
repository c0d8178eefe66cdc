//go:build cluster && verify

package acceptance

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// alertingProblems returns the pending and firing alerts, each with its subject and reason.
func (p *program) alertingProblems() (all []string) {
	for _, problem := range p.onlyCluster().Troubles {
		for _, a := range problem.Alerts {
			all = append(all, fmt.Sprintf("%s %s: %s", a.Name, a.Subject, problem.Reason))
		}
	}
	return all
}

// expectOnlyAlerts fails if an alert that begins with none of some texts is pending at the end of a period.
func (p *program) expectOnlyAlerts(period time.Duration, allowed ...string) {
	p.t.Helper()
	time.Sleep(period)
	for _, problem := range p.onlyCluster().Troubles {
		p.t.Logf("%s: %s; why: %s; do: %s %s", problem.Severity, problem.Text, problem.Reason, problem.Action, problem.Detail)
	}
	for _, text := range p.alertingProblems() {
		if !slices.ContainsFunc(allowed, func(prefix string) bool { return strings.HasPrefix(text, prefix) }) {
			p.t.Errorf("another alert for the same outage: %s", text)
		}
	}
}

// TestAlertsNotifications_OutageEffects kills two of three brokers under five healthy groups.
func TestAlertsNotifications_OutageEffects(t *testing.T) {
	t.Parallel()
	for name, controllers := range map[string]int{"separate": 1, "combined": 0} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testOutageEffects(t, controllers)
		})
	}
}

func testOutageEffects(t *testing.T, controllers int) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: controllers, Properties: map[string]string{"min.insync.replicas": "2"}})
	must(t, c.CreateTopic(ctx, "orders", onThreeBrokers))
	// This topic keeps receiving messages, which its groups cannot commit.
	must(t, c.CreateTopic(ctx, "clicks", [][]int32{{0}}))
	for _, topic := range []string{"orders", "clicks"} {
		_, err := c.StartProducer(ctx, topic, 5)
		must(t, err)
	}
	var commits []string
	for group, topic := range map[string]string{"billing": "orders", "shipping": "orders", "search": "clicks", "web": "clicks", "strict": "clicks"} {
		startGoConsumer(t, c, group, topic, true)
		commits = append(commits, fmt.Sprintf("kafka_consumergroup_current_offset_sum{consumergroup=%q,topic=%q} >10", group, topic))
	}
	p := start(t, "--config.file="+tempFile(t, fmt.Sprintf(`clusters:
  - name: prod
    kafka: {brokers: [%s]}
    poll: {interval: 4s}
    groups: {objectives: [{match: strict, max_lag: 60s, strict: true}, {max_lag: 60s}]}
    topics: {objectives: [{match: orders, max_silence: 60s}]}
`, strings.Join(c.Bootstrap(), ", "))))
	p.waitForMetrics("the groups commit", 2*time.Minute, commits...)
	must(t, c.Broker(1).KillAndExpire(ctx))

	// A broker may answer for three minutes that it is not ready.
	const period = 200 * time.Second
	const strict = "KafkaConsumerGroupLagging strict: it cannot commit offsets"
	if controllers == 0 {
		must(t, c.Broker(2).Kill())
		// A poll may have seen broker 1 fenced while there was still a quorum. That is an earlier failure, and not an effect.
		p.expectOnlyAlerts(period, "KafkaNoController", "KafkaBrokerDown 1", strict)
		return
	}
	must(t, c.Broker(2).KillAndExpire(ctx))
	p.expectOnlyAlerts(period, "KafkaUnderMinISR", strict)
	if all := strings.Join(p.alertingProblems(), "\n"); !strings.Contains(all, strict) || !strings.Contains(all, "KafkaUnderMinISR") {
		t.Errorf("want alerts for the outage and the strict group, got:\n%s", all)
	}

	for _, topic := range []string{"orders", "__consumer_offsets"} {
		must(t, c.SetTopicConfig(ctx, topic, "min.insync.replicas", "1"))
	}
	p.waitForMetrics("the repair is noticed", 15*time.Second, "kafka_under_min_isr_partitions 0")
}
