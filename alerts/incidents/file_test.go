package incidents

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// fill adds incidents without alerts until the archive is full.
func (s *scene) fill() {
	for s.archive.droppedUntil.IsZero() {
		p := s.down(1, alert.BrokerDown)
		for i := range 20 {
			p.Effects = append(p.Effects, cluster.Effect{Text: strings.Repeat(fmt.Sprint(i), 150)})
		}
		s.polls(time.Minute, p)
		s.polls(time.Minute)
		s.at += maxPause
		s.polls(time.Minute)
	}
}

func TestPageIsDroppedLast(t *testing.T) {
	s := newScene(t)
	s.polls(5*time.Minute, s.down(7, alert.Offline))
	s.polls(time.Hour)
	stall := s.lagging(5000)
	s.polls(time.Minute, stall...)
	s.at += 5 * time.Minute
	s.polls(time.Minute, stall...)
	clustertest.Equal(t, "size with 5,000 alerts is below 5 MB", len(s.encoded()) < 5<<20, true)
	s.restart(0)
	s.polls(time.Hour)
	crowd := "5,000 consumer groups stopped or fell behind together, at least 6 min: KafkaConsumerGroupLagging fired (5,000 alerts)"
	s.want(Filter{Group: stall[4999].Key.Subject}, crowd)
	clustertest.Equal(t, "lines in the log", len(s.sent), 2*5001)

	// Further stalls like this one take more room than there is.
	again := s.newest()
	for i := range 40 {
		again.ID = fmt.Sprint(again.Start.Format("20060102-150405-"), i+2)
		s.archive.add(again)
	}
	s.fill()
	s.restart(0)
	s.want(Filter{Broker: new(int32(7))}, "Broker 7 is down, 5 min: KafkaOfflinePartitions fired")
	clustertest.Equal(t, "stalls", len(s.List(Filter{Search: "LAGGING"}).Incidents), 41)
	clustertest.Equal(t, "size is below 5 MB", len(s.encoded()) < 5<<20, true)
	clustertest.Equal(t, "notes", len(s.List(Filter{}).Notes), 1)
}

func TestRetention(t *testing.T) {
	s := newScene(t)
	s.polls(5*time.Minute, s.down(1, alert.Offline))
	s.polls(29 * day)
	clustertest.Equal(t, "after 29 days", len(s.List(Filter{}).Incidents), 1)
	s.polls(2 * day)
	s.want(Filter{})
}

func TestOnlyChangesAreSaved(t *testing.T) {
	s := newScene(t)
	p := s.down(1, alert.BrokerDown)
	s.polls(time.Hour, p)
	s.encoded()
	s.polls(day, p)
	clustertest.Equal(t, "with a standing fault", s.HasChanges(), false)
	s.polls(time.Minute)
	clustertest.Equal(t, "after its end", s.NeedsSaving(s.now()), true)
	s.polls(time.Hour)
	s.encoded()
	s.polls(day)
	clustertest.Equal(t, "in a quiet cluster", s.HasChanges(), false)
}

// FuzzDecode checks that a record which has been accepted can be read and continued.
func FuzzDecode(f *testing.F) {
	s := newScene(f)
	s.polls(3*time.Minute, s.down(1, alert.Offline))
	s.polls(time.Hour)
	s.polls(3*time.Minute, s.down(2, alert.Offline))
	valid := s.encoded()
	f.Add(valid)
	f.Add(valid[:len(valid)-20])
	f.Add([]byte(`{"version":1,"live":[null],"members":[{"incident":"x"}]}`))
	f.Add([]byte(`{"version":1,"live":[{"id":"x","problems":[{}]}]}`))
	f.Fuzz(func(t *testing.T, data []byte) {
		record, _ := Decode(data, time.Time{})
		if record == nil {
			return
		}
		s := &scene{TB: t, Record: record, at: day}
		s.polls(3*time.Minute, s.down(2, alert.Offline))
		s.polls(time.Hour)
		for _, in := range s.List(Filter{}).Incidents {
			if s.Find(in.ID) == nil {
				t.Errorf("incident %q is listed, but not found", in.ID)
			}
		}
	})
}

// BenchmarkObserve includes the garbage collection that follows each poll.
func BenchmarkObserve(b *testing.B) {
	for _, size := range []string{"none", "empty", "full"} {
		b.Run(size, func(b *testing.B) {
			s := newScene(b)
			if size == "full" {
				s.fill()
			}
			for i := range 200 {
				s.groups = append(s.groups, cluster.Group{Name: fmt.Sprint(i), Verdict: cluster.GroupVerdict{Status: cluster.StatusOK}})
			}
			snapshot := s.snapshot(nil)
			for b.Loop() {
				if size != "none" {
					s.Observe(snapshot, true)
				}
				runtime.GC()
			}
		})
	}
}

func TestAbandon(t *testing.T) {
	s := newScene(t)
	s.polls(5*time.Minute, s.down(1, alert.Offline))
	s.Abandon(s.now(), "why")
	s.polls(time.Minute)
	s.restart(0)
	s.want(Filter{}, "Broker 1 is down, at least 4 min: KafkaOfflinePartitions fired")
	clustertest.Equal(t, "notes", fmt.Sprint(s.List(Filter{}).Notes), "[why]")
}

func TestFrozenProcessIsAGap(t *testing.T) {
	s := newScene(t)
	s.Configure(Settings{MaxPollAge: 3 * time.Minute})
	s.polls(5*time.Minute, s.down(1, alert.Offline))
	s.at += 8 * time.Hour
	s.polls(time.Minute)
	s.want(Filter{}, "Broker 1 is down, at least 4 min: KafkaOfflinePartitions fired")
	clustertest.Equal(t, "downtimes", len(s.List(Filter{}).Downtimes), 1)
}

