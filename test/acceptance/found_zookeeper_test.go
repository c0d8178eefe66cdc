//go:build cluster && verify

package acceptance

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// twinMetrics matches the series that must not depend on how evenkeel has learned of ZooKeeper.
var twinMetrics = regexp.MustCompile(`^(zk_(up|server_mode|ensemble_)|kafka_(brokers|broker_(status|leader)|isr_|under_|offline_|active_|cluster_health)|evenkeel_limited)`)

// awaitSameView waits until two instances export the same series and have the same alerts.
func awaitSameView(found, configured *program, what string, want ...string) {
	found.t.Helper()
	found.waitForMetrics(what, time.Minute, want...)
	view := func(p *program) (lines []string, err error) {
		s, err := p.scrape()
		for _, series := range slices.Sorted(maps.Keys(s.values)) {
			if twinMetrics.MatchString(series) {
				lines = append(lines, fmt.Sprint(series, " ", s.values[series]))
			}
		}
		for _, problem := range p.onlyCluster().Troubles {
			for _, a := range problem.Alerts {
				lines = append(lines, a.Name+": "+problem.Text)
			}
		}
		return lines, err
	}
	found.waitFor("both instances agree: "+what, 30*time.Second, func() error {
		got, err := view(found)
		if err != nil {
			return err
		}
		wanted, err := view(configured)
		if err != nil || slices.Equal(got, wanted) {
			return err
		}
		onlyGot := slices.DeleteFunc(slices.Clone(got), func(line string) bool { return slices.Contains(wanted, line) })
		onlyWanted := slices.DeleteFunc(wanted, func(line string) bool { return slices.Contains(got, line) })
		return fmt.Errorf("got %q instead of %q", onlyGot, onlyWanted)
	})
}

// TestQuorumFound_Story compares an instance that only knows a broker with one that has zookeeper.servers.
func TestQuorumFound_Story(t *testing.T) {
	t.Parallel()
	onReleases(t, func(t *testing.T, kafka string) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{
			Kafka: kafka, Chroot: "/kafka", Proxies: true,
			Properties: map[string]string{"inter.broker.listener.name": "PROXY", "replica.lag.time.max.ms": "4000"},
		})
		must(t, c.CreateTopic(ctx, "test", assignment))
		must(t, c.Produce(ctx, "test", 0, 10))
		must(t, c.CommitOffset(ctx, "story", "test", 0, 10))
		must(t, c.ZooKeeper(2).Kill())
		flag := "--kafka.brokers=" + strings.Join(c.Bootstrap(), ",")
		found := start(t, pollFlags(flag)...)
		configured := start(t, pollFlags(flag, "--zookeeper.servers="+c.ZooKeeperConnect())...)
		awaitSameView(found, configured, "a server is down at the start", "zk_ensemble_servers 3", "zk_ensemble_serving_voters 2")
		if code, out, _ := run(t, "check", flag); code != 1 || !strings.Contains(out, "ZooKeeper 2 of 3") {
			t.Errorf("check exits with %d:\n%s", code, out)
		}
		must(t, c.ZooKeeper(2).Start(ctx))
		awaitSameView(found, configured, "the server has returned", "zk_ensemble_serving_voters 3")

		leader, err := c.ZooKeeperLeader(ctx)
		must(t, err)
		must(t, leader.Kill())
		awaitSameView(found, configured, "a new leader", "zk_ensemble_serving_voters 2", "zk_ensemble_leaders 1")
		must(t, leader.Start(ctx))
		awaitSameView(found, configured, "the old leader follows", "zk_ensemble_serving_voters 3")

		for range 2 {
			shrinkBriefly(t, c)
		}
		awaitSameView(found, configured, "short shrinks", `kafka_isr_shrinks_total{broker="1"} >1`)

		must(t, c.Broker(0).KillAndExpire(ctx))
		awaitSameView(found, configured, "a killed broker", "kafka_brokers 1", `kafka_broker_leaders{broker="0"} 0`)
		must(t, c.Broker(0).Start(ctx))
		awaitSameView(found, configured, "the imbalance", "kafka_brokers 2", `kafka_broker_leader_imbalance_ratio{broker="0"} 1`,
			`kafka_under_replicated_partitions{reason="lagging"} 0`)
		if code, out, errs := run(t, "elect", flag, "--yes", "--force"); code != 0 {
			t.Errorf("elect exits with %d:\n%s%s", code, out, errs)
		}
		awaitSameView(found, configured, "the election", `kafka_broker_leader_imbalance_ratio{broker="0"} 0`)
		configured.stop()
		for _, path := range []string{"/evenkeel", "/kafka/evenkeel"} {
			if exists, _, err := c.ZK().Exists(path); exists || err != nil {
				t.Errorf("evenkeel has written %s: %t, %v", path, exists, err)
			}
		}
	}, "2.8.2", "3.9.2")
}

