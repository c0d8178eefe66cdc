package oldformat

import (
	"regexp"
	"time"
)

// isOfFirstRelease recognizes a cluster of the first build of 0.1.0, which only had a list of brokers, elections and alerts.
func isOfFirstRelease(cluster *node) bool {
	for key := range cluster.byKey() {
		if key != "known_brokers" && key != "rebalance" && key != "alerts" {
			return false
		}
	}
	return cluster.at("known_brokers").byKey() == nil && cluster.at("rebalance", "state") == nil
}

func convertFirstCluster(cluster *node) {
	if list := cluster.take("known_brokers").list(); len(list) > 0 {
		byID := map[int32]*node{}
		for _, broker := range list {
			byID[broker.at("id").as[int32]()] = broker
		}
		cluster.set("known_brokers", byID)
	}
	rebalance := cluster.at("rebalance")
	if kept := rebalance.take("kept"); kept != nil {
		rebalance.set("state", kept)
	}
	for _, run := range rebalance.at("runs").list() {
		if len(run.take("overridden").list()) > 0 {
			run.set("forced", true)
		}
	}
	addProblemsOfAlerts(cluster)
	addRulesWithoutKind(cluster)
}

// addProblemsOfAlerts keeps the starts of problems, which the first release only stored with their alerts.
func addProblemsOfAlerts(cluster *node) {
	var problems []object
	var at time.Time
	for _, rule := range cluster.at("alerts").list() {
		for _, alert := range rule.at("alerts").list() {
			key := problemKeyOf(alert.at("labels"))
			if key.Kind == "" || alert.at("state").text() == "resolved" {
				continue
			}
			problems = append(problems, object{
				"key":      key,
				"severity": "warning",
				"text":     alert.at("annotations", "summary"),
				"alert":    alert.at("labels", "alertname"),
				"since":    alert.at("active_at"),
			})
			at = latest(at, rule.at("looked").time())
		}
	}
	if len(problems) > 0 {
		cluster.set("problems", object{"at": at, "current": problems})
	}
}

// problemKeyOf returns the zero key unless an alert is about a broker that is down, or about a group.
func problemKeyOf(labels *node) problemKey {
	switch name := labels.at("alertname").text(); {
	case name == "KafkaBrokerDown", name == "KafkaBrokerUnreachable":
		return problemKey{Kind: "broker", Subject: labels.at("broker").text()}
	case labels.at("consumergroup") != nil:
		return problemKey{Kind: "group", Subject: labels.at("consumergroup").text()}
	default:
		return problemKey{}
	}
}

var kindLabel = regexp.MustCompile(`kind="[a-z]+", `)

// addRulesWithoutKind adds a copy of each rule without the kind label, which the built-in rules no longer have. Users'
// own rules may still have it. What matches no rule is dropped later.
func addRulesWithoutKind(cluster *node) {
	var all []*node
	for _, rule := range cluster.at("alerts").list() {
		all = append(all, rule)
		name := rule.at("rule").text()
		if !kindLabel.MatchString(name) {
			continue
		}
		renamed := newNode(rule)
		renamed.set("rule", kindLabel.ReplaceAllString(name, ""))
		for _, alert := range renamed.at("alerts").list() {
			alert.at("labels").take("kind")
		}
		all = append(all, renamed)
	}
	if len(all) > len(cluster.at("alerts").list()) {
		cluster.set("alerts", all)
	}
}
