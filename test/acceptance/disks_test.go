//go:build cluster && verify

package acceptance

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/test/testbed"
)

// TestBrokersDisks_TopicFillsDisk fills the disk of a broker at a constant pace. The time when it will be full must be
// known, the alert must fire, and only then may the broker fail.
func TestBrokersDisks_TopicFillsDisk(t *testing.T) {
	t.Parallel()
	const (
		capacity = 200 << 20
		duration = 25 * time.Minute
		message  = 64 << 10 // as ProduceBytes writes them
	)
	ctx, cancel := context.WithTimeout(t.Context(), 2*duration)
	defer cancel()
	c := testbed.StartT(t, testbed.Spec{Kafka: "2.8.2", Brokers: 1, LogDirBytes: capacity, Properties: map[string]string{
		"log.segment.bytes": "10485760", "log.index.size.max.bytes": "4096", "offsets.topic.num.partitions": "1",
	}})
	must(t, c.CreateTopic(ctx, "audit", [][]int32{{0}}))
	go func() {
		perMessage := duration / (capacity / message)
		for ticker := time.NewTicker(perMessage); ctx.Err() == nil; <-ticker.C {
			_ = c.ProduceBytes(ctx, "audit", 0, message) // fails when the disk is full
		}
	}()
	file := filepath.Join(t.TempDir(), "config.yml")
	writeConfig(t, file, fmt.Sprintf(`clusters: [{name: c, kafka: {brokers: ["%s"], log_dir_capacity: 200MiB}, poll: {interval: 5s, timeout: 5s}}]
alerts: {evaluate: true, overrides: {KafkaDiskFilling: {for: 1m}}}
`, strings.Join(c.Bootstrap(), `", "`)))
	p := start(t, "--config.file="+file)

	type forecast struct{ made, full time.Time }
	var forecasts []forecast
	var alerted, failed time.Time
	p.waitFor("the broker fails", duration+5*time.Minute, func() error {
		if !c.Broker(0).Running() {
			failed = time.Now()
			return nil
		}
		s, err := p.scrape()
		if err != nil {
			return err
		}
		for series, value := range s.values {
			if strings.HasPrefix(series, "kafka_broker_log_dir_full_timestamp_seconds{") {
				forecasts = append(forecasts, forecast{time.Now(), time.Unix(int64(value), 0)})
			}
			if strings.HasPrefix(series, `evenkeel_alerts{alertname="KafkaDiskFilling"`) && strings.Contains(series, "firing") && value == 1 && alerted.IsZero() {
				alerted = time.Now()
				status, _ := p.get("/api/v1/clusters/c")
				t.Logf("API: %s", status)
			}
		}
		return fmt.Errorf("it runs")
	})
	if alerted.IsZero() {
		t.Fatal("the alert did not fire")
	}
	t.Logf("the alert fired %s before the broker failed", failed.Sub(alerted).Round(time.Second))
	checked := 0
	for _, f := range forecasts {
		left := failed.Sub(f.made)
		if left < 2*time.Minute {
			continue
		}
		checked++
		if wrong := f.full.Sub(failed).Abs(); wrong > left/10 {
			t.Errorf("%s before, the forecast was wrong by %s", left.Round(time.Second), wrong.Round(time.Second))
		}
	}
	if checked == 0 {
		t.Error("there was no forecast")
	}
}

// TestBrokersDisks_OtherFileFillsDisk fills one of two disks within twelve minutes. The alert must fire before the log
// directory fails, and the failure must be named although the broker has no replica elsewhere.
func TestBrokersDisks_OtherFileFillsDisk(t *testing.T) {
	t.Parallel()
	const (
		capacity = 200 << 20
		seconds  = 12 * 60
	)
	ctx := t.Context()
	c := testbed.StartT(t, testbed.Spec{Kafka: "3.9.2", OneJVM: true, LogDirs: 2, LogDirBytes: capacity})
	must(t, c.CreateTopic(ctx, "test", [][]int32{{1, 0}}))
	dir := slices.IndexFunc(c.Broker(0).LogDirs(), func(path string) bool {
		_, err := os.Stat(filepath.Join(path, "test-0"))
		return err == nil
	})
	p := startWithGroups(t, c, "{interval: 5s, timeout: 5s}", "{}")
	var alerted time.Time
	for c.Broker(0).TakeSpace(dir, capacity/seconds) == nil {
		time.Sleep(time.Second)
		s, err := p.scrape()
		must(t, err)
		for series, start := range s.values {
			isAlert := strings.HasPrefix(series, "kafka_problem_start_timestamp_seconds{") && strings.Contains(series, "KafkaDiskFilling")
			if isAlert && alerted.IsZero() && time.Since(time.Unix(int64(start), 0)) >= 3*time.Minute {
				alerted = time.Now()
				t.Log(p.problems())
			}
		}
	}
	if alerted.IsZero() {
		t.Fatal("the alert was not due before the disk was full")
	}
	t.Logf("the alert was due %s before the disk was full", time.Since(alerted).Round(time.Second))
	must(t, c.ProduceBytes(ctx, "test", 0, 1<<20))
	p.awaitProblem("has a failed log directory", true, 3*time.Minute)
}
