//go:build cluster && verify

package acceptance

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// guardSettle is several polls long, so that an election that does not wait for it comes clearly too early.
const guardSettle = 8 * time.Second

// TestRebalanceElections_RefusedConnections lets the preferred leader refuse new connections right before its election. It
// still answers on those that evenkeel has open.
func TestRebalanceElections_RefusedConnections(t *testing.T) {
	t.Parallel()
	for _, spec := range []testbed.Spec{{Kafka: "0.9.0.1", ZooKeepers: 1}, {Kafka: "4.4.0", Controllers: 1}} {
		t.Run(spec.Kafka, func(t *testing.T) {
			t.Parallel()
			spec.Proxies = true
			c := testbed.StartT(t, spec)
			p, file := startBeforeElection(t, c)
			c.Proxy(0).RefuseNew()
			expectExit(t, exitYes, file, "resume")
			p.waitForMetrics("it is blocked", guardSettle, `evenkeel_rebalance_blocked{reason="replica_unavailable"} 1`)
			expectExit(t, exitNo, file, "elect", "--yes", "--force")
			p.waitForPolls(5)
			checkNotElected(t, c, "test")

			restored := time.Now()
			c.Proxy(0).Restore()
			awaitPreferredLeaders(t, c, "test")
			if waited := time.Since(restored); waited < guardSettle {
				t.Errorf("broker 0 was elected %v after it accepted connections again, want at least %v", waited, guardSettle)
			}
			p.waitForMetrics("no run has failed", guardSettle, `evenkeel_rebalance_runs_total{result="success"} 1`,
				`evenkeel_rebalance_runs_total{result="failed"} 0`)
		})
	}
}

// startBeforeElection starts evenkeel in mode auto, and returns when only a pause keeps it from electing broker 0 for
// the one partition of topic "test".
func startBeforeElection(t *testing.T, c *testbed.Cluster) (p *program, file string) {
	t.Helper()
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1}}))
	brokers := c.ProxiedBootstrap()
	if brokers == nil {
		brokers = c.Bootstrap()
	}
	text := fmt.Sprintf(`state_file: %s
clusters:
  - name: c
    kafka: {brokers: [%s], listener: %q}
    poll: %s
    rebalance: {mode: auto, settle: %s, lock_path: ""}
`, filepath.Join(t.TempDir(), "state.json"), strings.Join(brokers, ", "), c.ProxyListener(), pollConfig, guardSettle)
	if len(c.ZooKeepers()) > 0 {
		text += fmt.Sprintf("    zookeeper: {servers: [%s]}\n", c.ZooKeeperConnect())
	}
	file = tempFile(t, text)
	p = start(t, "--config.file="+file)
	p.waitForMetrics("it runs the elections", time.Minute, "evenkeel_rebalance_is_leader 1")
	expectExit(t, exitYes, file, "pause")
	loseLeadership(t, c, p)
	p.waitForMetrics("broker 0 has settled", time.Minute, "evenkeel_rebalance_candidates 1", `evenkeel_rebalance_blocked{reason="settling"} 0`)
	return p, file
}

// These are sets of exit statuses of the commands. For check, yes means healthy, and no means critical.
var (
	exitYes     = []int{0}
	exitFailed  = []int{1}
	exitNo      = []int{2}
	exitUnknown = []int{3}
	exitNotYes  = []int{2, 3}
)

// expectExit runs a command with a configuration file, checks its exit status, and returns all its output.
func expectExit(t *testing.T, want []int, file string, args ...string) string {
	t.Helper()
	// On a busy machine, a broker can really be slow for a while. A check changes nothing, so it can be repeated.
	mayRepeat := args[0] == "check" && slices.Equal(want, exitYes)
	deadline := time.Now().Add(slowBrokerWait)
	for {
		code, out, errs := run(t, append(args, "--config.file="+file, "--log.level=error")...)
		t.Logf("%v with %s:\n%s%s", args, filepath.Base(file), out, errs)
		if slices.Contains(want, code) {
			return out + errs
		}
		isSlow := strings.Contains(out, alert.BrokerSlow.Name)
		if !mayRepeat || !isSlow || time.Now().After(deadline) {
			t.Errorf("%v exits with %d, want one of %v", args, code, want)
			return out + errs
		}
		time.Sleep(10 * time.Second)
	}
}

func (p *program) status() (c api.Cluster) {
	p.t.Helper()
	p.getJSON("/api/v1/clusters/c", &c)
	return c
}

// awaitSeverity waits for a problem with an alert and a severity.
func (p *program) awaitSeverity(alert, severity string) {
	p.t.Helper()
	p.waitFor(alert+" is "+severity, 30*time.Second, func() error {
		problems := p.status().Troubles
		for _, problem := range problems {
			if problem.Alert == alert && problem.Severity == severity {
				return nil
			}
		}
		return fmt.Errorf("the problems are %+v", problems)
	})
}

// awaitPreferredLeaders waits until Kafka says that all partitions of a topic have their preferred leaders.
func awaitPreferredLeaders(t *testing.T, c *testbed.Cluster, topic string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute+slowBrokerWait)
	defer cancel()
	must(t, c.WaitForTopic(ctx, topic, func(partitions []testbed.Partition) bool {
		return !slices.ContainsFunc(partitions, func(p testbed.Partition) bool { return p.Leader != p.Replicas[0] })
	}))
}

// checkNotElected ends the test if a partition of a topic has its preferred leader.
func checkNotElected(t *testing.T, c *testbed.Cluster, topic string) {
	t.Helper()
	partitions, err := c.Partitions(t.Context(), topic)
	must(t, err)
	for _, p := range partitions {
		if p.Leader == p.Replicas[0] {
			t.Fatalf("broker %d was elected for %s-%d", p.Leader, topic, p.ID)
		}
	}
}
