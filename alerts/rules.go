package alerts

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/rulefmt"
	"go.yaml.in/yaml/v3"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/problems"
)

// keepFiring bridges restarts of evenkeel and missed scrapes.
const keepFiring = model.Duration(5 * time.Minute)

// fileNames are the names of the rule files by the component of their alerts. They must stay the same, so
// that an upgrade replaces the files.
var fileNames = map[string]string{
	"kafka":     "kafka.yml",
	"consumers": "groups.yml",
	"topics":    "groups.yml",
	"zookeeper": "zookeeper.yml",
	"evenkeel":  "evenkeel.yml",
}

// File is a rule file in Prometheus' format.
type File struct {
	Name    string // without directory
	Content []byte
}

// The alerts that only one of the two evaluators has.
const (
	absent   = "EvenkeelAbsent"
	watchdog = "EvenkeelWatchdog"
)

// ForPrometheus returns the built-in rules for a Prometheus server, sorted by file name.
func ForPrometheus(cfg config.Alerts) ([]File, error) { return build(cfg, true) }

// ForEvaluator returns the built-in rules for evenkeel's own evaluator, sorted by file name.
func ForEvaluator(cfg config.Alerts) ([]File, error) { return build(cfg, false) }

func build(cfg config.Alerts, forPrometheus bool) ([]File, error) {
	omitted := absent // evenkeel cannot detect its own absence
	if forPrometheus {
		omitted = watchdog // Prometheus servers usually have one
	}
	cfg.Overrides = currentOverrides(cfg.Overrides)
	if err := checkOverrides(cfg, problems.AlertNames()); err != nil {
		return nil, err
	}
	table, err := Table(cfg.Overrides)
	if err != nil {
		return nil, err
	}
	groups := map[string]*rulefmt.RuleGroup{}
	for _, name := range problems.AlertNames() {
		a := table[name]
		// Prometheus gets the rules of alerts that are off by default, so that only evenkeel needs the override.
		if _, hasOverride := cfg.Overrides[name]; forPrometheus && !hasOverride {
			a.Disabled = false
		}
		if a.Disabled || name == omitted {
			continue
		}
		// The running evenkeel may have another threshold.
		if forPrometheus && a.Value != "" && a.Threshold != problems.DefaultAlerts()[name].Threshold {
			a.Expr = comparison(&a)
		}
		file := fileNames[a.Component]
		if name == absent {
			file = "absent.yml"
		}
		if groups[file] == nil {
			groups[file] = &rulefmt.RuleGroup{Name: "evenkeel-" + strings.TrimSuffix(file, ".yml")}
		}
		r := rule(&a, cfg)
		if forPrometheus {
			const by = "by (kafka_cluster, cluster"
			kept := keptLabels(cfg.ClusterLabels)
			r.Expr = strings.ReplaceAll(r.Expr, by, strings.Join(append([]string{by}, kept...), ", "))
			addDiagnosis(r.Annotations, &a, kept)
		}
		groups[file].Rules = append(groups[file].Rules, r)
	}
	var files []File
	for _, name := range slices.Sorted(maps.Keys(groups)) {
		content, err := yaml.Marshal(rulefmt.RuleGroups{Groups: []rulefmt.RuleGroup{*groups[name]}})
		if err != nil {
			return nil, fmt.Errorf("rule file %s: %w", name, err)
		}
		files = append(files, File{name, content})
	}
	return files, nil
}

func rule(a *problems.Alert, cfg config.Alerts) rulefmt.Rule {
	own := map[string]string{
		"component": a.Component,
		"severity":  cmp.Or(a.Severity, "{{ $labels.severity }}"),
	}
	r := rulefmt.Rule{
		Alert:  a.Name,
		Expr:   withClusterLabel(expression(a)),
		Labels: merge(cfg.Labels, own, cfg.Overrides[a.Name].Labels),
		Annotations: map[string]string{
			"summary":     annotation(a, a.Summary) + whichCluster(a),
			"description": annotation(a, a.Description),
			"runbook_url": RunbookURL(a.Name),
		},
	}
	if a.Name != watchdog {
		r.KeepFiringFor = keepFiring
	}
	if a.Expr == "" {
		r.Annotations["description"] += " Since {{ $value | humanizeTimestamp }}."
	} else {
		r.For = model.Duration(a.After)
	}
	return r
}

