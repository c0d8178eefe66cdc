package problems

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// checkEndlessRoll is the backstop for orderly restarts. It names the node that has reached the last round first.
func (d *detector) checkEndlessRoll() {
	s := d.snapshot
	var first []cluster.Restart
	node := ""
	for _, name := range slices.Sorted(maps.Keys(s.Restarts)) {
		rounds := slices.DeleteFunc(slices.Clone(s.Restarts[name]), func(r cluster.Restart) bool {
			return r.IsPast || !r.Announced.IsZero() || r.IsSuspect
		})
		if len(rounds) < cluster.EndlessRounds || !takesTurns(s, name, rounds[1].Stopped) {
			continue
		}
		if first == nil || rounds[cluster.EndlessRounds-1].Stopped.Before(first[cluster.EndlessRounds-1].Stopped) {
			first = rounds
			node = name
		}
	}
	if first == nil {
		return
	}
	p := cluster.Problem{
		Alert: alert.ControllerFlapping.Name,
		Text:  "The rolling restart does not end",
		Reason: fmt.Sprintf("%s has stopped %d times since %s, taking turns with the others",
			cluster.NameNodes(s, []string{node}), len(first), cluster.InUTC(first[0].Stopped)),
		Advice: advice.Do("check roll", "Check whether an operator or a script keeps restarting the servers, for example because of a setting that keeps changing. "+
			"Otherwise, check the servers' logs for crashes and long pauses."),
	}
	if cluster.RoleOf(s, node) == cluster.BrokerRole {
		p.Alert = alert.BrokerFlapping.Name
		p.Subject = node
	}
	d.add(p)
}

// takesTurns reports whether another node of the same role has stopped since some time.
func takesTurns(s *cluster.Snapshot, node string, since time.Time) bool {
	for other := range s.Restarts {
		last, _ := cluster.LastRestart(s, other)
		if other != node && cluster.RoleOf(s, other) == cluster.RoleOf(s, node) && !last.Stopped.Before(since) {
			return true
		}
	}
	return false
}

// checkMaintenance shows who is in maintenance. The nodes of one command are one problem.
func (d *detector) checkMaintenance() {
	s := d.snapshot
	byDeadline := map[int64][]string{}
	for _, a := range cluster.Announcements(s) {
		if d.isAnnounced(a.Node) {
			byDeadline[a.Until.UnixNano()] = append(byDeadline[a.Until.UnixNano()], a.Node)
		}
	}
	for _, nodes := range byDeadline {
		a := cluster.AnnouncementOf(s, nodes[0])
		d.add(cluster.Problem{
			Key:      cluster.ProblemKey{Subject: a.Node},
			Severity: cluster.SeverityInfo,
			Since:    a.Since,
			Text:     fmt.Sprintf("Maintenance of %s until %s%s", cluster.NameNodes(s, nodes), cluster.DescribeEnd(a), cluster.ByAndReason(a)),
		})
	}
}

// isAnnounced reports whether a node is expected to be down or catching up. That never makes an objection go away.
func (d *detector) isAnnounced(node string) bool {
	return !d.isBuiltIn && cluster.InMaintenance(d.snapshot, node)
}

// isPlanned reports whether a restart of a node explains an event. For objections, only an orderly restart does.
func (d *detector) isPlanned(node string, at time.Time) bool {
	if cluster.InOrderlyRestart(d.snapshot, node, at) {
		return true
	}
	return !d.isBuiltIn && cluster.InAnnouncedRestart(d.snapshot, node, at)
}

// flapping counts the events of a flapping alert that no orderly restart explains.
type flapping struct {
	all       int
	announced int
}

func (f *flapping) add(isAnnounced bool) {
	f.all++
	if isAnnounced {
		f.announced++
	}
}

// countFlapping counts the events of a broker. A restart also explains those within a grace period after it.
func countFlapping(s *cluster.Snapshot, broker int32, events []time.Time, grace time.Duration) (f flapping) {
	node := cluster.NodeName(broker)
	for _, at := range events {
		earlier := at.Add(-grace)
		if !cluster.InOrderlyRestart(s, node, at) && !cluster.InOrderlyRestart(s, node, earlier) {
			f.add(cluster.InAnnouncedRestart(s, node, at) || cluster.InAnnouncedRestart(s, node, earlier))
		}
	}
	return f
}

// addFlapping adds a problem that does not alert if maintenance explains it. It is still shown, because it still blocks
// elections and restarts.
func (d *detector) addFlapping(p cluster.Problem, a *alert.Alert, f flapping) {
	found := finding{Problem: p}
	if !d.isBuiltIn && !d.exceeds(a, float64(f.all-f.announced)) {
		found.Excuse = cluster.Decision{Rule: cluster.RuleMaintenance}
		found.surroundReason("", "this does not alert because of announced maintenance, but it counts for elections and restart checks")
	}
	d.addFinding(found)
}

func (d *detector) isAnnouncedDown(b *cluster.Broker) bool {
	return b.IsDown() && d.isAnnounced(cluster.NodeName(b.ID))
}

