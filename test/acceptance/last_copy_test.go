//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestAlertsAdvice_BackupOfLastCopy lets a leader return without its tail while its follower is down. It follows the
// advice to its end, and finds the lost messages in the backup and nowhere else.
func TestAlertsAdvice_BackupOfLastCopy(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 2, Controllers: 1})
	segment := func(dir string) string { return filepath.Join(dir, "plays-0", "00000000000000000000.log") }
	leader := c.Broker(0)
	follower := c.Broker(1)
	must(t, c.CreateTopic(ctx, "plays", [][]int32{{0, 1}}))
	must(t, c.Produce(ctx, "plays", 0, 82))
	flushed, err := os.Stat(segment(leader.LogDirs()[0]))
	must(t, err)
	must(t, c.Produce(ctx, "plays", 0, 22))
	config := "--config.file=" + tempFile(t, fmt.Sprintf("state_file: %s\nclusters: [{name: c, kafka: {brokers: [%s]}, poll: %s}]\n",
		filepath.Join(t.TempDir(), "state.json"), strings.Join(c.Bootstrap(), ", "), pollConfig))
	p := start(t, config)
	must(t, follower.Terminate(ctx))
	p.waitForMetrics("all messages", time.Minute, `kafka_topic_partition_current_offset{partition="0",topic="plays"} 104`)

	must(t, leader.Kill())
	must(t, os.Truncate(segment(leader.LogDirs()[0]), flushed.Size()))
	must(t, leader.ExpireSession(ctx))
	must(t, leader.Start(ctx))
	p.awaitSeverity("KafkaUncleanElection", "critical")
	p.stop()
	p = start(t, config)
	p.waitForPolls(2)
	code, answer, _ := run(t, "check", config, "--restart=1")
	if code != 2 {
		t.Errorf("the restart check exits with %d, want a no", code)
	}
	_, report, _ := run(t, "check", config)
	t.Log(answer, report)

	backup := t.TempDir()
	for _, step := range p.stepsFor("KafkaBrokerDown") {
		switch step.ID {
		case cluster.BackupID:
			named := regexp.MustCompile(`broker (\d+).* topic (\w+)`).FindStringSubmatch(step.Text)
			id, err := strconv.Atoi(named[1])
			must(t, err)
			dir := named[2] + "-0"
			must(t, os.CopyFS(filepath.Join(backup, dir), os.DirFS(filepath.Join(c.Broker(id).LogDirs()[0], dir))))
		case "start broker", "start or restart broker":
			must(t, follower.Start(ctx))
			must(t, c.WaitForTopic(ctx, "plays", func(p []testbed.Partition) bool { return len(p[0].ISR) == 2 }))
		}
	}
	for dir, want := range map[string]int{backup: 104, follower.LogDirs()[0]: 82} {
		dump, err := c.Shell(ctx, "kafka-dump-log.sh --print-data-log --files "+segment(dir))
		must(t, err)
		if got := strings.Count(dump, "| offset: "); got != want {
			t.Errorf("%s has %d messages, want %d", dir, got, want)
		}
	}
	p.waitForPolls(2)
	if slices.ContainsFunc(p.stepsFor("KafkaUncleanElection"), func(s advice.Step) bool { return s.ID == cluster.BackupID }) {
		t.Error("the advice asks for a backup of a broker that has returned")
	}
}

// stepsFor returns the steps of the first problem with an alert.
func (p *program) stepsFor(alert string) advice.Steps {
	var status api.Cluster
	p.getJSON("/api/v1/clusters/c", &status)
	for _, problem := range status.Troubles {
		if problem.Alert == alert {
			return problem.Steps
		}
	}
	p.t.Fatalf("no problem has the alert %s: %v", alert, status.Troubles)
	return nil
}
