package lives

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/test/util/simulation"
)

const (
	// maxDowntime is how long a node may be down in an orderly restart, and catchUpPeriod how long it may then catch up.
	maxDowntime   = 10 * time.Minute
	catchUpPeriod = 15 * time.Minute
	// rollPause is how long no node must stop or return until a roll is over.
	rollPause = time.Hour
	// endlessRounds is the round in which a roll gets a warning.
	endlessRounds = 6
	// outOfTurn is by how many restarts a node must be ahead of every other one until they all count.
	outOfTurn = 3
)

// node is either a broker or a voter.
type node struct {
	broker *broker
	voter  *simulation.Voter
}

func (n node) runs() bool {
	if n.voter != nil {
		return n.voter.Runs()
	}
	return n.broker.Serves() && !n.broker.IsCutOff
}

// plannedWork contains the restarts and the maintenance of all nodes.
type plannedWork struct {
	restarts      map[node][]*nodeRestart
	announcements map[node]*announcement
	// rolls are those of the brokers, the ZooKeeper servers and the controllers.
	rolls [3]rollTruth
}

// nodeRestart lasts from the stop of a node until evenkeel must have seen it in sync again.
type nodeRestart struct {
	stopped time.Time
	started time.Time
	end     time.Time
	isOver  bool
	// seen is when evenkeel must have found the node down. It is zero if all polls may have missed that.
	seen time.Time
	// downSince, harmSince and backSince are since when evenkeel can see that the node is down, that clients are
	// missing it, and that it is in sync.
	downSince time.Time
	harmSince time.Time
	backSince time.Time

	// isRepeated is true if this restart and a neighbour may look like one, because the node was never seen in sync.
	isRepeated  bool
	isCrash     bool
	isSuspect   bool
	isOutOfTurn bool
	isAnnounced bool
	// mayHaveHarmed is true if a partition of the broker has rejected writes meanwhile, even if only for a moment.
	mayHaveHarmed bool
	// hasEndedProcess is false if the node was only frozen or cut off.
	hasEndedProcess bool
	// startsPoll is true if a broker has closed a connection of evenkeel, and no hanging request delays the next poll.
	startsPoll bool
}

// mayBePlanned is true unless evenkeel must know that a restart is neither orderly nor announced.
func (r *nodeRestart) mayBePlanned() bool { return r.isAnnounced || !r.isSuspect && !r.isOutOfTurn }

// rollTruth contains when the roll of one role has begun. It may look shorter to evenkeel if polls miss restarts.
type rollTruth struct {
	began     time.Time
	last      time.Time
	seenBegan time.Time
	seenLast  time.Time
}

func newPlannedWork() *plannedWork {
	return &plannedWork{restarts: map[node][]*nodeRestart{}, announcements: map[node]*announcement{}}
}

// forget notes that evenkeel may not know of the restarts so far, because it was stopped or has lost its state file.
func (w *plannedWork) forget() {
	for i := range w.rolls {
		w.rolls[i].seenBegan = time.Now()
	}
}

// roles returns the brokers, the ZooKeeper servers and the controllers.
func (t *truth) roles() [][]node {
	roles := make([][]node, 3)
	for _, b := range t.Brokers {
		roles[0] = append(roles[0], node{broker: b})
	}
	for i, q := range []simulation.Quorum{t.ZooKeeper, t.Controllers} {
		for _, v := range q.Voters {
			roles[1+i] = append(roles[1+i], node{voter: v})
		}
	}
	return roles
}

func (t *truth) isServer(n node) bool { return slices.Contains(t.ZooKeeper.Voters, n.voter) }

// idOf returns the ID of a broker or a controller.
func (t *truth) idOf(n node) int32 {
	if n.broker != nil {
		return n.broker.ID
	}
	return simulation.FirstController + int32(slices.Index(t.Controllers.Voters, n.voter))
}

// nameOf returns the name of a node on the command line.
func (t *truth) nameOf(n node) string {
	if t.isServer(n) {
		return simulation.ZooKeeperServers[slices.Index(t.ZooKeeper.Voters, n.voter)]
	}
	return fmt.Sprint(t.idOf(n))
}

