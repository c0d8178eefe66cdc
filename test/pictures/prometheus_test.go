package pictures

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"

	"github.com/evenkeel/evenkeel/internal/testhost"
	"github.com/evenkeel/evenkeel/test/testbed"
)

// prometheus is the address of a server that has a recording.
type prometheus string

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func startPrometheus(t *testing.T, recording string) prometheus {
	t.Helper()
	data := t.TempDir()
	load := exec.CommandContext(t.Context(), testhost.Program(t, "promtool"),
		"tsdb", "create-blocks-from", "openmetrics", filepath.Join(recording, "metrics.txt"), data)
	if out, err := load.CombinedOutput(); err != nil {
		t.Fatalf("promtool: %v: %s", err, out)
	}
	p := prometheus(testbed.FreeAddress(t))
	server := exec.CommandContext(t.Context(), testhost.Program(t, "prometheus"),
		"--config.file="+os.DevNull,
		"--storage.tsdb.path="+data,
		"--web.listen-address="+string(p),
		"--log.level=error",
		// A recording has no staleness markers.
		"--query.lookback-delta=29s",
	)
	server.SysProcAttr = testhost.ChildAttributes()
	server.Stderr = t.Output()
	must(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() })
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		_, err := p.query(t, "vector(1)", time.Now())
		if err == nil {
			return p
		}
		if time.Now().After(deadline) {
			t.Fatalf("Prometheus is not ready: %v", err)
		}
	}
}

// query returns the ten minutes before a time, as for a graph.
func (p prometheus) query(t *testing.T, expr string, end time.Time) (model.Matrix, error) {
	t.Helper()
	form := url.Values{"query": {expr}, "start": {fmt.Sprint(end.Unix() - 600)}, "end": {fmt.Sprint(end.Unix())}, "step": {"30"}}
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+string(p)+"/api/v1/query_range?"+form.Encode(), http.NoBody)
	must(t, err)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result model.Matrix }
	}
	err = json.NewDecoder(response.Body).Decode(&answer)
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s: %s", response.Status, answer.Error)
	}
	return answer.Data.Result, err
}

type panel struct {
	Title       string
	Targets     []struct{ Expr, LegendFormat string }
	FieldConfig struct {
		Defaults struct {
			Mappings []struct {
				Options map[string]struct{ Text string }
			}
		}
	}
}

// visiblePanels returns the panels of a dashboard that are not in a collapsed row, by title.
func visiblePanels(t *testing.T, board string) map[string]panel {
	t.Helper()
	data, err := os.ReadFile("../../dashboards/evenkeel-" + board + ".json")
	must(t, err)
	var d struct{ Panels []panel }
	must(t, json.Unmarshal(data, &d))
	panels := map[string]panel{}
	for _, p := range d.Panels {
		panels[p.Title] = p
	}
	return panels
}

var placeholder = regexp.MustCompile(`{{\w+}}`)

// show returns a line "NAME = VALUE" for each series that a panel shows at a time. Rows of tables are named as problems.
func (p prometheus) show(t *testing.T, shown panel, cluster string, at time.Time) string {
	t.Helper()
	variables := strings.NewReplacer(
		"$kafka_cluster", cluster, "$job", ".*", "$owner", ".*", "$consumergroup", ".*", "$topic", ".*", "$__rate_interval", "2m", "$__range", "10m",
	)
	var lines strings.Builder
	for _, target := range shown.Targets {
		result, err := p.query(t, variables.Replace(target.Expr), at)
		if err != nil {
			t.Fatalf("%s: %v", shown.Title, err)
		}
		for _, series := range result {
			last := series.Values[len(series.Values)-1]
			if last.Timestamp.Unix() != at.Unix() {
				continue
			}
			format := cmp.Or(target.LegendFormat, "{{problem}}; {{reason}}; {{action}}; {{runbook}}")
			name := placeholder.ReplaceAllStringFunc(format, func(label string) string {
				return string(series.Metric[model.LabelName(strings.Trim(label, "{}"))])
			})
			value := fmt.Sprintf("%.6g", float64(last.Value))
			for _, m := range shown.FieldConfig.Defaults.Mappings {
				value = m.Options[value].Text
			}
			fmt.Fprintf(&lines, "%s = %s\n", name, value)
		}
	}
	return lines.String()
}
