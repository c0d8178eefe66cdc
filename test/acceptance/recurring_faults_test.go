//go:build cluster && verify

package acceptance

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// pagedCluster is monitored with the default delays, and notifies through evenkeel's evaluator and through Prometheus.
type pagedCluster struct {
	*program
	config  string
	inboxes map[string]*inbox
}

// monitorWithPager lets Prometheus use the given rule files, or the current ones if the pattern is empty.
func monitorWithPager(t *testing.T, addresses, rules string) *pagedCluster {
	t.Helper()
	m := &pagedCluster{inboxes: map[string]*inbox{"evenkeel": startInbox(t), "Prometheus": startInbox(t)}}
	m.config = "--config.file=" + tempFile(t, fmt.Sprintf(
		"{clusters: [{name: prod, %s, poll: {interval: 5s, timeout: 5s}}], alerts: {evaluate: true, alertmanagers: [{url: %q}]}, state_file: %q}",
		addresses, m.inboxes["evenkeel"].alertmanager.url, filepath.Join(t.TempDir(), "state.json")))
	m.program = start(t, m.config)
	if rules == "" {
		dir := t.TempDir()
		if status, _, errs := run(t, "rules", "--output="+dir); status != 0 {
			t.Fatal(errs)
		}
		rules = filepath.Join(dir, "*.yml")
	}
	startPrometheus(t, m.url, m.inboxes["Prometheus"].alertmanager.url, "2s", []string{rules})
	m.waitForCheck(0)
	return m
}

// notified returns an error unless both Alertmanagers have sent a message with all of some texts.
func (m *pagedCluster) notified(texts ...string) error {
	for way, in := range m.inboxes {
		if _, err := in.find(texts); err != nil {
			return fmt.Errorf("by %s: %w", way, err)
		}
	}
	return nil
}

// repeatUntilNotified repeats a fault.
func (m *pagedCluster) repeatUntilNotified(limit time.Duration, fault func(), texts ...string) {
	m.t.Helper()
	began := time.Now()
	for m.notified(texts...) != nil {
		if time.Since(began) > limit {
			m.t.Fatalf("%q was not notified within %s: %v", texts, limit, m.notified(texts...))
		}
		fault()
	}
	message, _ := m.inboxes["Prometheus"].find(texts)
	m.t.Logf("notified after %s: %s", time.Since(began).Round(time.Second), message)
}

// check runs the command, and returns an error if it exits with another status or does not mention a text.
func (m *pagedCluster) check(status int, text string, flags ...string) error {
	m.t.Helper()
	got, out, errs := run(m.t, append([]string{"check", m.config}, flags...)...)
	if got != status || !strings.Contains(out, text) {
		return fmt.Errorf("check %v exits with %d, want %d and %q:\n%s%s", flags, got, status, text, out, errs)
	}
	m.t.Logf("check %v: %s", flags, out)
	return nil
}

func (m *pagedCluster) waitForCheck(status int) {
	m.t.Helper()
	m.waitFor(fmt.Sprint("check exits with ", status), 2*time.Minute, func() error { return m.check(status, "") })
}

func stall(t *testing.T, s *testbed.Server, stalled, running time.Duration) {
	t.Helper()
	must(t, s.Freeze())
	time.Sleep(stalled)
	must(t, s.Thaw())
	time.Sleep(running)
}

func TestQuorumDisasters_RecurringElections(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Controllers: 3, Brokers: 2})
	must(t, c.CreateTopic(ctx, "test", assignment))
	m := monitorWithPager(t, fmt.Sprintf("kafka: {brokers: [%s]}", c.Bootstrap()[0]), "")
	must(t, m.check(0, "", "--restart=0"))
	m.repeatUntilNotified(8*time.Minute, func() {
		leader, err := c.Controller(ctx)
		must(t, err)
		stall(t, leader, 5*time.Second, 8*time.Second)
	}, "/alertmanager", "KafkaControllerFlapping", "The active controller keeps changing")
	m.waitForCheck(1)
	must(t, m.check(3, "keeps changing", "--restart=0"))
	must(t, m.check(3, "keeps changing", "--restart=3000"))

	// A higher threshold ends the problem, but the restart is no safer.
	file := strings.TrimPrefix(m.config, "--config.file=")
	config, err := os.ReadFile(file)
	must(t, err)
	relaxed := strings.Replace(string(config), "alerts: {", "alerts: {overrides: {KafkaControllerFlapping: {threshold: 1000}}, ", 1)
	must(t, os.WriteFile(file, []byte(relaxed), 0o644))
	m.restart()
	m.waitForCheck(0)
	must(t, m.check(3, "ignoring alerts.overrides", "--restart=0"))
}

// TestQuorumDisasters_EmptiedZooKeeper follows first the usual wrong advice, and then the runbook.
func TestQuorumDisasters_EmptiedZooKeeper(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", ZooKeepers: 1, Brokers: 2})
	must(t, c.CreateTopic(ctx, "test", assignment))
	must(t, c.Produce(ctx, "test", 0, 10))
	m := monitorWithPager(t, fmt.Sprintf("zookeeper: {servers: [%s]}", c.ZooKeeperConnect()), "")
	zooKeeper := c.ZooKeeper(0)
	data := filepath.Join(filepath.Dir(zooKeeper.PropertiesFile()), "data", "version-2")
	backup := filepath.Join(t.TempDir(), "version-2")
	metaFile := func(b *testbed.Server) string { return filepath.Join(b.LogDirs()[0], "meta.properties") }
	formerMeta, err := os.ReadFile(metaFile(c.Broker(0)))
	must(t, err)
	clusterID := regexp.MustCompile(`cluster\.id=.*`)
	stopAll := func() {
		for _, s := range append(c.Brokers(), zooKeeper) {
			must(t, s.Kill())
		}
		c.CloseZK()
	}
	startBrokers := func() {
		for _, b := range c.Brokers() {
			must(t, b.Start(ctx))
		}
	}

	stopAll()
	must(t, os.CopyFS(backup, os.DirFS(data)))
	must(t, os.RemoveAll(data))
	must(t, zooKeeper.Start(ctx))
	m.repeatUntilNotified(4*time.Minute, func() { time.Sleep(time.Second) }, "/alertmanager", "KafkaMetadataLost", "1 topic was lost", "meta.properties")
	if c.Broker(0).Start(ctx) == nil {
		t.Fatal("the broker has started with another cluster ID")
	}
	m.waitFor("both IDs are named", time.Minute, func() error { return m.check(2, "cluster ID changed from") })

	for _, b := range c.Brokers() {
		must(t, os.Remove(metaFile(b)))
	}
	startBrokers()
	m.restart()
	m.waitForMetrics("the brokers run without topics", time.Minute, "kafka_brokers 2")
	must(t, m.check(2, "KafkaMetadataLost has been firing"))
	must(t, m.check(3, "lost its metadata", "--restart=0"))

	stopAll()
	must(t, os.RemoveAll(data))
	must(t, os.CopyFS(data, os.DirFS(backup)))
	for _, b := range c.Brokers() {
		meta, err := os.ReadFile(metaFile(b))
		must(t, err)
		must(t, os.WriteFile(metaFile(b), clusterID.ReplaceAllLiteral(meta, clusterID.Find(formerMeta)), 0o644))
	}
	must(t, zooKeeper.Start(ctx))
	startBrokers()
	m.waitForMetrics("the messages are back", time.Minute, `kafka_topic_partition_current_offset{partition="0",topic="test"} 10`)
	m.waitForCheck(0)
}
