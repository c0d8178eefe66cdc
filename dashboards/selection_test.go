package dashboards_test

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/evenkeel/evenkeel/alerts"
)

func expectRows(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// groupQueries returns the queries of the last panel with a title, for some values of the variables.
func groupQueries(t *testing.T, title string, chosen ...string) (queries []string) {
	t.Helper()
	for _, p := range slices.Backward(load(t)["evenkeel-groups.json"].Panels) {
		if p.Title == title && queries == nil {
			for _, target := range p.Targets {
				queries = append(queries, strings.NewReplacer(append(chosen, "$consumergroup", ".*", "$owner", ".*")...).Replace(target.Expr))
			}
		}
	}
	return queries
}

func ofGroup(metric, group, labels string, value int) string {
	return series("a1", "kafka_consumergroup_"+metric, fmt.Sprintf("consumergroup=%q,%s", group, labels), value)
}

func TestThousandGroups(t *testing.T) {
	var before []string
	current := []string{ofGroup("lag_sum", "abandoned", `topic="t"`, 1e9)}
	for i := range 1000 {
		name := fmt.Sprint(i)
		before = append(before, ofGroup("lag_sum", name, `topic="t"`, i), ofGroup("lag_objective_seconds", name, "", 600))
		current = append(current, ofGroup("lag_sum", name, `topic="t"`, max(0, 1-i)))
	}
	expectRows(t, results(t, groupQueries(t, "Lag in messages")[0], before, current, "consumergroup"),
		"0 1", "990 0", "991 0", "992 0", "993 0", "994 0", "995 0", "996 0", "997 0", "998 0", "999 0")
	if got := results(t, groupQueries(t, "Lag in messages", "$consumergroup", "abandoned|1")[0], before, current); len(got) != 2 {
		t.Errorf("got %q, want both selected groups", got)
	}
}

func TestTopicFilter(t *testing.T) {
	scrape := []string{series("a1", "kafka_topic_owner_info", `topic="x",kafka_owner="others"`, 1)}
	for group, topics := range map[string][]string{"both": {"x", "y"}, "other": {"y"}, "unreadable": nil} {
		scrape = append(scrape, ofGroup("status", group, `status="ok"`, 1))
		for _, topic := range topics {
			scrape = append(scrape, ofGroup("current_offset_sum", group, `topic="`+topic+`"`, 1), ofGroup("lag_sum", group, `topic="`+topic+`"`, 5))
		}
	}
	shown := func(title string) []string {
		return results(t, groupQueries(t, title, "$topic", "x", "$owner", "mine")[0], nil, scrape, "consumergroup", "topic")
	}
	expectRows(t, shown("Lag in messages"), "both x 5")
	expectRows(t, shown("Groups"), "both 1", "unreadable 1")
}

func TestGroupTable(t *testing.T) {
	queries := groupQueries(t, "Groups")
	scrape := []string{
		ofGroup("status", "g", `status="ok"`, 1),
		series("a2", "kafka_consumergroup_status", `consumergroup="g",status="stalled"`, 1),
		ofGroup("lag_sum", "g", `topic="x"`, 0),
	}
	expectRows(t, results(t, queries[0], nil, scrape, "status"), "stalled 1")
	expectRows(t, results(t, queries[3], nil, scrape), "0")
	expectRows(t, results(t, queries[3], nil, append(scrape, ofGroup("current_offset_sum", "g", `topic="y"`, 1))))
}

func TestManyBrokersShareALane(t *testing.T) {
	for brokers, lanes := range map[int]int{12: 12, 13: 2} {
		scrape := []string{series("a1", "kafka_broker_status", `broker="removed",status="unregistered"`, 1)}
		for i := range brokers {
			broker := fmt.Sprintf(`broker="%d"`, i)
			scrape = append(scrape, series("a1", "kafka_broker_up", broker, 1), series("a1", "kafka_broker_status", broker+`,status="alive"`, 1))
		}
		before := []string{series("a1", "kafka_broker_up", `broker="0"`, 0)}
		if got := results(t, clusterQuery(t, "Broker liveness"), before, scrape, "lane"); len(got) != lanes {
			t.Errorf("%d brokers: got %q, want %d lanes", brokers, got, lanes)
		}
	}
}

func TestUnnoticedStallsAreUnknown(t *testing.T) {
	for limited, want := range [][]string{{"0"}, nil} {
		scrape := []string{
			series("a1", "kafka_offline_partitions", "", 0),
			series("a1", "kafka_replication_stalls_total", `broker="1"`, 0),
			series("a1", "evenkeel_limited", `what="replication_stalls"`, limited),
		}
		expectRows(t, results(t, clusterQuery(t, "Replication stalls"), scrape, scrape), want...)
	}
}

func maintenance(node string, until int) string {
	return series("a1", "kafka_maintenance_deadline_timestamp_seconds", `node="`+node+`"`, until)
}

// valueOf returns the number that a panel of the cluster's dashboard shows as a text.
func valueOf(t *testing.T, title, text string) int {
	t.Helper()
	mappings := fmt.Sprint(panelOf(t, "cluster", title).FieldConfig.Defaults.Mappings)
	match := regexp.MustCompile(`(\d+):map\[[^]]* text:` + text + `]`).FindStringSubmatch(mappings)
	if match == nil {
		t.Fatalf("%s has no state %q", title, text)
	}
	value, _ := strconv.Atoi(match[1])
	return value
}

func TestUnknownBrokersAreVisible(t *testing.T) {
	const title = "Broker liveness"
	scrape := []string{series("a1", "kafka_broker_status", `broker="13",status="unknown"`, 1)}
	for i := range 13 {
		broker := fmt.Sprintf(`broker="%d"`, i)
		scrape = append(scrape, series("a1", "kafka_broker_up", broker, 1), series("a1", "kafka_broker_status", broker+`,status="alive"`, 1))
	}
	unknown := valueOf(t, title, "unknown")
	expectRows(t, results(t, clusterQuery(t, title), nil, scrape, "lane"),
		fmt.Sprint("broker 13 ", unknown), fmt.Sprint("brokers never down ", valueOf(t, title, "alive")))
	wasUp := []string{series("a1", "kafka_broker_up", `broker="13"`, 1)}
	expectRows(t, results(t, clusterQuery(t, title), wasUp, scrape, "lane"), fmt.Sprint("brokers never down ", unknown))
}

func TestMaintenanceHidesNothing(t *testing.T) {
	expect := func(want string, scrape ...string) {
		t.Helper()
		scrape = slices.Concat(scrape, polled("a1", now), []string{maintenance("1", now+60)})
		expectRows(t, results(t, clusterQuery(t, "State"), nil, scrape), fmt.Sprint(valueOf(t, "State", want)))
	}
	known := series("a1", "kafka_offline_partitions", "", 0)
	brokers := series("a1", "kafka_brokers", "", 3)
	lagging := series("a1", "kafka_under_replicated_partitions", `reason="lagging"`, 9)
	misplaced := series("a1", "kafka_not_preferred_partitions", `electable="true"`, 9)
	for state, c := range map[string]struct {
		metric, label string
		value         int
		totals        []string
	}{
		"broker down":           {"kafka_broker_up", "broker", 0, []string{series("a1", "kafka_brokers_expected", "", 4)}},
		"ZooKeeper server down": {"zk_up", "zk_server", 0, nil},
		"controller down":       {"kafka_quorum_voter_up", "node", 0, nil},
		"under-replicated":      {"kafka_broker_out_of_sync_replicas", "broker", 9, []string{lagging}},
		"leaders misplaced":     {"kafka_broker_leader_imbalance_ratio", "broker", 1, []string{misplaced}},
	} {
		own := slices.Concat(c.totals, []string{known, brokers, series("a1", c.metric, c.label+`="1"`, c.value)})
		expect("maintenance", own...)
		expect(state, append(own, series("a1", c.metric, c.label+`="4"`, c.value))...)
		if valueOf(t, "State", state) < valueOf(t, "State", "maintenance") {
			t.Errorf("%s sorts below maintenance", state)
		}
	}
	expect("under-replicated", known, lagging)
	expect("unconfirmed", known, series("a1", "evenkeel_limited", `what="controller_unconfirmed"`, 1))
	expect("warning", append(problem("a1", brokerDown, "", now), known)...)
	expect("unknown")
}

func TestRowsWithoutAlerts(t *testing.T) {
	rows := func(scrape ...string) []string {
		return results(t, clusterQuery(t, "Problems"), nil, append(polled("a1", now), scrape...), "severity")
	}
	expectRows(t, rows(maintenance("zk1:2181", now+60), maintenance("100", now+60), maintenance("2", now-1)), "z-maintenance NaN", "z-maintenance NaN")
	scrape := []string{ofGroup("status", "g", `status="stopped"`, 1), ofGroup("lag_objective_seconds", "g", "", 600)}
	expectRows(t, rows(scrape...), "z-info NaN")
	scrape = append(scrape, ofGroup("expected_alert_timestamp_seconds", "g", `alert="KafkaConsumerGroupLagging"`, now+60))
	expectRows(t, rows(scrape...), "z-upcoming NaN")
	expectRows(t, rows(append(scrape, problem("a1", lateGroup+`"g"`, "", now)...)...), "warning 0")
}

func TestRunbookLinks(t *testing.T) {
	const own = "https://evenkeel.test/runbooks/KafkaBrokerDown.md"
	for want, scrape := range map[string][]string{
		alerts.RunbookURL("KafkaBrokerDown"): problem("a1", brokerDown, "", now),
		own: append(problem("a1", brokerDown+`,runbook_url="`+own+`"`, "", now),
			series("a1", "evenkeel_web_info", `external_url="https://evenkeel.test"`, 1)),
	} {
		expectRows(t, results(t, clusterQuery(t, "Problems"), nil, append(polled("a1", now), scrape...), "runbook"), want+" 0")
		var directories []string
		for _, v := range load(t)["evenkeel-cluster.json"].Templating.List {
			// This is how Grafana recognizes the query.
			if expr := regexp.MustCompile(`^query_result\((.+)\)\s*$`).FindStringSubmatch(v.Definition); expr != nil {
				directories = results(t, expr[1], nil, scrape, "runbooks")
			}
		}
		expectRows(t, directories, strings.TrimSuffix(want, "/KafkaBrokerDown.md")+" 1")
	}
}
