package alerts

import (
	"fmt"
	"strings"

	"github.com/prometheus/prometheus/model/rulefmt"

	"github.com/evenkeel/evenkeel/alerts/alert"
)

// unconfirmedMetric has the firing alerts whose end no instance could see. Only Prometheus remembers them.
const unconfirmedMetric = "evenkeel:alerts_unconfirmed"

// unconfirmedRule records the alerts that must not resolve although evenkeel does not export them.
func unconfirmedRule() rulefmt.Rule {
	var hiders []string
	table := alert.Defaults()
	for _, name := range alert.Names() {
		if table[name].HidesProblems {
			hiders = append(hiders, name)
		}
	}
	names := strings.NewReplacer(
		"$fired", `ALERTS_FOR_STATE{alert!="",failure!~"test-.*"}`,
		"$started", "kafka_problem_start_timestamp_seconds",
		"$key", strings.Join(diagnosisKey, ", "),
		"$hiders", strings.Join(hiders, "|"),
	)
	return rulefmt.Rule{Record: unconfirmedMetric, Expr: promQL(names.Replace(unconfirmedExpr))}
}

// unconfirmedExpr relies on the value of ALERTS_FOR_STATE, which is the time at which the alert fired.
const unconfirmedExpr = `# Nobody monitors the cluster.
$fired and on ($on, kafka_cluster_id) ALERTS{alertname="EvenkeelAbsent"}
or $fired and on ($on) ALERTS{alertname="EvenkeelAbsent",kafka_cluster_id=""}
# One replica fires the alert, and a new one is waiting for its delay.
or $fired and on ($key) kafka_alert_firing
  and on ($key) ($started unless on (instance, $key) kafka_alert_firing)
or (
  # The problem is waiting for its delay again.
  $fired and on ($key) $started
  # A later failure has become a part of the alert that it stood for.
  or $fired and on ($on, failure) (
    label_replace(ALERTS_FOR_STATE{alertname="KafkaNewFailure"}, "alert", "$1", "failure", "([A-Za-z]+):.*") and on ($on, alert) $started
  )
  # The cluster or the group cannot be read.
  or $fired and on ($on) $started{alert=~"$hiders"}
  or $fired and on ($on, component) label_replace(evenkeel_collector_success{collector="lag"} == 0, "component", "consumers", "", "")
    unless on ($on, consumergroup) kafka_consumergroup_status{status!="unknown"} == 1
  # A group that stopped long ago looks unused.
  or $fired and on ($on, consumergroup) kafka_consumergroup_lag_ignored{reason=~"unused|undecided"}
)
# The cases in parentheses do not apply if an instance was already tracking the alerts when this one fired.
unless $fired >= on ($on, kafka_cluster_id) group_left ()
  max by ($on, kafka_cluster_id) (min by ($on, kafka_cluster_id, shard) (evenkeel_tracking_start_timestamp_seconds))`

// orUnconfirmed continues an expression that selects a firing alert. Its labels leave out cluster, which the rule may set.
func orUnconfirmed(a *alert.Alert) string {
	subject := subjectLabel(a)
	if a.Label == "failure" {
		subject = ""
	}
	return fmt.Sprintf(" or on (kafka_cluster, kafka_cluster_id, failure%s) %s{alertname=%q}", subject, unconfirmedMetric, a.Name)
}
