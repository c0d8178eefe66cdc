package api

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/snapshottest"
	"github.com/evenkeel/evenkeel/internal/act/commands"
	"github.com/evenkeel/evenkeel/internal/act/rebalance"
)

func TestDescribeRebalance(t *testing.T) {
	_, w := newTestHandler(t)
	since := time.Date(2026, 1, 2, 3, 0, 0, 0, time.UTC)
	status := rebalance.Status{
		Mode: "off",
		Decision: rebalance.Decision{
			At:      since,
			Blocked: &rebalance.Block{Reason: rebalance.Paused, Message: "paused by ann"},
			Waiting: []rebalance.Block{
				{Reason: rebalance.Settling, Partitions: 2, Message: "broker 1", Until: since.Add(time.Minute)},
				{Reason: rebalance.Settling, Partitions: 3, Message: "broker 2"},
			},
		},
		Paused:   &commands.Entry{Since: since},
		Excluded: map[int32]commands.Entry{7: {Since: since, Until: since.Add(time.Hour)}},
	}
	text, err := json.Marshal(DescribeRebalance(w, status, time.Now()))
	if err != nil {
		t.Fatal(err)
	}
	snapshottest.Contains(t, string(text),
		`{"reason":"paused","partitions":0,"message":"paused by ann","guard":"paused","why":"paused by ann"}`,
		`{"reason":"settling","partitions":2,"message":"broker 1","until":"2026-01-02T03:01:00Z","guard":"settling","why":"broker 1"}`,
		`"skipped":{"settling":5}`, `"paused_since":"2026-01-02T03:00:00Z"`, `"excluded_until":{"7":"2026-01-02T04:00:00Z"}`)
}
