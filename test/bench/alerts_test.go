//go:build unix

package bench

import (
	"context"
	"fmt"
	"iter"
	"log/slog"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/report/metrics"
)

// BenchmarkAlerts evaluates the long rules after a poll, as evenkeel does if rule_files has a copy of them. It has an
// hour of earlier polls, in which the lag of all groups varies.
func BenchmarkAlerts(b *testing.B) {
	for _, size := range []struct{ topics, groups int }{{400, 400}, {1000, 1000}} {
		b.Run(fmt.Sprintf("%d partitions, %d groups", size.topics*partitionsPerTopic, size.groups), func(b *testing.B) {
			benchmarkAlerts(b, snapshotOf(size.topics, size.groups))
		})
	}
}

func benchmarkAlerts(b *testing.B, s *cluster.Snapshot) {
	var rules []*evaluate.Rule
	read := map[string]bool{}
	files, err := alerts.ForEvaluator(config.Alerts{})
	if err != nil {
		b.Fatal(err)
	}
	for _, f := range files {
		parsed, err := evaluate.Parse(f.Name, f.Content)
		if err != nil {
			b.Fatal(err)
		}
		for _, r := range parsed {
			for _, metric := range r.Reads() {
				read[metric] = true
			}
		}
		rules = append(rules, parsed...)
	}
	samples := samplesOf(b, s, func(metric string) bool { return read[metric] })
	e := evaluate.New(evaluate.Options{
		Rules:          rules,
		MaxGap:         time.Minute,
		IsReachability: func(string) bool { return false },
		Logger:         slog.New(slog.DiscardHandler),
	})
	at := time.Now()
	n := 0
	poll := func() {
		at = at.Add(15 * time.Second)
		n++
		e.Observe(context.Background(), evaluate.Poll{At: at, Samples: varyLag(samples, n)})
	}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	for range 240 {
		poll()
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	b.ReportAllocs()
	start := cpuTime(b)
	for b.Loop() {
		poll()
	}
	b.ReportMetric(float64((cpuTime(b)-start).Microseconds())/1000/float64(b.N), "cpu-ms/op")
	for _, r := range e.Rules() {
		if r.Failed != nil {
			b.Fatalf("%s: %v", r.Name, r.Failed)
		}
	}
	series, points := e.Size()
	b.ReportMetric(float64(series), "series")
	b.ReportMetric(float64(points), "samples")
	b.ReportMetric(float64(after.HeapInuse-before.HeapInuse)/1e6, "heap-MB")
}

// samplesOf returns the samples of a snapshot whose metrics rules read.
func samplesOf(b *testing.B, s *cluster.Snapshot, read func(string) bool) []evaluate.Sample {
	var all []evaluate.Sample
	for _, one := range newEncode(b)(s, read).Samples {
		all = append(all, evaluate.Sample{
			Metric: one.Family.Name, Value: one.Value,
			Names: append([]string{metrics.ClusterLabel}, one.Family.Labels...), Values: append([]string{"prod"}, one.Labels...),
		})
	}
	return all
}

// varyLag yields the samples with a slightly different lag in each poll, so that no sample repeats
// the previous one.
func varyLag(samples []evaluate.Sample, n int) iter.Seq[evaluate.Sample] {
	return func(yield func(evaluate.Sample) bool) {
		for i, s := range samples {
			if strings.HasPrefix(s.Metric, "kafka_consumergroup_lag") || strings.HasPrefix(s.Metric, "kafka_consumergroup_max") {
				s.Value += float64((n + i) % 7)
			}
			if !yield(s) {
				return
			}
		}
	}
}
