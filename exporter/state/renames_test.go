package state

import (
	"testing"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/evenkeel/evenkeel/alerts/ruler"
	"github.com/evenkeel/evenkeel/internal/metrics"
)

func TestRenames(t *testing.T) {
	for _, after := range []string{":9308 prod=k1 b=k2", ":9308 b=k1 a=k2", ":9308 b=k1 c=k2", ":9308 b=k1"} {
		for _, isReload := range []bool{false, true} {
			dir := t.TempDir()
			s := startServer(t, dir, ":9308 a=k1 b=k2").mark()
			if isReload {
				s.cfg = serverConfig(dir, after)
				s.Rename(s.Renames(s.cfg))
				s.checkMarks(t)
			}
			s.stop()
			for range 2 {
				s = startServer(t, dir, after)
				s.checkMarks(t)
				s.stop()
			}
		}
	}
}

func TestRenameGivesNothingToOtherClusters(t *testing.T) {
	for after, wantPause := range map[string]string{
		// The name is reused.
		":9308 prod=k1 a=k2": "",
		// Two clusters replace one.
		":9308 prod=k1 b=k1": "k1",
	} {
		dir := t.TempDir()
		startServer(t, dir, ":9308 a=k1").mark().stop()
		s := startServer(t, dir, after)
		if pause, note := s.marks(s.cfg.Clusters[1].Name); pause != wantPause || note != "" {
			t.Errorf("%s: got pause %q, note %q", after, pause, note)
		}
		s.stop()
	}
}

func TestRenamedAlerts(t *testing.T) {
	dir := t.TempDir()
	s := startServer(t, dir, ":9308 a=k1")
	firing := ruler.Alert{Labels: labels.FromStrings(metrics.ClusterLabel, "a"), State: ruler.Firing}
	s.Update("a", true, func(c *Cluster) { c.Alerts = ruler.Saved{{Rule: "Own", Alerts: []ruler.Alert{firing}}} })
	s.stop()
	s = startServer(t, dir, ":9308 prod=k1")
	defer s.stop()
	for _, name := range []string{"a", "prod"} {
		saved := s.Cluster(name).Alerts
		if len(saved) != 1 || len(saved[0].Alerts) != 1 || saved[0].Alerts[0].Labels.Get(metrics.ClusterLabel) != name {
			t.Errorf("cluster %s: got %+v", name, saved)
		}
	}
}
