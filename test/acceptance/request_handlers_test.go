//go:build cluster && verify

package acceptance

import (
	"testing"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestPollingWithoutZooKeeper polls a broker that has lost ZooKeeper. Each request for the settings of a topic blocks
// one of its request handlers until ZooKeeper is back, and producers need the same handlers.
func TestPollingWithoutZooKeeper(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 1, ZooKeepers: 1, Properties: map[string]string{"num.io.threads": "8"}})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.ZooKeeper(0).Kill())
	p := start(t, "--kafka.brokers="+c.Bootstrap()[0], "--poll.interval=2s", "--poll.timeout=2s")
	p.waitForPolls(20)
	failed, err := c.TryProduce(ctx, []string{"test"})
	must(t, err)
	must(t, failed["test"])
}
