//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsPolling_WithoutZooKeeper polls a broker that has lost ZooKeeper. Each request for the settings of a
// topic blocks one of its request handlers until ZooKeeper is back, and producers need the same handlers.
func TestCollectorsPolling_WithoutZooKeeper(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 1, ZooKeepers: 1, Properties: map[string]string{"num.io.threads": "8"}})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.ZooKeeper(0).Kill())
	p := start(t, "--kafka.brokers="+c.Bootstrap()[0], "--poll.interval=2s", "--poll.timeout=2s")
	p.waitForPolls(20)
	p.waitForVerdict("warning", "ZooKeeper may be down")
	// Restart checks with one state directory block one thread together, and other commands none.
	stateDirectory := "STATE_DIRECTORY=" + t.TempDir()
	for range 8 {
		run(t, "check", "--kafka.brokers="+c.Bootstrap()[0])
		check := newCommand(t, "check", "--restart=0", "--kafka.brokers="+c.Bootstrap()[0])
		check.Env = append(check.Env, stateDirectory)
		if out, err := check.CombinedOutput(); err == nil {
			t.Errorf("the restart is approved without ZooKeeper: %s", out)
		}
	}
	failed, err := c.TryProduce(ctx, []string{"test"})
	must(t, err)
	must(t, failed["test"])
}

// TestCollectorsWriteprobe_LeavesThreads hangs the disk of a broker that closes idle connections soon, so that no
// request stays open.
func TestCollectorsWriteprobe_LeavesThreads(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{
		Kafka: "4.4.0", Brokers: 1, HangingDisks: true,
		Properties: map[string]string{"num.io.threads": "8", "connections.max.idle.ms": "20000"},
	})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0}}))
	p := start(t, probeConfig(t, c))
	p.waitForMetrics("the broker is probed", 2*time.Minute, isProbed(0))
	must(t, c.Broker(0).HangFileSystem())
	p.awaitProblem("holding back its writes", true, 2*time.Minute)
	p.awaitProblem("holding back its disk requests", true, 5*time.Minute)
	for range 3 {
		p.waitForPolls(10)
	}
	stacks, err := exec.CommandContext(t.Context(), "jstack", fmt.Sprint(c.Broker(0).PID())).Output()
	must(t, err)
	for handler, want := range map[string]int{"handleProduceRequest": 2, "handleDescribeLogDirsRequest": 1} {
		if blocked := strings.Count(string(stacks), "KafkaApis."+handler+"("); blocked != want {
			t.Errorf("%d threads are in %s, want %d", blocked, handler, want)
		}
	}
	t.Logf("%d of 8 threads are busy", strings.Count(string(stacks), "KafkaApis.handle("))
	must(t, c.Broker(0).RecoverDisk())
	p.awaitProblem(acceptsNothing, false, 2*time.Minute)
	must(t, c.Broker(0).Restart(t.Context()))
	p.waitForMetrics("disk requests have resumed", 3*time.Minute, `evenkeel_collector_success{collector="disks"} 1`)
}
