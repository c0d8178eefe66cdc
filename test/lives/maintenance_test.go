package lives

import (
	"slices"
	"strings"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/rebalance"
	"github.com/evenkeel/evenkeel/internal/requests"
)

// maintenanceSteps are mixed into any life. NODES is a broker, a rack such as rack:a, or a voter such as voter:0.
var maintenanceSteps = []step{
	{text: "announce NODES for DEADLINE", undo: "end the maintenance of NODES", do: onNodes(func(l *life, nodes []node, a arguments) {
		if l.approves(l.pollNow(), nodes, false) {
			l.announce(nodes, a.duration("DEADLINE"))
		}
	})},
	{text: "announce NODES for DEADLINE by force, and stop them", undo: "start NODES again", do: onNodes(func(l *life, nodes []node, a arguments) {
		l.announce(nodes, a.duration("DEADLINE"))
		l.stopNodes(nodes)
	})},
	{text: "end the maintenance of NODES", do: onNodes(func(l *life, nodes []node, _ arguments) { l.announce(nodes, 0) })},
	{text: "stop NODES cleanly", undo: "start NODES again", do: onNodes(func(l *life, nodes []node, _ arguments) { l.stopNodes(nodes) })},
	{text: "start NODES again", do: onNodes(func(l *life, nodes []node, _ arguments) { l.startNodes(nodes) })},
	{text: "pause elections for DEADLINE", undo: "resume elections", do: func(l *life, a arguments) {
		for _, i := range l.instances() {
			i.post("/-/rebalance/pause?for=" + a["DEADLINE"])
		}
		l.change(func() {
			l.settings.isPaused = false
			l.settings.pausedUntil = time.Now().Add(a.duration("DEADLINE"))
		})
	}},
}

func onNodes(do func(*life, []node, arguments)) action {
	return func(l *life, a arguments) {
		var nodes []node
		if index, isVoter := strings.CutPrefix(a["NODES"], "voter:"); isVoter {
			nodes = append(nodes, node{voter: l.firstVoters()[arguments{"VOTER": index}.count("VOTER")]})
		}
		for _, n := range l.truth.roles()[0] {
			if a["NODES"] == l.truth.nameOf(n) || a["NODES"] == "rack:"+n.broker.Rack {
				nodes = append(nodes, n)
			}
		}
		if len(nodes) > 0 {
			do(l, nodes, a)
		}
	}
}

func (l *life) stopNodes(nodes []node) {
	l.change(func() {
		for _, n := range nodes {
			if n.broker != nil {
				l.Stop(n.broker)
			} else {
				l.StopVoter(n.voter)
			}
		}
	})
}

func (l *life) startNodes(nodes []node) {
	l.change(func() {
		for _, n := range nodes {
			if n.broker != nil {
				l.Start(n.broker)
			} else {
				l.StartVoter(n.voter)
			}
		}
	})
}

// pollNow returns the result of a new poll, while the life goes on. It returns nil after a violation.
func (l *life) pollNow() (s *cluster.Snapshot) {
	done := make(chan struct{})
	time.Sleep(time.Millisecond)
	go func() {
		defer close(done)
		var err error
		s, err = watcherOf(l.evenkeel.exporter).PollNow(l.t.Context())
		l.evenkeel.must(err)
	}()
	for l.holds() && !isClosed(done) {
		l.wait(301 * time.Millisecond)
	}
	<-done
	l.awaitTwin()
	return s
}

// knows reports whether the commands accept the name of a node.
func (l *life) knows(s *cluster.Snapshot, n node) bool {
	switch {
	case s == nil:
		return false
	case n.broker != nil:
		return s.Broker(n.broker.ID) != nil
	case l.truth.isServer(n):
		return s.Ensemble != nil
	default:
		return s.Quorum.OK()
	}
}

// approves returns the answer of the restart check for nodes of one role.
func (l *life) approves(s *cluster.Snapshot, nodes []node, isRolling bool) bool {
	var ids []int32
	var servers []string
	for _, n := range nodes {
		switch {
		case !l.knows(s, n):
			return false
		case l.truth.isServer(n):
			servers = append(servers, l.truth.nameOf(n))
		default:
			ids = append(ids, l.truth.idOf(n))
		}
	}
	check := s.RestartImpact
	if isRolling {
		check = s.RollingRestartImpact
	}
	impact := check(ids...)
	if len(servers) > 0 {
		cluster.AddServerImpact(s, impact, servers, isRolling)
	}
	return isYes(impact)
}

// announce does what the control socket does for evenkeel maintenance --force. A period of 0 ends the maintenance.
func (l *life) announce(nodes []node, period time.Duration) {
	s := l.pollNow()
	if s == nil || period > 0 && slices.ContainsFunc(nodes, func(n node) bool { return !l.knows(s, n) }) {
		return
	}
	m := requests.Maintenance{For: period, By: "ann", Force: true}
	var names []string
	for _, n := range nodes {
		names = append(names, l.truth.nameOf(n))
	}
	// The twin shares no store with evenkeel.
	for _, i := range l.instances() {
		_, err := rebalance.RequestsOf(watcherOf(i.exporter).Rebalancer).Announce(l.t.Context(), s, names, m)
		i.must(err)
	}
	synctest.Wait()
	l.change(func() {
		for _, n := range nodes {
			a := &announcement{since: time.Now(), until: time.Now().Add(period)}
			if l.truth.sees(n) && !l.truth.refuses() {
				a.polled = s.Started
			}
			l.truth.planned.announcements[n] = a
		}
	})
	l.pollNow()
}

