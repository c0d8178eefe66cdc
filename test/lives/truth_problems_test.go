package lives

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/alerts/incidents"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/simulation"
)

// problemPast is when a subject has had the fault that a problem names.
type problemPast struct {
	// alerts report the fault, each with its subject.
	alerts []string
	// shown contains the periods of the fault. Each goes on while no response can show that the fault has ended.
	shown periods
}

// problemsTruth is the past of the faults that incidents can be about.
type problemsTruth struct {
	pasts map[cluster.ProblemKey]*problemPast
	// disturbed contains when any server had a fault, and restarting when one was in a restart that may be planned.
	disturbed  periods
	restarting periods
}

// of returns the past of a problem, or nil if the truth does not know its kind.
func (p *problemsTruth) of(key cluster.ProblemKey) *problemPast {
	key.Item = ""
	return p.pasts[key]
}

// overlaps reports whether it was true at any time in a period.
func (all periods) overlaps(from, to time.Time) bool {
	return slices.ContainsFunc(all, func(p period) bool { return !p.start.After(to) && !p.lastTrue().Before(from) })
}

// longestBreak returns for how long at most it was false in a period.
func (all periods) longestBreak(from, to time.Time) (longest time.Duration) {
	for _, p := range all {
		if !p.start.After(to) && p.lastTrue().After(from) {
			longest = max(longest, p.start.Sub(from))
			from = p.lastTrue()
		}
	}
	return max(longest, to.Sub(from))
}

func (p period) lastTrue() time.Time {
	if p.isOver {
		return p.end
	}
	return time.Now()
}

func (t *truth) observeProblems() {
	t.observeClusterProblems()
	for _, b := range t.Brokers {
		t.observeBrokerProblems(b)
	}
	for _, g := range t.Groups {
		alerts := append(groupAlerts(g.Name), about("KafkaGroupMembersMissing", g.Name))
		t.noteProblem(cluster.GroupKey(g.Name), t.isInTrouble(g) || t.hasCause(alerts...), alerts...)
	}
	for name := range t.traffic {
		t.observeTopicProblems(name)
	}
	t.observeDisturbances()
}

func (t *truth) observeDisturbances() {
	nodes := slices.Concat(t.roles()...)
	isDisturbed := t.isUnwatched || t.obstructed.Equal(time.Now()) || slices.ContainsFunc(nodes, func(n node) bool {
		return t.defects.nodes[n].end.Equal(time.Now())
	})
	isRestarting := slices.ContainsFunc(nodes, func(n node) bool {
		r := t.lastRestart(n)
		return !n.runs() && (r == nil || r.mayBePlanned())
	})
	t.problems.disturbed = t.problems.disturbed.observe(isDisturbed, incidents.Retention)
	t.problems.restarting = t.problems.restarting.observe(isRestarting, incidents.Retention)
}

func (t *truth) observeClusterProblems() {
	partitions := slices.Collect(t.Partitions())
	anyPartition := func(has func(*partition) bool) bool { return slices.ContainsFunc(partitions, has) }
	hasStoppedVoter := func(q simulation.Quorum) bool {
		return slices.ContainsFunc(q.Voters, func(v *simulation.Voter) bool { return !v.Runs() })
	}
	for key, alert := range map[cluster.ProblemKey]string{
		cluster.KeyUnreachable: allUnreachable,
		cluster.KeyBrokersDown: manyDown,
		cluster.KeyOffline:     offline,
		cluster.KeyMinISR:      underMinISR,
		cluster.KeyDataLoss:    "KafkaUncleanElection",
	} {
		t.noteProblem(key, plainConditions[alert](t) || t.hasCause(alert), alert)
	}
	// This problem also says that evenkeel cannot confirm that a controller is active.
	t.noteProblem(cluster.KeyController, t.hasCause("KafkaNoController", "KafkaStatusUnknown"), "KafkaNoController")
	t.noteProblem(cluster.KeyEnsemble, hasStoppedVoter(t.ZooKeeper), "ZooKeeperQuorumAtRisk", "ZooKeeperQuorumLost")
	t.noteProblem(cluster.KeyVoters, hasStoppedVoter(t.Controllers), "KafkaQuorumAtRisk")
	t.noteProblem(cluster.KeyReplicasLag, anyPartition(func(p *partition) bool { return len(p.ISR) < len(p.Replicas) }), "KafkaUnderReplicated")
	t.noteProblem(cluster.KeyImbalance, anyPartition(func(p *partition) bool { return p.Leader != p.Replicas[0] }), imbalanced)
	t.noteWithoutAlert(cluster.KeyReassignment, anyPartition((*partition).IsMoving), stalled)
}

