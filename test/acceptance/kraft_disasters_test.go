//go:build cluster && verify

package acceptance

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// together does something to all servers at once, because no voter finishes starting without a majority.
func together(t *testing.T, servers []*testbed.Server, do func(*testbed.Server, context.Context) error) {
	t.Helper()
	errs := make([]error, len(servers))
	var group sync.WaitGroup
	for i, s := range servers {
		group.Go(func() { errs[i] = do(s, t.Context()) })
	}
	group.Wait()
	must(t, errors.Join(errs...))
}

func killAll(t *testing.T, servers []*testbed.Server) {
	t.Helper()
	for _, s := range servers {
		must(t, s.Kill())
	}
}

func (m *pagedCluster) awaitNotified(texts ...string) {
	m.t.Helper()
	m.repeatUntilNotified(150*time.Second, func() { time.Sleep(time.Second) }, append(texts, "/alertmanager")...)
}

// TestQuorumDisasters_LostCombinedNodes first cuts evenkeel off from two of three combined nodes, and then kills them.
func TestQuorumDisasters_LostCombinedNodes(t *testing.T) {
	t.Parallel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "4.4.0", Brokers: 3, Proxies: true})
	must(t, c.CreateTopic(t.Context(), "test", [][]int32{{0, 1, 2}}))
	addresses := fmt.Sprintf("kafka: {brokers: [%s]}", strings.Join(c.ProxiedBootstrap(), ", "))
	m := monitorWithPager(t, addresses, "")
	withoutState := &pagedCluster{program: m.program, config: "--config.file=" + tempFile(t, "clusters: [{name: prod, "+addresses+"}]")}
	lost := c.Brokers()[1:]

	for _, cut := range []func(*testbed.Proxy){(*testbed.Proxy).Refuse, (*testbed.Proxy).Blackhole} {
		for _, s := range lost {
			cut(s.Proxy())
		}
		m.waitForPolls(3)
		m.waitForMetrics("the quorum is working", time.Minute, "kafka_active_controllers 1", `kafka_broker_up{broker="2"} 0`)
		// A busy machine can cause a real election.
		m.waitFor("check finds a controller", time.Minute, func() error { return withoutState.check(1, "is not responding") })
	}
	if m.notified("KafkaNoController") == nil {
		t.Fatal("evenkeel has taken its own network for the loss of the quorum")
	}
	for _, s := range lost {
		s.Proxy().Restore()
	}
	m.waitForMetrics("all nodes respond", time.Minute, "kafka_brokers 3", `kafka_broker_up{broker="1"} 1`, `kafka_broker_up{broker="2"} 1`)

	// A proxy would accept connections for a dead node.
	killAll(t, lost)
	for _, s := range lost {
		s.Proxy().Refuse()
	}
	m.awaitNotified("KafkaNoController", "the quorum is lost", "Start nodes 1, 2")
	must(t, withoutState.check(2, "start brokers 1, 2"))

	// Hosts that are switched off do not even refuse connections.
	for _, s := range lost {
		s.Proxy().Restore()
		s.Proxy().Blackhole()
	}
	m.restart()
	m.waitForMetrics("the voters are remembered", time.Minute, "kafka_active_controllers 0")
	must(t, m.check(2, "Start nodes 1, 2"))

	for _, s := range lost {
		s.Proxy().Restore()
	}
	together(t, lost, (*testbed.Server).Start)
	m.waitForMetrics("the quorum is back", 2*time.Minute, "kafka_active_controllers 1", "kafka_brokers 3")
}

// TestQuorumDisasters_EmptiedControllers formats all controllers with the same cluster ID while the brokers keep
// running, and then restores them as the runbook says.
func TestQuorumDisasters_EmptiedControllers(t *testing.T) {
	t.Parallel()
	for name, spec := range map[string]testbed.Spec{
		"static":  {Kafka: "3.9.2", KRaft: true, Brokers: 2, Controllers: 1},
		"dynamic": {Kafka: "4.4.0", DynamicQuorum: true, Brokers: 1, Controllers: 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testEmptiedControllers(t, spec)
		})
	}
}

