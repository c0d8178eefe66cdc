package test

import (
	"cmp"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	monitoring "github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// TestArchivedRules unpacks the rules of an archive.
func TestArchivedRules(t *testing.T) {
	source := t.TempDir()
	write(t, source+"/alerts/rules.yml", read(t, root+"/alerts/rules.yml"))
	run(t, "../package/docs.sh", source+"/bin/package", binary(t))
	var release struct{ Archives []struct{ Files []any } }
	if err := yaml.Unmarshal([]byte(read(t, root+"/.goreleaser.yaml")), &release); err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	for _, entry := range release.Archives[0].Files {
		// The entries with a source and a destination are the rule files.
		paths, ok := entry.(map[string]any)
		if !ok {
			continue
		}
		pattern := paths["src"].(string)
		for _, file := range glob(t, filepath.Join(source, pattern)) {
			destination := filepath.Join(dir, paths["dst"].(string))
			if strings.Contains(pattern, "*") {
				destination = filepath.Join(destination, filepath.Base(file))
			}
			write(t, destination, read(t, file))
		}
	}
	checkShippedRules(t, dir)
}

// TestIgnoredValue checks that prometheusRule.short is accepted and has no effect. It was a default value of the
// chart, so `helm upgrade --reuse-values` carries it along even for users who have never set it.
func TestIgnoredValue(t *testing.T) {
	render := func(setting string) map[string]string {
		const others = "shards: 2, serviceMonitor: {enabled: true}, podMonitor: {enabled: true}"
		files, err := release{name: "evenkeel"}.render(t, values(t, "{prometheusRule: {enabled: true, "+setting+"}, "+others+"}"))
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	for _, setting := range []string{"short: true", "short: false"} {
		if !reflect.DeepEqual(render(setting), render("")) {
			t.Errorf("%s changes the resources", setting)
		}
	}
}

// checkShippedRules checks each way in which rule_files can refer to the files of a package or an archive.
// Prometheus accepts a missing rule file and duplicate rules without an error.
func checkShippedRules(t *testing.T, dir string) {
	t.Helper()
	for _, files := range [][]string{{dir + "/alerts/kafka.yml"}, glob(t, dir+"/alerts/*.yml"), {dir + "/short-rules.yml"}} {
		checkEachAlertOnce(t, alertsInFiles(t, files...))
	}
}

// checkEachAlertOnce compares the names of loaded rules with those of the current rules.
func checkEachAlertOnce(t *testing.T, got []string) {
	t.Helper()
	want := alertsInFiles(t, root+"/alerts/rules.yml")
	slices.Sort(got)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("got the alerts %v, want %v", got, want)
	}
}

func alertsInFiles(t *testing.T, files ...string) []string {
	t.Helper()
	var names []string
	for _, file := range files {
		var spec monitoring.PrometheusRuleSpec
		if err := yaml.Unmarshal([]byte(read(t, file)), &spec); err != nil {
			t.Fatalf("%s: %v", file, err)
		}
		names = append(names, alertNames(spec)...)
	}
	return names
}

func alertsInResources(all []runtime.Object) []string {
	var names []string
	for _, resource := range ofType[*monitoring.PrometheusRule](all) {
		names = append(names, alertNames(resource.Spec)...)
	}
	return names
}

// alertNames returns a name for each rule, including duplicates.
func alertNames(spec monitoring.PrometheusRuleSpec) []string {
	var names []string
	for _, group := range spec.Groups {
		for _, rule := range group.Rules {
			names = append(names, cmp.Or(rule.Alert, rule.Record))
		}
	}
	return names
}
