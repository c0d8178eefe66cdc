package exporter

import (
	_ "embed"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/exporter/alerting"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/internal/rebalance"
)

var update = flag.Bool("update", false, "update docs/metrics.md")

// metricsPreface is the text before the tables of docs/metrics.md.
//
//go:embed testdata/metrics_preface.md
var metricsPreface string

// metricsNotes follow the table of a collector in docs/metrics.md.
var metricsNotes = map[string]string{
	"zookeeper": "Every configured server always has `zk_server_mode` and `zk_server_status`. `zk_up` is only missing if evenkeel could not query the server.",
	"brokers": `- ` + "`kafka_broker_registered`" + ` is the cluster's view of a broker, ` + "`kafka_broker_status`" + ` is evenkeel's.
- A removed broker keeps its ` + "`kafka_broker_status`" + ` for 24 hours.
- A fenced broker counts as not registered. Its status is ` + "`fenced`" + ` from Kafka 4.0 on, and ` + "`unregistered`" + ` before.
- In KRaft with dedicated controllers, ` + "`kafka_broker_is_controller`" + ` is 0 for every broker.`,
	"isr": `- Without ZooKeeper, leaders and ISRs are missing [while no controller is active](troubleshooting.md#no-active-controller).
- Topics that are being deleted are omitted, except in the metrics about deletions.
- The metrics about ` + "`min.insync.replicas`" + ` are missing for a topic whose setting is unknown. The totals of the cluster are then missing, too.
- Releases that do not report failed log directories have no reason ` + "`log_dir_offline`" + `; such replicas count as ` + "`lagging`" + `.
- Up to Kafka 2.3, a replica counts as being added by a reassignment if evenkeel has not seen it assigned or in sync before.
- Up to Kafka 2.6 with ZooKeeper, the counters of ISR changes include replicas that left and returned between two polls.`,
	"lag": `- See [consumer lag](lag.md) for how lag in seconds and the status of a group are determined.
- Nobody expects a group to consume if it has no members and is [unused, left behind, used briefly, replaced or copied](lag.md#groups-that-are-behind-and-do-not-alert).
- If a group has offsets in a topic, but evenkeel has only seen it consume other topics, this topic does not count for the group's status, maximum lag and lost messages.`,
}

// TestMetricsPageIsUpToDate compares docs/metrics.md with the declared metrics.
func TestMetricsPageIsUpToDate(t *testing.T) {
	var b strings.Builder
	b.WriteString(metricsPreface)
	declared := 0
	for _, c := range collectors.All() {
		fmt.Fprintf(&b, "## %s\n\n%s\n\n", c.Name, c.Help)
		writeTable(&b, c.Families())
		if note := metricsNotes[c.Name]; note != "" {
			b.WriteString(note + "\n\n")
		}
		declared += len(c.Families())
	}
	b.WriteString("## evenkeel\n\nFor each cluster:\n\n")
	writeTable(&b, collectors.Families()[declared:])
	b.WriteString("Automatic elections for each cluster, see [rebalance.md](rebalance.md):\n\n")
	writeTable(&b, rebalance.Metrics)
	b.WriteString("Alerts, if evenkeel evaluates them, see [alerts.md](alerts.md):\n\n")
	writeTable(&b, alerting.Metrics)
	b.WriteString("The evenkeel process, in addition to `go_*` and `process_*`:\n\n| name | meaning |\n|---|---|\n")
	gathered, err := newExporter(t, twoClusters, Options{DroppedLogLines: func() uint64 { return 0 }}).registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range gathered {
		if strings.HasPrefix(f.GetName(), "evenkeel_") && !strings.HasPrefix(f.GetName(), "evenkeel_rebalance_") {
			fmt.Fprintf(&b, "| %s | %s |\n", f.GetName(), f.GetHelp())
		}
	}
	path := filepath.Join("..", "docs", "metrics.md")
	if *update {
		if err := os.WriteFile(path, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	page, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(page), b.String()); diff != "" {
		t.Errorf("docs/metrics.md is out of date (make update; -page +code):\n%s", diff)
	}
}

func writeTable(b *strings.Builder, families []*metrics.Family) {
	b.WriteString("| name | type | labels | meaning |\n|---|---|---|---|\n")
	for _, f := range families {
		fmt.Fprintf(b, "| %s | %s | %s | %s |\n", f.Name, f.Type, strings.Join(f.Labels, ", "), f.Help)
	}
	b.WriteString("\n")
}
