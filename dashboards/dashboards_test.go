// Package dashboards_test checks the Grafana dashboards against evenkeel's metrics and runbooks.
// Command generate writes them.
package dashboards_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
)

type dashboard struct {
	UID, Title  string
	Panels      []panel
	Annotations struct{ List []query }
	Links       []struct{ IncludeVars bool }
	Templating  struct {
		List []struct {
			Name, Definition string
			Multi            bool
		}
	}
}

type panel struct {
	// row is the title of the collapsed row that the panel is in.
	row string

	Type, Title, Description string
	Panels                   []panel // of a collapsed row
	Targets                  []query
	Transformations          []struct {
		Options struct {
			Include      struct{ Names []string }
			RenameByName map[string]string
		}
	}
	FieldConfig struct {
		Defaults struct {
			Unit, NoValue        string
			Thresholds, Mappings any
		}
		Overrides []struct {
			Matcher    struct{ ID, Options string }
			Properties any
		}
	}
}

type query struct {
	Name, RefID, Expr, TitleFormat, TextFormat string
	Interval                                   string
	Range                                      bool
}

func load(t *testing.T) map[string]dashboard {
	t.Helper()
	files, err := filepath.Glob("*.json")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	all := map[string]dashboard{}
	for _, file := range files {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		d := dashboard{}
		if err := json.Unmarshal(data, &d); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		for _, p := range d.Panels {
			for _, folded := range p.Panels {
				folded.row = p.Title
				d.Panels = append(d.Panels, folded)
			}
		}
		d.Panels = slices.DeleteFunc(d.Panels, func(p panel) bool { return p.Type == "row" })
		all[file] = d
	}
	return all
}

var runbook = regexp.MustCompile(`\[Runbook\]\(\$\{runbooks:raw\}/(\w+\.md)`)

func TestPanels(t *testing.T) {
	for file, d := range load(t) {
		for _, p := range d.Panels {
			if p.Description == "" || p.FieldConfig.Defaults.Unit == "" || p.FieldConfig.Defaults.NoValue == "" || len(p.Targets) == 0 {
				t.Errorf("%s: %s: no description, unit, text for no value, or query", file, p.Title)
			}
			for _, name := range runbook.FindAllStringSubmatch(p.Description, -1) {
				if _, err := os.Stat("../alerts/runbooks/" + name[1]); err != nil {
					t.Errorf("%s: %s: %v", file, p.Title, err)
				}
			}
			if p.Type == "table" {
				for _, problem := range checkColumns(p) {
					t.Errorf("%s: %s: %s", file, p.Title, problem)
				}
			}
		}
	}
}

// TestPartitionLinks checks that the tables of topics and groups lead to their partitions.
func TestPartitionLinks(t *testing.T) {
	for _, list := range []string{"topics", "groups"} {
		panels := fmt.Sprint(load(t)["evenkeel-"+list+".json"].Panels)
		if !strings.Contains(panels, "${status_page:raw}/clusters/${kafka_cluster:percentencode}/"+list+"/") {
			t.Errorf("no panel links to the %s on the status page", list)
		}
	}
}

// Red is for what triggers a critical alert by default.
func TestOnlyCriticalStatesAreRed(t *testing.T) {
	critical := []string{"Problems", "State", "Clusters", "State of the clusters", "Offline partitions", "Below min ISR", "Quorum", "Topics"}
	for file, d := range load(t) {
		for _, p := range d.Panels {
			if strings.Contains(fmt.Sprint(p.FieldConfig), "color:red") && !slices.Contains(critical, p.Title) {
				t.Errorf("%s: %s shows a warning in red", file, p.Title)
			}
		}
	}
}

// Colors by name often collide, and before Grafana 11.3 all lines get the same one.
func TestLinesAreNotColoredByName(t *testing.T) {
	for file, d := range load(t) {
		for _, p := range d.Panels {
			if strings.Contains(fmt.Sprint(p.FieldConfig), "palette-classic-by-name") {
				t.Errorf("%s: %s colors its lines by name", file, p.Title)
			}
		}
	}
}

