package exporter

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/exporter/commands"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

// monitorForTests starts an instance with objectives, owners and overrides. Each reload replaces its watcher.
func monitorForTests(t *testing.T, shard config.Shard, alerts string) *Exporter {
	t.Helper()
	c := newSimulation()
	interval := 30
	opts := withAdminAPI
	opts.Logger = quiet
	opts.Connector = c.Connector(func() {})
	opts.Load = func() (*config.Config, error) {
		interval++
		cfg, err := config.Parse("test.yml", fmt.Appendf(nil, `{state_file: "", alerts: {%s}, clusters: [{name: a, %s, poll: {interval: %ds},
  rebalance: {lock_path: ""}, labels: {env: prod}, owners: [{name: billing, groups: "^group1$"}],
  groups: {quiet: "^group2$", objectives: [{match: "^group1$", max_lag: 1m, severity: critical}]}}]}`, alerts, c.Addresses(), interval))
		if err == nil {
			shard.Take(cfg)
		}
		return cfg, err
	}
	cfg, err := opts.Load()
	if err != nil {
		t.Fatal(err)
	}
	e, err := New(cfg, opts)
	if err != nil {
		t.Fatal(err)
	}
	start(t, e)
	snapshottest.Eventually(t, "the first poll", func() bool { return e.currentWatchers()[0].LastComplete() != nil })
	return e
}

// fireTest returns the output of the command, followed by its error. The subject is a label and its value.
func fireTest(t *testing.T, cfg *config.Config, wait time.Duration, name string, subject ...string) string {
	var out strings.Builder
	o := commands.AlertTestOptions{
		By:     "{{ ann }}",
		Wait:   wait,
		Out:    &out,
		Logger: quiet,
		Alert:  name,
		For:    time.Minute,
	}
	if len(subject) > 0 {
		o.Subjects = map[string]string{subject[0]: subject[1]}
	}
	err := commands.FireTest(t.Context(), cfg, o)
	return fmt.Sprint(out.String(), "error: ", err)
}

// endOfTest matches the end of a command that has succeeded, whoever sends the alert.
const endOfTest = `group_by .*"failure".*\nerror: <nil>`

func TestAlertTestIsScraped(t *testing.T) {
	t.Parallel()
	e := monitorForTests(t, config.Shard{}, "overrides: {KafkaConsumerGroupLagging: {labels: {team: x}}}")
	cfg := through(t, urlOf(t, e.Handler()))
	done := make(chan string)
	go func() { done <- fireTest(t, cfg, time.Minute, "KafkaConsumerGroupLagging", "consumergroup", "group1") }()
	var scrape string
	snapshottest.Eventually(t, "the test is exported", func() bool {
		_, scrape = fetch(t, e, http.MethodGet, "/metrics")
		return strings.Contains(scrape, "kafka_alert_firing{")
	})
	clustertest.WantText(t, <-done, `owner="billing"`, `severity="critical"`, `team="x"`, `env="prod"`, "scraped by", endOfTest)
	clustertest.WantText(t, scrape, `kafka_alerts{.*} 1`, `kafka_cluster_health{.*} 0`, `!kafka_problem_start_timestamp_seconds{.*test-`)
	checkTestInPrometheus(t, scrape)

	if err := e.Reload(); err != nil {
		t.Fatal(err)
	}
	if _, err := watch.Await(t.Context(), e.currentWatchers()[0], time.Time{}); err != nil {
		t.Fatal(err)
	}
	expect(t, e, "/metrics", regexp.MustCompile(`kafka_alert_firing{.*`).FindString(scrape))
	expect(t, e, "/clusters/a", "by {{ ann }} is running until", "No problems")
	expect(t, e, "/api/v1/clusters/a/incidents", "Test of KafkaConsumerGroupLagging (group1) by {{ ann }}")
	id := e.currentWatchers()[0].Incidents().List(incidents.Filter{}).Incidents[0].ID
	expect(t, e, "/clusters/a/history/"+id, "TEST KafkaConsumerGroupLagging")
}

