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
	for _, name := range alert.Names() {
		if alert.BuiltIn[name].HidesProblems {
			hiders = append(hiders, name)
		}
	}
	names := strings.NewReplacer(
		"$fired", `ALERTS_FOR_STATE{alert!="",failure!~"test-.*"}`,
		"$started", "kafka_problem_start_timestamp_seconds",
		"$tracking", "evenkeel_tracking_start_timestamp_seconds",
		"$key", strings.Join(diagnosisKey, ", "),
		"$hiders", strings.Join(hiders, "|"),
	)
	return rulefmt.Rule{Record: unconfirmedMetric, Expr: promQL(names.Replace(unconfirmedExpr))}
}

// unconfirmedExpr relies on the value of ALERTS_FOR_STATE, which is the time at which the alert fired.
const unconfirmedExpr = `(
  # The cluster is absent, or the shard that may have the group or topic.
  $fired and on ($on, kafka_cluster_id) ALERTS{alertname="EvenkeelAbsent"}
  or $fired and on ($on) ALERTS{alertname="EvenkeelAbsent",kafka_cluster_id=""}
)
unless on ($on, kafka_cluster_id) $tracking{shard=""}
unless on ($on, kafka_cluster_id, consumergroup, topic) $tracking{shard="0"}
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
  or $fired and on ($on, kafka_cluster_id) $started{alert=~"$hiders"}
  or $fired and on ($on) ($started{alert=~"$hiders"} and on (instance, $on) evenkeel_cluster_known == 0)
  or $fired and on ($on, component) label_replace(evenkeel_collector_success{collector="lag"} == 0, "component", "consumers", "", "")
    unless on ($on, consumergroup) kafka_consumergroup_status{status!="unknown"} == 1
  # A group that stopped long ago looks unused.
  or $fired and on ($on, consumergroup) kafka_consumergroup_lag_ignored{reason=~"unused|undecided"}
    unless ALERTS_FOR_STATE{alertname="KafkaConsumerGroupLostMessages"}
)
# These cases do not apply if an instance was already tracking the alerts when this one fired.
unless $fired >= on ($on, kafka_cluster_id) group_left ()
  max by ($on, kafka_cluster_id) (min by ($on, kafka_cluster_id, shard) ($tracking))`

// orUnconfirmed continues an expression that selects a firing alert. If the rule sets the cluster label, the metric
// cannot have the same one.
func orUnconfirmed(a *alert.Alert, ruleLabels map[string]string) string {
	on := "kafka_cluster, kafka_cluster_id, failure"
	if _, isSet := ruleLabels["cluster"]; !isSet {
		on = "cluster, " + on
	}
	if a.Label != "failure" {
		on += subjectLabel(a)
	}
	return fmt.Sprintf(" or on (%s) %s{alertname=%q}", on, unconfirmedMetric, a.Name)
}
