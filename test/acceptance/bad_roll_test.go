//go:build cluster && verify

package acceptance

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestCollectorsNetwork_BadRoll runs the documented rolling restart. The first broker returns with a listener that the
// others cannot reach.
func TestCollectorsNetwork_BadRoll(t *testing.T) {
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
		must(t, c.CreateOffsetsTopic(t.Context()))
		var repair func() error
		_, file := startWithAdmin(t, c, "mode: off", filepath.Join(t.TempDir(), "state.json"))
		restarted, out, err := runRollingRestart(t, c, documentedScript(t), file, func() {
			var err error
			repair, err = c.Broker(0).CutFollowers(ctx)
			if err != nil {
				t.Error(err)
			}
		})
		if err == nil || restarted != "kafka0" || !strings.Contains(out, "broker 0 has lost the followers of idle-0") {
			t.Fatalf("the script restarted %q and ended with %v", restarted, err)
		}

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

// TestCollectorsNetwork_RollWithHiddenLimit runs the documented rolling restart with the documented ACLs, which hide that
// replica.lag.time.max.ms is twice its default. In the second roll, the followers cannot reach the first broker.
func TestCollectorsNetwork_RollWithHiddenLimit(t *testing.T) {
	testbed.Isolate(t, func(t *testing.T) {
		ctx := t.Context()
		c := testbed.StartT(t, testbed.Spec{
			Kafka: "4.4.0", Brokers: 3, Controllers: 1, SeparateHosts: true, Authorizer: true,
			Listeners:  []testbed.Listener{{Name: "SECURE", Protocol: "SASL_PLAINTEXT", Mechanisms: []string{"PLAIN"}}},
			Users:      map[string]string{"evenkeel": "right"},
			Properties: map[string]string{"min.insync.replicas": "2", "replica.lag.time.max.ms": "60000"},
		})
		leastPrivileges(t, c, "evenkeel")
		must(t, c.Allow(ctx, "evenkeel", sarama.AclResourceCluster, "kafka-cluster", sarama.AclOperationAlter))
		must(t, c.Allow(ctx, "evenkeel", sarama.AclResourceGroup, "evenkeel", sarama.AclOperationRead))
		var clusters config
		clusters.add(c, "c", "SECURE", "", "{mechanism: PLAIN, username: evenkeel, password: right}")
		file := tempFile(t, fmt.Sprintf("state_file: %q\nclusters:\n%s", filepath.Join(t.TempDir(), "state.json"), clusters.String()))
		must(t, c.CreateTopic(ctx, "busy", [][]int32{{0, 1, 2}, {0, 2, 1}, {0, 1, 2}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}}))
		must(t, c.CreateOffsetsTopic(t.Context()))
		_, err := c.StartProducer(ctx, "busy", 50)
		must(t, err)
		start(t, "--config.file="+file)

		_, out, err := runRollingRestart(t, c, documentedScript(t), file, func() {})
		must(t, err)
		runs := regexp.MustCompile(`success in (\d+)`).FindAllStringSubmatch(out, -1)
		if len(runs) != 3 {
			t.Errorf("%d runs have succeeded, want one per broker", len(runs))
		}
		for _, run := range runs {
			if seconds, _ := strconv.Atoi(run[1]); seconds >= 45 {
				t.Errorf("a broker with traffic needed %d s, as if it had waited for the default limit", seconds)
			}
		}

		must(t, c.CreateTopic(ctx, "idle", [][]int32{{0, 1, 2}}))
		restarted, out, err := runRollingRestart(t, c, documentedScript(t), file, func() {
			if _, err := c.Broker(0).CutFollowers(ctx); err != nil {
				t.Error(err)
			}
		})
		// A poll may find the stall before the leader drops its followers.
		namesLeader := strings.Contains(out, "broker 0 has lost") || strings.Contains(out, "stalled from broker 0")
		if err == nil || restarted != "kafka0" || !namesLeader {
			t.Errorf("the script restarted %q and ended with %v", restarted, err)
		}
		expectExit(t, exitNo, file, "check", "--restart=1")
		expectExit(t, exitNo, file, "elect", "--yes", "--skip-settle")
		busy, err := c.Partitions(ctx, "busy")
		must(t, err)
		led := 0
		for _, p := range busy {
			if p.Leader == 0 {
				led++
			}
		}
		if led > 1 {
			t.Errorf("broker 0 leads %d partitions with traffic: %+v", led, busy)
		}
	})
}
