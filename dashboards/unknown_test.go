package dashboards_test

import (
	"slices"
	"testing"
)

func TestTotalOfClusters(t *testing.T) {
	expr := clusterQuery(t, "Offline partitions")
	offline := func(instance string, n int) []string {
		return append(polled(instance, now), series(instance, "kafka_offline_partitions", "", n))
	}
	for name, c := range map[string]struct{ before, current, want []string }{
		"all are known":              {current: slices.Concat(offline("a1", 0), offline("b1", 0)), want: []string{"0"}},
		"one of two instances knows": {current: slices.Concat(offline("a1", 0), polled("a2", now)), want: []string{"0"}},
		"one is unreachable":         {current: slices.Concat(offline("a1", 0), polled("b1", now))},
		"one is not monitored":       {before: polled("b1", earlier), current: offline("a1", 0)},
		"the known one has problems": {current: slices.Concat(offline("a1", 3), polled("b1", now)), want: []string{"3"}},
	} {
		if got := results(t, expr, c.before, c.current); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGroupsOfShards(t *testing.T) {
	expr := panelOf(t, "groups", "Stalled").Targets[0].Expr
	reading := func(instance, index string, success int) []string {
		return append(shard(instance, index, now), series(instance, "evenkeel_collector_success", `collector="lag"`, success))
	}
	first := append(reading("a1", "0", 1), series("a1", "kafka_partitions", "", 9))
	for name, c := range map[string]struct{ second, want []string }{
		"reads its groups": {second: reading("a2", "1", 1), want: []string{"0"}},
		"cannot read them": {second: reading("a2", "1", 0)},
		"is missing":       {},
	} {
		if got := results(t, expr, nil, slices.Concat(first, c.second)); !slices.Equal(got, c.want) {
			t.Errorf("the second shard %s: got %q, want %q", name, got, c.want)
		}
	}
}

// The states of clusters and topics end with these two.
const (
	stateHealthy = "1"
	stateUnknown = "0"
)

func TestHealthyCluster(t *testing.T) {
	expr := clusterQuery(t, "State")
	first := append(shard("a1", "0", now), series("a1", "kafka_offline_partitions", "", 0), series("a1", "kafka_brokers", "", 3))
	all := slices.Concat(first, shard("a2", "1", now))
	for name, scrape := range map[string][]string{
		"healthy":       all,
		"shard missing": first,
		"unconfirmed":   append(slices.Clone(all), series("a1", "evenkeel_limited", `what="controller_unconfirmed"`, 1)),
	} {
		got := results(t, expr, nil, scrape)
		if len(got) != 1 || (got[0] == stateHealthy) != (name == "healthy") {
			t.Errorf("%s: got state %q", name, got)
		}
	}
}

func TestHealthyTopic(t *testing.T) {
	expr := panelOf(t, "topics", "Topics").Targets[0].Expr
	scrape := []string{
		series("a1", "kafka_topic_partitions", `topic="t"`, 2),
		series("a1", "kafka_topic_offline_partitions", `topic="t"`, 0),
		series("a1", "kafka_topic_under_replicated_partitions", `topic="t"`, 0),
	}
	for known, want := range []string{stateUnknown, stateUnknown, stateHealthy} {
		if got := results(t, expr, nil, scrape[:1+known]); !slices.Equal(got, []string{want}) {
			t.Errorf("%d of 2 counts are known: got state %q, want %s", known, got, want)
		}
	}
}

func TestCountersOfUnreadableCluster(t *testing.T) {
	for title, counter := range map[string]string{"ISR shrinks and expansions": "kafka_isr_shrinks_total", "Elections": "kafka_leader_elections_total"} {
		expr := clusterQuery(t, title)
		before := []string{series("a1", counter, "", 7)}
		expectRows(t, results(t, expr, before, before))
		expectRows(t, results(t, expr, before, []string{before[0], series("a1", "kafka_offline_partitions", "", 0)}), "0")
		if got := results(t, expr, before, []string{series("a1", counter, "", 8)}); len(got) != 1 {
			t.Errorf("%s: got %q, want the event that was counted", title, got)
		}
	}
}

func TestLostMessagesOfShards(t *testing.T) {
	expr := groupQueries(t, "Messages lost")[0]
	first := append(shard("a1", "0", now), ofGroup("lost_messages_total", "g", "", 0))
	expectRows(t, results(t, expr, first, first))
	expectRows(t, results(t, expr, first, slices.Concat(first, shard("a2", "1", now))), "0")
}
