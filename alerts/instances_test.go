package alerts_test

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/config"
)

// sampleOf returns a sample of an instance that monitors cluster c.
func sampleOf(instance, metric string, value float64, labels ...string) evaluate.Sample {
	s := evaluate.Sample{Metric: metric, Names: []string{"kafka_cluster", "instance"}, Values: []string{"c", instance}, Value: value}
	for i := 0; i < len(labels); i += 2 {
		s.Names = append(s.Names, labels[i])
		s.Values = append(s.Values, labels[i+1])
	}
	return s
}

// TestTwoInstances checks that what one of two instances cannot reach fires only if the other one cannot
// reach it, either.
func TestTwoInstances(t *testing.T) {
	healthy := map[string][]evaluate.Sample{ // as the second instance sees it
		"KafkaClusterUnreachable":  {sampleOf("b", "kafka_cluster_reachable", 1)},
		"KafkaBrokerUnreachable":   {sampleOf("b", "kafka_broker_up", 1, "broker", "1")},
		"KafkaNoController":        {sampleOf("b", "kafka_quorum_leader_id", 0)},
		"ZooKeeperQuorumLost":      {sampleOf("b", "zk_ensemble_has_quorum", 1)},
		"ZooKeeperQuorumAtRisk":    {sampleOf("b", "zk_ensemble_serving_voters", 3), sampleOf("b", "zk_ensemble_voters", 3)},
		"EvenkeelCollectorFailing": {sampleOf("b", "evenkeel_collector_success", 1, "collector", "1")},
		"KafkaStatusUnknown": {
			sampleOf("b", "evenkeel_collector_success", 1, "collector", "isr"),
			sampleOf("b", "evenkeel_collector_success", 1, "collector", "brokers"),
			sampleOf("a", "evenkeel_collector_success", 0, "collector", "isr"),
		},
	}
	now := time.Now()
	for _, a := range alert.Defaults() {
		if a.Refuted == "" {
			continue
		}
		start := float64(now.Add(-time.Hour).Unix())
		failed := sampleOf("a", "kafka_problem_start_timestamp_seconds", start, "alert", a.Name, "severity", a.Severity, "broker", "1", "collector", "1")
		both := []evaluate.Sample{failed, sampleOf("b", failed.Metric, start, "alert", a.Name, "severity", a.Severity, "broker", "1", "collector", "1")}
		if !fires(t, a.Name, now, both) {
			t.Errorf("%s does not fire, although both instances have the problem", a.Name)
		}
		// A recurring problem stays while the instance's other metrics are healthy.
		between := sampleOf("b", failed.Metric, start, "alert", a.Name, "severity", a.Severity, "broker", "1", "collector", "1")
		if !fires(t, a.Name, now, append(slices.Clone(healthy[a.Name]), between)) {
			t.Errorf("%s does not fire between two occurrences", a.Name)
		}
		if len(healthy[a.Name]) == 0 || fires(t, a.Name, now, append(healthy[a.Name], failed)) {
			t.Errorf("%s fires, although the second instance does not have the problem", a.Name)
		}
	}
}

func fires(t *testing.T, alert string, at time.Time, samples []evaluate.Sample) bool {
	t.Helper()
	files, err := alerts.ForEvaluator(config.Alerts{})
	if err != nil {
		t.Fatal(err)
	}
	var rules []*evaluate.Rule
	for _, f := range files {
		parsed, err := evaluate.Parse(f.Name, f.Content)
		if err != nil {
			t.Fatal(err)
		}
		rules = append(rules, parsed...)
	}
	e := evaluate.New(evaluate.Options{Rules: rules, MaxGap: time.Hour, IsReachability: func(string) bool { return true }, Logger: slog.New(slog.DiscardHandler)})
	e.Observe(t.Context(), evaluate.Poll{At: at, Samples: slices.Values(samples)})
	return slices.ContainsFunc(e.Alerts(), func(a evaluate.AlertStatus) bool { return a.Name == alert && a.State == evaluate.Firing })
}
