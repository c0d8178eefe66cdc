package lives

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// brokerTruth is what has happened to a broker.
type brokerTruth struct {
	// cutFrom contains when the broker was last cut off from each leader, and ownFault when it was last down or slow.
	cutFrom  map[int32]time.Time
	ownFault time.Time
	// behindSince is since when it has had a replica out of sync without a break.
	behindSince time.Time
	// failures contains the past of its faults, by alert.
	failures map[string]*pastFailure

	// served is when it has served last.
	served time.Time
	// reachableSince is since when evenkeel can reach it, and answered is when a poll must last have done so.
	reachableSince time.Time
	answered       time.Time
	// removedSince is since when it has been out of service and without replicas.
	removedSince time.Time
	// kraftSince is since when evenkeel can reach it in KRaft mode, and isSeenInKRaft is true once a poll must have.
	kraftSince    time.Time
	isSeenInKRaft bool

	// failingSince is since when a new client could not use it. It is zero if one can.
	failingSince time.Time
	// watchedSince is since when it has been failing while it waits for leadership.
	watchedSince time.Time
	// recovered is the end of the last failure that cannot have been between two polls.
	recovered time.Time
}

func (t *truth) observePast(b *broker) {
	known := cmp.Or(t.brokers[b], &brokerTruth{failures: map[string]*pastFailure{}})
	t.brokers[b] = known
	t.observeRestarts(b, known)
	t.observeService(b, known)
	t.observeMode(b, known)
	t.observePastFailures(b)
	known.behindSince = since(known.behindSince, t.hasLaggingReplica(b))
	known.removedSince = since(known.removedSince, !b.Serves() && !t.hasReplicas(b))
}

// mayHaveHiddenReplicas reports whether the responses for a removed broker are those for one that has crashed with only
// hidden topics. It may have got them after its last listing, and no listing since its removal has shown that none was hidden.
func (t *truth) mayHaveHiddenReplicas(b *broker) bool {
	known := t.brokers[b]
	if t.topicDenied.IsZero() || known == nil || known.removedSince.IsZero() {
		return false
	}
	seenRemoved := slices.MaxFunc([]time.Time{known.removedSince, t.stateLost}, time.Time.Compare)
	return t.topicDenied.Sub(seenRemoved) < diskAge+slack
}

// observeMode notes that a broker seems to need ZooKeeper until evenkeel has reached it in KRaft mode.
func (t *truth) observeMode(b *broker, known *brokerTruth) {
	known.isSeenInKRaft = known.isSeenInKRaft || t.hasLastedAPoll(known.kraftSince)
	known.kraftSince = since(known.kraftSince, b.IsReachable() && !b.UsesZooKeeper())
	t.allow(!known.isSeenInKRaft && t.mayWatchServers() && !t.ZooKeeper.HasMajority(), "ZooKeeperQuorumLost")
}

func (t *truth) hasLastedAPoll(start time.Time) bool {
	return !start.IsZero() && time.Since(start) > t.settings.interval
}

// observeRestarts notes the causes of flapping.
func (t *truth) observeRestarts(b *broker, known *brokerTruth) {
	if b.Serves() {
		known.served = time.Now()
	}
	t.allow(countWithin(b.Registrations, time.Hour+slack) >= 3, about("KafkaBrokerFlapping", b.ID))
}

// isRemembered reports whether a broker has been up for a poll since evenkeel last lost its state file. Otherwise
// evenkeel may not know its rack.
func (t *truth) isRemembered(b *broker) bool {
	known := t.brokers[b]
	return known != nil && known.served.Sub(t.stateLost) > t.settings.interval
}

// observeService notes when a broker serves clients. evenkeel promises a new connection in every poll only to brokers
// that wait for leadership.
func (t *truth) observeService(b *broker, known *brokerTruth) {
	if t.hasLastedAPoll(known.watchedSince) {
		known.recovered = time.Now()
	}
	if t.hasLastedAPoll(known.reachableSince) {
		known.answered = time.Now()
	}
	known.reachableSince = since(known.reachableSince, b.IsReachable() && !t.isUnwatched)
	fails := !b.Serves() || b.RefusesConnections
	known.failingSince = since(known.failingSince, fails)
	known.watchedSince = since(known.watchedSince, fails && t.awaitsLeadership(b))
}