// merge returns all labels. Of labels with the same name, it takes the last one.
func merge(all ...map[string]string) map[string]string {
	merged := map[string]string{}
	for _, labels := range all {
		maps.Copy(merged, labels)
	}
	return merged
}

// sharedName is true for a name that several clusters have. One of them cannot refute the problems of another. The
// order of the labels keeps keepLabels from counting them apart.
const sharedName = "count by (cluster, kafka_cluster) (group by (cluster, kafka_cluster, kafka_cluster_id) (evenkeel_cluster_known)) > 1"

// expression compares the start of the problem, which a restart does not change, so that it needs no "for". Its
// value is the start. The problem has lasted until its last sample: without a staleness marker, as after
// federation, a series outlives its problem by five minutes.
func expression(a *problems.Alert) string {
	if a.Expr != "" {
		return a.Expr
	}
	subject := "kafka_cluster"
	if a.Label != "" {
		subject += ", " + a.Label
	}
	earliest := "min"
	refuted := ""
	if a.Refuted != "" { // all instances must have the problem
		earliest = "max"
		refuted = fmt.Sprintf(" unless on (%s) (%s unless on (kafka_cluster) %s)", subject, a.Refuted, sharedName)
	}
	by := subject + ", kafka_cluster_id"
	if a.Severity == "" {
		by += ", severity"
	}
	start := fmt.Sprintf("kafka_problem_start_timestamp_seconds{alert=%q}", a.Name)
	return fmt.Sprintf("%[1]s by (%[2]s) (%[3]s) <= max by (%[2]s) (timestamp(%[3]s)) - %.0[4]f%[5]s", earliest, by, start, a.After.Seconds(), refuted)
}

// delay matches the end of the comparison that expression makes.
var delay = regexp.MustCompile(`(\(timestamp\(kafka_problem_start_timestamp_seconds\{alert="\w+"\}\)\)) - \d+`)

// PendingExpr returns the expression of a built-in rule without its delay. It returns "" for other expressions.
func PendingExpr(expr string) string {
	if !delay.MatchString(expr) {
		return ""
	}
	return delay.ReplaceAllString(expr, "$1")
}

// withClusterLabel adds the label cluster wherever an expression groups or matches by kafka_cluster. It is the
// usual label with which people tell the targets of several clusters apart.
func withClusterLabel(expr string) string {
	return strings.NewReplacer("(kafka_cluster)", "(kafka_cluster, cluster)", "(kafka_cluster,", "(kafka_cluster, cluster,").Replace(expr)
}

// ownLabels are those that the rules set or need themselves.
var ownLabels = []string{"alert", "broker", "cluster", "collector", "consumergroup", "instance", "job", "kafka_cluster", "severity", "shard", "topic", "zk_server"}

// keptLabels returns those labels of the clusters by which expressions group.
func keptLabels(names []string) []string {
	return slices.DeleteFunc(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool {
		return !model.LegacyValidation.IsValidLabelName(name) || slices.Contains(ownLabels, name)
	})
}

