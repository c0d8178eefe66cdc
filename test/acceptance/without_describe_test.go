//go:build cluster && verify

package acceptance

import (
	"fmt"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestSelfDenials_RecoveryWithoutDescribe checks that the problems of a user without DESCRIBE on the cluster resolve,
// also those in the state file.
func TestSelfDenials_RecoveryWithoutDescribe(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 1, Controllers: 1, Authorizer: true,
		Listeners: []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
		Users:     map[string]string{"tenant": "right"},
	})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Allow(ctx, "tenant", sarama.AclResourceTopic, "*", sarama.AclOperationDescribe, sarama.AclOperationDescribeConfigs))
	must(t, c.Allow(ctx, "tenant", sarama.AclResourceGroup, "*", sarama.AclOperationDescribe))
	p := start(t, "--config.file="+tempFile(t, fmt.Sprintf(`
clusters:
  - name: c
    poll: {interval: %s, timeout: 10s}
    kafka: {brokers: [%s], sasl: {mechanism: PLAIN, username: tenant, password: right}}
`, pollInterval, c.Listener("SECURE")[0])))
	p.awaitOnlyInformation()

	controller := c.Controllers()[0]
	must(t, controller.Freeze())
	p.awaitSeverity("KafkaNoController", "critical")
	p.stop()
	must(t, controller.Thaw())
	p.restart()
	p.awaitOnlyInformation()

	must(t, c.Broker(0).Kill())
	p.awaitSeverity("KafkaClusterUnreachable", "critical")
	must(t, c.Broker(0).Start(ctx))
	p.awaitOnlyInformation()
}

// awaitOnlyInformation waits until each problem is observed, and causes no alert.
func (p *program) awaitOnlyInformation() {
	p.t.Helper()
	p.waitForPolls(1)
	p.waitFor("all problems resolve", 40*time.Second, func() error {
		for _, problem := range p.status().Troubles {
			if !problem.Seen || len(problem.Alerts) > 0 {
				return fmt.Errorf("a problem is %+v", problem)
			}
		}
		return nil
	})
}
