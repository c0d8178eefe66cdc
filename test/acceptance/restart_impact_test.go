//go:build cluster && verify

package acceptance

import (
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBrokersRestarts_Check performs a rolling restart and runs the check command before each step.
func TestBrokersRestarts_Check(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Controllers: 1})
	must(t, c.CreateTopicWith(ctx, "strict", [][]int32{{0, 1, 2}, {1, 2, 0}}, map[string]string{"min.insync.replicas": "2"}))
	must(t, c.CreateTopic(ctx, "pair", [][]int32{{0, 1}}))
	p := start(t, "--kafka.brokers="+strings.Join(c.Bootstrap(), ","), "--poll.interval=1s")
	check := func(code int, broker string, partitions ...string) {
		t.Helper()
		got, out, errs := run(t, "check", "--restart="+broker, "--log.level=error", "--kafka.brokers="+strings.Join(c.Bootstrap(), ","))
		if got != code {
			t.Errorf("--restart=%s: got status %d, want %d:\n%s%s", broker, got, code, out, errs)
		}
		for _, name := range partitions {
			if !strings.Contains(out, name) {
				t.Errorf("--restart=%s: missing partition %s in\n%s%s", broker, name, out, errs)
			}
		}
	}
	p.waitForMetrics(
		"all is in sync",
		time.Minute,
		`kafka_under_replicated_partitions{reason="lagging"} 0`,
		`kafka_under_replicated_partitions{reason="broker_down"} 0`,
	)
	quorum := dashboardQueries(t)
	maps.DeleteFunc(quorum, func(name, expr string) bool { return !usesKRaft(expr) || !strings.HasSuffix(name, "/all") })
	startPrometheus(t, p.url, "http://"+testbed.FreeAddress(t), "1s", nil).waitForResults(t, quorum, time.Minute)

	check(0, "0")
	check(3, "7")
	check(3, "first")
	must(t, c.Broker(2).KillAndExpire(ctx))
	p.waitForMetrics(
		"the broker is down, and its replicas are out of sync",
		time.Minute,
		`kafka_broker_registered{broker="2"} 0`,
		`kafka_under_replicated_partitions{reason="broker_down"} >1`,
		"kafka_at_min_isr_partitions >1",
	)
	check(2, "0", "strict-0", "strict-1")
	check(0, "2") // already down
	must(t, c.Broker(1).KillAndExpire(ctx))
	p.waitForMetrics("another broker is down", time.Minute, `kafka_broker_registered{broker="1"} 0`)
	check(2, "0", "pair-0")
	must(t, c.Broker(1).Start(ctx))
	must(t, c.Broker(2).Start(ctx))
	p.waitForMetrics(
		"all is in sync again",
		2*time.Minute,
		`kafka_under_replicated_partitions{reason="lagging"} 0`,
		`kafka_under_replicated_partitions{reason="broker_down"} 0`,
	)
	check(0, "0")
}