// The columns have the same labels as on the status page.
func TestLabels(t *testing.T) {
	want := map[string][]string{"Problems": {":Why", ":Do"}, "Groups": {":Time lag"}}
	for file, d := range load(t) {
		for _, p := range d.Panels {
			for _, label := range want[p.Title] {
				if p.Type == "table" && !strings.Contains(fmt.Sprint(p.Transformations), label) {
					t.Errorf("%s: %s has no column %s", file, p.Title, label)
				}
			}
		}
	}
}

// checkColumns returns what is wrong with the columns of a table.
func checkColumns(p panel) (problems []string) {
	organize := p.Transformations[len(p.Transformations)-1].Options
	var headers []string
	for _, header := range organize.RenameByName {
		headers = append(headers, header)
	}
	if len(headers) > 9 {
		problems = append(problems, fmt.Sprintf("%d columns do not fit on a screen", len(headers)))
	}
	for _, o := range p.FieldConfig.Overrides {
		if o.Matcher.ID != "byRegexp" && !slices.Contains(headers, o.Matcher.Options) {
			problems = append(problems, "override for the missing column "+o.Matcher.Options)
		}
	}
	for _, field := range p.Transformations[len(p.Transformations)-2].Options.Include.Names {
		if organize.RenameByName[field] == "" {
			problems = append(problems, "column without a header: "+field)
		}
	}
	return problems
}

func TestCheckColumnsFindsProblems(t *testing.T) {
	p := panel{}
	if err := json.Unmarshal([]byte(`{
		"targets": [{"refId": "A"}, {"refId": "B"}],
		"transformations": [{"options": {"include": {"names": ["Value #A", "Value #B"]}}}, {"options": {"renameByName": {"Value #A": "State", "1": "1", "2": "2", "3": "3", "4": "4", "5": "5", "6": "6", "7": "7", "8": "8", "9": "9"}}}],
		"fieldConfig": {"overrides": [{"matcher": {"options": "State"}}, {"matcher": {"options": "Mode"}}]}
	}`), &p); err != nil {
		t.Fatal(err)
	}
	if got := checkColumns(p); len(got) != 3 {
		t.Errorf("found %q, want too many columns, an override and a column without a header", got)
	}
}

func TestQueries(t *testing.T) {
	declared := metrics(t)
	for file, d := range load(t) {
		check := func(where, expr string) {
			for _, problem := range checkQuery(expr, declared) {
				t.Errorf("%s: %s: %s", file, where, problem)
			}
		}
		for _, p := range d.Panels {
			for _, target := range p.Targets {
				check(p.Title, target.Expr)
				for _, problem := range checkSteps(target) {
					t.Errorf("%s: %s: %s", file, p.Title, problem)
				}
			}
		}
		for _, a := range d.Annotations.List {
			check(a.Name, a.Expr)
		}
	}
}

// variables also removes "@ end()", which changes nothing in a single evaluation, and which the evaluator rejects.
var variables = strings.NewReplacer("$__rate_interval", "4m", "$__interval", "1m", "$__range", "1h", " @ end()", "")