// withOutages records one outage on each of some days.
func withOutages(t *testing.T, days int) *scene {
	s := newScene(t)
	for range days {
		s.polls(4*time.Minute, s.down(1, alert.Offline))
		s.polls(10 * time.Minute)
		s.polls(day - 14*time.Minute)
	}
	return s
}

func countIncidents(r *Record) int { return len(r.List(Filter{Limit: MaxLimit}).Incidents) }

func TestDamagedLineCostsOnlyItsIncidents(t *testing.T) {
	s := withOutages(t, 5)
	s.polls(time.Minute, s.down(2, alert.Offline))
	data := s.encoded()
	lines := slices.Collect(bytes.Lines(data))
	for name, c := range map[string]struct {
		data []byte
		left int
	}{
		"cut off":            {data[:len(data)-10], 5},
		"missing line":       {slices.Concat(lines[:5]...), 5},
		"repeated line":      {slices.Concat(data, lines[2]), 6},
		"damaged line":       {slices.Concat(lines[0], lines[1][10:], slices.Concat(lines[2:]...)), 5},
		"damaged first line": {data[10:], 5},
		"missing first line": {slices.Concat(lines[1:]...), 5},
		"unknown member":     {bytes.Replace(data, []byte(`"members":[`), []byte(`"members":[null,`), 1), 6},
	} {
		r, err := Decode(c.data, time.Time{})
		clustertest.Equal(t, name+": is reported", err != nil, true)
		clustertest.Equal(t, name+": incidents", countIncidents(r), c.left)
		clustertest.Equal(t, name+": recorded since", r.Since.Equal(clustertest.T0), true)
	}
}

func TestWrongClockDropsNothing(t *testing.T) {
	for _, offset := range []time.Duration{365 * day, -365 * day} {
		for _, restarts := range []bool{false, true} {
			s := withOutages(t, 25)
			s.Configure(Settings{MaxPollAge: 3 * time.Hour})
			open := s.down(2, alert.Offline)
			s.polls(time.Minute, open)
			for _, jump := range []time.Duration{offset, -offset} {
				s.at += jump
				for range 2 {
					if restarts {
						s.restart(0)
					}
					s.polls(day, open)
				}
			}
			name := fmt.Sprint(offset, ", restarts: ", restarts)
			clustertest.Equal(t, name+": outages", len(s.List(Filter{Broker: new(int32(1))}).Incidents), 25)
			for _, g := range slices.Concat(s.Downtimes, s.live[0].Gaps) {
				if g.To.Sub(g.From) > 3*day {
					t.Errorf("%s: false downtime %v", name, g)
				}
			}
		}
	}
}

func TestIncidentsExpireAfterALongDowntime(t *testing.T) {
	s := withOutages(t, 10)
	s.restart(40 * day)
	s.polls(clockTrial)
	clustertest.Equal(t, "while the clock may be wrong", countIncidents(s.Record), 10)
	s.polls(time.Minute)
	clustertest.Equal(t, "later", countIncidents(s.Record), 0)
}

func TestIncidentThatEndsBeforeItsStartIsKept(t *testing.T) {
	s := withOutages(t, 1)
	in := s.newest()
	in.End = in.End.Add(-365 * day)
	var a archive
	a.add(in)
	clustertest.Equal(t, "is dropped", a.dropBefore(in.Start), false)
}

// addBulky archives an incident of 30 kB, and returns its ID.
func addBulky(a *archive, at time.Duration, alerts ...Alert) string {
	start := clustertest.T0.Add(at)
	id := start.Format("20060102-150405")
	a.add(&Incident{ID: id, Start: start, End: start, Title: strings.Repeat("x", 30_000), Alerts: alerts})
	return id
}

func TestLastDaysAreDroppedLast(t *testing.T) {
	var a archive
	var outages []string
	for hour := range 200 {
		outages = append(outages, addBulky(&a, time.Duration(hour)*2*time.Hour, Alert{Severity: "critical"}))
	}
	quiet := addBulky(&a, 20*day)
	addBulky(&a, 22*day, Alert{})
	clustertest.Equal(t, "is kept for two days", a.find(quiet) != nil, true)
	addBulky(&a, 24*day, Alert{})
	clustertest.Equal(t, "is kept for four days", a.find(quiet) != nil, false)
	for minute := range 500 {
		quiet = addBulky(&a, 25*day+time.Duration(minute)*time.Minute)
	}
	clustertest.Equal(t, "has the last of a flood", a.find(quiet) != nil, true)
	clustertest.Equal(t, "has an outage before the flood", a.find(outages[150]) != nil, true)
}

func TestShortenedIncidentCountsItsProblems(t *testing.T) {
	large := &Incident{ID: "large", MoreProblems: 7}
	for i := range 100 {
		large.Problems = append(large.Problems, &Problem{Title: fmt.Sprint(i), Reason: strings.Repeat("x", 400)})
	}
	var a archive
	a.add(large)
	a.shortenOne()
	short := a.find("large").decode()
	clustertest.Equal(t, "problems", fmt.Sprint(len(short.Problems), " and ", short.MoreProblems), "20 and 87")
	clustertest.Equal(t, "first", short.Problems[0].Title, "0")
}

func TestRealDowntimesOutlastFurtherJumps(t *testing.T) {
	s := withOutages(t, 1)
	for _, jump := range []time.Duration{3 * day, 4 * day, -365 * day} {
		s.restart(jump)
		s.polls(time.Minute)
	}
	var days []time.Duration
	for _, g := range s.Downtimes {
		days = append(days, g.To.Sub(g.From).Truncate(day))
	}
	clustertest.Equal(t, "downtimes", fmt.Sprint(days), fmt.Sprint([]time.Duration{3 * day, 4 * day}))
}
