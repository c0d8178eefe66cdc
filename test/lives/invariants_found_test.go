package lives

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// foundMetrics must not depend on whether ZooKeeper was configured or found.
var foundMetrics = []string{
	"zk_ensemble_has_quorum", "zk_server_mode", "zk_server_status",
	"kafka_brokers", "kafka_broker_registered", "kafka_broker_leaders", "kafka_offline_partitions",
	"kafka_not_preferred_partitions", "kafka_broker_leader_imbalance_ratio",
}

// foundCounters also need both twins to have read ZooKeeper from their start.
var foundCounters = []string{shrinksTotal, "kafka_isr_expands_total", "kafka_leader_elections_total"}

// finder returns the twin that differs from the configured one only in that it lacks zookeeper.servers. It returns nil
// unless that twin must be reading ZooKeeper.
func (l *life) finder() *instance {
	if l.configured == nil || !l.configured.isRunning() || !l.truth.hasFound || !l.UsesZooKeeper() {
		return nil
	}
	return cmp.Or(l.uninformed, l.twin)
}

// hasFoundAtOnce reports whether the first poll with the current state file could find ZooKeeper.
func (t *truth) hasFoundAtOnce() bool {
	return t.hasFound && !t.findableSince.After(cmp.Or(t.stateLost, t.firstStart))
}

// checkFoundAlerts checks that a found ensemble gives the same alerts as a configured one.
func (l *life) checkFoundAlerts() {
	before := l.alerts.differingIfFound
	l.alerts.differingIfFound = map[string]time.Duration{}
	finder := l.finder()
	// Alerts look back for up to an hour, in which only one twin may have been reading ZooKeeper.
	if finder == nil || !l.truth.hasFoundAtOnce() && time.Since(l.truth.findableSince) < time.Hour+lingering {
		return
	}
	found := finder.report()
	configured := l.configured.report()
	for _, alert := range slices.Concat(found.alerts(), configured.alerts()) {
		differs := found.firesAny([]string{alert}) != configured.firesAny([]string{alert})
		l.alerts.differingIfFound[alert] = count(before[alert], differs)
		// The polls of the twins may end on either side of an evaluation.
		if l.alerts.differingIfFound[alert] > time.Minute {
			l.violate("zookeeper.servers changes "+alertName(alert), "%s\nWith zookeeper.servers, %s", found, configured)
		}
	}
}

// checkFoundValues checks that a found ensemble gives the same series and values as a configured one.
func (l *life) checkFoundValues() {
	found := l.scrape(l.finder())
	if found == nil {
		return
	}
	configured := l.scrape(l.configured)
	if configured == nil {
		return
	}
	names := foundMetrics
	if l.truth.hasFoundAtOnce() {
		names = slices.Concat(names, foundCounters)
	}
	all := maps.Clone(found)
	maps.Copy(all, configured)
	for _, s := range slices.Sorted(maps.Keys(all)) {
		if !slices.Contains(names, s.name()) {
			continue
		}
		got, isFound := found[s]
		want, isConfigured := configured[s]
		if got != want || isFound != isConfigured {
			l.violate("zookeeper.servers changes "+s.name(), "%s is %v (present: %t), but %v (present: %t) with zookeeper.servers",
				s, got, isFound, want, isConfigured)
		}
		if want > 0 {
			l.demanded["the same "+s.name()] = true
		}
	}
}