// checkQuery returns what is wrong with a query: an unknown metric or label, another cluster's
// data, the series of several evenkeel instances side by side, or a function for another type of
// metric.
func checkQuery(expr string, declared map[string]metric) (problems []string) {
	tree, err := parser.NewParser(parser.Options{}).ParseExpr(variables.Replace(expr))
	if err != nil {
		return []string{err.Error()}
	}
	if len(expr) > 800 {
		problems = append(problems, fmt.Sprintf("%d characters are too long to copy and edit", len(expr)))
	}
	parser.Inspect(tree, func(node parser.Node, path []parser.Node) error {
		v, ok := node.(*parser.VectorSelector)
		if !ok {
			return nil
		}
		// This metric belongs to no cluster, and only shows which instances run.
		if v.Name == "evenkeel_build_info" {
			return nil
		}
		m, ok := declared[v.Name]
		if !ok {
			problems = append(problems, v.Name+" does not exist")
			return nil
		}
		selected := map[string]string{}
		for _, matcher := range v.LabelMatchers {
			selected[matcher.Name] = matcher.Value
			if !slices.Contains(append([]string{"__name__", "job", "kafka_cluster"}, m.labels...), matcher.Name) {
				problems = append(problems, v.Name+" has no label "+matcher.Name)
			}
		}
		if isFilter(v, path) {
			return nil
		}
		if selected["job"] != "$job" || selected["kafka_cluster"] != "$kafka_cluster" {
			problems = append(problems, v.Name+" without the variables")
		}
		aggregated := false
		for _, above := range path {
			switch a := above.(type) {
			case *parser.AggregateExpr:
				aggregated = true
			case *parser.Call:
				forCounters := slices.Contains([]string{"rate", "increase"}, a.Func.Name)
				forGauges := slices.Contains([]string{"delta", "deriv"}, a.Func.Name)
				if forCounters && m.kind == "gauge" || forGauges && m.kind == "counter" {
					problems = append(problems, a.Func.Name+" of the "+m.kind+" "+v.Name)
				}
			}
		}
		if !aggregated {
			problems = append(problems, v.Name+" is not aggregated")
		}
		isOwnWork := strings.HasPrefix(v.Name, "kafka_probe_") || v.Name == "evenkeel_kafka_requests_total" || v.Name == "evenkeel_rebalance_partitions_total"
		if !isOwnWork && addsInstances(v, path) {
			problems = append(problems, v.Name+" is counted once for each instance")
		}
		return nil
	})
	return problems
}

// isFilter reports whether the values of a selector are only compared with other series of their cluster or instance.
// The path leads from the root to the selector.
func isFilter(node parser.Node, path []parser.Node) bool {
	keepsCluster := true
	for _, above := range slices.Backward(path) {
		switch a := above.(type) {
		case *parser.AggregateExpr:
			keepsCluster = keepsCluster && slices.Contains(a.Grouping, "kafka_cluster")
		case *parser.BinaryExpr:
			filters := a.Op == parser.LAND || a.Op == parser.LUNLESS || a.Op.IsComparisonOperator()
			if m := a.VectorMatching; filters && a.RHS == node && m != nil && keepsCluster {
				return slices.Contains(m.MatchingLabels, "kafka_cluster") == m.On
			}
		}
		node = above
	}
	return false
}

// checkSteps returns why a query is not fit for every scrape interval and time range.
func checkSteps(q query) (problems []string) {
	if q.Interval != "1m" {
		problems = append(problems, "a step may be shorter than Prometheus' default scrape interval")
	}
	if !q.Range {
		return problems
	}
	if len(q.Expr) > 400 {
		problems = append(problems, fmt.Sprintf("%d characters are too long for a graph", len(q.Expr)))
	}
	tree, err := parser.NewParser(parser.Options{}).ParseExpr(variables.Replace(q.Expr))
	if err != nil {
		return append(problems, err.Error())
	}
	parser.Inspect(tree, func(node parser.Node, path []parser.Node) error {
		v, ok := node.(*parser.VectorSelector)
		if !ok || isFilter(v, path) {
			return nil
		}
		if _, coversStep := path[len(path)-1].(*parser.MatrixSelector); !coversStep {
			problems = append(problems, v.Name+" misses what happens between two steps")
		}
		return nil
	})
	return problems
}

func TestCheckStepsFindsProblems(t *testing.T) {
	if got := checkSteps(query{Range: true, Expr: "max(kafka_brokers)" + strings.Repeat(" ", 400)}); len(got) != 3 {
		t.Errorf("found %q, want a short step, a long query and a missed outage", got)
	}
}

