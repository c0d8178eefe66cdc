//go:build cluster && verify

package acceptance

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestLeadersBalance_EvenLeaders runs elect --reorder on a skewed cluster while clients are using it.
func TestLeadersBalance_EvenLeaders(t *testing.T) {
	t.Parallel()
	onReleases(t, testEvenLeaders, "2.4.1", "3.9.2", "4.4.0")
}

func testEvenLeaders(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: kafka, Brokers: 3})
	must(t, c.CreateTopicWith(ctx, "test", slices.Repeat([][]int32{{0, 1, 2}}, 24), map[string]string{"min.insync.replicas": "2"}))
	must(t, c.CreateTopic(ctx, "moving", [][]int32{{1}}))
	must(t, c.ProduceBytes(ctx, "moving", 0, 8<<20))
	const settle = 10 * time.Second
	p, file := startWithAdmin(t, c, fmt.Sprintf("settle: %s, batch_size: 6, batch_pause: 200ms", settle), filepath.Join(t.TempDir(), "state.json"))
	saveOrder := "--save-order=" + filepath.Join(t.TempDir(), "old-order.json")
	reorder := func(status int, args ...string) error {
		args = append(args, saveOrder)
		got, out, errs := run(t, append([]string{"elect", "--reorder", "--config.file=" + file, "--log.level=error"}, args...)...)
		t.Logf("elect --reorder %v: status %d\n%s%s", args, got, out, errs)
		if got != status {
			return fmt.Errorf("status %d, want %d", got, status)
		}
		return nil
	}
	consumer, err := c.StartJavaConsumer(ctx, testbed.JavaConsumerSpec{Group: "members", Topics: []string{"test"}, Record: true})
	must(t, err)
	w := &clientWorkload{t: t}
	w.producer, err = c.StartProducer(ctx, "test", 100)
	must(t, err)

	must(t, c.StartReassignment(ctx, "moving", 0, []int32{1, 2}, 1000))
	p.waitForMetrics("a reassignment", time.Minute, "kafka_reassigning_partitions 1")
	must(t, reorder(2, "--yes", "--skip-settle"))
	must(t, c.FinishReassignment(ctx, "moving"))
	waitFor(t, "a plan", 2*time.Minute, func() error {
		time.Sleep(settle / 4)
		return reorder(0, "--dry-run")
	})
	must(t, reorder(2))
	if leaders := countLeaders(t, c, "test"); leaders[0] != 24 {
		t.Fatalf("leaders before the confirmation: %v", leaders)
	}

	segments := segmentFiles(t, c)
	must(t, reorder(0, "--yes"))
	if leaders := countLeaders(t, c, "test"); !slices.Equal(leaders, []int{8, 8, 8}) {
		t.Errorf("leaders of the large topic: %v", leaders)
	}
	if leaders := countLeaders(t, c, "test", "moving", "__consumer_offsets"); slices.Max(leaders)-slices.Min(leaders) > 1 {
		t.Errorf("leaders of the cluster: %v", leaders)
	}
	must(t, reorder(0, "--yes"))
	if runs := p.elections().Runs; len(runs) != 1 || runs[0].Reordered < 16 {
		t.Errorf("the journal has %+v", runs)
	}
	acked := w.producer.Acked()
	waitFor(t, "writes to the new leaders", time.Minute, func() error {
		if more := w.producer.Acked() - acked; more < 200 {
			return fmt.Errorf("%d are acknowledged", more)
		}
		return nil
	})
	must(t, w.producer.Stop(ctx))
	if w.producer.Acked() != w.producer.Sent() {
		t.Errorf("of %d messages, %d were acknowledged: %v", w.producer.Sent(), w.producer.Acked(), w.producer.Failure())
	}
	w.checkOrder("the consumer", w.awaitRead("the consumer", consumer, w.producer.Sent()))
	t.Logf("%d messages were acknowledged and read", w.producer.Acked())
	after := segmentFiles(t, c)
	if len(after) != len(segments) || len(after) != 3*24 {
		t.Errorf("%d segments before, and %d after", len(segments), len(after))
	}
	for path, before := range segments {
		if !os.SameFile(before, after[path]) {
			t.Errorf("%s was replaced", path)
		}
	}

	// With a replica on a dead broker, Kafka must still not start a reassignment.
	must(t, c.CreateTopic(ctx, "later", slices.Repeat([][]int32{{0, 1, 2}}, 6)))
	must(t, c.Broker(2).KillAndExpire(ctx))
	p.waitForMetrics("broker 2 is dead", time.Minute, `kafka_not_preferred_partitions{electable="false"} >0`)
	must(t, reorder(2, "--yes", "--skip-settle", "--topic=later"))
	p.post(t, http.StatusOK, "/-/rebalance/exclude?broker=2&for=1h")
	// In KRaft mode, the dead broker was also a controller, and the quorum needs a moment.
	waitFor(t, "a run without broker 2", time.Minute, func() error { return reorder(0, "--yes", "--skip-settle", "--topic=later") })
	if leaders := countLeaders(t, c, "later"); leaders[0] < 2 || leaders[1] < 2 {
		t.Errorf("leaders without broker 2: %v", leaders)
	}
}

// countLeaders returns the leaders of each broker. It checks that they are the preferred ones, and that the topics
// "test" and "later" have kept their replicas.
func countLeaders(t *testing.T, c *testbed.Cluster, topics ...string) []int {
	t.Helper()
	leaders := make([]int, 3)
	for _, topic := range topics {
		partitions, err := c.Partitions(t.Context(), topic)
		must(t, err)
		for _, p := range partitions {
			leaders[p.Leader]++
			hasOtherReplicas := (topic == "test" || topic == "later") && !slices.Equal(slices.Sorted(slices.Values(p.Replicas)), []int32{0, 1, 2})
			if hasOtherReplicas || p.Leader != p.Replicas[0] {
				t.Errorf("%s: %+v", topic, p)
			}
		}
	}
	return leaders
}

// segmentFiles returns the log segments of topic "test" on all brokers.
func segmentFiles(t *testing.T, c *testbed.Cluster) map[string]os.FileInfo {
	t.Helper()
	files := map[string]os.FileInfo{}
	for id := range 3 {
		paths, err := filepath.Glob(filepath.Join(c.Broker(id).LogDirs()[0], "test-*", "*.log"))
		must(t, err)
		for _, path := range paths {
			files[path], err = os.Stat(path)
			must(t, err)
		}
	}
	return files
}
