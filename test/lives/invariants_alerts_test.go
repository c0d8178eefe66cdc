package lives

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	// patience is how much longer an alert may take if evenkeel cannot see everything. Then it must at least say that.
	patience = 20 * time.Minute
	// lingering is how long an alert may fire without a cause. The rules keep it for five minutes.
	lingering = 5*time.Minute + slack
)

// alertInvariants counts the minutes in which evenkeel ran.
type alertInvariants struct {
	// withoutCause contains for how long evenkeel could see that an alert has no cause. It lacks those that never
	// had one.
	withoutCause map[string]time.Duration
	// differing contains for how long an alert has fired in only one of evenkeel and its twin.
	differing map[string]time.Duration
}

func newAlertInvariants() alertInvariants {
	return alertInvariants{
		withoutCause: map[string]time.Duration{},
		differing:    map[string]time.Duration{},
	}
}

// count returns a clock that is a minute later if it runs, and reset otherwise.
func count(clock time.Duration, runs bool) time.Duration {
	if !runs {
		return 0
	}
	return clock + time.Minute
}

// checkFaults checks that a fault that lasts has an alert until it ends, and that the cluster is not called healthy.
func (l *life) checkFaults(said report) {
	for _, what := range slices.Sorted(maps.Keys(l.truth.faults)) {
		f := l.truth.faults[what]
		if f.needsAges && time.Since(l.truth.restarted) <= slack {
			continue
		}
		fires := said.firesAny(f.alerts)
		admits := f.isHidden && l.admitsBlindness(said)
		if !f.isHidden {
			f.visible += time.Minute
		}
		f.healthy = count(f.healthy, said.verdict == "healthy")
		f.silent = count(f.silent, !fires && !admits)
		switch name := alertName(f.alerts[0]); {
		case f.healthy > f.shownWithin:
			l.violate("healthy instead of "+name, "%s for %s, but %s", what, f.healthy, said)
		case f.visible > f.firesWithin && !fires && !admits:
			l.violate("missing "+name, "%s for %s, but %s", what, f.visible, said)
		case f.silent > f.firesWithin+patience:
			l.violate("blind and silent instead of "+name, "%s for %s, but %s", what, f.silent, said)
		}
	}
}

// admitsBlindness reports whether an alert names something that keeps evenkeel from seeing everything.
func (l *life) admitsBlindness(said report) bool {
	for alert := range said.firing {
		name := alertName(alert)
		if slices.Contains(blindAlerts, name) || name == offline || name == "KafkaBrokerUnreachable" {
			return true
		}
	}
	return false
}

func alertName(alert string) string {
	name, _, _ := strings.Cut(alert, " ")
	return name
}

func subjectOf(alert string) string {
	_, subject, _ := strings.Cut(alert, " ")
	return subject
}

// checkCauses checks that each alert has had a cause. It may outlast that while evenkeel cannot see its subject.
func (l *life) checkCauses(said report) {
	withoutCause := l.alerts.withoutCause
	// The time for which a rule keeps its alert stands still between the last saved state and a start.
	isStarting := time.Since(l.truth.restarted) <= slack
	for alert := range withoutCause {
		subject := subjectOf(alert)
		if !isStarting && !l.truth.isHidden(subject) && !l.truth.isWarmingUp(subject) {
			withoutCause[alert] += time.Minute
		}
	}
	for alert, hasCause := range l.truth.causes {
		if hasCause {
			withoutCause[alert] = 0
		}
	}
	clear(l.truth.causes)
	for _, alert := range said.alerts() {
		since, hadCause := withoutCause[alert]
		if !hadCause {
			l.violate("false "+alertName(alert), "%s has never had a cause, but %s", alert, said)
		}
		if since > lingering {
			l.violate("false "+alertName(alert), "%s has had no cause for %s, but %s", alert, since, said)
		}
	}
}

// checkTwin checks that restarts of evenkeel do not change its alerts.
func (l *life) checkTwin(said, twin report) {
	differing := map[string]time.Duration{}
	for _, alert := range slices.Concat(said.alerts(), twin.alerts()) {
		subject := subjectOf(alert)
		// Which alert on a group fires may depend on a single poll. The twin does not elect.
		same := append(groupAlerts(subject), alert)
		// So may whether a failed log directory alerts before its effects on clients do.
		if alertName(alert) == "KafkaLogDirOffline" {
			same = append(same, offline, underMinISR)
		}
		differs := said.firesAny(same) != twin.firesAny(same) && alert != "EvenkeelElectionFailed"
		// The additional poll after a restart may see a short event that the twin misses.
		if strings.HasSuffix(alertName(alert), "Flapping") && said.firesAny(same) {
			differs = false
		}
		if l.mayDiffer(alert) {
			differs = false
		}
		differing[alert] = count(l.alerts.differing[alert], differs && l.seeTheSame(subject))
		if differing[alert] > l.truth.warmUp(subject)+lingering+slack {
			l.violate("restarts change "+alertName(alert), "%s\nWithout restarts, %s", said, twin)
		}
	}
	l.alerts.differing = differing
}

// mayDiffer reports whether an alert depends on a moment at which only one of evenkeel and its twin has looked.
func (l *life) mayDiffer(alert string) bool {
	name := alertName(alert)
	if name == "KafkaISRFlapping" {
		return time.Since(l.truth.missedExit) < 30*time.Minute+lingering
	}
	if name == "ZooKeeperQuorumLost" && !l.UsesZooKeeper() {
		return slices.ContainsFunc(l.Brokers, func(b *broker) bool { return !l.truth.brokers[b].isSeenInKRaft })
	}
	if name != "KafkaLogDirOffline" && name != "KafkaDiskFilling" {
		return false
	}
	b := l.Brokers[slices.IndexFunc(l.Brokers, func(b *broker) bool { return fmt.Sprint(b.ID) == subjectOf(alert) })]
	// A forecast fades after the growth has ended, and the last reading of a broker counts while it is away.
	fades := name == "KafkaDiskFilling" && !slices.ContainsFunc(b.Disks, func(d *disk) bool { return l.truth.mayFill(b, d, 0.95) })
	return fades || !b.IsReachable()
}

// seeTheSame reports whether evenkeel and its twin can both see a subject. Only the twin keeps its connections.
func (l *life) seeTheSame(subject string) bool {
	if g := l.truth.groups[subject]; g != nil && g.isResetMissed {
		return false
	}
	return !l.truth.isHidden(subject) && !l.truth.refuses() && !l.truth.isPastDifferent
}
