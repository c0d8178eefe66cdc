package commands

import (
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/alerts/totals"
	"github.com/evenkeel/evenkeel/exporter/api"
)

func TestSummaryTakesOneReplicaPerShard(t *testing.T) {
	answer := func(instance, shard string, report totals.Report) *HistoryAnswer {
		return NewSummaryAnswer(&api.Totals{Cluster: "prod", Instance: instance, Shard: shard, Report: report})
	}
	var got []string
	for _, sum := range chooseSummaries([]*HistoryAnswer{
		answer("blind", "0/2", totals.Report{RecordedSeconds: 9, Availability: &totals.Availability{WatchedSeconds: 1}}),
		answer("watching", "0/2", totals.Report{RecordedSeconds: 5, Availability: &totals.Availability{WatchedSeconds: 5}}),
		answer("old", "1/2", totals.Report{RecordedSeconds: 9}),
		answer("new", "1/2", totals.Report{RecordedSeconds: 1}),
	}) {
		got = append(got, sum.Instance)
	}
	if want := []string{"watching", "old"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
