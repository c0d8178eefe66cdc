package lives

import (
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/simulation"
)

// checkPollInstants checks that evenkeel and its twin have begun their last polls at the same instant.
func (l *life) checkPollInstants() {
	own := l.evenkeel.polls.Load().lastPoll()
	twin := l.twin.polls.Load().lastPoll()
	if own == nil || twin == nil || own.Started.Equal(twin.Started) {
		return
	}
	// A poll that has failed only for the twin, or has failed sooner, is repeated on the twin's own schedule.
	if twin.Trigger == cluster.TriggerFollowUp && twin.Started.After(own.Started) {
		return
	}
	l.violate("the twin polls at other instants", "evenkeel has polled at %s, and its twin at %s",
		own.Started.Sub(l.started), twin.Started.Sub(l.started))
}

// checkTwin checks that restarts of evenkeel do not change its alerts. Each exception ends with its reason.
func (l *life) checkTwin(said, twin report) {
	differing := map[string]time.Duration{}
	hasFired := map[string]bool{}
	for _, alert := range slices.Concat(said.alerts(), twin.alerts()) {
		same := l.equivalents(alert)
		differs := said.firesAny(same) != twin.firesAny(same) && l.seeTheSame(alert) && !l.mayDiffer(alert, said)
		differing[alert] = count(l.alerts.differing[alert], differs)
		hasFired[alert] = l.alerts.hasFired[alert] || said.firesAny(same)
		if differs && !hasFired[alert] && l.isLookingUpAge(alert) {
			differing[alert] = l.alerts.differing[alert]
		}
		if differing[alert] > l.truth.warmUp(subjectOf(alert))+lingering+slack {
			l.violate("restarts change "+alertName(alert), "%s\nWithout restarts, %s", said, twin)
		}
	}
	l.alerts.differing = differing
	l.alerts.hasFired = hasFired
}

// isLookingUpAge reports whether evenkeel has just started, and does not yet know the lag in seconds that an alert needs.
func (l *life) isLookingUpAge(alert string) bool {
	needsAge := alertName(alert) == "KafkaConsumerGroupLagging" || alertName(alert) == willLose
	if !needsAge || !l.Identity.Timestamps || time.Since(l.truth.restarted) >= statusTime {
		return false
	}
	return !strings.Contains(l.evenkeel.get("/metrics"), string(maxLagSeries(subjectOf(alert))))
}

// equivalents returns an alert and those that may fire instead. A single poll can decide whether an alert fires before
// a more important one replaces it.
func (l *life) equivalents(alert string) []string {
	name := alertName(alert)
	known := l.truth.groups[subjectOf(alert)]
	switch {
	case name == "KafkaLogDirOffline", name == "KafkaManyBrokersDown":
		return []string{alert, offline, underMinISR}
	case known == nil, subjectOf(alert) == workerGroup:
		return []string{alert}
	// A short loss may fall between two polls, and a forecast after a restart needs timestamps.
	case name == lostMessages && known.hasSeenLoss, name == willLose && l.Identity.Timestamps:
		return l.truth.withReplacements(alert)
	default:
		return groupAlerts(subjectOf(alert))
	}
}

// mayDiffer reports whether an alert depends on a moment at which only one of evenkeel and its twin has looked.
func (l *life) mayDiffer(alert string, said report) bool {
	t := l.truth
	b := t.brokerOf(alert)
	_, fires := said.firing[alert]
	switch alertName(alert) {
	case "EvenkeelElectionFailed":
		// The twin does not elect.
		return true
	case "EvenkeelCollectorFailing":
		// Only an instance that has not seen a message arrive asks for its timestamp.
		return fires && (t.fails(nil, simulation.ListTimestamps) || t.deniesDeletedGroup())
	case "KafkaISRFlapping":
		hasSeenMore := fires && hasUnwitnessed(b.ISRExits, t.events.brokers[b].exits, 30*time.Minute)
		return hasSeenMore || time.Since(t.missedExit) < 30*time.Minute+lingering
	case "KafkaBrokerFlapping":
		// If a broker stops right after its upgrade, the two may take different restarts for the upgrade.
		wasUpgraded := countWithin(t.brokers[b].plannedStarts, time.Hour+lingering) > 0
		return (fires || wasUpgraded) && hasUnwitnessed(b.Registrations[1:], t.events.brokers[b].registrations, time.Hour)
	case "KafkaUncleanElection":
		return t.events.electedUnclean.Before(t.electedUnclean) && time.Since(t.electedUnclean) < lossPeriod+lingering
	case brokerLoss, rackLoss:
		// If only the twin has polled between the deletion and the creation of a topic, only its delay starts again.
		return fires && time.Since(t.brieflyGone) < 30*time.Minute
	case unclean:
		// The two read topic configs at different times, so only one may see a setting outlast the delay.
		return time.Since(t.reconfigured) < settingsAge
	case "KafkaLeadershipImbalanced":
		// If only evenkeel has seen the imbalance before an outage, the twin's delay starts after it.
		if fires {
			return time.Since(t.obstructed) < 30*time.Minute
		}
		// Only evenkeel polls right after its election, so the twin can miss a brief balance.
		return time.Since(l.ElectionRequested) < 30*time.Minute
	case "ZooKeeperQuorumLost":
		return !l.UsesZooKeeper() && slices.ContainsFunc(l.Brokers, func(b *broker) bool { return !t.brokers[b].isSeenInKRaft })
	case "KafkaLogDirOffline":
		// The last reading of a broker counts while it is away.
		return !b.IsReachable()
	case "KafkaDiskFilling":
		// Only the twin may have read the retention before it was denied.
		if time.Since(t.configsDenied) < growthAge {
			return true
		}
		// A forecast fades after the growth has ended.
		return !b.IsReachable() || !slices.ContainsFunc(b.Disks, func(d *disk) bool { return t.mayFill(b, d, 0.95) })
	default:
		return false
	}
}

// hasUnwitnessed reports whether polls may have missed an event of a period. A restart adds a poll and shifts the
// others, so evenkeel may have seen a short event that its twin has not.
func hasUnwitnessed(all, witnessed []time.Time, period time.Duration) bool {
	return countWithin(all, period+slack) > countWithin(witnessed, period)
}

// seeTheSame reports whether evenkeel and its twin have both seen what an alert needs. Only the twin keeps its
// connections. Apart from those on groups, no alert looks back for more than an hour.
func (l *life) seeTheSame(alert string) bool {
	if l.truth.hides(alert) || l.truth.refuses() {
		return false
	}
	if g := l.truth.groups[subjectOf(alert)]; g != nil {
		return !g.isPastMissed
	}
	return time.Since(l.truth.lostConnection) > time.Hour
}