// sees reports whether evenkeel can read the state of a node. A broker without replicas may have been removed.
func (t *truth) sees(n node) bool {
	switch {
	case t.isObstructed(), t.isUnwatched:
		return false
	case n.broker != nil:
		return t.hasReplicas(n.broker)
	case t.isServer(n):
		return t.watchesServers() && t.UsesZooKeeper()
	default:
		return t.Identity.Quorum && !t.fails(nil, simulation.DescribeQuorum) && !t.DeniesDescribe()
	}
}

func (t *truth) isBack(n node) bool {
	return n.runs() && (n.broker == nil || !t.hasLaggingReplica(n.broker))
}

func (t *truth) lastRestart(n node) *nodeRestart {
	all := t.planned.restarts[n]
	if len(all) == 0 {
		return nil
	}
	return all[len(all)-1]
}

func (t *truth) observePlannedWork() {
	for i, nodes := range t.roles() {
		roll := &t.planned.rolls[i]
		for _, n := range nodes {
			t.observeStop(n)
			if r := t.lastRestart(n); r != nil && !r.isOver {
				t.followRestart(n, r, roll)
			}
			t.observeAnnouncement(n)
		}
		for _, n := range nodes {
			t.judgeTurns(n, nodes, roll)
		}
	}
}

// observeStop begins a restart if a node has just stopped, or has stopped and registered again in one step.
func (t *truth) observeStop(n node) {
	last := t.lastRestart(n)
	if last != nil && last.started.IsZero() {
		return
	}
	b := n.broker
	hasRegistered := b != nil && len(b.Registrations) > 1 && b.Registrations[len(b.Registrations)-1].Equal(time.Now())
	if last != nil && last.started.Equal(time.Now()) {
		hasRegistered = false
	}
	if n.runs() && !hasRegistered {
		return
	}
	r := &nodeRestart{stopped: time.Now(), isCrash: b != nil && t.showsCrash(b)}
	r.isSuspect = r.isCrash
	r.hasEndedProcess = b == nil || b.IsStopped() || hasRegistered
	hangs := func(b *broker) bool { return b.IsFrozen() || b.IsCutOff }
	r.startsPoll = b != nil && !t.refuses() && len(t.Failures) == 0 && !slices.ContainsFunc(t.Brokers, hangs)
	if last != nil && !last.isOver && !t.hasLastedAPoll(last.backSince) {
		last.isRepeated = true
		r.isRepeated = true
	}
	t.planned.restarts[n] = append(t.planned.restarts[n], r)
}

// showsCrash reports whether a broker has just failed while it was in an ISR. Otherwise, the responses are the same
// as after a controlled shutdown.
func (t *truth) showsCrash(b *broker) bool {
	for p := range t.Partitions() {
		if b.Crashed.Equal(time.Now()) && len(p.ISR) > 1 && slices.Contains(p.ISR, b.ID) {
			return true
		}
	}
	return false
}

// followRestart judges the time since the last change, and then notes the new state.
func (t *truth) followRestart(n node, r *nodeRestart, roll *rollTruth) {
	now := time.Now()
	if now.Sub(roll.last) > rollPause+slack {
		roll.began = now
	}
	roll.last = now
	isInferred := r.seen.IsZero() && t.showsQuickRestart(n, r)
	if known := t.events.brokers[n.broker]; isInferred && known != nil {
		known.registrations = append(known.registrations, r.started)
	}
	isFoundDown := r.seen.IsZero() && t.hasLastedAPoll(r.downSince)
	if isFoundDown || isInferred {
		r.seen = now
		if now.Sub(roll.seenLast) > rollPause-slack {
			roll.seenBegan = r.stopped
		}
		roll.seenLast = r.stopped
	}
	isLate := t.hasLastedAPoll(r.downSince) && now.Sub(r.seen) > maxDowntime+t.settings.interval
	r.isSuspect = r.isSuspect || isLate || t.hasLastedAPoll(r.harmSince)
	r.end = now
	r.isOver = t.hasLastedAPoll(r.backSince)
	if n.runs() {
		r.started = cmp.Or(r.started, now)
	}
	if !t.isBack(n) || r.stopped.Equal(now) {
		r.isAnnounced = t.mayBeAnnounced(n)
	}
	b := n.broker
	isDown := t.sees(n) && !n.runs() && (b == nil || !b.IsRegistered)
	isOutOfTime := n.runs() && now.Sub(r.started) > catchUpPeriod+slack && !r.isAnnounced
	isReachable := b == nil || b.IsReachable()
	r.downSince = since(r.downSince, isDown)
	r.mayHaveHarmed = r.mayHaveHarmed || t.hasFailingPartition(b)
	r.harmSince = since(r.harmSince, isDown && b != nil && t.isMissedByClients(b))
	r.backSince = since(r.backSince, t.sees(n) && isReachable && (t.isBack(n) || isOutOfTime))
}