// since returns since when a condition holds, or zero if it does not. Start is the last result.
func since(start time.Time, holds bool) time.Time {
	if !holds {
		return time.Time{}
	}
	return cmp.Or(start, time.Now())
}

// awaitsLeadership reports whether a broker is the preferred leader of a partition that it does not lead.
func (t *truth) awaitsLeadership(b *broker) bool {
	for p := range t.Partitions() {
		if p.Replicas[0] == b.ID && p.Leader != b.ID {
			return true
		}
	}
	return false
}

// observeManyDown adds a fault if several brokers are down or silent. One with hardly any replicas may have been removed.
func (t *truth) observeManyDown() {
	replicas := map[int32]int{}
	total := 0
	for p := range t.Partitions() {
		for _, id := range p.Replicas {
			replicas[id]++
			total++
		}
	}
	var down []*broker
	for id, n := range replicas {
		hasItsShare := 2*n*len(replicas) >= total
		b := t.Brokers[id]
		isKnown := t.showsReplicas() || t.isRemembered(b)
		isDown := !b.IsRegistered || t.hasFallenSilent(b)
		if hasItsShare && isKnown && isDown && !t.mayBeAnnounced(node{broker: b}) {
			down = append(down, b)
		}
	}
	if !t.containsRack(down) {
		down = slices.DeleteFunc(down, t.mayBeRestarting)
	}
	if len(down) > 1 && 10*len(down) > len(t.Brokers) {
		t.demand("several brokers are down", 2*time.Minute, "KafkaManyBrokersDown", offline, underMinISR)
	}
}

// hasFallenSilent reports whether evenkeel must know that a registered broker used to answer, and that only some do now.
func (t *truth) hasFallenSilent(b *broker) bool {
	hasAnswered := t.brokers[b].answered.Sub(t.stateLost) > t.settings.interval
	return b.IsCutOff && hasAnswered && slices.ContainsFunc(t.Brokers, (*broker).IsReachable)
}

// containsRack reports whether evenkeel must know that some brokers include a whole rack of several brokers.
func (t *truth) containsRack(brokers []*broker) bool {
	if cluster.OlderRelease(t.Identity.Release, "0.10") {
		return false
	}
	isMissing := func(b *broker) bool { return !slices.Contains(brokers, b) || !t.isRemembered(b) }
	return slices.ContainsFunc(brokers, func(of *broker) bool {
		rack := slices.DeleteFunc(slices.Clone(t.Brokers), func(b *broker) bool { return b.Rack != of.Rack })
		return len(rack) > 1 && !slices.ContainsFunc(rack, isMissing)
	})
}

// mayBeRestarting reports whether a broker may have had a controlled shutdown, and still has time to return.
func (t *truth) mayBeRestarting(b *broker) bool {
	r := t.lastRestart(node{broker: b})
	// A broker that is only cut off stays in its ISRs, which it would have left in a controlled shutdown.
	if r == nil || b.IsRegistered && !r.hasEndedProcess {
		return false
	}
	return !r.isSuspect
}

// passingErrors is how long a broker may answer that it is not ready before that is a problem.
const passingErrors = 3 * time.Minute

// observeReadiness notes a leader that responds, but does not serve its partition or the groups in it.
func (t *truth) observeReadiness(p *partition) {
	if p.Leader == cluster.NoLeader || !t.Brokers[p.Leader].Serves() {
		return
	}
	b := t.Brokers[p.Leader]
	notReady := about("KafkaBrokerNotReady", b.ID)
	isLoading := b.KeepsLoading && p.Topic.Name == cluster.OffsetsTopic
	t.allow(isLoading || p.HasFailedToLoad || !t.HasLeader(p), notReady)
	// While the problem is recurring, the first responses of a new coordinator look like its next occurrence.
	isNewCoordinator := p.Topic.Name == cluster.OffsetsTopic && t.WasLoadingGroups(t.settings.interval)
	t.allow(isNewCoordinator && time.Now().Before(t.recurrence.allowedUntil[notReady]), notReady)
	isFailing := isLoading || p.HasFailedToLoad
	if isFailing && b.IsReachable() && time.Since(t.restarted) > passingErrors {
		t.demandAfter(passingErrors, about("groups are not loaded by broker", b.ID), 5*time.Minute, notReady)
	}
}
