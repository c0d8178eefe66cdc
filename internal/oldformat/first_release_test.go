package oldformat_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/rebalance"
	"github.com/evenkeel/evenkeel/internal/sharedstate"
	"github.com/evenkeel/evenkeel/internal/trackers/activity"
)

// TestFirstFormat reads what the first release stored for a cluster without ZooKeeper.
func TestFirstFormat(t *testing.T) {
	at := time.Date(2026, 12, 2, 3, 4, 5, 0, time.UTC)
	c := readCluster(t, `{
		"known_brokers": [{"id": 7, "address": "b7:9092", "last_seen": "2026-12-02T03:04:05Z"}],
		"rebalance": {
			"kept": {
				"version": 1,
				"runs": [{"started": "2026-12-02T03:04:00Z", "ended": "2026-12-02T03:04:05Z"}],
				"restored": [
					{"broker": 1, "at": "2026-12-02T03:04:05Z", "partitions": {"a": [2]}},
					{"broker": 2, "at": "2026-12-02T03:04:05Z", "partitions": {"a": [3]}, "lost": true}
				],
				"losses": [{"broker": 2, "at": "2026-12-02T03:04:05Z"}],
				"ping_pong": {"2": "2026-12-02T03:04:05Z"},
				"paused": {"since": "2026-12-02T03:04:05Z"},
				"excluded": {"3": "2026-12-02T03:04:05Z"}
			},
			"runs": [{"cluster": "a", "overridden": ["slow"]}]
		}
	}`)
	want := state.Cluster{
		Brokers: activity.KnownBrokers{7: {ID: 7, Address: "b7:9092", LastSeen: at}},
		Rebalance: state.Rebalance{
			State: sharedstate.State{
				Version:      1,
				LastElection: at,
				Paused:       &sharedstate.Entry{Since: at},
				Excluded:     map[int32]sharedstate.Entry{3: {Until: at}},
				Elected:      map[int32][]rebalance.Partition{1: {{Topic: "a", ID: 2}}},
				ElectedAt:    map[int32]time.Time{1: at},
				Losses:       map[int32][]time.Time{2: {at}},
			},
			Runs: []rebalance.Run{{Cluster: "a", Forced: true}},
		},
	}
	if !reflect.DeepEqual(c, want) {
		t.Errorf("got  %+v\nwant %+v", c, want)
	}
}

// TestFirstFormatOfAlerts checks that alerts are found by the built-in rules, which have lost the
// label kind, and by users' own rules.
func TestFirstFormatOfAlerts(t *testing.T) {
	c := readCluster(t, `{"known_brokers": null, "alerts": [{
		"rule": "KafkaConsumerGroupStalled{component=\"consumers\", kind=\"cause\", severity=\"warning\"}",
		"looked": "2026-12-02T03:14:05Z",
		"alerts": [{
			"labels": {"alertname": "KafkaConsumerGroupStalled", "consumergroup": "g", "kind": "cause"},
			"annotations": {"summary": "g has stalled"},
			"state": "firing", "value": "1", "active_at": "2026-12-02T03:04:05Z"
		}]
	}]}`)
	if len(c.Alerts) != 2 || strings.Contains(c.Alerts[1].Rule, "kind") || c.Alerts[1].Alerts[0].Labels.Has("kind") || !c.Alerts[0].Alerts[0].Labels.Has("kind") {
		t.Errorf("alerts %+v", c.Alerts)
	}
	p := c.Problems.Problems
	if len(p) != 1 || p[0].Key != cluster.GroupKey("g") || p[0].Since.Minute() != 4 || c.Problems.At.Minute() != 14 {
		t.Errorf("problems %+v", c.Problems)
	}
}