func (l *life) endAllMaintenance() {
	isListed := func(n node) bool { return l.truth.planned.announcements[n] != nil }
	nodes := slices.DeleteFunc(slices.Concat(l.truth.roles()...), func(n node) bool { return !isListed(n) })
	if len(nodes) > 0 {
		l.announce(nodes, 0)
	}
}

// announcement is the maintenance of a node. One that somebody has ended has no duration.
type announcement struct {
	since time.Time
	until time.Time
	// polled is when the command found out whether the node was running, or zero if it could not.
	polled time.Time
	// mayHaveEnded is true once the node has restarted and is in sync, or has run after the deadline. Ended is when
	// evenkeel must have seen such a restart.
	mayHaveEnded bool
	ended        time.Time
}

func (t *truth) observeAnnouncement(n node) {
	a := t.planned.announcements[n]
	if a == nil {
		return
	}
	r := t.lastRestart(n)
	hasRestarted := r != nil && !r.end.Before(a.since) && r.started.After(a.polled)
	hasRun := n.runs() || r.stopped.After(a.until.Add(-slack))
	if hasRestarted && t.isBack(n) || hasRun && !time.Now().Before(a.until) {
		a.mayHaveEnded = true
	}
	if hasRestarted && r.isOver && !r.seen.IsZero() && r.started.After(a.since) && a.ended.IsZero() {
		a.ended = time.Now()
	}
}

// isAnnounced reports whether a node is certainly in maintenance.
func (t *truth) isAnnounced(n node) bool {
	a := t.planned.announcements[n]
	return a != nil && !a.mayHaveEnded && time.Now().Before(a.until)
}

// mayBeAnnounced is also true until the deadline if the polls may have missed the restart that ends the maintenance.
func (t *truth) mayBeAnnounced(n node) bool {
	a := t.planned.announcements[n]
	return a != nil && a.ended.IsZero() && time.Now().Before(a.until)
}

// isExpected reports whether maintenance may explain a fault of a node. If that is certain, its alert has no cause.
func (t *truth) isExpected(n node, alert string) bool {
	if !t.mayBeAnnounced(n) {
		return false
	}
	// Without a controller, a stopped broker stays the leader of its partitions.
	t.allow(t.isObstructed(), alert)
	// The deadline may pass before the truth is updated again.
	isDue := time.Until(t.planned.announcements[n].until) <= time.Minute
	t.allow(isDue || !t.isAnnounced(n), alert)
	return true
}

func (t *truth) mayBeExpected(f *fault) bool {
	if f.alerts[0] == imbalanced && time.Now().Before(t.settings.pausedUntil) {
		return true
	}
	return slices.ContainsFunc(t.restartingNodes(f), t.mayBeAnnounced)
}

// demandOverdue demands an alert without a delay for a node that is down, if it already was at its deadline.
func (t *truth) demandOverdue(n node, alerts ...string) {
	if a := t.planned.announcements[n]; a != nil && !a.mayHaveEnded && a.until.After(a.since) {
		f := t.demand("the maintenance is overdue: "+t.nameOf(n), 0, alerts...)
		f.broker = n.broker
		f.voter = n.voter
	}
}

// checkMaintenance checks that evenkeel knows who is in maintenance, and that it ends by itself.
func (l *life) checkMaintenance() {
	published, _ := l.snapshots.watcher.Current(time.Now())
	if published == nil {
		return
	}
	s := published.Snapshot
	for _, n := range slices.Concat(l.truth.roles()...) {
		a := l.truth.planned.announcements[n]
		if a == nil || !s.Started.After(a.since) || !time.Now().Before(a.until) || !l.truth.sees(n) {
			continue
		}
		name := l.truth.nameOf(n)
		switch isListed := cluster.InMaintenance(s, name); {
		case !isListed && l.truth.isAnnounced(n):
			l.violate("a maintenance ends early", "node %s has not restarted and caught up", name)
		case isListed && !l.truth.mayBeAnnounced(n) && time.Since(a.ended) > slack:
			l.violate("a maintenance does not end", "node %s has restarted, and is in sync", name)
		}
	}
}

func (l *life) checkElectionInMaintenance(b *broker) {
	n := node{broker: b}
	if l.truth.isAnnounced(n) && b.Elected.Sub(l.truth.planned.announcements[n].since) > electionTime {
		l.violate("an election of a broker in maintenance", "broker %d was elected", b.ID)
	}
}

// checkRestartsInMaintenance checks that each yes would still be true if all announced nodes stopped.
func (l *life) checkRestartsInMaintenance(s *cluster.Snapshot) {
	const kind = "a wrong yes during maintenance"
	for _, nodes := range l.truth.roles() {
		announced := slices.DeleteFunc(slices.Clone(nodes), func(n node) bool { return !l.truth.isAnnounced(n) })
		for _, n := range nodes {
			others := slices.DeleteFunc(slices.Clone(announced), func(other node) bool { return other == n })
			if len(others) == 0 || !n.runs() || !l.approves(s, []node{n}, false) {
				continue
			}
			name := l.truth.nameOf(n)
			if n.voter != nil {
				l.violate(kind, "yes for voter %s, but the quorum needs it without %s", name, l.truth.nameOf(others[0]))
				continue
			}
			var ids []int32
			for _, other := range others {
				ids = append(ids, other.broker.ID)
			}
			if harm := l.truth.harmOfRestart(n.broker, ids...); harm != "" {
				l.violate(kind, "yes for broker %s, but %s without brokers %v", name, harm, ids)
			}
			if l.truth.hasReplicas(others[0].broker) && l.approves(s, []node{n}, true) {
				l.violate(kind, "yes for broker %s in a rolling restart, but brokers %v are in maintenance", name, ids)
			}
		}
	}
}
