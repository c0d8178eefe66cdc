package test

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"
	core "k8s.io/api/core/v1"
)

// TestDocumentedYAML passes the examples of the manual through Helm, which reads YAML 1.1 and writes it again.
func TestDocumentedYAML(t *testing.T) {
	for _, page := range pages(t) {
		for _, block := range yamlBlocks.FindAllStringSubmatch(read(t, page), -1) {
			example := block[1]
			// The chart requires a complete configuration.
			if strings.Contains(example, "from --kafka.brokers") {
				continue
			}
			key := parseYAML(t, example).Content[0].Value
			t.Run(page+" "+key, func(t *testing.T) {
				switch key {
				case "route", "templates", "scrape_configs", "metric_relabel_configs":
					// These configure other programs.
				case "clusters", "alerts", "state_file":
					checkUnchanged(t, "config:"+indent(example))
				case "kafka", "groups", "topics", "rebalance":
					checkUnchanged(t, "config:\n  clusters:\n  - name: c\n    zookeeper: {}"+indent(example))
				default:
					checkUnchanged(t, example)
				}
			})
		}
	}
}

func TestAmbiguousYAML(t *testing.T) {
	for _, text := range []string{
		`config: {alerts: , web: , state_file: }`,
		`{config: {alerts: {labels: , overrides: }}, prometheusRule: {enabled: true}}`,
		`config: {alerts: {overrides: {ZooKeeperSlow: {threshold: 10000000}}}}`,
		`config: {clusters: [{name: c, kafka: {}, rebalance: {mode: off, lock_path: "", settle: 0, exclude_brokers: [0, 2000000000]}}]}`,
		`config: {clusters: [{name: "no", kafka: {}, rebalance: , labels: {"on": "0123", a: "1.10", b: "null", c: 2026-01-01, d: "1e3"}}]}`,
		`ingress: {enabled: true, className: "1"}`,
	} {
		t.Run(text, func(t *testing.T) { checkUnchanged(t, text) })
	}
}

// TestNotesOnQuotes has values that Helm changes before the chart sees them.
func TestNotesOnQuotes(t *testing.T) {
	got := notes(t, "config: {clusters: [{name: c, labels: {country: no, version: 1.10, on: call}, kafka: {sasl: {password: 0123}}}]}")
	for _, path := range []string{"labels.country", "labels.version", "labels.true", "kafka.sasl.password"} {
		if !strings.Contains(got, "config.clusters.0."+path) {
			t.Errorf("%s is missing in %s", path, got)
		}
	}
}

// checkUnchanged checks that evenkeel gets the configuration as it is written in the values.
func checkUnchanged(t *testing.T, values string) {
	t.Helper()
	var got map[string]string
	for _, c := range ofType[*core.ConfigMap](helm(t, "%s", values)) {
		if file := c.Data["evenkeel.yml"]; file != "" {
			got = scalars(parseYAML(t, file), ".config")
		}
	}
	for path, want := range scalars(parseYAML(t, values), "") {
		value, found := got[path]
		if !strings.HasPrefix(path, ".config.") {
			continue
		}
		// Helm reads off as false, which is the same mode for evenkeel.
		if strings.HasSuffix(path, ".rebalance.mode") && want == "off" {
			want = "false"
		}
		if !found || value != want {
			t.Errorf("%s: got %q, want %q", path, value, want)
		}
	}
	if text := notes(t, values); strings.Contains(text, "config.clusters.") {
		t.Errorf("the notes ask for quotes: %s", text)
	}
}

// scalars returns the texts below a node by their paths, except for nulls.
func scalars(n *yaml.Node, path string) map[string]string {
	all := map[string]string{}
	if n.Kind == yaml.ScalarNode && n.Tag != "!!null" {
		all[path] = n.Value
	}
	for i, child := range n.Content {
		if n.Kind == yaml.SequenceNode {
			maps.Copy(all, scalars(child, fmt.Sprint(path, ".", i)))
		} else if i%2 == 1 {
			maps.Copy(all, scalars(child, path+"."+n.Content[i-1].Value))
		}
	}
	return all
}

func parseYAML(t *testing.T, text string) *yaml.Node {
	t.Helper()
	var document yaml.Node
	if err := yaml.Unmarshal([]byte(text), &document); err != nil {
		t.Fatal(err)
	}
	return document.Content[0]
}

func indent(text string) string {
	return strings.ReplaceAll("\n"+text, "\n", "\n    ")
}
