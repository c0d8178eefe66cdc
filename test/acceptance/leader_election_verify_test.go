//go:build cluster && verify

package acceptance

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsReleases_PreferredLeaderElection covers the last release that needs the znode, the first and
// the last one with ZooKeeper that have a request for elections, and other kinds of controllers.
func TestCollectorsReleases_PreferredLeaderElection(t *testing.T) {
	t.Parallel()
	leadersComeBack := func(name string, spec testbed.Spec) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testPreferredLeaderElection(t, spec)
		})
	}
	for _, kafka := range testbed.Chosen("2.1.1", "2.4.1", "3.3.2", "3.9.2") {
		leadersComeBack(kafka, testbed.Spec{Kafka: kafka, KRaft: kafka == "3.3.2"})
	}
	leadersComeBack("4.4.0 with brokers that are controllers", testbed.Spec{Kafka: "4.4.0"})
	leadersComeBack("4.4.0 with controllers of their own", testbed.Spec{Kafka: "4.4.0", Brokers: 2, Controllers: 3})
}

// TestLeadersBalance_AutoLeaderRebalance enables auto.leader.rebalance in the brokers with an interval of a few
// seconds. It must not conflict with evenkeel.
func TestLeadersBalance_AutoLeaderRebalance(t *testing.T) {
	t.Parallel()
	onReleases(t, testAutoLeaderRebalance, "2.4.1", "4.4.0")
}

func testAutoLeaderRebalance(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Brokers: 3, OneJVM: kafka[0] < '4', Properties: map[string]string{
		"auto.leader.rebalance.enable": "true", "leader.imbalance.check.interval.seconds": "5",
	}})
	must(t, c.CreateTopic(ctx, "test", fortyPartitions()))
	p := startWithRebalancer(t, c, slowPolicy)
	for range 2 {
		loseLeadership(t, c, p)
		p.waitForMetrics(
			"the leaders are back",
			2*time.Minute,
			`kafka_broker_leader_imbalance_ratio{broker="0"} 0`,
			`kafka_not_preferred_partitions{electable="true"} 0`,
			"evenkeel_rebalance_run_in_progress 0",
			`evenkeel_rebalance_partitions_total{result="failed"} 0`,
			`evenkeel_rebalance_partitions_total{result="not_available"} 0`,
		)
	}
	before := p.waitForMetrics("a quiet cluster", time.Minute, "evenkeel_rebalance_run_in_progress 0")
	p.waitForPolls(20)
	after := p.waitForMetrics("it is quiet still", 10*time.Second, `kafka_broker_leader_imbalance_ratio{broker="0"} 0`)
	for _, series := range []string{
		"kafka_leader_elections_total",
		`evenkeel_rebalance_runs_total{result="success"}`,
		`evenkeel_rebalance_runs_total{result="partial"}`,
	} {
		if before.values[series] != after.values[series] {
			t.Errorf("%s went from %v to %v while nothing happened", series, before.values[series], after.values[series])
		}
	}
	page, err := p.get("/clusters/c/elections")
	must(t, err)
	if !strings.Contains(page, "auto.leader.rebalance.enable=true") {
		t.Error("the page does not say that the brokers elect by themselves")
	}
}

