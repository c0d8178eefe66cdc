//go:build cluster && verify

package acceptance

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestReplicationExpansion copies a partition to an empty broker under a throttle, and watches it with default settings.
func TestReplicationExpansion(t *testing.T) { onReleases(t, testExpansion, "3.9.2") }

func testExpansion(t *testing.T, kafka string) {
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: kafka, ZooKeepers: 1, Brokers: 3})
	must(t, c.CreateTopic(ctx, "archive", [][]int32{{0, 1}}))
	must(t, c.ProduceBytes(ctx, "archive", 0, 60e6))
	brokers := "--kafka.brokers=" + strings.Join(c.Bootstrap(), ",")
	p := start(t, brokers)
	p.waitForMetrics("the first poll", time.Minute, "kafka_reassigning_partitions 0")
	overview := "/clusters/" + p.onlyCluster().Name

	must(t, c.StartReassignment(ctx, "archive", 0, []int32{0, 2}, 100e3))
	const title = "A reassignment is copying topic archive to broker 2, throttled to 100 kB/s per broker"
	p.waitForMetrics("the move is seen", time.Minute, "kafka_reassigning_partitions 1", `kafka_broker_reassignment_remaining_bytes{broker="2"} >50000000`)
	for path, want := range map[string]string{
		overview:                     title,
		overview + "/history":        title,
		overview + "/topics/archive": "broker 2 is being added",
		overview + "/brokers/2":      "1 replica being added",
	} {
		p.waitForMatch(path, regexp.MustCompile(want))
	}
	code, out, _ := run(t, "check", brokers)
	t.Log(out)
	if code != 0 || !strings.Contains(out, title) || !strings.Contains(out, "left to copy") {
		t.Errorf("check exits with %d:\n%s", code, out)
	}

	// The copy takes ten minutes.
	started := time.Now()
	p.waitFor("the expected end", 5*time.Minute, func() error {
		_, err := expectedEnd(p)
		return err
	})
	end, _ := expectedEnd(p)
	t.Logf("after %s, the copy is expected to take %s in all", time.Since(started).Round(time.Second), end.Sub(started).Round(time.Second))
	if total := end.Sub(started); total < 6*time.Minute || total > 14*time.Minute {
		t.Errorf("the copy is expected to take %s", total)
	}

	must(t, c.FinishReassignment(ctx, "archive"))
	p.waitForMetrics("the move has ended", time.Minute, "kafka_reassigning_partitions 0")
	p.waitForMatch(overview, regexp.MustCompile("resolved after .*"+title))
}

func expectedEnd(p *program) (time.Time, error) {
	var texts strings.Builder
	for _, problem := range p.onlyCluster().Troubles {
		texts.WriteString(problem.Text + "\n")
	}
	_, end, _ := strings.Cut(texts.String(), "should finish at about ")
	end, _, _ = strings.Cut(end, "\n")
	return time.Parse("2006-01-02 15:04 MST", end)
}
