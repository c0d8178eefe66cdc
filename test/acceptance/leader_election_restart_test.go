//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestRebalanceElections_KilledEvenkeel kills evenkeel, and checks what the next one knows.
func TestRebalanceElections_KilledEvenkeel(t *testing.T) {
	t.Parallel()
	c := startElectionCluster(t, testbed.Spec{Kafka: "4.4.0"})
	t.Run("during a run", func(t *testing.T) { testKilledDuringRun(t, c) })
	t.Run("after a pause", func(t *testing.T) { testKilledAfterPause(t, c) })
}

// testKilledAfterPause has another host pause elections and exclude a broker. Both last if there is a state
// file, and otherwise the answer says that they do not.
func testKilledAfterPause(t *testing.T, c *testbed.Cluster) {
	elsewhere := rebalanceConfig(t, c, "mode: auto")
	pause := func(endsWithRestart bool) {
		t.Helper()
		for _, command := range [][]string{{"pause"}, {"exclude", "0", "--for=1h"}} {
			code, out, errs := run(t, append(command, "--config.file="+elsewhere)...)
			if code != 0 || strings.Contains(out, "state_file") != endsWithRestart {
				t.Errorf("%s: status %d, says %q %s", command, code, out, errs)
			}
		}
	}
	p, _ := startWithAdmin(t, c, "mode: auto", "")
	p.waitForMetrics("it runs the elections", time.Minute, "evenkeel_rebalance_is_leader 1")
	pause(true)
	p.stop()
	const policy = "mode: auto, settle: 100ms"
	state := filepath.Join(t.TempDir(), "state.json")
	file := rebalanceConfig(t, c, policy)
	text, err := os.ReadFile(file)
	must(t, err)
	rarely := strings.Replace(string(text), "interval: 500ms", "interval: 1m", 1) // no poll before it is killed
	writeConfig(t, file, fmt.Sprintf("%sstate_file: %q\n", rarely, state))
	p = start(t, "--config.file="+file)
	p.waitForMetrics("it runs the elections", time.Minute, "evenkeel_rebalance_is_leader 1")
	pause(false)
	p.kill()
	p, _ = startWithAdmin(t, c, policy, state)
	loseLeadership(t, c, p)
	p.waitForMetrics("the exclusion lasts", time.Minute, `evenkeel_rebalance_blocked{reason="excluded"} >39`)
	p.post(t, 200, "/-/rebalance/exclude?broker=0&for=0s")
	p.waitForMetrics("the pause, too", time.Minute, `evenkeel_rebalance_blocked{reason="paused"} >39`)
}

// testKilledDuringRun checks that the journal has every partition that the run elected. Then it elects the
// others.
func testKilledDuringRun(t *testing.T, c *testbed.Cluster) {
	ctx := t.Context()
	state := filepath.Join(t.TempDir(), "state.json")
	p, _ := startWithAdmin(t, c, "mode: auto, settle: 100ms, batch_size: 5, batch_pause: 1s", state)
	loseLeadership(t, c, p)
	p.waitForMetrics("a run", time.Minute, `kafka_broker_leaders{broker="0"} >9`)
	p.kill()
	partitions, err := c.Partitions(ctx, "test")
	must(t, err)
	p, _ = startWithAdmin(t, c, "mode: off", state)
	journal := p.elections()
	recorded := map[int32]bool{}
	for _, run := range journal.Runs {
		for _, outcome := range run.Partitions {
			recorded[outcome.ID] = recorded[outcome.ID] || outcome.Topic == "test"
		}
	}
	for _, partition := range partitions {
		if partition.Leader == 0 && !recorded[partition.ID] {
			t.Errorf("the journal does not have the election of partition %d: %+v", partition.ID, journal.Runs)
		}
	}
	p.stop()
	must(t, c.ElectPreferred(ctx, "test"))
	must(t, c.ElectPreferred(ctx, "__consumer_offsets")) // where evenkeel's group is stored
}