// showsQuickRestart reports whether the responses prove a restart that is over, even if no regular poll fell into it.
func (t *truth) showsQuickRestart(n node, r *nodeRestart) bool {
	if !r.hasEndedProcess || r.isRepeated || !t.hasLastedAPoll(r.backSince) {
		return false
	}
	// The evidence is a difference between the responses before and after the restart.
	before := r.stopped.Add(-t.settings.interval)
	if t.restarted.After(before) || t.obstructed.After(before) {
		return false
	}
	if n.voter != nil {
		// A later election resets the uptime as well.
		return t.showsUptime(n) && n.voter.ServingSince.Equal(r.started)
	}
	return r.startsPoll && r.started.Sub(r.stopped) > retryGap+time.Second
}

// isMissedByClients reports whether evenkeel can see that a partition is offline or rejects writes without a broker.
// One with a single replica does not count.
func (t *truth) isMissedByClients(b *broker) bool {
	knowsMinimum := !t.hides(underMinISR) && time.Since(t.reconfigured) > settingsAge && time.Since(t.configsDenied) > settingsAge
	for p := range t.Partitions() {
		if len(p.Replicas) == 1 || !slices.Contains(p.Replicas, b.ID) || t.Denies("topic", p.Topic.Name) {
			continue
		}
		isOffline := !t.HasLeader(p) && slices.Contains(p.ISR, b.ID)
		if isOffline || knowsMinimum && t.HasLeader(p) && t.IsUnderMinISR(p) {
			return true
		}
	}
	return false
}

// hasFailingPartition reports whether a broker has a replica of a partition that is offline or rejects writes.
func (t *truth) hasFailingPartition(b *broker) bool {
	for p := range t.Partitions() {
		isFailing := !t.HasLeader(p) || t.IsUnderMinISR(p)
		if isFailing && b != nil && slices.Contains(p.Replicas, b.ID) {
			return true
		}
	}
	return false
}

// judgeTurns compares the restarts of a node that evenkeel must have seen with all that the others have had.
func (t *truth) judgeTurns(n node, nodes []node, roll *rollTruth) {
	all := t.planned.restarts[n]
	var seen []*nodeRestart
	for _, r := range all {
		r.isOutOfTurn = false
		if !r.seen.IsZero() && !r.stopped.Before(roll.seenBegan) {
			seen = append(seen, r)
		}
	}
	oldest := 0
	for end, last := range seen {
		if t.mayStartOver(n, nodes, seen[:end], last) {
			oldest = end
		}
		for start := oldest; start < end; start++ {
			first := seen[start]
			others := t.mostTurns(n, nodes, first.stopped, last.seen)
			switch {
			case !first.isOutOfTurn:
				markOutOfTurn(seen[start:end+1], others+outOfTurn)
			case others == 0:
				// A node that was out of turn only starts over once another one has restarted.
				last.isOutOfTurn = true
			}
		}
	}
	markOutOfTurn(seen, endlessRounds+1)
	rounds := countRestarts(all, func(r *nodeRestart) bool { return !r.stopped.Before(roll.began) })
	t.allow(rounds >= endlessRounds && time.Since(roll.last) < rollPause+slack, flappingOf(n))
}

