package tracking

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
)

const (
	gigabyte = int64(1) << 30
)

// simulatedLog is a topic in a log directory. Retention deletes whole segments.
type simulatedLog struct {
	rate       func(at time.Duration) float64 // bytes per hour
	retention  time.Duration
	segment    int64
	partitions int
	moved      time.Duration // when a reassignment copies it to this disk, within an hour
	segments   []logSize     // with the time of their last message
	deleted    bool
}

func (l *simulatedLog) write(at, step time.Duration) {
	bytes := int64(l.rate(at) * step.Hours())
	now := clustertest.T0.Add(at)
	segment := l.segment * int64(max(l.partitions, 1))
	if n := len(l.segments); n == 0 || l.segments[n-1].bytes >= segment {
		l.segments = append(l.segments, logSize{})
	}
	last := &l.segments[len(l.segments)-1]
	last.at = now
	last.bytes += bytes
	for l.retention > 0 && len(l.segments) > 1 && now.Sub(l.segments[0].at) > l.retention {
		l.segments = l.segments[1:]
		l.deleted = true
	}
}

func (l *simulatedLog) size(at time.Duration) (bytes int64) {
	for _, s := range l.segments {
		bytes += s.bytes
	}
	copied := min(max((at-l.moved).Hours(), 0), 1)
	if l.moved == 0 {
		copied = 1
	}
	return int64(copied * float64(bytes))
}

func constant(gigabytes float64) func(time.Duration) float64 {
	return func(time.Duration) float64 { return gigabytes * float64(gigabyte) }
}

// officeHours is nearly idle at night and on weekends.
func officeHours(gigabytes float64) func(time.Duration) float64 {
	return func(at time.Duration) float64 {
		hour := int(at/time.Hour) % 24
		weekday := int(at/day) % 7
		if hour < 8 || hour >= 18 || weekday >= 5 {
			return 0.05 * gigabytes * float64(gigabyte)
		}
		return gigabytes * float64(gigabyte)
	}
}

// doubled doubles after twelve days.
func doubled(gigabytes float64) func(time.Duration) float64 {
	return func(at time.Duration) float64 {
		if at < 12*day {
			return gigabytes * float64(gigabyte)
		}
		return 2 * gigabytes * float64(gigabyte)
	}
}

// load starts after twelve days.
func load(gigabytes float64, lasts time.Duration) func(time.Duration) float64 {
	return func(at time.Duration) float64 {
		if at < 12*day || at > 12*day+lasts {
			return 0
		}
		return gigabytes * float64(gigabyte)
	}
}

func TestDiskForecast(t *testing.T) {
	weekly := func(rate func(time.Duration) float64, partitions int) *simulatedLog {
		return &simulatedLog{rate: rate, retention: week, segment: gigabyte, partitions: partitions}
	}
	for _, c := range []struct {
		name     string
		logs     []*simulatedLog
		capacity int64         // gigabytes
		install  time.Duration // when evenkeel is installed
		// A time before the disk is full for which the forecast must be right; 0: the disk never fills.
		ahead time.Duration
	}{
		{"steady", []*simulatedLog{weekly(constant(1), 10)}, 185, 0, 0},
		{"steady, installed late", []*simulatedLog{weekly(constant(1), 10)}, 185, 10 * day, 0},
		{"office hours", []*simulatedLog{weekly(officeHours(3), 3)}, 200, 8 * day, 0},
		{
			"office hours, three days of retention",
			[]*simulatedLog{{rate: officeHours(3), retention: 3 * day, segment: gigabyte, partitions: 3}},
			115, 0, 0,
		},
		{
			"saw-tooth",
			[]*simulatedLog{{rate: constant(0.25), retention: 2 * day, segment: 12 * gigabyte}},
			28, 0, 0,
		},
		{
			"step",
			[]*simulatedLog{weekly(constant(0.5), 1), {rate: load(15, time.Hour)}},
			150, 0, 0,
		},
		{
			"reassignment",
			[]*simulatedLog{weekly(constant(0.5), 1), {rate: constant(0.3), retention: week, segment: gigabyte, moved: 12 * day}},
			150, 0, 0,
		},
		{
			"slow leak",
			[]*simulatedLog{weekly(constant(0.5), 1), {rate: constant(0.1), segment: gigabyte}},
			150, 0, 2 * day,
		},
		{
			"leak in office hours",
			[]*simulatedLog{weekly(constant(0.5), 1), {rate: officeHours(0.4), segment: gigabyte}},
			150, 0, day,
		},
		{"traffic doubles", []*simulatedLog{weekly(doubled(0.5), 1)}, 185, 0, 0},
		{"traffic doubles, which is too much", []*simulatedLog{weekly(doubled(0.5), 1)}, 150, 0, day},
		{
			"runs full in hours",
			[]*simulatedLog{weekly(constant(0.5), 1), {rate: load(5, week)}},
			150, 0, 6 * time.Hour,
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			logs := map[string]*simulatedLog{}
			for i, l := range c.logs {
				logs[fmt.Sprint("topic", i)] = l
			}
			playDisk(t, logs, c.capacity*gigabyte, c.install, c.ahead)
		})
	}
}

func playDisk(t *testing.T, logs map[string]*simulatedLog, capacity int64, install, ahead time.Duration) {
	t.Helper()
	const step = 5 * time.Minute
	disks := NewDisks(nil)
	forecasts := map[time.Duration]time.Duration{}
	alerts := map[time.Duration]time.Duration{}
	alarm := time.Duration(0)
	for at := time.Duration(0); at < 35*day; at += step {
		dir := &cluster.LogDir{Path: "/d", Logs: map[string]cluster.TopicLogs{}, Total: capacity}
		for name, l := range logs {
			l.write(at, step)
			if size := l.size(at); size > 0 {
				dir.Logs[name] = cluster.TopicLogs{Replicas: max(l.partitions, 1), Bytes: size}
			}
		}
		dir.Usable = capacity - dir.Size()
		if dir.Usable <= 0 {
			if ahead == 0 {
				t.Fatalf("full after %s: the case is wrong", at)
			}
			got := forecasts[at-ahead]
			if math.Abs(float64(got-ahead)) > 0.1*float64(ahead) {
				t.Errorf("full after %s; %s before, the forecast was %s", at, ahead, got)
			}
			t.Logf("full after %s, alert %s before", at, at-alarm)
			return
		}
		if at < install {
			continue
		}
		dirs := []cluster.LogDir{*dir}
		disks.Observe(1, dirs, clustertest.T0.Add(at), func(topic string) TopicLog {
			settings := cluster.TopicSettings{CleanupPolicy: "delete", RetentionTime: logs[topic].retention}
			return TopicLog{Settings: settings, Whole: !logs[topic].deleted}
		})
		dir = &dirs[0]
		if dir.Full.IsZero() {
			alarm = 0
			continue
		}
		left := dir.Full.Sub(clustertest.T0.Add(at))
		forecasts[at] = left
		if left < 36*time.Hour {
			if alarm == 0 {
				alarm = at
			}
			if at-alarm >= 15*time.Minute {
				alerts[at/time.Hour] = left
			}
		} else {
			alarm = 0
		}
	}
	if ahead > 0 {
		t.Fatal("never full: the case is wrong")
	}
	if len(alerts) > 0 {
		t.Errorf("alerts in %d hours: %v", len(alerts), alerts)
	}
}
