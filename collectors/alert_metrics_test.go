package collectors

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// TestDiagnosisIsSteady has a group whose numbers change in every poll, and whose cause changes once.
func TestDiagnosisIsSteady(t *testing.T) {
	cfg := testConfig(t)
	cfg.Poll.Interval = 30 * time.Second
	cfg.ExternalURL = "https://evenkeel.example.org/kafka/"
	e := NewExposition(cfg, metrics.NewEncoder(), slog.New(slog.DiscardHandler))
	var series []string
	for at := time.Duration(0); at < 3*time.Hour; at += cfg.Poll.Interval {
		s := clustertest.Unreadable(at, nil)
		p := cluster.Problem{
			Key: cluster.GroupKey("a/b"), Text: "late", Observed: true, Reason: "stalled for " + cluster.Duration(at),
			Effects: []cluster.Effect{{Text: fmt.Sprint(at.Seconds(), " messages are waiting")}},
			Alerts:  []cluster.AlertState{{Name: "KafkaConsumerGroupLagging", Subject: "a/b", Active: true, Fires: clustertest.T0.Add(10 * time.Minute)}},
		}
		if at >= time.Hour {
			p.Reason = "no members"
			cluster.SetAdvice(&p, advice.Join(
				advice.Do("first", "Take care."),
				advice.Do("long", "Do it.").Run(advice.Shell(strings.Repeat("long ", 300))),
				advice.DataLoss("loss", "It deletes data."),
			))
		}
		s.Problems = []cluster.Problem{p}
		encoded, err := e.Encode(s, func(name string) bool { return name == "kafka_problem_diagnosis_timestamp_seconds" })
		if err != nil || len(encoded.Samples) != 1 {
			t.Fatalf("got %v, %v", encoded.Samples, err)
		}
		series = append(series, strings.Join(encoded.Samples[0].Labels, "|"))
	}
	series = slices.Compact(series)
	want := []string{"stalled for 0 s", "stalled for 9 min", "no members|3600 messages are waiting|Take care.\nWarning: It deletes data.\nSee the status page"}
	clustertest.WantText(t, series[len(series)-1], `late \(as of .* UTC\)\nWhy: no members\nEffect: 3600 messages are waiting\|Take care`)
	const link = "|https://evenkeel.example.org/kafka/clusters/c/groups/a%2Fb|"
	if !slices.EqualFunc(series, want, strings.Contains) || !strings.Contains(series[0], link) {
		t.Errorf("got %q, want %q with %s", series, want, link)
	}
}

func TestDiffersInWords(t *testing.T) {
	for texts, want := range map[[2]string]bool{
		{"late for 59 s (3.5 GB)", "late for 2 min (900 MB)"}:  false,
		{"1 message waits", "70 messages waits"}:               false,
		{"Start broker 2 first", "Start broker 3 first"}:       true,
		{"Brokers 1, 2 and 3 fail", "Brokers 1, 2 and 4 fail"}: true,
		{"kafka2:9092", "kafka3:9092"}:                         true,
		{"/clusters/c/brokers/2", "/clusters/c/brokers/3"}:     true,
	} {
		if got := differsInWords(problems.Diagnosis{Reason: texts[0]}, problems.Diagnosis{Reason: texts[1]}); got != want {
			t.Errorf("%q: got %t", texts, got)
		}
	}
}

// A lag that passes a thousand must not start another series.
func TestSeparatorsAreNoWords(t *testing.T) {
	if differsInWords(problems.Diagnosis{Effects: "999 messages are waiting"}, problems.Diagnosis{Effects: "1,234,567 messages are waiting"}) {
		t.Error("the diagnosis has changed")
	}
}

// TestLongWarnings has a failed disk whose warnings alone are too long for a label.
func TestLongWarnings(t *testing.T) {
	metadata := clustertest.Metadata(clustertest.OnBrokers("healthy", 1, 1, 2))
	for i, replicas := range [][]int32{{1}, {1}, {1}, {1}, {1, 2}, {1, 2}, {1, 2}, {1, 2}} {
		p := clustertest.Part(0, replicas, cluster.NoLeader, []int32{1})
		p.Offline = []int32{1}
		metadata.Topics = append(metadata.Topics, clustertest.Topic(fmt.Sprint("payments-production-settlement-events-v", i), p))
	}
	s := clustertest.NewSnapshot(0, metadata, clustertest.Alive(1), clustertest.Alive(2))
	s.Mode = cluster.ModeKRaft
	s.Broker(1).LogDirs = []cluster.LogDir{{Path: "/a", Failed: true}}
	found, _, _ := new(problems.Tracker).Update(s)
	d := forLabels(problems.Diagnosis{Action: found[0].Action, FirstStep: found[0].Action, Brief: cluster.BriefAdvice(&found[0])})
	action := d.Action
	if d.FirstStep != action {
		t.Errorf("got the first step %q, want %q", d.FirstStep, action)
	}
	if len(action) > metrics.MaxLabelValue {
		t.Errorf("got %d bytes", len(action))
	}
	clustertest.WantText(t, action, "See the status page", "Do NOT start the broker with an empty disk", "LOSE all messages in", "!stopped safely")
}

func TestDiagnosisGetsBackupAtOnce(t *testing.T) {
	e := NewExposition(testConfig(t), metrics.NewEncoder(), slog.New(slog.DiscardHandler))
	copies := cluster.LastCopies{}
	for i, want := range []string{"!back up", "On broker 0, back up", "On brokers 0, 1, back up"} {
		s := clustertest.Unreadable(time.Duration(i)*time.Second, nil)
		s.History.LastCopies = copies
		s.Problems = []cluster.Problem{{Key: cluster.KeyBrokersDown, Alerts: []cluster.AlertState{{Name: "KafkaManyBrokersDown", Active: true}}}}
		cluster.AddBackup(s, &s.Problems[0])
		encoded, err := e.Encode(s, func(name string) bool { return name == "kafka_problem_diagnosis_timestamp_seconds" })
		if err != nil || len(encoded.Samples) != 1 {
			t.Fatalf("got %v, %v", encoded.Samples, err)
		}
		clustertest.WantText(t, strings.Join(encoded.Samples[0].Labels, "|"), want)
		copies[int32(i)] = []string{"t"}
	}
}

func TestIsUnsafe(t *testing.T) {
	held := advice.DataLoss("old", "1 partition")
	clustertest.Equal(t, "new loss", isUnsafe(held, advice.DataLoss("new", "")), true)
	clustertest.Equal(t, "other figures", isUnsafe(held, advice.DataLoss("old", "2 partitions")), false)
	clustertest.Equal(t, "no loss", isUnsafe(held, advice.Warn("new", "")), false)
}
