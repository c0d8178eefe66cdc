package watch

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestBurstIsSummarized(t *testing.T) {
	for n, summaries := range map[int]int{maxSimilarLines: 0, maxSimilarLines + 7: 1} {
		var log strings.Builder
		w := newTestWatcher(t, unreachable, everyMinute, slog.New(slog.NewTextHandler(&log, nil)))
		defer w.reader.Close()
		problems := slices.Repeat([]cluster.Problem{{Alert: "Many", Severity: cluster.SeverityWarning}}, n)
		problems = append(problems, cluster.Problem{Alert: "Other", Severity: cluster.SeverityWarning})
		w.logChanges(analysis.Result{Snapshot: &cluster.Snapshot{}, Started: problems, Resolved: problems})
		var sent []incidents.Notification
		for _, p := range problems {
			var fired incidents.Notification
			fired.Name = p.Alert
			resolved := fired
			resolved.Resolved = time.Now()
			sent = append(sent, fired, resolved)
		}
		w.logAlerts(sent)

		for line, summary := range map[string]string{
			"Problem started":  `WARN msg="More problems started"`,
			"Problem resolved": `INFO msg="More problems resolved"`,
			"Alert fired":      `WARN msg="More alerts fired"`,
			"Alert resolved":   `INFO msg="More alerts resolved"`,
		} {
			for text, want := range map[string]int{
				line + `" kafka_cluster=a alert=Many`:             maxSimilarLines,
				line + `" kafka_cluster=a alert=Other`:            1,
				summary:                                           summaries,
				summary + " kafka_cluster=a alert=Many count=7\n": summaries,
			} {
				if got := strings.Count(log.String(), text); got != want {
					t.Errorf("%d problems: got %d lines with %q, want %d", n, got, text, want)
				}
			}
		}
	}
}
