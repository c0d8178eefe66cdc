//go:build cluster && verify

package acceptance

import (
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBadRoll runs the documented rolling restart. The first broker returns with a listener that the others cannot reach.
func TestBadRoll(t *testing.T) {
	testbed.Isolate(t, func(t *testing.T) {
		ctx := t.Context()
		c := testbed.StartT(t, withShortTrials(testbed.Spec{
			Kafka: "4.4.0", Brokers: 3, Controllers: 1, SeparateHosts: true,
			Properties: map[string]string{"min.insync.replicas": "2"},
		}))
		must(t, c.CreateTopic(ctx, "busy", [][]int32{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {2, 0, 1}}))
		must(t, c.CreateTopic(ctx, "idle", [][]int32{{0, 1, 2}}))
		must(t, c.CreateTopic(ctx, "single", [][]int32{{0}}))
		for partition := range int32(4) {
			must(t, c.Produce(ctx, "busy", partition, 10))
		}
		var repair func() error
		restarted, out, err := runRollingRestart(t, c, func() {
			var err error
			repair, err = c.Broker(0).CutFollowers(ctx)
			if err != nil {
				t.Error(err)
			}
		})
		if err == nil || restarted != "kafka0" || !strings.Contains(out, "broker 0 has lost the followers of idle-0") {
			t.Fatalf("the script restarted %q and ended with %v", restarted, err)
		}

		file := rebalanceConfig(t, c, "mode: off")
		expectExit(t, exitNo, file, "elect", "--yes", "--skip-settle")
		expectExit(t, exitNo, file, "check", "--restart=1")
		busy, err := c.Partitions(ctx, "busy")
		must(t, err)
		for _, p := range busy {
			if p.Leader == 0 || len(p.ISR) != 3 {
				t.Errorf("the trial has touched busy-%d: %+v", p.ID, p)
			}
		}
		p := startOnNetwork(t, c)
		p.awaitBlame("KafkaUnderMinISR", "Broker 0", "followers")

		must(t, repair())
		expectExit(t, exitYes, file, "elect", "--yes", "--skip-settle", "--wait="+time.Minute.String())
		awaitPreferredLeaders(t, c, "busy")
	})
}
