package exporter

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"slices"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/collectors"
	"github.com/evenkeel/evenkeel/exporter/snapshottest"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/simulation"
)

// withLargeCluster polls a busy cluster in which each group reads one topic. The cluster is
// monitored once for each of the settings, under the names c0, c1 and so on.
func withLargeCluster(t *testing.T, topics, partitions, groups int, settings []string, test func(*testing.T, *Exporter)) {
	synctest.Test(t, func(t *testing.T) {
		c := simulation.New(simulation.Releases["4.4"])
		for i := range topics {
			topic := c.CreateTopic(fmt.Sprint("topic-", i), partitions, 3)
			topic.Rate = 1
			topic.Retention = 24 * time.Hour
		}
		for i := range groups {
			c.AddGroup(fmt.Sprint("group-", i), fmt.Sprint("topic-", i%topics))
		}
		text := "state_file: ''\nclusters:\n"
		for i, keys := range settings {
			text += fmt.Sprintf("  - {name: c%d, %s, %s}\n", i, c.Addresses(), keys)
		}
		advance := func() {
			time.Sleep(config.DefaultPollInterval)
			synctest.Wait()
			c.Lock()
			defer c.Unlock()
			c.Advance()
		}
		advance()
		e := newExporter(t, text, Options{Connector: c.Connector(func() {})})
		defer start(t, e)()
		for range 3 {
			advance()
		}
		test(t, e)
	})
}

func responseOf(e *Exporter, path string) string {
	r := httptest.NewRecorder()
	e.Handler().ServeHTTP(r, httptest.NewRequest(http.MethodGet, "http://localhost"+path, nil))
	return r.Body.String()
}

// TestSeriesWithoutPartitions has the topics and groups of the benchmark with 19,950 partitions. Since no series
// belongs to a partition, one partition per topic gives the same count as 70, in a fraction of the time.
func TestSeriesWithoutPartitions(t *testing.T) {
	withLargeCluster(t, 285, 1, 1000, []string{"metrics: {per_partition: false}"}, func(t *testing.T, e *Exporter) {
		series := 0
		for line := range strings.Lines(responseOf(e, "/metrics")) {
			if strings.Contains(line, `partition="`) {
				t.Fatalf("a series has a partition: %s", line)
			}
			if !strings.HasPrefix(line, "#") {
				series++
			}
		}
		t.Log(series, "series")
		// Far fewer series would mean that the cluster was not read.
		if series > 29_300 || series < 24_000 {
			t.Errorf("got %d series for 285 topics and 1,000 groups, want at most 29,300", series)
		}
	})
}

func TestManySeriesNote(t *testing.T) {
	const on = "metrics: {per_partition: true}"
	const off = "metrics: {per_partition: false}"
	for name, c := range map[string]struct {
		settings []string
		want     []bool
	}{
		// With its partitions, the cluster has about 140,000 series.
		"below the limit":       {[]string{on, off}, []bool{false, false}},
		"two clusters together": {[]string{on, on, off}, []bool{true, true, false}},
	} {
		t.Run(name, func(t *testing.T) {
			withLargeCluster(t, 10, 70, 600, c.settings, func(t *testing.T, e *Exporter) {
				for i, w := range e.currentWatchers() {
					published, _ := w.Current(time.Now())
					note := published.Snapshot.Problem(componentKey(cluster.ComponentSeries))
					if (note != nil) != c.want[i] {
						t.Fatalf("%s: got the note %v, want %t", w.Config.Name, note, c.want[i])
					}
					if note == nil {
						continue
					}
					if note.Severity != cluster.SeverityInfo || len(note.Alerts) > 0 {
						t.Errorf("the note has the severity %s and the alerts %v", note.Severity, note.Alerts)
					}
					snapshottest.Contains(t, responseOf(e, "/clusters/"+w.Config.Name), "metrics.per_partition: false")
					snapshottest.Contains(t, responseOf(e, "/api/v1/clusters/"+w.Config.Name), `"verdict":"healthy"`)
				}
			})
		})
	}
}

// TestAlertsNeedNoPartitions includes the rules for custom thresholds, which read other metrics.
func TestAlertsNeedNoPartitions(t *testing.T) {
	overrides := map[string]config.AlertOverride{}
	for name, alert := range alert.Defaults() {
		override := config.AlertOverride{Enabled: new(true)}
		if alert.Value != "" && alert.Unit != "" {
			override.Threshold = new(alert.Threshold + 1)
		}
		overrides[name] = override
	}
	files, err := alerts.ForPrometheus(config.Alerts{Overrides: overrides})
	if err != nil {
		t.Fatal(err)
	}
	rules, err := alerts.Join(files)
	if err != nil {
		t.Fatal(err)
	}
	words := regexp.MustCompile(`\w+`).FindAllString(string(rules), -1)
	for _, f := range collectors.Families() {
		if slices.Contains(f.Labels, "partition") && slices.Contains(words, f.Name) {
			t.Errorf("a rule uses %s", f.Name)
		}
	}
}