// TestRebalanceElections_RestartWithDefaults leaves the leaders to Kafka's balancer, whose setting a dedicated
// controller does not reveal. It takes one round of that balancer, which is five minutes.
func TestRebalanceElections_RestartWithDefaults(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1, Properties: map[string]string{"auto.leader.rebalance.enable": "true"}})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}, {0, 2, 1}}))
	brokers := "--kafka.brokers=" + strings.Join(c.Bootstrap(), ",")
	p := start(t, "--cluster.name=c", brokers)
	p.waitForMetrics("the first poll", time.Minute, `kafka_broker_leader_imbalance_ratio{broker="0"} 0`)
	must(t, c.Broker(0).Restart(t.Context()))
	p.awaitImbalanceAdvice("not back after five minutes")
	if _, out, _ := run(t, "check", brokers); !strings.Contains(out, "Kafka normally moves leaders back") {
		t.Errorf("check: %s", out)
	}
	p.waitFor("Kafka has moved the leaders back", 7*time.Minute, func() error {
		page, err := p.get("/clusters/c/elections")
		must(t, err)
		if strings.Contains(page, "blocked") || strings.Contains(page, "Run evenkeel elect") {
			t.Fatalf("the Elections page: %s", page)
		}
		problems := p.status().Troubles
		for _, problem := range problems {
			if problem.Severity != "info" || !strings.Contains(problem.Action, "not back after five minutes") && !strings.HasPrefix(problem.Action, "Wait") {
				t.Fatalf("got %+v, want nothing to do", problem)
			}
		}
		if len(problems) > 0 {
			return fmt.Errorf("got %+v", problems)
		}
		return nil
	})
}

// TestRebalanceElections_SeveralInstances runs three instances for one cluster. Only one of them elects leaders,
// manual elections by others are rejected, and another one takes over when it fails.
func TestRebalanceElections_SeveralInstances(t *testing.T) {
	t.Parallel()
	for _, spec := range []testbed.Spec{
		{Kafka: "2.4.1", Brokers: 3, OneJVM: true},
		// These instances coordinate through a group. With the default timeout, controllers keep resigning on a busy
		// machine, which rightly blocks elections.
		{Kafka: "4.4.0", Brokers: 3, Properties: map[string]string{"controller.quorum.fetch.timeout.ms": "8000"}},
	} {
		t.Run(spec.Kafka, func(t *testing.T) {
			t.Parallel()
			testSeveralInstances(t, spec)
		})
	}
}

func testSeveralInstances(t *testing.T, spec testbed.Spec) {
	ctx := t.Context()
	c := testbed.StartT(t, withShortTrials(spec))
	must(t, c.CreateTopic(ctx, "test", fortyPartitions()))
	file := rebalanceConfig(t, c, slowPolicy)
	all := make([]*program, 3)
	for i := range all {
		all[i] = start(t, "--config.file="+file)
	}
	leader, others := awaitLeader(t, all)
	loseLeadership(t, c, leader)
	leader.waitForMetrics("a run", 2*time.Minute, "evenkeel_rebalance_run_in_progress 1", `kafka_broker_leaders{broker="0"} >0`)
	code, _, out := run(t, "elect", "--config.file="+file, "--yes", "--force", "--log.level=error")
	if code != 2 || !strings.Contains(out, fmt.Sprint("pid ", leader.cmd.Process.Pid)) {
		t.Errorf("elect beside a run: status %d, it does not name who makes it:\n%s", code, out)
	}
	leader.waitForMetrics(
		"the run is over",
		2*time.Minute,
		`evenkeel_rebalance_runs_total{result="success"} 1`,
		`kafka_broker_leader_imbalance_ratio{broker="0"} 0`,
	)
	for _, p := range others {
		p.waitForMetrics(
			"another one has made no run",
			10*time.Second,
			"evenkeel_rebalance_is_leader 0",
			`evenkeel_rebalance_runs_total{result="success"} 0`,
			`evenkeel_rebalance_runs_total{result="partial"} 0`,
			`evenkeel_rebalance_runs_total{result="failed"} 0`,
		)
	}
	leader.kill()
	killed := time.Now()
	next, _ := awaitLeader(t, others)
	if took := time.Since(killed); took > 15*time.Second {
		t.Errorf("another took over after %v; a session lasts 6 s", took)
	}
	command := func(args ...string) {
		t.Helper()
		if code, out, errs := run(t, append(args, "--config.file="+file)...); code != 0 {
			t.Errorf("%s: status %d\n%s%s", args, code, out, errs)
		}
	}
	command("pause") // reaches all instances
	loseLeadership(t, c, next)
	next.waitForMetrics("the pause blocks a run", time.Minute, `evenkeel_rebalance_blocked{reason="paused"} >0`)
	command("resume")
	next.waitForMetrics(
		"a run of the next instance",
		2*time.Minute,
		`evenkeel_rebalance_runs_total{result="success"} 1`,
		`kafka_broker_leader_imbalance_ratio{broker="0"} 0`,
	)
	checkNoPendingElection(t, c)
}

