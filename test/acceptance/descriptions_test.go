//go:build cluster && verify

package acceptance

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// startPlainInbox starts an Alertmanager that knows nothing of evenkeel.
func startPlainInbox(t *testing.T) *inbox {
	return startInboxWith(t, `route: {receiver: chat, group_by: ["..."], group_wait: 1s}
receivers:
  - name: chat
    slack_configs:
      - api_url: http://chat.example.org/chat
        title: "{{ .CommonAnnotations.summary }}"
        text: "{{ .CommonAnnotations.description }}"
`)
}

// TestAlertsNotifications_Descriptions checks what people get from a template with only summary and description. It
// includes the recipe for a threshold in messages.
func TestAlertsNotifications_Descriptions(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka:          "3.9.2",
		Brokers:        3,
		ZooKeepers:     1,
		SessionTimeout: time.Minute,
		Properties:     map[string]string{"replica.lag.time.max.ms": "8000"},
	})
	must(t, c.CreateTopic(ctx, "orders", [][]int32{{0, 1, 2}}))
	_, err := c.StartProducer(ctx, "orders", 20)
	must(t, err)
	consumer, err := c.StartConsumer(ctx, "billing", "orders")
	must(t, err)

	own := startPlainInbox(t)
	ofPrometheus := startPlainInbox(t)
	recipe := tempFile(t, recipeBlocks(t, "yaml", " for: 5m", " for: 5s")[3])
	file := tempFile(t, fmt.Sprintf(`clusters:
  - name: prod
    zookeeper: {servers: [%s]}
    poll: {interval: 3s}
    metrics: {per_partition: false}
    groups: {objectives: [{max_lag: 30s}]}
alerts:
  evaluate: true
  alertmanagers: [{url: %q}]
  extra_rule_files: [%q]
  overrides: {KafkaBrokerDown: {for: 30s}, KafkaConsumerGroupLagging: {for: 30s}}
`, c.ZooKeeperConnect(), own.alertmanager.url, recipe))
	p := start(t, "--config.file="+file)
	rules := t.TempDir()
	if status, _, errs := run(t, "rules", "--config.file="+file, "--output="+rules); status != 0 {
		t.Fatal(errs)
	}
	startPrometheus(t, p.url, ofPrometheus.alertmanager.url, "2s", []string{filepath.Join(rules, "*.yml"), recipe})
	expect := func(texts ...string) {
		for way, in := range map[string]*inbox{"evenkeel": own, "Prometheus": ofPrometheus} {
			message := ""
			p.waitFor(fmt.Sprintf("%s notifies %q", way, texts), 4*time.Minute, func() (err error) {
				message, err = in.find(texts)
				return err
			})
			t.Logf("by %s: %s", way, message)
		}
	}

	p.waitForMetrics("the group commits", 2*time.Minute, `kafka_consumergroup_current_offset_sum{consumergroup="billing",topic="orders"} >100`)
	must(t, consumer.Stop())
	expect("billing", "no members", " waiting", "restart its consumers")
	if message, err := own.find([]string{"is behind on topic"}); err == nil {
		t.Errorf("the recipe fires below its threshold: %s", message)
	}
	must(t, c.Produce(ctx, "orders", 0, 10001))
	expect("Group billing is behind on topic orders", "messages are waiting in cluster prod")

	// Nobody would learn of the shrinks while the controller is frozen.
	controller, err := c.Controller(ctx)
	must(t, err)
	follower := 1
	if controller == c.Broker(follower) {
		follower = 2
	}
	outOfSync := fmt.Sprintf(`kafka_broker_out_of_sync_replicas{broker="%d"}`, follower)
	for range 5 {
		must(t, c.Broker(follower).Freeze())
		p.waitForMetrics("the follower leaves the ISR", time.Minute, outOfSync+" >0")
		must(t, c.Broker(follower).Thaw())
		p.waitForMetrics("the follower returns", time.Minute, outOfSync+" 0")
		// Episodes only count separately if the follower has kept up in between.
		time.Sleep(10 * time.Second)
	}
	expect("Replication keeps falling behind", fmt.Sprint("to broker ", follower), "Do: ")

	must(t, c.Broker(0).KillAndExpire(ctx))
	expect("Broker 0 (", "not registered", "under-replicated", "Start broker 0")
}