// shrinkBriefly drops broker 1 from the ISR of partition 0, and lets it return at once.
func shrinkBriefly(t *testing.T, c *testbed.Cluster) {
	t.Helper()
	awaitISR := func(want string) {
		waitFor(t, "the ISR is "+want, time.Minute, func() error {
			state, _, err := c.ZK().Get("/kafka/brokers/topics/test/partitions/0/state")
			if err == nil && !strings.Contains(string(state), `"isr":`+want) {
				return fmt.Errorf("the state is %s", state)
			}
			return err
		})
	}
	c.Proxy(0).HoldFollowers(1)
	must(t, c.Produce(t.Context(), "test", 0, 1))
	awaitISR("[0]")
	c.Proxy(0).Restore()
	awaitISR("[0,1]")
}

// TestQuorumFound_OtherServers has a zookeeper.connect with a server that is gone, and one that later belongs to another
// cluster. Then the znodes need a login. None of that may page.
func TestQuorumFound_OtherServers(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	other := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 1, ZooKeepers: 1})
	reused, err := testbed.NewProxy(other.ZooKeeper(0).Addr())
	must(t, err)
	defer reused.Close()
	reused.Refuse()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", Brokers: 1, OneJVM: true})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Broker(0).Terminate(ctx))
	properties, err := os.ReadFile(c.Broker(0).PropertiesFile())
	must(t, err)
	connect := fmt.Sprintf("\nzookeeper.connect=%s,%s,%s\n", c.ZooKeeperConnect(), testbed.FreeAddress(t), reused.Addr())
	must(t, os.WriteFile(c.Broker(0).PropertiesFile(), append(properties, connect...), 0o644))
	must(t, c.Broker(0).Start(ctx))

	flag := "--kafka.brokers=" + c.Bootstrap()[0]
	p := start(t, pollFlags(flag)...)
	wantHealthy := func(texts ...string) {
		t.Helper()
		p.waitForPolls(3)
		p.waitForVerdict("healthy", texts...)
		p.expectOnlyAlerts(0)
		if code, out, _ := run(t, "check", flag); code != 0 {
			t.Errorf("check exits with %d:\n%s", code, out)
		}
	}
	p.waitForMetrics("the whole list counts", time.Minute, "zk_ensemble_servers 5", "zk_ensemble_serving_voters 3")
	wantHealthy()
	reused.Restore()
	p.waitForMetrics("the other cluster's server is left out", time.Minute, "zk_ensemble_servers 4", "zk_ensemble_leaders 1")
	wantHealthy()

	// The broker keeps working, because it rarely reads these znodes.
	for _, path := range []string{"/brokers/ids", "/cluster/id"} {
		_, err = c.ZK().SetACL(path, zk.DigestACL(zk.PermAll, "kafka", "secret"), -1)
		must(t, err)
	}
	p.waitForMetrics("the brokers show the cluster", time.Minute, "!zk_up", "kafka_brokers 1")
	wantHealthy("ZooKeeper is not monitored")
}

// TestQuorumFound_IsEmptied restarts the ensemble without its data under a running broker.
func TestQuorumFound_IsEmptied(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", ZooKeepers: 1, Brokers: 1})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	p := start(t, pollFlags("--kafka.brokers="+c.Bootstrap()[0])...)
	p.waitForMetrics("ZooKeeper is found", time.Minute, "zk_ensemble_has_quorum 1")
	p.waitForVerdict("healthy")
	must(t, c.ZooKeeper(0).Kill())
	c.CloseZK()
	must(t, os.RemoveAll(filepath.Join(filepath.Dir(c.ZooKeeper(0).PropertiesFile()), "data", "version-2")))
	must(t, c.ZooKeeper(0).Start(ctx))
	p.waitForVerdict("critical", "lost its metadata", "meta.properties")
}
