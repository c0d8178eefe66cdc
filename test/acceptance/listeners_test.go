//go:build cluster && verify

package acceptance

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestGroupsConsumers_ListenerDies has two consumers of different topics in one group, one of which is killed. The
// group must alert until somebody pastes the command that evenkeel suggests.
func TestGroupsConsumers_ListenerDies(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 1, MemberSessionTimeout: testbed.ShortSession})
	for _, topic := range []string{"orders", "payments"} {
		must(t, c.CreateTopicWith(ctx, topic, [][]int32{{0}}, nil))
		_, err := c.StartProducer(ctx, topic, 20)
		must(t, err)
	}
	file := tempFile(t, fmt.Sprintf(`clusters:
  - {name: c, kafka: {brokers: [%q]}, poll: `+pollConfig+`, groups: {objectives: [{match: ".*", max_lag: 15s, severity: warning}]}}
alerts: {evaluate: true, overrides: {KafkaConsumerGroupLagging: {for: 1s}}}
`, c.Bootstrap()[0]))
	p := start(t, "--config.file="+file)
	for _, protocol := range []string{"classic", "consumer"} {
		group := "shop-" + protocol
		of := func(metric, labels string) string {
			return fmt.Sprintf(`kafka_consumergroup_%s{consumergroup=%q%s}`, metric, group, labels)
		}
		_, err := c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: group, Topics: []string{"orders"}, Protocol: protocol})
		must(t, err)
		payments, err := c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: group, Topics: []string{"payments"}, Protocol: protocol})
		must(t, err)
		before := p.waitForMetrics("both listeners consume", 20*time.Second,
			of("idle_members", "")+" 0", of("members", "")+" 2", of("current_offset_sum", `,topic="payments"`)+" >0")

		must(t, payments.Kill())
		problem := p.waitForUnreadTopic(group, "payments")
		p.checkPageReports("KafkaConsumerGroupLagging")
		rebalances := of("rebalances_total", "")
		p.waitForMetrics("the rebalance is counted", time.Second, fmt.Sprintf("%s >%v", rebalances, before.values[rebalances]))

		must(t, c.Paste(ctx, problem.Steps.Command()))
		p.waitForMetrics("the problem ends", 10*time.Second, "!kafka_problem_start_timestamp_seconds", of("status", `,status="ok"`)+" 1")
	}
}

// waitForUnreadTopic waits until an alert fires for a group, and returns its problem, which must name a topic.
func (p *program) waitForUnreadTopic(group, topic string) (problem api.Problem) {
	p.t.Helper()
	p.waitFor("the group alerts", 30*time.Second, func() error {
		var list struct{ Clusters [1]api.Cluster }
		p.getJSON("/api/v1/clusters", &list)
		var alerts api.Alerts
		p.getJSON("/api/v1/alerts?cluster=c", &alerts)
		problems := list.Clusters[0].Troubles
		for _, a := range alerts.Data.Alerts {
			fires := a.Labels.Get("consumergroup") == group && a.State == "firing"
			if fires && len(problems) > 0 && strings.Contains(problems[0].Reason, "topic "+topic) {
				problem = problems[0]
				p.t.Logf("%s\n%s\n%s\n%s %s", problem.Text, problem.Reason, problem.Action, a.Labels, a.Annotations)
				return nil
			}
		}
		return fmt.Errorf("problems %+v, alerts %+v", problems, alerts.Data.Alerts)
	})
	return problem
}