// awaitLeader waits until exactly one instance is the leader, and returns it and the others.
func awaitLeader(t *testing.T, all []*program) (leader *program, others []*program) {
	t.Helper()
	all[0].waitFor("one of them decides", time.Minute, func() error {
		leader = nil
		others = nil
		for _, p := range all {
			s, err := p.scrape()
			if err != nil {
				return err
			}
			switch {
			case s.values["evenkeel_rebalance_is_leader"] != 1:
				others = append(others, p)
			case leader != nil:
				return errors.New("two do")
			default:
				leader = p
			}
		}
		if leader == nil {
			return errors.New("none does")
		}
		return nil
	})
	return leader, others
}

// TestRebalanceElections_Manual tests manual elections, pausing, resuming, and excluding topics, with
// ZooKeeper and in KRaft mode.
func TestRebalanceElections_Manual(t *testing.T) {
	t.Parallel()
	onReleases(t, testManualElection, "0.9.0.1", "3.9.2", "4.4.0")
}

func testManualElection(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, withShortTrials(testbed.Spec{Kafka: kafka, Brokers: 3}))
	must(t, c.CreateTopic(ctx, "test", fortyPartitions()))
	p, file := startWithAdmin(t, c, "mode: dry_run, "+fastPolicy, filepath.Join(t.TempDir(), "state.json"))
	elect := func(code int, says string, args ...string) {
		t.Helper()
		got, out, errs := run(t, append([]string{"elect", "--config.file=" + file, "--log.level=error"}, args...)...)
		if got != code || !strings.Contains(out+errs, says) {
			t.Errorf("elect %v: status %d, want %d; it does not say %q:\n%s%s", args, got, code, says, out, errs)
		}
	}
	p.waitForPolls(1)
	elect(0, "nothing to elect")
	loseLeadership(t, c, p)
	p.waitForMetrics("a dry run", time.Minute, "evenkeel_rebalance_candidates 40", `evenkeel_rebalance_runs_total{result="dry_run"} >0`)
	elect(0, "plan: elect the preferred leaders of 40 partitions", "--dry-run")
	elect(2, "canceled") // no answer to the confirmation prompt
	elect(0, "3 restored", "--yes", "--max=3")
	elect(0, "nothing to elect", "--yes", "--topic=^other$")
	elect(0, "nothing to elect", "--yes", "--broker=1")
	p.post(t, http.StatusOK, "/-/rebalance/exclude?broker=0&for=1h&reason=new+disk")
	p.waitForMetrics(
		"broker 0 is excluded",
		30*time.Second,
		`evenkeel_rebalance_blocked{reason="excluded"} 37`,
		"evenkeel_rebalance_candidates 0",
	)
	elect(2, "new disk", "--yes")
	p.post(t, http.StatusOK, "/-/rebalance/exclude?broker=0&for=0s")
	command := func(args ...string) {
		t.Helper()
		if code, out, errs := run(t, append(args, "--config.file="+file)...); code != 0 {
			t.Errorf("%v: status %d: %s%s", args, code, out, errs)
		}
	}
	command("pause", "--reason=migration")
	p.waitForMetrics("paused", 30*time.Second, `evenkeel_rebalance_blocked{reason="paused"} 37`, "evenkeel_rebalance_candidates 37")
	elect(2, ": migration", "--yes")
	elect(0, "37 restored", "--yes", "--force")
	command("resume")
	p.waitForMetrics(
		"nothing is left to do",
		30*time.Second,
		"evenkeel_rebalance_candidates 0",
		`kafka_broker_leader_imbalance_ratio{broker="0"} 0`,
	)
	p.post(t, http.StatusBadRequest, "/-/rebalance/exclude?broker=x&for=1h")
	checkNoPendingElection(t, c)
}
