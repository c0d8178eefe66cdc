package watch

import (
	"log/slog"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestAlertContinuesFromEitherFile(t *testing.T) {
	for name, lose := range map[string]func(*Watcher){
		"state of 0.10.0": func(w *Watcher) {
			w.state.Update("a", false, func(c *state.Cluster) { c.Fired = state.Cluster{}.Fired })
		},
		"lost incidents": func(w *Watcher) { w.incidents.Abandon(clustertest.T0, "why") },
	} {
		w := newTestWatcher(t, unreachable, everyMinute, slog.New(slog.DiscardHandler))
		defer w.reader.Close()
		w.Config.AlertOverrides = map[string]config.AlertOverride{"KafkaBrokerDown": {Labels: map[string]string{"severity": "page"}}}
		down := cluster.Problem{
			Key:      cluster.BrokerKey(1),
			Severity: cluster.SeverityWarning,
			Alerts:   []cluster.AlertState{{Name: "KafkaBrokerDown", Subject: "1", Severity: "warning", Active: true, Fires: clustertest.T0}},
		}
		poll := func(at time.Duration) []cluster.FiredAlert {
			s := clustertest.OnePartition(at, "up up up")
			s.Problems = []cluster.Problem{down}
			w.Handle(analysis.Result{Snapshot: s})
			return s.Alerts
		}
		poll(0)
		lose(w)
		want := cluster.FiredAlert{Name: "KafkaBrokerDown", Subject: "1", Severity: "page", Fired: clustertest.T0}
		if got := poll(time.Minute); len(got) != 1 || got[0] != want {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestOverdueAlertFiresInFirstPoll(t *testing.T) {
	due := clustertest.T0.Add(-time.Hour)
	for name, c := range map[string]struct{ savedAt, want time.Time }{
		"no state":       {want: clustertest.T0},
		"state of 0.9.0": {savedAt: clustertest.T0.Add(-time.Minute), want: due},
	} {
		w := newTestWatcher(t, unreachable, everyMinute, slog.New(slog.DiscardHandler))
		defer w.reader.Close()
		w.state.Update("a", false, func(saved *state.Cluster) { saved.Problems.At = c.savedAt })
		s := clustertest.OnePartition(0, "up up up")
		s.Problems = []cluster.Problem{{
			Key:      cluster.BrokerKey(1),
			Severity: cluster.SeverityWarning,
			Alerts:   []cluster.AlertState{{Name: "KafkaBrokerDown", Subject: "1", Severity: "warning", Active: true, Fires: due}},
		}}
		w.Handle(analysis.Result{Snapshot: s})
		clustertest.Equal(t, name, s.Alerts[0].Fired, c.want)
	}
}