// checkTestInPrometheus evaluates the rules on the scrape of a test. A second replica has the real alert, which
// has begun in the same second, so that its lookups also match the texts of the test.
func checkTestInPrometheus(t *testing.T, scrape string) {
	t.Helper()
	var series strings.Builder
	isAboutAlert := regexp.MustCompile(`(?m)^(kafka_alert_firing|kafka_alert_info|kafka_problem_diagnosis_timestamp_seconds){(.*)} (\S+)$`)
	for _, m := range isAboutAlert.FindAllStringSubmatch(scrape, -1) {
		const line = "  - {series: '%s{instance=%q,%s}', values: %sx5}\n"
		fmt.Fprintf(&series, line, m[1], "a", m[2], m[3])
		labels := regexp.MustCompile(`,failure="test-\w+"|TEST by {{ ann }}: |this is only a test[^"]*`).ReplaceAllString(m[2], "")
		if m[1] != "kafka_alert_firing" {
			m[3] = "1"
		}
		fmt.Fprintf(&series, line, m[1], "b", labels, m[3])
	}
	// The rules are released, and people do not reinstall them for a test.
	rules, err := filepath.Abs("../alerts/rules.yml")
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "test.yml")
	text := fmt.Sprintf("rule_files: [%q]\ntests:\n- interval: 1m\n  input_series:\n%s"+
		"  alert_rule_test: [{eval_time: 1m, alertname: KafkaConsumerGroupLagging}]\n", rules, series.String())
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	// promtool prints the alerts that a test does not expect. Their texts contain the current time.
	out, err := exec.Command("promtool", "test", "rules", file).CombinedOutput()
	alerts := strings.Split(string(out), "Labels:")[1:]
	if !errors.As(err, new(*exec.ExitError)) || len(alerts) != 2 {
		t.Fatalf("want two alerts: %v\n%s", err, out)
	}
	for _, a := range alerts {
		clustertest.WantText(t, a, `owner="billing"`, `severity="critical"`, `team="x"`)
		if strings.Contains(a, `failure="test-`) {
			clustertest.WantText(t, a, `summary="TEST by {{ ann }}: Consumer group group1`, "only a test")
		} else {
			clustertest.WantText(t, a, `summary="Consumer group group1`, "!TEST", "!only a test")
		}
	}
}

func TestAlertTestIsSent(t *testing.T) {
	t.Parallel()
	good := urlOf(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	bad := urlOf(t, http.NotFoundHandler())
	e := monitorForTests(t, config.Shard{}, fmt.Sprintf(`evaluate: true, annotations: {summary: custom}, alertmanagers: [{url: %q}]`, good))
	out := fireTest(t, through(t, urlOf(t, e.Handler())), time.Minute, "KafkaConsumerGroupLagging", "consumergroup", "group1")
	clustertest.WantText(t, out, `owner="billing"`, `severity="critical"`, "accepted by Alertmanager "+good, endOfTest)
	expect(t, e, "/api/v1/alerts", `"TEST by {{ ann }}: Consumer group group1`)

	e = monitorForTests(t, config.Shard{}, fmt.Sprintf(`evaluate: true, alertmanagers: [{url: %q}, {url: %q}]`, good, bad))
	out = fireTest(t, through(t, urlOf(t, e.Handler())), 3*time.Second, "KafkaNewFailure")
	clustertest.WantText(t, out, "accepted by Alertmanager "+good, bad+" has not accepted.*404")
}

func TestAlertTestReachesAllReplicas(t *testing.T) {
	t.Parallel()
	first := monitorForTests(t, config.Shard{}, "")
	second := monitorForTests(t, config.Shard{}, "")
	out := fireTest(t, through(t, urlOf(t, first.Handler()), urlOf(t, second.Handler())), 0, "KafkaClusterUnreachable")
	clustertest.WantText(t, out, "nothing has scraped")
	if ids := regexp.MustCompile(`failure="test-\w+"`).FindAllString(out, -1); len(ids) != 2 || ids[0] != ids[1] {
		t.Errorf("want the same ID twice:\n%s", out)
	}
}

func TestAlertTestIsRefused(t *testing.T) {
	t.Parallel()
	e := monitorForTests(t, config.Shard{}, "overrides: {KafkaUnderMinISR: {enabled: false}}")
	cfg := through(t, urlOf(t, e.Handler()))
	for want, args := range map[string][]string{
		`did you mean "KafkaBrokerDown"`: {"KafkaBrokerDwon"},
		`did you mean "group1"`:          {"KafkaConsumerGroupLagging", "consumergroup", "gruop1"},
		"groups.quiet":                   {"KafkaConsumerGroupLagging", "consumergroup", "group2"},
		"requires --group":               {"KafkaConsumerGroupLagging"},
		"does not take --broker":         {"KafkaOfflinePartitions", "broker", "1"},
		`broker "77"`:                    {"KafkaBrokerDown", "broker", "77"},
		"no objective":                   {"KafkaTopicSilent", "topic", "orders"},
		"disabled":                       {"KafkaUnderMinISR"},
		"cannot be tested":               {"EvenkeelAbsent"},
	} {
		clustertest.WantText(t, fireTest(t, cfg, 0, args[0], args[1:]...), want, "!firing")
	}
	for range 10 {
		clustertest.WantText(t, fireTest(t, cfg, 0, "KafkaBrokerDown", "broker", "1"), "firing")
	}
	clustertest.WantText(t, fireTest(t, cfg, 0, "KafkaOfflinePartitions"), "10 tests")

	shard := monitorForTests(t, config.Shard{Index: 1, Of: 2}, "")
	clustertest.WantText(t, fireTest(t, through(t, urlOf(t, shard.Handler())), 0, "KafkaOfflinePartitions"), "name every shard")
	own := monitorForTests(t, config.Shard{}, fmt.Sprintf("evaluate: true, rule_files: [%q]", rulesFile(t, alertRules)))
	clustertest.WantText(t, fireTest(t, through(t, urlOf(t, own.Handler())), 0, "KafkaOfflinePartitions"), "alerts.rule_files")
}
