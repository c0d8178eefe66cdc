package lives

import (
	"maps"
	"slices"
	"strings"
	"time"
)

const newFailure = "KafkaNewFailure"

// relapsePeriod is how long a node must have been healthy until its next fault is a new failure. Before that, its
// earlier problem may still be recurring.
const relapsePeriod = 2*catchUpPeriod + lingering

// newsInvariants checks that later failures notify, and that nothing else does.
type newsInvariants struct {
	// firing contains the alerts of the last check.
	firing   []notification
	failures map[node]*nodeFailure
}

// nodeFailure lasts from the first fault of a node until it has been healthy for relapsePeriod.
type nodeFailure struct {
	began time.Time
	// silenced contains the alerts that have been firing since before the failure, and sent all that they do not match.
	silenced []notification
	sent     []notification
	// visible contains for how long evenkeel could see each fault of the node.
	visible map[string]time.Duration
}

// checkNews checks that the faults of each node notify, even if all alerts from before its failure are silenced.
func (l *life) checkNews(said report) {
	var firing []notification
	for _, a := range said.all {
		firing = append(firing, notificationOf(a))
	}
	for _, n := range slices.Concat(l.truth.roles()...) {
		past := l.truth.defects.nodes[n]
		if past.start.IsZero() {
			continue
		}
		failure := l.news.failures[n]
		if failure == nil || !failure.began.Equal(past.start) {
			failure = &nodeFailure{began: past.start, silenced: slices.Clone(l.news.firing)}
			l.news.failures[n] = failure
		}
		failure.receive(firing)
		l.checkNotified(n, failure, said)
	}
	l.checkNewFailures(firing, said)
	l.checkShortCuts(firing, said)
	l.news.firing = firing
}

// receive ends a silence once its alert has resolved or started over, because evenkeel cannot know that it is still there.
func (f *nodeFailure) receive(firing []notification) {
	f.silenced = slices.DeleteFunc(f.silenced, func(n notification) bool { return !slices.ContainsFunc(firing, n.equals) })
	for _, n := range firing {
		if !slices.ContainsFunc(f.silenced, n.isSilencedBy) && !slices.ContainsFunc(f.sent, n.equals) {
			f.sent = append(f.sent, n)
		}
	}
}

func (l *life) checkNotified(n node, failure *nodeFailure, said report) {
	before := failure.visible
	failure.visible = map[string]time.Duration{}
	for _, what := range slices.Sorted(maps.Keys(l.truth.faults)) {
		f := l.truth.faults[what]
		if !f.isCausedBy(n) || f.isHidden || l.truth.maySilence(f) {
			continue
		}
		failure.visible[what] = min(before[what]+time.Minute, f.visible)
		if failure.visible[what] <= f.firesWithin {
			continue
		}
		want := f.alerts[0]
		if slices.ContainsFunc(failure.silenced, func(old notification) bool { return old.alert() == want }) {
			// An alert with a subject has already named this node.
			if subjectOf(want) != "" {
				continue
			}
			want = newFailure
		}
		if slices.ContainsFunc(failure.sent, func(sent notification) bool { return slices.Contains(f.alerts, sent.alert()) }) {
			continue
		}
		l.demanded[newFailure] = true
		severity := l.truth.severityOf(f.alerts[0])
		if !slices.ContainsFunc(failure.sent, func(sent notification) bool { return sent.alert() == newFailure && sent.isAtLeast(severity) }) {
			l.violate(missingAlert+alertName(want), "%s for %s because of node %s. Its failure has only sent %v, and %s",
				what, failure.visible[what], l.truth.nameOf(n), failure.sent, said)
		}
	}
}

// checkNewFailures checks that KafkaNewFailure only starts if something has broken within the delay of the alert that
// it stands for. So neither a recovery nor a restart of evenkeel starts it.
func (l *life) checkNewFailures(firing []notification, said report) {
	for _, n := range firing {
		if n.alert() != newFailure || slices.ContainsFunc(l.news.firing, n.isSilencedBy) {
			continue
		}
		alert, _, _ := strings.Cut(n.labels.Get("failure"), ":")
		if alert == controllerFlapping && l.truth.beginsToFlap() {
			continue
		}
		quiet := n.at.Sub(l.truth.defects.noticed)
		// An imbalance only begins once the preferred leader is back in sync.
		if alert == "KafkaLeadershipImbalanced" {
			quiet = min(quiet, n.at.Sub(l.truth.defects.electable))
		}
		if quiet > l.truth.longestDelay(alert)+time.Minute {
			l.violate("false "+newFailure, "nothing had broken for %s before %s, and %s", quiet, n, said)
		}
	}
}

// checkShortCuts checks that KafkaClusterUnreachable does not start for a short cut of evenkeel's network.
func (l *life) checkShortCuts(firing []notification, said report) {
	for _, n := range firing {
		isNew := !slices.ContainsFunc(l.news.firing, n.isSilencedBy)
		if isNew && n.alert() == allUnreachable && !l.truth.mayPageForCut(n.at) {
			l.violate("early "+allUnreachable, "no cut has lasted for the delay of %s, but %s", n, said)
		}
	}
}

// beginsToFlap reports whether a recent election may be the one that proves a role to be flapping. Polls miss elections,
// so that may be any until an alert is demanded.
func (t *truth) beginsToFlap() bool {
	return slices.ContainsFunc(t.recurrence.roles[:], func(role roleTruth) bool {
		isRecent := countWithin(role.changes, 2*time.Minute+t.settings.interval) > 0
		return isRecent && countWithin(role.witnessed, 30*time.Minute) <= 10
	})
}

// isClusterWide reports whether an alert has the same labels for every failure.
func isClusterWide(alert string) bool { return subjectOf(alert) == "" && alert != newFailure }
