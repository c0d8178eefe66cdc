package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestChangedSignals(t *testing.T) {
	before := []string{`kafka_broker_up{broker="0"} 1`, `kafka_broker_up{broker="1"} 1`, `zk_server_mode{mode="leader"} 1`}
	after := []string{
		`# TYPE kafka_broker_up gauge`,
		`kafka_broker_up{broker="0"} 0`,
		`kafka_broker_up{broker="1"} 1`,
		`kafka_broker_uptime{broker="1"} 5`,
		`kafka_consumergroup_lag_sum{topic="orders"} 7`,
		`zk_server_mode{mode="follower"} 1`,
		`zk_server_mode{mode="leader"} 0`,
	}
	want := []string{`zk_server_mode{mode="follower"} 1`, `kafka_broker_up{broker="0"} 0`}
	if got := changedSignals(before, after, false); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
	want = append(want, `kafka_consumergroup_lag_sum{topic="orders"} 7`)
	if got := changedSignals(before, after, true); !slices.Equal(got, want) {
		t.Errorf("with lag: got %q, want %q", got, want)
	}
}

func TestSignalMetricsExist(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range signalMetrics {
		if !strings.Contains(string(page), "| "+m.name+" |") {
			t.Errorf("evenkeel does not export %s", m.name)
		}
	}
}
