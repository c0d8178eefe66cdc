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

// TestRebalanceElections_WithoutGroup kills broker 2, which the partition of evenkeel's group needs.
func TestRebalanceElections_WithoutGroup(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		replicas []int32
		minISR   string
	}{
		"offline":       {[]int32{2}, "1"},
		"below min ISR": {[]int32{1, 2}, "2"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			spec := testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1, Properties: map[string]string{"offsets.topic.num.partitions": "1"}}
			kafka := testbed.StartT(t, withShortTrials(spec))
			must(t, kafka.CreateTopicWith(t.Context(), "__consumer_offsets", [][]int32{c.replicas}, map[string]string{"min.insync.replicas": c.minISR}))
			must(t, kafka.CreateTopic(t.Context(), "test", [][]int32{{0, 1}, {0, 1}, {0, 1}, {1, 0}}))
			testElectionsWithoutGroup(t, kafka, name)
		})
	}
}

func testElectionsWithoutGroup(t *testing.T, c *testbed.Cluster, cause string) {
	const policy = "mode: auto, settle: 2s, batch_pause: 1s"
	const paused = `evenkeel_rebalance_blocked{reason="paused"} 3`
	state := filepath.Join(t.TempDir(), "state.json")
	p, file := startWithAdmin(t, c, policy, state)
	restartBroker := func() {
		must(t, c.Broker(0).Terminate(t.Context()))
		p.waitForMetrics("others lead", time.Minute, `kafka_broker_leaders{broker="0"} 0`)
		must(t, c.Broker(0).Start(t.Context()))
	}
	p.waitForMetrics("it runs the elections", time.Minute, "evenkeel_rebalance_is_leader 1")
	must(t, c.Broker(2).KillAndExpire(t.Context()))
	restartBroker()
	p.waitForMetrics("its leaders return", 2*time.Minute, balanced, started, `evenkeel_rebalance_runs_total{result="success"} >0`)
	if run := p.elections().Runs[0]; !strings.Contains(run.LockError, cause) {
		t.Errorf("got %+v", run)
	}
	if page, err := p.get("/clusters/c/elections"); err != nil || !strings.Contains(page, "elects without the lock") {
		t.Errorf("the page does not show the outage: %v\n%s", err, page)
	}

	// A pause holds, also after a restart. A new instance does not know of it, and has to wait.
	expectExit(t, exitYes, file, "pause")
	p.stop()
	p, file = startWithAdmin(t, c, policy, state)
	second, _ := startWithAdmin(t, c, policy, "")
	restartBroker()
	p.waitForMetrics("the pause holds", 2*time.Minute, paused, "evenkeel_rebalance_is_leader 1")
	second.waitForMetrics("the new instance waits", 2*time.Minute, `evenkeel_rebalance_blocked{reason="not_leader"} 3`)
	expectExit(t, exitNo, file, "elect", "--yes")

	// The command elects through the instance, and then on its own.
	for range 2 {
		for _, flag := range []string{"--dry-run", "--yes"} {
			if out := expectExit(t, exitYes, file, "elect", "--force", "--max=1", flag); !strings.Contains(out, cause) {
				t.Errorf("elect %s does not warn", flag)
			}
		}
		file = rebalanceConfig(t, c, policy)
	}

	must(t, c.Broker(2).Start(t.Context()))
	second.waitFor("the pause is shared", 2*time.Minute, func() error {
		if status := second.elections().Clusters[0]; status.Paused == nil {
			return fmt.Errorf("got %+v", status)
		}
		return nil
	})
	second.post(t, 200, "/-/rebalance/resume")
	p.waitForMetrics("the last leader returns", 2*time.Minute, balanced)
	p.waitFor("one instance is on standby", time.Minute, func() error {
		a, _ := p.get("/clusters/c/elections")
		b, _ := second.get("/clusters/c/elections")
		if strings.Count(a+b, "on standby") != 1 || strings.Count(a+b, "runs the elections") != 1 {
			return fmt.Errorf("got %s\n%s", a, b)
		}
		return nil
	})
}
