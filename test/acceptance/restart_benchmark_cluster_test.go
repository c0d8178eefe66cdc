//go:build cluster && verify

package acceptance

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/rebalance"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// benchmarkCluster has three brokers under traffic, and an evenkeel with default settings.
type benchmarkCluster struct {
	*testbed.Cluster
	t        *testing.T
	evenkeel *program
	producer *testbed.Producer
	stateDir string
}

// benchmarkSpec has the defaults of Kafka where they decide how fast a broker stops, apart from the session timeout.
func benchmarkSpec(kafka string, properties map[string]string) testbed.Spec {
	spec := testbed.Spec{Kafka: kafka, Brokers: 3, ZooKeepers: 1, Properties: map[string]string{
		"min.insync.replicas":          "2",
		"broker.heartbeat.interval.ms": "2000",
	}}
	maps.Copy(spec.Properties, properties)
	if kafka == "4.4.0" {
		spec.Controllers = 1
	}
	return spec
}

// startBenchmark makes each broker the preferred leader of eight partitions with traffic, and of two without.
func startBenchmark(t *testing.T, spec testbed.Spec, mode string) *benchmarkCluster {
	t.Helper()
	ctx := t.Context()
	c := &benchmarkCluster{Cluster: testbed.StartT(t, spec), t: t, stateDir: t.TempDir()}
	orders := [][]int32{{0, 1, 2}, {1, 2, 0}, {2, 0, 1}, {0, 2, 1}, {1, 0, 2}, {2, 1, 0}}
	must(t, c.CreateTopic(ctx, "orders", slices.Repeat(orders, 4)))
	must(t, c.CreateTopic(ctx, "audit", orders))
	must(t, c.CreateOffsetsTopic(ctx))
	var err error
	c.producer, err = c.StartProducer(ctx, "orders", 24)
	must(t, err)

	c.evenkeel = newProgram(t, "--cluster.name=c", "--kafka.brokers="+strings.Join(c.Bootstrap(), ","), "--rebalance.mode="+mode)
	c.evenkeel.cmd.Env = append(c.evenkeel.cmd.Env, "STATE_DIRECTORY="+c.stateDir)
	c.evenkeel.start()
	c.evenkeel.waitForMetrics("the first poll", time.Minute, `kafka_broker_leader_imbalance_ratio{broker="0"} 0`)
	time.Sleep(defaultPollInterval)
	return c
}

// partitions returns what Kafka says about all topics, by names such as orders-3.
func (c *benchmarkCluster) partitions() (map[string]testbed.Partition, error) {
	all := map[string]testbed.Partition{}
	for _, topic := range []string{"orders", "audit", "__consumer_offsets"} {
		partitions, err := c.Partitions(c.t.Context(), topic)
		if err != nil {
			return nil, err
		}
		for _, p := range partitions {
			all[fmt.Sprint(topic, "-", p.ID)] = p
		}
	}
	return all, nil
}

// awaitAll returns the time at which a condition holds for every partition.
func (c *benchmarkCluster) awaitAll(what string, isDone func(testbed.Partition) bool) time.Time {
	c.t.Helper()
	waitForStrict(c.t, what, 12*time.Minute, func() error {
		// Asking more often would be a load of its own.
		time.Sleep(400 * time.Millisecond)
		all, err := c.partitions()
		for name, p := range all {
			if !isDone(p) {
				return fmt.Errorf("%s is %+v", name, p)
			}
		}
		return err
	})
	return time.Now()
}

func (c *benchmarkCluster) awaitInSync() time.Time {
	c.t.Helper()
	return c.awaitAll("all replicas are in sync", func(p testbed.Partition) bool { return len(p.ISR) == len(p.Replicas) })
}

func (c *benchmarkCluster) awaitLeaders() time.Time {
	c.t.Helper()
	return c.awaitAll("all leaders are back", func(p testbed.Partition) bool { return p.Leader == p.Replicas[0] })
}

// restart stops a broker with SIGTERM, starts it at once, and returns the time at which it is in sync.
func (c *benchmarkCluster) restart(b *testbed.Server) time.Time {
	c.t.Helper()
	must(c.t, b.Restart(c.t.Context()))
	return c.awaitInSync()
}

// crash is restart with SIGKILL.
func (c *benchmarkCluster) crash(b *testbed.Server) {
	c.t.Helper()
	must(c.t, b.Kill())
	must(c.t, b.Start(c.t.Context()))
	c.awaitInSync()
}

// checkSends stops the producer, and reports the sends that have failed and the slowest one.
func (c *benchmarkCluster) checkSends() {
	c.t.Helper()
	must(c.t, c.producer.Stop(c.t.Context()))
	partitions, err := c.Partitions(c.t.Context(), "orders")
	must(c.t, err)
	var slowest time.Duration
	for _, p := range partitions {
		for offset := range c.producer.Sent() {
			sent, _ := c.producer.ProduceTime(p.ID, offset)
			acked, _ := c.producer.AckTime(p.ID, offset)
			slowest = max(slowest, acked.Sub(sent))
		}
	}
	c.t.Logf("%d of %d sends failed, and the slowest took %.1f s", c.producer.Failed(), c.producer.Sent(), slowest.Seconds())
	if c.producer.Failed() > 0 {
		c.t.Errorf("the last send that failed: %v", c.producer.Failure())
	}
}

// watch calls a function every second, until the returned function is called or the test ends.
func (c *benchmarkCluster) watch(check func()) (stop func()) {
	ctx, cancel := context.WithCancel(c.t.Context())
	var wg sync.WaitGroup
	wg.Go(func() {
		for ticks := time.Tick(time.Second); ctx.Err() == nil; <-ticks {
			check()
		}
	})
	stop = func() {
		cancel()
		wg.Wait()
	}
	c.t.Cleanup(stop)
	return stop
}

// forbidAlerts fails the test if an alert fires, or if a broker gets a backoff.
func (c *benchmarkCluster) forbidAlerts() {
	reported := map[string]bool{}
	c.watch(func() {
		s, err := c.evenkeel.scrape()
		if err != nil {
			c.t.Error(err)
		}
		for series, value := range s.values {
			isForbidden := strings.HasPrefix(series, "kafka_alert_info{") || series == `evenkeel_rebalance_blocked{reason="backoff"}`
			if isForbidden && value > 0 && !reported[series] {
				reported[series] = true
				c.t.Errorf("%s is %v", series, value)
			}
		}
	})
}

// elected returns how often evenkeel has moved each partition.
func (c *benchmarkCluster) elected() map[rebalance.Partition]int {
	c.t.Helper()
	c.evenkeel.waitForMetrics("no run is in progress", time.Minute, "evenkeel_rebalance_run_in_progress 0")
	moves := map[rebalance.Partition]int{}
	for _, run := range c.evenkeel.elections().Runs {
		for _, outcome := range run.Partitions {
			if outcome.Result == rebalance.Restored {
				moves[outcome.Partition]++
			}
		}
	}
	return moves
}

// recordedRestarts stops evenkeel, and returns the restarts in its state file.
func (c *benchmarkCluster) recordedRestarts() map[string][]cluster.Restart {
	c.t.Helper()
	c.evenkeel.stop()
	// The default state file is named after the port.
	port := c.evenkeel.url[strings.LastIndexByte(c.evenkeel.url, ':')+1:]
	text, err := os.ReadFile(filepath.Join(c.stateDir, "state-"+port+".json"))
	must(c.t, err)
	var saved struct {
		Clusters map[string]struct{ Restarts map[string][]cluster.Restart }
	}
	must(c.t, json.Unmarshal(text, &saved))
	return saved.Clusters["c"].Restarts
}