func (t *truth) observeBrokerProblems(b *broker) {
	id := fmt.Sprint(b.ID)
	hasFailedDisk := slices.ContainsFunc(b.Disks, func(d *disk) bool { return d.HasFailed })
	isAway := !b.IsReachable() || !b.IsRegistered
	t.noteProblem(cluster.BrokerKey(b.ID), isAway, about("KafkaBrokerDown", id), about("KafkaBrokerUnreachable", id))
	t.noteProblem(cluster.KindLogDir.OfBroker(b.ID), hasFailedDisk, about("KafkaLogDirOffline", id))
	t.noteProblem(cluster.KindSlowBroker.OfBroker(b.ID), b.Delay > 0 || b.IsFrozen() || b.IsCutOff, about(brokerSlow, id))
	filling := about("KafkaDiskFilling", id)
	t.noteProblem(cluster.KindDisk.OfBroker(b.ID), hasFailedDisk || t.hasCause(filling), filling)
	t.noteCause(cluster.KindNotReady.OfBroker(b.ID), about("KafkaBrokerNotReady", id))
	t.noteCause(cluster.KindRegistrations.OfBroker(b.ID), about("KafkaBrokerFlapping", id))
	t.noteCause(cluster.KindISR.OfBroker(b.ID), about(isrFlapping, id))
}

func (t *truth) observeTopicProblems(name string) {
	key := func(kind cluster.ProblemKind) cluster.ProblemKey {
		return cluster.ProblemKey{Kind: kind, Subject: name}
	}
	var isOffline, isRejecting, isMoving, hasTraffic bool
	for p := range t.Partitions() {
		if p.Topic.Name == name {
			isOffline = isOffline || !t.HasLeader(p)
			isRejecting = isRejecting || t.IsUnderMinISR(p)
			isMoving = isMoving || p.IsMoving()
			hasTraffic = hasTraffic || p.End > p.Start && p.Age(p.End-1) <= time.Minute
		}
	}
	silent := about(topicSilent, name)
	t.noteProblem(key("silent"), !hasTraffic || t.hasCause(silent), silent)
	t.noteCause(key("unexpected messages"), about("KafkaTopicUnexpectedMessages", name))
	t.noteWithoutAlert(key("offline topic"), isOffline, offline)
	// evenkeel cannot know a new min.insync.replicas before it has read the configs again.
	t.noteWithoutAlert(key("rejecting topic"), isRejecting || t.hasUnreadConfigs() && t.hasCause(underMinISR), underMinISR)
	t.noteWithoutAlert(key("reassigned topic"), isMoving, stalled)
}

// isInTrouble reports whether a group has work that it does not finish, or lacks its members.
func (t *truth) isInTrouble(g *group) bool {
	if g.IsRebalancing {
		return true
	}
	for p, offset := range t.nextOffsets(g) {
		if offset != p.End {
			return true
		}
	}
	return false
}

func (t *truth) hasCause(alerts ...string) bool {
	return slices.ContainsFunc(alerts, func(alert string) bool { return t.recurrence.hasCause[alert] })
}

// noteCause notes a fault that is nothing but the cause of an alert.
func (t *truth) noteCause(key cluster.ProblemKey, alert string) {
	t.noteProblem(key, t.hasCause(alert), alert)
}

// noteWithoutAlert notes a fault that has no alert of its own, but needs the same responses as another one.
func (t *truth) noteWithoutAlert(key cluster.ProblemKey, isPresent bool, hiddenLike string) {
	past := t.problems.of(key)
	mayGoOn := past != nil && past.shown.isTrue() && t.mayOutlastFault(hiddenLike)
	t.noteProblem(key, isPresent || mayGoOn)
}

func (t *truth) noteProblem(key cluster.ProblemKey, isPresent bool, alerts ...string) {
	past := t.problems.pasts[key]
	if past == nil {
		past = &problemPast{alerts: alerts}
		t.problems.pasts[key] = past
	}
	// No poll may have seen the end of a fault just before evenkeel lost sight of it.
	mayBeLastSeen := past.shown.overlaps(time.Now().Add(-t.settings.interval), time.Now())
	mayGoOn := mayBeLastSeen && slices.ContainsFunc(alerts, t.mayOutlastFault)
	past.shown = past.shown.observe(isPresent || mayGoOn, incidents.Retention)
}

// mayOutlastFault reports whether evenkeel cannot know that the fault of an alert is over, or that it will not come back.
func (t *truth) mayOutlastFault(alert string) bool {
	if t.isUnwatched || t.hides(alert) || t.isRecoveryUnknown(alert) {
		return true
	}
	isRecurring := func(alert string) bool { return time.Now().Before(t.recurrence.allowedUntil[alert]) }
	// The problem of a broker or its replicas also stands for the harm that it does, which has alerts of its own.
	mayHarm := t.brokerOf(alert) != nil || alert == "KafkaUnderReplicated"
	if mayHarm && slices.ContainsFunc([]string{offline, underMinISR, manyDown, "KafkaUnderReplicated"}, isRecurring) {
		return true
	}
	return isRecurring(alert)
}