func testEmptiedControllers(t *testing.T, spec testbed.Spec) {
	const messages = 183
	ctx := t.Context()
	c := testbed.StartT(t, spec)
	must(t, c.CreateTopic(ctx, "test", [][]int32{{0}}))
	must(t, c.Produce(ctx, "test", 0, messages))
	m := monitorWithPager(t, fmt.Sprintf("kafka: {brokers: [%s]}", c.Bootstrap()[0]), "")
	r := &runbookReader{Cluster: c, t: t, evenkeel: m.program, values: map[string]any{}, copied: map[string]bool{}}

	leader, err := c.Controller(ctx)
	must(t, err)
	must(t, leader.Restart(ctx))
	m.waitForPolls(2)
	if strings.Contains(m.log.String(), "KafkaMetadataLost") {
		t.Fatal("evenkeel has taken an election for a loss")
	}

	favorLeader(t, c)
	killAll(t, c.Controllers())
	must(t, c.FormatControllers(ctx))
	together(t, c.Controllers(), (*testbed.Server).Start)
	m.awaitNotified("KafkaMetadataLost", "Do NOT restart any broker")
	m.restart()
	m.waitForPolls(2)
	must(t, m.check(2, "KafkaMetadataLost has been firing"))
	must(t, m.check(3, "lost its metadata", "--restart=0"))

	r.restoreControllers(spec.DynamicQuorum)
	m.waitForCheck(0)
	must(t, c.CreateTopic(ctx, "new", [][]int32{{0}}))
	// Only brokers that have restarted prove that the controllers know the topic.
	together(t, c.Brokers(), (*testbed.Server).Restart)
	m.waitForMetrics("the topic is back", time.Minute, fmt.Sprint(`kafka_topic_partition_current_offset{partition="0",topic="test"} `, messages))
	wantMessages(t, c, "test", messages)
}

// favorLeader lets the active controller win the next election after a restart. Brokers ignore a leader with a lower
// epoch and keep asking the former one, so they would not reach any other winner.
func favorLeader(t *testing.T, c *testbed.Cluster) {
	leader, err := c.Controller(t.Context())
	must(t, err)
	for _, s := range followersOf(c, leader.ID()) {
		properties, err := os.ReadFile(s.PropertiesFile())
		must(t, err)
		properties = append(properties, "\ncontroller.quorum.election.timeout.ms=60000\ncontroller.quorum.fetch.timeout.ms=60000\n"...)
		must(t, os.WriteFile(s.PropertiesFile(), properties, 0o644))
	}
}

// restoreControllers gives each controller the longest metadata log that a broker has.
func (r *runbookReader) restoreControllers(isDynamic bool) {
	const alert = "KafkaMetadataLost"
	const metadataLog = "__cluster_metadata-0"
	t := r.t
	var best string
	longest := -1
	for _, b := range r.Brokers() {
		backup := t.TempDir()
		must(t, os.CopyFS(backup, os.DirFS(filepath.Join(b.MetadataDir(), metadataLog))))
		r.values["BACKUP"] = backup
		r.fill("OFFSET", r.follow(alert, "lastOffset"), `lastOffset: (\d+)`)
		var offset int
		_, err := fmt.Sscan(r.values["OFFSET"].(string), &offset)
		must(t, err)
		if offset > longest {
			best = backup
			longest = offset
		}
	}
	r.values["BACKUP"] = best
	killAll(t, r.Controllers())
	for _, s := range r.Controllers() {
		dir := filepath.Join(s.MetadataDir(), metadataLog)
		must(t, os.RemoveAll(dir))
		must(t, os.CopyFS(dir, os.DirFS(best)))
	}
	if isDynamic {
		voters := r.follow(alert, "KRaftVoters")
		for _, s := range r.Controllers() {
			r.fill("DIRECTORY_ID", voters, fmt.Sprintf(`"voterId":%d,"voterDirectoryId":"([^"]+)"`, s.ID()))
			file := filepath.Join(s.MetadataDir(), "meta.properties")
			meta, err := os.ReadFile(file)
			must(t, err)
			former := fmt.Append(nil, "directory.id=", r.values["DIRECTORY_ID"])
			must(t, os.WriteFile(file, regexp.MustCompile(`directory\.id=.*`).ReplaceAllLiteral(meta, former), 0o644))
		}
	}
	together(t, r.Controllers(), (*testbed.Server).Start)
}

// wantMessages reads the first partition of a topic from its start.
func wantMessages(t *testing.T, c *testbed.Cluster, topic string, want int) {
	t.Helper()
	consumer, err := sarama.NewConsumer(c.Bootstrap(), sarama.NewConfig())
	must(t, err)
	defer consumer.Close()
	partition, err := consumer.ConsumePartition(topic, 0, sarama.OffsetOldest)
	must(t, err)
	defer partition.Close()
	for got := range want {
		select {
		case <-partition.Messages():
		case <-time.After(time.Minute):
			t.Fatalf("read %d of %d messages", got, want)
		}
	}
	t.Logf("read all %d messages", want)
}
