package incidents

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// observe adds the fired alerts to a snapshot, and records it. It continues them from the record, as an upgrade does.
func (s *scene) observe(snapshot *cluster.Snapshot) []Notification {
	problems.Classify(snapshot, snapshot.Problems)
	limit := s.settings.MaxPollAge
	wasFrozen := limit > 0 && snapshot.Started.Sub(s.LastPoll) > limit
	snapshot.Alerts = s.Fired().Next(snapshot, problems.AlertsOfShard(snapshot, true), wasFrozen || !s.hasPolled).Alerts
	return s.Observe(snapshot, true)
}

// After a crash, the state file may be newer than the record.
func TestMissedEndOfAlertIsRecorded(t *testing.T) {
	s := newScene(t)
	s.polls(5*time.Minute, s.down(1, alert.Offline))
	lastSeen := s.LastPoll
	s.restart(time.Hour)
	sent := s.Observe(s.snapshot(nil), true)
	clustertest.Equal(t, "lines in the log", len(sent), 1)
	clustertest.Equal(t, "resolved after", s.newest().Alerts[0].ResolvedAfter.Equal(lastSeen), true)
}

func TestNewRecordTakesOverFiringAlert(t *testing.T) {
	s := newScene(t)
	p := s.down(1, alert.Offline)
	s.polls(5*time.Minute, p)
	snapshot := s.snapshot([]cluster.Problem{p})
	snapshot.Alerts = s.Fired().Alerts
	s.Record = &Record{}
	s.Observe(snapshot, true)
	clustertest.Equal(t, "fired", s.newest().Alerts[0].Fired.Sub(p.Since), time.Minute)
}
