//go:build cluster && verify

package acceptance

import (
	"flag"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

var timedRestarts = flag.Int("restarts.count", 6, "restarts per cluster in TestRebalanceRestarts_Time; at most 10, or they are no roll anymore")

// kafkaCycle is the default of leader.imbalance.check.interval.seconds.
const kafkaCycle = 300 * time.Second

// onBenchmarkReleases runs a test on ZooKeeper mode and on KRaft mode.
func onBenchmarkReleases(t *testing.T, test func(t *testing.T, kafka string)) {
	t.Parallel()
	onReleases(t, test, "3.9.2", "4.4.0")
}

// TestRebalanceRestarts_Time measures how long a restarted broker is in sync until it has all of its leaders back.
func TestRebalanceRestarts_Time(t *testing.T) {
	onBenchmarkReleases(t, func(t *testing.T, kafka string) {
		for _, setup := range []struct {
			name, mode, balancer string
			// period is the cycle over which the restarts are spread. Only Kafka's balancer ends each restart at the
			// same moment of its cycle, so the other setups drift through that cycle without waiting for it.
			period time.Duration
		}{
			{"kafka", "off", "true", kafkaCycle},
			{"auto", "auto", "false", 2 * defaultPollInterval},
			{"both", "auto", "true", 2 * defaultPollInterval},
		} {
			t.Run(setup.name, func(t *testing.T) {
				t.Parallel()
				c := startBenchmark(t, benchmarkSpec(kafka, map[string]string{"auto.leader.rebalance.enable": setup.balancer}), setup.mode)
				c.forbidAlerts()
				waits := c.timeRestarts(setup.period)
				median := (waits[(len(waits)-1)/2] + waits[len(waits)/2]) / 2
				longest := slices.Max(waits)
				t.Logf("leaders were back after %.0f s in the median, and after %.0f s at most", median.Seconds(), longest.Seconds())
				if setup.mode == "auto" && (median > 75*time.Second || longest > 90*time.Second) {
					t.Error("want at most 75 s and 90 s")
				}
				c.checkSends()
			})
		}
	})
}

// timeRestarts returns the sorted waits for the leaders. Each restart begins at a random moment in another part of the
// period, so that even a few restarts cover it evenly.
func (c *benchmarkCluster) timeRestarts(period time.Duration) (waits []time.Duration) {
	// A new controller starts a new cycle, so its restart would always come at the worst moment for Kafka's balancer.
	controller, err := c.Controller(c.t.Context())
	must(c.t, err)
	brokers := slices.DeleteFunc(c.Brokers(), func(b *testbed.Server) bool { return b == controller })
	part := period / time.Duration(*timedRestarts)
	for i, n := range rand.Perm(*timedRestarts) {
		time.Sleep(time.Duration(n)*part + rand.N(part))
		b := brokers[i%len(brokers)]
		inSync := c.restart(b)
		wait := c.awaitLeaders().Sub(inSync)
		c.t.Logf("%s had its leaders back after %.0f s", b.Name(), wait.Seconds())
		waits = append(waits, wait)
	}
	slices.Sort(waits)
	return waits
}

// TestRebalanceRestarts_QuickRoll stops each broker soon after the one before is in sync, as Strimzi and Ansible do. The
// first roll is over before a trial can begin, and the later ones interrupt trials.
func TestRebalanceRestarts_QuickRoll(t *testing.T) {
	onBenchmarkReleases(t, func(t *testing.T, kafka string) {
		c := startBenchmark(t, benchmarkSpec(kafka, nil), "auto")
		c.forbidAlerts()
		for roll, pause := range []time.Duration{2 * time.Second, 10 * time.Second, 25 * time.Second} {
			before := c.elected()
			var inSync time.Time
			for _, b := range c.Brokers() {
				time.Sleep(pause)
				inSync = c.restart(b)
			}
			t.Logf("roll %d, with pauses of %v: all leaders were back after %.0f s", roll+1, pause, c.awaitLeaders().Sub(inSync).Seconds())
			for partition, moves := range c.elected() {
				if moves-before[partition] > 1 {
					t.Errorf("roll %d: %v was moved %d times", roll+1, partition, moves-before[partition])
				}
			}
		}
		c.checkSends()
	})
}

// TestRebalanceRestarts_Recognition expects that nine of ten controlled shutdowns count as clean, and no kill -9.
func TestRebalanceRestarts_Recognition(t *testing.T) {
	onBenchmarkReleases(t, func(t *testing.T, kafka string) {
		t.Run("shutdowns", func(t *testing.T) {
			t.Parallel()
			const stops = 12
			c := startBenchmark(t, benchmarkSpec(kafka, nil), "off")
			if c.countClean(stops, func(b *testbed.Server) { c.restart(b) })*10 < stops*9 {
				t.Error("want nine of ten")
			}
		})
		t.Run("crashes", func(t *testing.T) {
			t.Parallel()
			c := startBenchmark(t, benchmarkSpec(kafka, nil), "off")
			clean := c.countClean(6, func(b *testbed.Server) {
				// A liveness probe kills a broker that hangs, here just after its session has expired.
				if b.ID() == 2 {
					must(t, b.Freeze())
					time.Sleep(testbed.DefaultSession + 2*time.Second)
				}
				c.crash(b)
			})
			if clean > 0 {
				t.Error("want none")
			}
		})
	})
}

// countClean restarts the brokers in turn, at random moments between two polls. It returns how many of these restarts
// evenkeel has recorded as clean.
func (c *benchmarkCluster) countClean(stops int, restart func(*testbed.Server)) (clean int) {
	for i := range stops {
		// In the other rounds, a broker may lead nothing.
		if i/3%2 == 1 {
			must(c.t, c.ElectPreferred(c.t.Context(), "orders"))
		}
		time.Sleep(rand.N(defaultPollInterval))
		restart(c.Broker(i % 3))
	}
	time.Sleep(defaultPollInterval)
	recorded := 0
	for _, restarts := range c.recordedRestarts() {
		for _, r := range restarts {
			recorded++
			if !r.IsSuspect {
				clean++
			}
		}
	}
	c.t.Logf("of %d restarts, %d were recorded, and %d as clean", stops, recorded, clean)
	if recorded == 0 {
		c.t.Error("the state file has no restarts")
	}
	return clean
}

// badPeriod is how long a bad broker is watched. A good one has all of its leaders back sooner.
const badPeriod = 2 * time.Minute

// TestRebalanceRestarts_BadBroker restarts broker 0 cleanly, but with a fault. It must get at most its trial partition.
func TestRebalanceRestarts_BadBroker(t *testing.T) {
	onBenchmarkReleases(t, func(t *testing.T, kafka string) {
		t.Run("crash loop", func(t *testing.T) {
			t.Parallel()
			c := startBenchmark(t, benchmarkSpec(kafka, nil), "auto")
			c.restart(c.Broker(0))
			c.expectOnlyTrial(func() {
				for _, uptime := range []time.Duration{10 * time.Second, badPeriod} {
					time.Sleep(uptime)
					c.crash(c.Broker(0))
				}
			})
		})
		t.Run("unreachable listener", func(t *testing.T) {
			t.Parallel()
			spec := benchmarkSpec(kafka, map[string]string{"inter.broker.listener.name": "PROXY"})
			spec.Proxies = true
			c := startBenchmark(t, spec, "auto")
			must(t, c.Broker(0).Terminate(t.Context()))
			c.Proxy(0).HoldFollowers(1, 2)
			must(t, c.Broker(0).Start(t.Context()))
			c.awaitInSync()
			c.expectOnlyTrial(func() { time.Sleep(time.Minute) })
		})
		t.Run("filling disk", func(t *testing.T) {
			t.Parallel()
			const capacity, seconds = 200 << 20, 15 * 60
			spec := benchmarkSpec(kafka, map[string]string{"log.index.size.max.bytes": "4096"})
			spec.LogDirBytes = capacity
			c := startBenchmark(t, spec, "auto")
			c.watch(func() {
				if err := c.Broker(0).TakeSpace(0, capacity/seconds); err != nil {
					t.Error(err)
				}
			})
			c.evenkeel.awaitProblem("full", true, 2*time.Minute)
			c.restart(c.Broker(0))
			c.expectOnlyTrial(func() {})
		})
	})
}

// expectOnlyTrial fails the test if broker 0 gets more than one partition, during a scene or in the badPeriod after it.
func (c *benchmarkCluster) expectOnlyTrial(scene func()) {
	c.t.Helper()
	led := map[string]bool{}
	stop := c.watch(func() {
		// A request can fail while a broker stops, and the next one makes up for it.
		all, _ := c.partitions()
		for name, p := range all {
			if p.Leader == 0 {
				led[name] = true
			}
		}
	})
	scene()
	time.Sleep(badPeriod)
	stop()
	c.t.Logf("broker 0 has led %v, and the problems are:\n%s", slices.Sorted(maps.Keys(led)), c.evenkeel.problems())
	if len(led) > 1 {
		c.t.Errorf("broker 0 has led %d partitions", len(led))
	}
}
