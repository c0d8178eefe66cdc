package dashboards_test

import (
	"slices"
	"testing"
)

func TestTotalOfClusters(t *testing.T) {
	expr := clusterQuery(t, "Offline partitions")
	offline := func(instance string, n int) []string {
		return append(polled(instance, healthy), series(instance, "kafka_offline_partitions", "", n))
	}
	for name, c := range map[string]struct{ before, current, want []string }{
		"all are known":              {current: slices.Concat(offline("a1", 0), offline("b1", 0)), want: []string{"0"}},
		"one of two instances knows": {current: slices.Concat(offline("a1", 0), polled("a2", healthy)), want: []string{"0"}},
		"one is unreachable":         {current: slices.Concat(offline("a1", 0), polled("b1", healthy))},
		"one is not monitored":       {before: polled("b1", healthy), current: offline("a1", 0)},
		"the known one has problems": {current: slices.Concat(offline("a1", 3), polled("b1", healthy)), want: []string{"3"}},
	} {
		if got := results(t, expr, c.before, c.current); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestGroupsOfShards(t *testing.T) {
	reading := func(instance, index string) []string {
		return append(shard(instance, index, healthy), series(instance, "kafka_stuck_consumergroups", `shard="`+index+`"`, 0))
	}
	queries := []string{groupQueries(t, "Stalled")[0], groupQueries(t, "Messages lost")[0], panelOf(t, "overview", "Groups not committing").Targets[0].Expr}
	for name, c := range map[string]struct{ second, want []string }{
		"reads its groups": {second: reading("a2", "1"), want: []string{"0"}},
		"cannot read them": {second: shard("a2", "1", healthy)},
		"is a replica":     {second: reading("a2", "0")},
		"is missing":       {},
	} {
		for _, expr := range queries {
			if got := results(t, expr, nil, slices.Concat(reading("a1", "0"), c.second)); !slices.Equal(got, c.want) {
				t.Errorf("the second shard %s: got %q, want %q from %s", name, got, c.want, expr)
			}
		}
	}
}

func TestMissingShardLeavesAGap(t *testing.T) {
	expr := panelOf(t, "overview", "State of the clusters").Targets[0].Expr
	expectRows(t, results(t, expr, nil, shard("a1", "0", healthy)))
	expectRows(t, results(t, expr, nil, slices.Concat(shard("a1", "0", healthy), shard("a2", "1", healthy))), "0")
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

func TestZooKeeperCounters(t *testing.T) {
	counters := func(syncs, millis int) []string {
		return []string{
			series("a1", "zk_cnt_fsynctime", `zk_server="z"`, syncs),
			series("a1", "zk_sum_fsynctime", `zk_server="z"`, millis),
			series("a1", "zk_connection_rejected", `zk_server="z"`, 7),
		}
	}
	before := counters(1000, 2000)
	syncTime := panelOf(t, "controllers", "Disk sync time").Targets[0].Expr
	expectRows(t, results(t, "round("+syncTime+")", before, counters(1002, 5000)), "1500")
	// Without syncs, their duration is unknown.
	expectRows(t, results(t, syncTime, before, before))
	expectRows(t, results(t, panelOf(t, "controllers", "Rejected connections").Targets[0].Expr, before, before), "0")
}