// TestLinks checks that links pass only values that their target accepts, and encode them once.
func TestLinks(t *testing.T) {
	for file, d := range load(t) {
		hasSeveralClusters := false
		for _, v := range d.Templating.List {
			hasSeveralClusters = hasSeveralClusters || v.Name == "kafka_cluster" && v.Multi
		}
		for _, link := range d.Links {
			if link.IncludeVars == hasSeveralClusters {
				t.Errorf("%s: got includeVars = %t", file, link.IncludeVars)
			}
		}
		for _, p := range d.Panels {
			if hasSeveralClusters && strings.Contains(p.Description, "${kafka_cluster") {
				t.Errorf("%s: %s links to several clusters", file, p.Title)
			}
			for _, link := range regexp.MustCompile(`url:\S*__value[^]\s]*`).FindAllString(fmt.Sprint(p.FieldConfig.Overrides), -1) {
				if link != "url:${__value.raw:raw}" && !strings.HasSuffix(link, "${__value.raw:percentencode}") {
					t.Errorf("%s: %s: Grafana's default encoding is wrong for %s", file, p.Title, link)
				}
			}
		}
	}
}

// addsInstances reports whether the series of a selector are added up or counted before those of
// several instances have become one. The path leads from the root to the selector.
func addsInstances(node parser.Node, path []parser.Node) bool {
	for _, above := range slices.Backward(path) {
		switch a := above.(type) {
		case *parser.BinaryExpr:
			if a.RHS == node && (a.Op == parser.LAND || a.Op == parser.LUNLESS) {
				return false // it only filters
			}
		case *parser.AggregateExpr:
			if keepsInstances := slices.Contains(a.Grouping, "instance") != a.Without; !keepsInstances {
				return a.Op == parser.SUM || a.Op == parser.COUNT
			}
		}
		node = above
	}
	return false
}

func TestCheckQueryFindsProblems(t *testing.T) {
	declared := metrics(t)
	for expr, want := range map[string]string{
		`max(`: "parse error",
		`max(kafka_nothing{job=~"$job",kafka_cluster=~"$kafka_cluster"})`:                       "does not exist",
		`max(kafka_brokers{job=~"$job",kafka_cluster=~"$kafka_cluster",broker="1"})`:            "no label broker",
		`max(kafka_brokers{job=~"$job"})`:                                                       "without the variables",
		`kafka_brokers{job=~"$job",kafka_cluster=~"$kafka_cluster"}`:                            "not aggregated",
		`sum(kafka_brokers{job=~"$job",kafka_cluster=~"$kafka_cluster"})`:                       "once for each instance",
		`max(kafka_brokers{job=~"$job",kafka_cluster=~"$kafka_cluster"} unless on (job) zk_up)`: "zk_up without the variables",
		`max(rate(kafka_brokers{job=~"$job",kafka_cluster=~"$kafka_cluster"}[1m]))`:             "rate of the gauge",
		`max(delta(zk_mode_changes_total{job=~"$job",kafka_cluster=~"$kafka_cluster"}[1m]))`:    "delta of the counter",
	} {
		if got := strings.Join(checkQuery(expr, declared), "\n"); !strings.Contains(got, want) {
			t.Errorf("%s: found %q, want %q", expr, got, want)
		}
	}
}

type metric struct {
	kind   string
	labels []string
}

// metrics returns the metrics of docs/reference/metrics.md, which is generated from their declarations.
func metrics(t *testing.T) map[string]metric {
	t.Helper()
	page, err := os.ReadFile("../docs/reference/metrics.md")
	if err != nil {
		t.Fatal(err)
	}
	// The page lists this metric without its type.
	all := map[string]metric{"evenkeel_poll_failures_total": {kind: "counter"}}
	rows := regexp.MustCompile(`(?m)^\| ([a-z0-9_]+) \| (gauge|counter|histogram) \| ([^|]*) \|`)
	for _, row := range rows.FindAllStringSubmatch(string(page), -1) {
		all[row[1]] = metric{row[2], strings.Split(strings.ReplaceAll(strings.TrimSpace(row[3]), " ", ""), ",")}
		if row[2] == "histogram" {
			all[row[1]+"_bucket"] = metric{"counter", append(all[row[1]].labels, "le")}
		}
	}
	return all
}
