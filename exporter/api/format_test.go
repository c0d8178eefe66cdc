package api

import (
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestFormatSeconds(t *testing.T) {
	for d, want := range map[time.Duration]string{
		0:                            "0 s",
		time.Millisecond:             "< 1 s",
		12900 * time.Millisecond:     "12 s",
		200 * time.Second:            "3 min",
		90 * time.Second:             "90 s",
		2*time.Hour + 59*time.Second: "2 h",
		100 * time.Hour:              "4 days",
	} {
		if got := FormatSeconds(optionalSeconds(cluster.AgeOf(d))); got != want {
			t.Errorf("%v: %q, want %q", d, got, want)
		}
	}
	if got := FormatSeconds(optionalSeconds(cluster.UnknownAge)); got != "unknown" {
		t.Errorf("unknown age: %q", got)
	}
}

func TestFormatAge(t *testing.T) {
	now := time.Now()
	for age, want := range map[time.Duration]string{
		-time.Second: "0 s", 59 * time.Second: "59 s", 23 * time.Minute: "23 min", 3 * time.Hour: "3 h", 72 * time.Hour: "3 days",
	} {
		if got := FormatAge(now.Add(-age), now); got != want {
			t.Errorf("%v: %q, want %q", age, got, want)
		}
	}
}

func TestFormatAlert(t *testing.T) {
	now := time.Date(2026, 1, 2, 17, 30, 0, 0, time.UTC)
	for fires, want := range map[time.Duration]string{
		8*time.Minute + time.Second: "KafkaBrokerDown fires in 8 min",
		0:                           "KafkaBrokerDown has been firing since 17:30 UTC",
		-17 * time.Minute:           "KafkaBrokerDown has been firing since 17:13 UTC",
		-18 * time.Hour:             "KafkaBrokerDown has been firing since 2026-01-01 23:30 UTC",
	} {
		alerts := []cluster.AlertState{{Name: "KafkaBrokerDown", Fires: now.Add(fires)}, {Name: "less severe", Fires: now}}
		if got := FormatAlert(alerts, now); got != want {
			t.Errorf("%v: %q, want %q", fires, got, want)
		}
	}
	if got := FormatAlert(nil, now); got != "" {
		t.Errorf("without alerts: %q", got)
	}
}