// addDiagnosis adds the annotations that evenkeel's own evaluator gets from the problem itself. Prometheus looks them
// up in a metric: as labels of the alert, they would make it another one whenever they change.
func addDiagnosis(annotations map[string]string, a *problems.Alert, clusterLabels []string) {
	if a.Name == absent {
		return
	}
	names := append([]string{"kafka_cluster", "cluster"}, clusterLabels...)
	if a.Expr == "" {
		names = append(names, "kafka_cluster_id")
	}
	if a.Label != "" {
		names = append(names, a.Label)
	}
	lookUp := fmt.Sprintf("{{ with printf `topk(1, kafka_problem_diagnosis_timestamp_seconds{alert=%q,%s=%%q})` $labels.%s | query }}",
		a.Name, strings.Join(names, "=%q,"), strings.Join(names, " $labels."))
	for _, name := range problems.DiagnosisNames {
		value := fmt.Sprintf(`{{ first . | label %q }}`, name)
		if fallback := annotations[name]; fallback != "" {
			value = fmt.Sprintf(`{{ or (first . | label %q) %q }}{{ else }}%s`, name, fallback, fallback)
		}
		annotations[name] = lookUp + value + "{{ end }}"
	}
	annotations["as_of"] = lookUp + "{{ first . | value | humanizeTimestamp }}{{ end }}"
}

// comparison compares the value of an alert with its threshold.
func comparison(a *problems.Alert) string {
	operator := ">"
	if a.AtLeast {
		operator = ">="
	}
	return fmt.Sprintf("%s %s %g", a.Value, operator, a.Threshold)
}

// annotation replaces the placeholders of a text by the template language of Prometheus.
func annotation(a *problems.Alert, text string) string {
	return strings.NewReplacer(
		"CLUSTER", "{{ $labels.kafka_cluster }}",
		"SUBJECT", "{{ $labels."+a.Label+" }}",
		"STATUS", brokerStatus(a),
		"COUNT", count(a, text),
	).Replace(text)
}

// count returns a template for the value of an alert in a text. An alert goes on while its value is unknown or 0.
func count(a *problems.Alert, text string) string {
	unknown := "some"
	if strings.HasPrefix(text, "COUNT") {
		unknown = "Some"
	}
	return `{{ $count := "` + unknown + `" }}{{ range query ` + "`" + withClusterLabel(a.Value) + "` }}" +
		"{{ if and .Value (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) }}{{ $count = .Value }}{{ end }}" +
		"{{ end }}{{ $count }}"
}

// brokerStatus returns a template for why the brokers of an alert cannot be reached.
func brokerStatus(a *problems.Alert) string {
	by := "kafka_cluster, cluster, status"
	if a.Label != "" {
		by += ", " + a.Label
	}
	return "{{ range query `group by (" + by + `) (kafka_broker_status{status!="alive"} == 1)` + "` }}" +
		"{{ if and (eq .Labels.kafka_cluster $labels.kafka_cluster) (eq .Labels.cluster $labels.cluster) (eq .Labels.broker $labels.broker) }}" +
		" Status: {{ .Labels.status }}.{{ end }}{{ end }}"
}

// whichCluster returns a template for what distinguishes clusters with the same name: the label cluster, and for the
// default name an address.
func whichCluster(a *problems.Alert) string {
	known := "evenkeel_cluster_known"
	switch a.Name {
	case watchdog:
		return ""
	case absent:
		known = "last_over_time(evenkeel_cluster_known[1d])"
	}
	return "{{ with $labels.cluster }} ({{ . }}){{ end }}" +
		"{{ range query `topk by (kafka_cluster_id) (1, " + known + ")` }}" +
		"{{ if eq .Labels.kafka_cluster_id $labels.kafka_cluster_id }} (at {{ .Labels.address }}){{ end }}{{ end }}"
}

// Join returns the rules of several files as a single one.
func Join(files []File) ([]byte, error) {
	var joined rulefmt.RuleGroups
	for _, f := range files {
		var rules rulefmt.RuleGroups
		if err := yaml.Unmarshal(f.Content, &rules); err != nil {
			return nil, fmt.Errorf("rule file %s: %w", f.Name, err)
		}
		joined.Groups = append(joined.Groups, rules.Groups...)
	}
	return yaml.Marshal(joined)
}
