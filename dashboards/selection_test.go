package dashboards_test

import (
	"fmt"
	"regexp"
	"slices"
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

// An instance without state takes a failed group for unused. That must not hide what another one knows.
func TestIgnoredLag(t *testing.T) {
	scrape := []string{
		ofGroup("lag_sum", "g", `topic="t"`, 5),
		ofGroup("status", "g", `status="stopped"`, 1),
		ofGroup("lag_ignored", "g", `topic="t",reason="unused"`, 1),
	}
	for _, title := range []string{"Lag in messages", "Groups", "Stopped"} {
		expr := groupQueries(t, title)[0]
		expectRows(t, results(t, expr, nil, scrape))
		other := []string{strings.Replace(scrape[0], "a1", "a2", 1), strings.Replace(scrape[1], "a1", "a2", 1)}
		if got := results(t, expr, nil, slices.Concat(scrape, other)); len(got) != 1 {
			t.Errorf("%s: got %q, want the group", title, got)
		}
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

// Eleven groups are busier than the stalled one. Each line is in one query only, and an unknown rate is in none.
func TestStalledGroupFallsToZero(t *testing.T) {
	scrape := func(seconds int) []string {
		lines := []string{
			ofGroup("current_offset_sum", "stalled", `topic="t"`, 5),
			ofGroup("active_lag_seconds", "stalled", "", 600),
			ofGroup("current_offset_sum", "recovered", `topic="t"`, 100*seconds),
			ofGroup("active_lag_seconds", "recovered", "", 600-20*seconds),
			ofGroup("current_offset_sum", "idle", `topic="t"`, 5),
			ofGroup("active_lag_seconds", "idle", "", 0),
			ofGroup("active_lag_seconds", "unknown", "", 600),
		}
		for i := range 11 {
			lines = append(lines, ofGroup("current_offset_sum", fmt.Sprint("busy", i), `topic="t"`, seconds))
		}
		return lines
	}
	queries := groupQueries(t, "Messages consumed per second")
	expectRows(t, results(t, queries[0], scrape(0), scrape(now-earlier)), slices.Repeat([]string{"1"}, 10)...)
	expectRows(t, results(t, queries[1], scrape(0), scrape(now-earlier), "consumergroup"), "recovered 100", "stalled 0")
}

func TestGroupTable(t *testing.T) {
	queries := groupQueries(t, "Groups")
	scrape := []string{
		ofGroup("status", "g", `status="ok"`, 1),
		series("a2", "kafka_consumergroup_status", `consumergroup="g",status="stalled"`, 1),
		ofGroup("lag_sum", "g", `topic="x"`, 0),
	}
	expectRows(t, results(t, queries[0], nil, scrape, "status"), "stalled 2")
	expectRows(t, results(t, queries[3], nil, scrape), "0")
	expectRows(t, results(t, queries[3], nil, append(scrape, ofGroup("current_offset_sum", "g", `topic="y"`, 1))))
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

func TestRunbookDirectory(t *testing.T) {
	for want, scrape := range map[string][]string{
		strings.TrimSuffix(alerts.RunbookURL("A"), "/A.md"): nil,
		"https://evenkeel.test/runbooks":                    {series("a1", "evenkeel_web_info", `external_url="https://evenkeel.test"`, 1)},
	} {
		var directories []string
		for _, v := range load(t)["evenkeel-cluster.json"].Templating.List {
			// This is how Grafana recognizes the query.
			if expr := regexp.MustCompile(`^query_result\((.+)\)\s*$`).FindStringSubmatch(v.Definition); expr != nil {
				directories = results(t, expr[1], nil, scrape, "runbooks")
			}
		}
		expectRows(t, directories, want+" 1")
	}
}