// applyPlannedWork changes the problems that accompany restarts. They do not alert if all of their nodes are in
// maintenance, and they alert at once if one is overdue. The alerts for harm to clients stay as they are.
func (d *detector) applyPlannedWork() {
	if d.isBuiltIn {
		return
	}
	for _, p := range d.problems {
		if !d.accompaniesRestarts(p.Alert) {
			continue
		}
		var nodes []string
		for _, c := range d.culpritsOf(&p.Problem) {
			nodes = append(nodes, c.Node)
		}
		d.restartDelay(p, nodes)
		unexpected := slices.DeleteFunc(slices.Clone(nodes), d.isAnnounced)
		if len(unexpected) == 0 {
			due := func(node string) *cluster.Announcement { return cluster.AnnouncementOf(d.snapshot, node) }
			first := slices.MinFunc(nodes, func(a, b string) int { return due(a).Until.Compare(due(b).Until) })
			d.expect(p, due(first))
		}
		if slices.ContainsFunc(unexpected, d.hasLeftMaintenance) {
			d.keepDelay(p)
		}
		for _, node := range unexpected {
			if a := cluster.AnnouncementOf(d.snapshot, node); a != nil {
				d.markOverdue(p, a)
				break
			}
		}
	}
}

// restartDelay lets the delay of an alert on the whole cluster run from the planned restart of the node that has caused
// it for longest. In a roll, one node or another may always be away or waiting for its leaders.
func (d *detector) restartDelay(p *finding, nodes []string) {
	a := d.alerts[p.Alert]
	ongoing := d.alertStart(&a)
	if a.Label != "" || ongoing.IsZero() {
		return
	}
	var starts []time.Time
	for _, node := range nodes {
		r, _ := cluster.LastRestart(d.snapshot, node)
		start := cmp.Or(r.Started, r.Stopped)
		if !start.After(ongoing) || !d.isPlanned(node, start) {
			return
		}
		starts = append(starts, start)
	}
	if start := slices.MinFunc(starts, time.Time.Compare); start.After(p.DelayStart) {
		p.DelayStart = start
	}
}

func (d *detector) accompaniesRestarts(name string) bool {
	return alert.AccompaniesRestarts(d.alerts[name])
}

func (d *detector) expect(p *finding, a *cluster.Announcement) {
	i := d.impacts.of(p.Key)
	// Clients cannot use a leader that does not respond. After a hard stop, the controller replaces it within seconds.
	if i.unreachable.Count > 0 {
		if !i.isCritical() {
			p.Tolerated = retryPeriod
		}
		return
	}
	p.Conditions = slices.DeleteFunc(p.Conditions, d.accompaniesRestarts)
	p.Excuse = cluster.Decision{Rule: cluster.RuleMaintenance, Time: a.Until}
	p.surroundReason(cluster.DescribeAnnouncement(a), "")
	// Whoever does the work decides when the node is started.
	if len(p.Conditions) == 0 {
		p.Advice = advice.Advice{}
	}
	if len(p.Conditions) == 0 && !d.alerts[p.Alert].Disabled {
		p.ExpectedAlert = &cluster.ExpectedAlert{Name: p.Alert, Fires: a.Until}
	}
}

// hasLeftMaintenance reports whether the maintenance of a node has ended before its restart did.
func (d *detector) hasLeftMaintenance(node string) bool {
	r, _ := cluster.LastRestart(d.snapshot, node)
	return !r.Announced.IsZero() && (r.Ended.IsZero() || r.Ended.Equal(d.snapshot.Finished))
}

// keepDelay lets the time in maintenance count towards the delay of a problem's alert, which does not fire in the past.
func (d *detector) keepDelay(p *finding) {
	if old := d.before.Problem(p.Key); old != nil && len(old.Alerts) == 0 && p.Key != cluster.KeyImbalance {
		p.DelayStart = slices.MaxFunc([]time.Time{old.Since, d.snapshot.Finished.Add(-d.alerts[p.Alert].After)}, time.Time.Compare)
	}
}

func (d *detector) markOverdue(p *finding, a *cluster.Announcement) {
	p.Text += ", and the maintenance is overdue"
	overdue := fmt.Sprintf("the maintenance of %s should have ended at %s%s",
		cluster.NameNodes(d.snapshot, []string{a.Node}), cluster.InUTC(a.Until), cluster.ByAndReason(a))
	p.surroundReason(overdue, "")
	ask := advice.Do("ask about maintenance", "Ask whether the work is still going on. If it is, extend the maintenance, and skip the other steps.")
	extend := advice.Shell("evenkeel", "maintenance", a.Node, "--cluster="+d.snapshot.Cluster, "--for=1h")
	p.Advice = advice.Join(ask.Run(extend), advice.Or(p.Advice))
	p.DelayStart = d.snapshot.Finished.Add(-d.alerts[p.Alert].After)
	// Without a maintenance, one missing voter of five is only information.
	p.Severity = cluster.SeverityWarning
	p.Excuse = cluster.Decision{}
	(*lifecycle.Finding)(p).CompleteConditions(d.alerts)
}