// mayStartOver reports whether a node may have been out of turn before a restart, and another node has restarted since.
// That depends on which restarts of the others the polls have found to be orderly.
func (t *truth) mayStartOver(n node, nodes []node, earlier []*nodeRestart, next *nodeRestart) bool {
	for i, first := range earlier {
		last := earlier[len(earlier)-1]
		mustCount := func(r *nodeRestart) bool {
			isWithin := !r.stopped.Before(first.seen) && r.stopped.Before(last.stopped)
			return isWithin && !r.seen.IsZero() && !r.isSuspect && !r.mayHaveHarmed
		}
		if len(earlier[i:]) >= t.mostRestarts(n, nodes, mustCount)+outOfTurn {
			return t.mostTurns(n, nodes, last.stopped, next.seen) > 0
		}
	}
	return false
}

// markOutOfTurn marks some restarts of a node if evenkeel must have counted at least a number of them.
func markOutOfTurn(all []*nodeRestart, limit int) {
	if len(all) < limit {
		return
	}
	distinct := countRestarts(all, func(r *nodeRestart) bool { return !r.isRepeated })
	for _, r := range all {
		r.isOutOfTurn = r.isOutOfTurn || r.isRepeated || distinct >= limit
	}
}

// mostTurns returns the most orderly restarts that the polls of a period may have found for any node but one.
func (t *truth) mostTurns(n node, nodes []node, from, to time.Time) int {
	return t.mostRestarts(n, nodes, func(r *nodeRestart) bool {
		return !r.isCrash && !r.stopped.After(to) && !cmp.Or(r.seen, r.end).Before(from)
	})
}

// mostRestarts returns the most matching restarts of any node but one.
func (t *truth) mostRestarts(n node, nodes []node, counts func(*nodeRestart) bool) (most int) {
	for _, other := range nodes {
		if other != n {
			most = max(most, countRestarts(t.planned.restarts[other], counts))
		}
	}
	return most
}

func countRestarts(all []*nodeRestart, counts func(*nodeRestart) bool) (n int) {
	for _, r := range all {
		if counts(r) {
			n++
		}
	}
	return n
}

func flappingOf(n node) string {
	if n.broker == nil {
		return controllerFlapping
	}
	return about("KafkaBrokerFlapping", n.broker.ID)
}

// mayBePlanned reports whether a planned restart of a node may explain an event. A broker may begin to hand over its
// partitions a minute before it stops.
func (t *truth) mayBePlanned(n node, at time.Time) bool {
	isExplained := false
	for _, r := range slices.Backward(t.planned.restarts[n]) {
		if !at.Before(r.stopped) && !at.After(r.end) {
			return r.mayBePlanned()
		}
		isNear := r.stopped.Sub(at) <= time.Minute+t.settings.interval && at.Sub(r.end) <= time.Minute
		isExplained = isExplained || isNear && r.mayBePlanned()
	}
	return isExplained
}

// unplanned returns the events of a node that no planned restart explains.
func (t *truth) unplanned(n node, events []time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(events), func(at time.Time) bool { return t.mayBePlanned(n, at) })
}

func (t *truth) mayBeRolling(nodes []node, at time.Time) bool {
	return slices.ContainsFunc(nodes, func(n node) bool { return t.mayBePlanned(n, at) })
}

// restartAlerts are the alerts whose conditions hold for a while in every restart.
var restartAlerts = []string{
	"KafkaBrokerDown", "KafkaManyBrokersDown", "KafkaBrokerUnreachable", "KafkaUnderReplicated", imbalanced,
	"KafkaQuorumAtRisk", "ZooKeeperQuorumAtRisk",
}

// restartingNodes returns the nodes whose restart may have a fault as its effect.
func (t *truth) restartingNodes(f *fault) []node {
	switch {
	case !slices.Contains(restartAlerts, alertName(f.alerts[0])):
		return nil
	case f.broker == nil && f.voter == nil:
		return t.roles()[0]
	default:
		return []node{{broker: f.broker, voter: f.voter}}
	}
}

// mayAccompanyPlan reports whether an occurrence of a fault may have begun with a planned restart.
func (t *truth) mayAccompanyPlan(f *fault, began time.Time) bool {
	return t.mayBeRolling(t.restartingNodes(f), began)
}

// lastPlannedRestart returns the end of the last restart of a broker, or zero unless that may have been planned.
func (t *truth) lastPlannedRestart(b *broker) time.Time {
	if r := t.lastRestart(node{broker: b}); r != nil && r.mayBePlanned() {
		return r.end
	}
	return time.Time{}
}
