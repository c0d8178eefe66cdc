package problems

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/cluster/clustertest"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/nodes"
	"github.com/evenkeel/evenkeel/internal/replication"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

// detect returns the problems of a single snapshot and sets them.
func detect(s *cluster.Snapshot) []cluster.Problem {
	s.Problems, _, _ = new(Tracker).Update(s)
	return s.Problems
}

// findProblem returns one of the problems of a single snapshot, or nil.
func findProblem(s *cluster.Snapshot, key cluster.ProblemKey) *cluster.Problem {
	detect(s)
	return s.Problem(key)
}

// detectorOf runs some checks on a single snapshot, and returns their detector.
func detectorOf(s *cluster.Snapshot, kinds ...kind) (last *detector) {
	capture := kind{check: func(d *detector) { last = d }, forbids: nothing}
	new(engine).update(s, settings{
		kinds:   append(slices.Clone(kinds), capture),
		alerts:  alert.Defaults(),
		ignores: func(cluster.ProblemKey) bool { return false },
	})
	return last
}

func TestProblemsStartAndResolve(t *testing.T) {
	healthy := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1}))
	failedOver := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 1, []int32{1}))
	ps := Tracker{}
	step := func(s *cluster.Snapshot) (current, started, resolved []cluster.Problem) {
		t.Helper()
		current, started, resolved = ps.Update(s)
		s.Problems = current
		return current, started, resolved
	}
	current, _, _ := step(clustertest.NewSnapshot(0, healthy, clustertest.Brokers("up up")...))
	clustertest.Equal(t, "healthy", clustertest.Keys(current), "")

	s := clustertest.NewSnapshot(1, failedOver, clustertest.Brokers("down up")...)
	_, started, _ := step(s)
	clustertest.Equal(t, "started", clustertest.Keys(started), "broker 0")
	clustertest.Equal(t, "verdict", s.Verdict(), cluster.Warning)

	current, started, resolved := step(clustertest.NewSnapshot(2, failedOver, clustertest.Brokers("down up")...))
	clustertest.Equal(t, "changes", clustertest.Keys(started)+clustertest.Keys(resolved), "")
	clustertest.Equal(t, "since", current[0].Since, clustertest.T0.Add(1))

	s = clustertest.Unreadable(3, errors.New("no session"))
	current, started, resolved = step(s)
	clustertest.Equal(t, "started when unreadable", clustertest.Keys(started), "source partitions, source registry")
	clustertest.Equal(t, "resolved when unreadable", clustertest.Keys(resolved), "")
	for _, p := range current {
		if seen := p.Key.Kind == "source"; p.Observed != seen {
			t.Errorf("%s: observed = %v", p.Key, p.Observed)
		}
	}
	clustertest.Equal(t, "verdict when unreadable", s.Verdict(), cluster.Unknown)

	s = clustertest.NewSnapshot(4, healthy, clustertest.Brokers("up up")...)
	_, started, resolved = step(s)
	clustertest.Equal(t, "started at the end", clustertest.Keys(started), "")
	clustertest.Equal(t, "resolved at the end", len(resolved), 3)
	clustertest.Equal(t, "verdict at the end", s.Verdict(), cluster.Healthy)
}

// A problem is reported again only when it becomes worse.
func TestProblemsBecomeWorse(t *testing.T) {
	led := clustertest.WithMinISR(clustertest.Topic("t", clustertest.Part(0, []int32{1, 0}, 1, []int32{1, 0})), 1)
	lost := clustertest.WithMinISR(clustertest.Topic("t", clustertest.Part(0, []int32{1, 0}, cluster.NoLeader, []int32{0})), 1)
	hung := clustertest.Alive(0)
	hung.Probe = cluster.Probe{Status: cluster.BrokerTimeout, Err: errors.New("i/o timeout")}
	refusing := clustertest.Alive(0)
	refusing.Probe = cluster.Probe{Status: cluster.BrokerRefused}
	ps := Tracker{}
	for i, c := range []struct {
		name            string
		topic           cluster.Topic
		broker          cluster.Broker
		reported, since bool
	}{
		{name: "it hangs", topic: led, broker: hung, reported: true},
		{name: "it is refusing connections", topic: led, broker: refusing},
		{name: "it loses its registration", topic: led, broker: clustertest.Down(0), reported: true},
		{name: "a partition is offline", topic: lost, broker: clustertest.Down(0), reported: true},
		{name: "the partition is back", topic: led, broker: clustertest.Down(0)},
	} {
		current, started, resolved := ps.Update(clustertest.NewSnapshot(
			time.Duration(i),
			clustertest.Metadata(c.topic),
			c.broker,
			clustertest.Alive(1),
		))
		clustertest.Equal(t, c.name+": reported", clustertest.Keys(started) == "broker 0", c.reported)
		clustertest.Equal(t, c.name+": resolved", clustertest.Keys(resolved), "")
		clustertest.Equal(t, c.name+": since", current[0].Since, clustertest.T0)
	}
}

// Replicas catch up after a restart. That needs nobody unless it takes too long.
func TestToleratedProblem(t *testing.T) {
	lagging := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0}))
	ps := Tracker{}
	for _, c := range []struct {
		after    time.Duration
		verdict  cluster.Verdict
		reported bool
	}{
		{0, cluster.Healthy, true},
		{cluster.CatchUpPeriod - time.Second, cluster.Healthy, false},
		{cluster.CatchUpPeriod, cluster.Warning, true},
		{2 * cluster.CatchUpPeriod, cluster.Warning, false},
	} {
		s := clustertest.NewSnapshot(c.after, lagging, clustertest.Brokers("up up")...)
		var started []cluster.Problem
		s.Problems, started, _ = ps.Update(s)
		clustertest.Equal(t, fmt.Sprint("verdict after ", c.after), s.Verdict(), c.verdict)
		clustertest.Equal(t, fmt.Sprint("reported after ", c.after), len(started) > 0, c.reported)
	}
}

// A problem is not resolved while the data to check it is missing.
func TestProblemsUnobserved(t *testing.T) {
	offline := clustertest.Part(0, []int32{0}, cluster.NoLeader, []int32{0})
	noController := clustertest.NewSnapshot(1, clustertest.Partitions(offline), clustertest.Brokers("down up")...)
	noController.Controller = cluster.NewResult(cluster.Controller{})
	ps := Tracker{}
	_, started, _ := ps.Update(noController)
	clustertest.Equal(t, "started", clustertest.Keys(started), "controller, broker 0")

	malformed := clustertest.NewSnapshot(
		2,
		clustertest.Partitions(offline, cluster.Partition{ID: 1, Replicas: []int32{1}}),
		clustertest.Brokers("down up")...,
	)
	malformed.Controller = cluster.FailedResult[cluster.Controller](errors.New("malformed"))
	current, started, resolved := ps.Update(malformed)
	clustertest.Equal(t, "changes with one state unknown", clustertest.Keys(started)+clustertest.Keys(resolved), "status")
	for _, p := range Fold(current) {
		clustertest.Equal(t, p.Key.String()+" observed", p.Observed, p.Key == cluster.BrokerKey(0))
		clustertest.Equal(t, p.Key.String()+" severity", p.Severity, cluster.SeverityCritical)
	}

	unread := clustertest.NewSnapshot(
		3,
		clustertest.Partitions(offline),
		cluster.Broker{ID: 0, Address: "h:9092", Probe: cluster.Probe{Status: cluster.BrokerRefused}},
		clustertest.Alive(1),
	)
	unread.Registrations = cluster.FailedResult[map[int32]*cluster.Registration](nil)
	unread.Controller = cluster.FailedResult[cluster.Controller](nil)
	current, _, resolved = ps.Update(unread)
	clustertest.Equal(t, "shown without registrations", clustertest.Keys(Fold(current)), "controller, broker 0, status")
	clustertest.Equal(t, "resolved without registrations", clustertest.Keys(resolved), "")
	for _, p := range current {
		if p.Key == cluster.BrokerKey(0) && p.State != string(cluster.BrokerUnregistered) {
			t.Errorf("state of broker 0 was replaced by %s", p.State)
		}
	}
}

func TestFailedDiskUnobserved(t *testing.T) {
	update := func(ps *Tracker, offline []int32, known bool) string {
		p := clustertest.Part(0, []int32{0, 1}, 0, []int32{0})
		healthy := clustertest.Part(1, []int32{0, 1}, 0, []int32{0, 1})
		p.Offline = offline
		m := clustertest.Partitions(p, healthy)
		m.OfflineReplicasKnown = known
		_, _, resolved := ps.Update(clustertest.NewSnapshot(0, m, clustertest.Brokers("up up")...))
		return clustertest.Keys(resolved)
	}
	ps := Tracker{}
	update(&ps, []int32{1}, true)
	clustertest.Equal(t, "resolved while failed log directories are unknown", update(&ps, nil, false), "")
	clustertest.Equal(t, "resolved", update(&ps, nil, true), "log directory 1")
}

// effectsOf returns the effects of a problem as "offline, under-replicated".
func effectsOf(s *cluster.Snapshot, key string) string {
	cause := cluster.ProblemKey{Kind: cluster.ProblemKind(key)}
	if i := slices.IndexFunc(s.Problems, func(p cluster.Problem) bool { return p.Key.String() == key }); i >= 0 {
		cause = s.Problems[i].Key
	}
	i := detectorOf(s).impacts.of(cause)
	var found []string
	for _, e := range []struct {
		name string
		n    int
	}{
		{"offline", i.offline.Count}, {"under min ISR", i.underMinISR.Count}, {"unreachable", i.unreachable.Count},
		{"groups", i.groups.Count}, {"under-replicated", i.underReplicated.Count},
	} {
		if e.n > 0 {
			found = append(found, fmt.Sprintf("%s %d", e.name, e.n))
		}
	}
	return strings.Join(found, ", ")
}

// Every effect belongs to its cause and is not a problem of its own.
func TestEffectsBelongToCauses(t *testing.T) {
	hung := clustertest.Alive(0)
	hung.Probe = cluster.Probe{Status: cluster.BrokerTimeout}
	failedDisk := clustertest.Part(0, []int32{0, 1}, 1, []int32{1})
	failedDisk.Offline = []int32{0}
	other := clustertest.Part(1, []int32{0, 1}, 0, []int32{0, 1})
	withDirs := func(topics ...cluster.Topic) *cluster.TopicMetadata {
		m := clustertest.Metadata(topics...)
		m.OfflineReplicasKnown = true
		return m
	}
	for _, c := range []struct {
		name     string
		metadata *cluster.TopicMetadata
		brokers  []cluster.Broker
		effects  map[string]string // by problem, the most important first
		problems string
		verdict  cluster.Verdict
	}{
		{"one broker down", clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 1, []int32{1})), clustertest.Brokers("down up"),
			map[string]string{"broker 0": "under-replicated 1"}, "broker 0", cluster.Warning},
		{"the only replica", clustertest.Partitions(clustertest.Part(0, []int32{0}, cluster.NoLeader, []int32{0})), clustertest.Brokers("down up"),
			map[string]string{"broker 0": "offline 1, groups 1"}, "broker 0", cluster.Critical},
		{"below the minimum ISR", clustertest.Metadata(clustertest.WithMinISR(clustertest.Topic("t", clustertest.Part(0, []int32{0, 1}, 1, []int32{1})), 2)), clustertest.Brokers("fenced up"),
			map[string]string{"broker 0": "under min ISR 1, groups 1"}, "broker 0", cluster.Critical},
		{"only the last broker of the ISR helps", clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, cluster.NoLeader, []int32{1})), clustertest.Brokers("down down up"),
			map[string]string{cluster.KeyBrokersDown.String(): "offline 1, groups 1", "broker 1": "offline 1", "broker 0": ""}, "brokers down, broker 1, broker 0", cluster.Critical},
		{"only a broker of the ELR helps", clustertest.Partitions(clustertest.WithELR(clustertest.Part(0, []int32{0, 1, 2}, cluster.NoLeader, nil), 1)), clustertest.Brokers("down down up"),
			map[string]string{cluster.KeyBrokersDown.String(): "offline 1, groups 1", "broker 1": "offline 1", "broker 0": ""}, "brokers down, broker 1, broker 0", cluster.Critical},
		{"a frozen broker", clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1})), []cluster.Broker{hung, clustertest.Alive(1)},
			map[string]string{"broker 0": "unreachable 1"}, "broker 0", cluster.Warning},
		{"a failed disk", withDirs(clustertest.Topic("t", failedDisk, other)), clustertest.Brokers("up up"),
			map[string]string{"log directory 0": "under-replicated 1"}, "log directory 0", cluster.Warning},
		{"a lagging replica", clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0})), clustertest.Brokers("up up"),
			map[string]string{cluster.KeyReplicasLag.String(): "under-replicated 1"}, cluster.KeyReplicasLag.String(), cluster.Healthy},
		{"lagging below the minimum ISR", clustertest.Metadata(clustertest.WithMinISR(clustertest.Topic("t", clustertest.Part(0, []int32{0, 1}, 0, []int32{0})), 2)), clustertest.Brokers("up up"),
			map[string]string{cluster.KeyReplicasLag.String(): "under min ISR 1, groups 1"}, cluster.KeyReplicasLag.String(), cluster.Critical},
		{"no reason is known", clustertest.Partitions(clustertest.Part(0, []int32{0}, cluster.NoLeader, []int32{0})), []cluster.Broker{clustertest.Alive(0)},
			map[string]string{cluster.KeyOffline.String(): "offline 1, groups 1"}, cluster.KeyOffline.String(), cluster.Critical},
		{"decommissioned", clustertest.Partitions(clustertest.Part(0, []int32{1}, 1, []int32{1})), clustertest.Brokers("down up"), nil, "", cluster.Healthy},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := clustertest.NewSnapshot(0, c.metadata, c.brokers...)
			waiting := cluster.Group{Name: "g", Members: 1, Topics: []cluster.GroupOffsets{{Topic: "t", Commits: []cluster.Commit{{}}}}}
			s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{waiting}})
			clustertest.Equal(t, "problems", clustertest.Keys(detect(s)), c.problems)
			clustertest.Equal(t, "verdict", s.Verdict(), c.verdict)
			for key, want := range c.effects {
				clustertest.Equal(t, "effects of "+key, effectsOf(s, key), want)
			}
			for _, p := range s.Problems {
				if p.Text == "" || p.Action == "" || p.Alert == "" {
					t.Errorf("incomplete problem %+v", p)
				}
			}
		})
	}
}

func TestEffectNames(t *testing.T) {
	var n cluster.Names
	for i := range 5 {
		n.Add(fmt.Sprint("t-", i))
	}
	e := n.Effect("%d offline", n.Count)
	clustertest.Equal(t, "effect", e.String(), "5 offline (t-0, t-1, t-2 and 2 more)")
	clustertest.Equal(t, "effect without names", cluster.Effect{Text: "x"}.String(), "x")
}

func TestProblemsOfZooKeeper(t *testing.T) {
	server := func(name string, mode cluster.ServerMode, status cluster.ServerStatus) cluster.Server {
		return cluster.Server{Name: name, Address: name, Mode: mode, Status: status}
	}
	leader := server("z1", cluster.ModeLeader, cluster.ServerOK)
	follower := server("z2", cluster.ModeFollower, cluster.ServerOK)
	dead := server("z3", cluster.ModeUnreachable, cluster.ServerRefused)
	notServing := server("z3", cluster.ModeNotServing, cluster.ServerNotServing)
	for _, c := range []struct {
		name     string
		servers  []cluster.Server
		problems string
		verdict  cluster.Verdict
	}{
		{"healthy", []cluster.Server{leader, follower, server("z3", cluster.ModeFollower, cluster.ServerOK)}, "", cluster.Healthy},
		{"one of three is down", []cluster.Server{leader, follower, dead}, cluster.KeyEnsemble.String(), cluster.Warning},
		{
			"one of five is down",
			[]cluster.Server{leader, follower, dead, server("z4", cluster.ModeFollower, cluster.ServerOK), server("z5", cluster.ModeFollower, cluster.ServerOK)},
			cluster.KeyEnsemble.String(),
			cluster.Healthy,
		},
		{"no quorum", []cluster.Server{notServing, dead, dead}, cluster.KeyEnsemble.String(), cluster.Critical},
		{"split", []cluster.Server{leader, server("z4", cluster.ModeLeader, cluster.ServerOK)}, cluster.ProblemKey{Kind: "ensemble leaders"}.String(), cluster.Critical},
	} {
		s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
		s.Ensemble = &cluster.Ensemble{Servers: c.servers}
		if c.verdict == cluster.Critical {
			s.Controller = cluster.NewResult(cluster.Controller{Exists: c.name != "no quorum"})
		}
		clustertest.Equal(t, c.name, clustertest.Keys(detect(s)), c.problems)
		clustertest.Equal(t, c.name+": verdict", s.Verdict(), c.verdict)
	}
}

// When ZooKeeper loses its quorum, the problem with a single server becomes worse. It is not
// resolved.
func TestZooKeeperLosesQuorum(t *testing.T) {
	ps := Tracker{}
	for i, modes := range [][]cluster.ServerMode{
		{cluster.ModeLeader, cluster.ModeFollower, cluster.ModeUnreachable},
		{cluster.ModeNotServing, cluster.ModeUnreachable, cluster.ModeUnreachable},
	} {
		s := clustertest.NewSnapshot(time.Duration(i), clustertest.Metadata(), clustertest.Alive(0))
		s.Ensemble = &cluster.Ensemble{}
		for j, mode := range modes {
			status := cluster.ServerOK
			if !mode.Serving() {
				status = cluster.ServerRefused
			}
			s.Ensemble.Servers = append(
				s.Ensemble.Servers,
				cluster.Server{Name: fmt.Sprint("z", j), Address: fmt.Sprint("z", j), Mode: mode, Status: status},
			)
		}
		_, started, resolved := ps.Update(s)
		clustertest.Equal(t, fmt.Sprint("started in poll ", i), clustertest.Keys(started), cluster.KeyEnsemble.String())
		clustertest.Equal(t, fmt.Sprint("resolved in poll ", i), clustertest.Keys(resolved), "")
	}
}

func TestProblemsOfGroups(t *testing.T) {
	group := func(change func(g *cluster.Group)) cluster.Group {
		g := cluster.Group{
			Name:    "g",
			Members: 1,
			MaxLag:  15 * time.Minute,
			LagTime: cluster.AgeOf(time.Minute),
			Verdict: cluster.GroupVerdict{Status: cluster.StatusOK},
		}
		change(&g)
		return g
	}
	status := func(s cluster.GroupStatus) func(*cluster.Group) {
		return func(g *cluster.Group) { g.Verdict.Status = s }
	}
	for name, c := range map[string]struct {
		change   func(*cluster.Group)
		alert    string
		severity cluster.Severity
	}{
		"ok":          {status(cluster.StatusOK), "", 0},
		"catching up": {status(cluster.StatusCatchingUp), "", 0},
		"stalled":     {status(cluster.StatusStalled), "KafkaConsumerGroupLagging", cluster.SeverityInfo},
		"stopped":     {status(cluster.StatusStopped), "KafkaConsumerGroupLagging", cluster.SeverityInfo},
		"blocked":     {status(cluster.StatusBlocked), "KafkaConsumerGroupLagging", cluster.SeverityInfo},
		"between runs": {func(g *cluster.Group) {
			g.Verdict.Status = cluster.StatusStopped
			g.UsualWait = time.Hour
		}, "", 0},
		"members missing": {status(cluster.StatusMembersMissing), "KafkaGroupMembersMissing", cluster.SeverityWarning},
		"quiet": {func(g *cluster.Group) {
			g.Verdict.Status = cluster.StatusStalled
			g.Quiet = true
		}, "", 0},
		"abandoned": {func(g *cluster.Group) {
			g.Verdict.Status = cluster.StatusStopped
			g.Abandoned = true
		}, "", 0},
		"late": {func(g *cluster.Group) { g.LateSince = clustertest.T0 }, "KafkaConsumerGroupLagging", cluster.SeverityWarning},
		"late and critical": {func(g *cluster.Group) {
			g.LateSince = clustertest.T0
			g.Critical = true
		}, "KafkaConsumerGroupLagging", cluster.SeverityCritical},
		"lost messages":          {func(g *cluster.Group) { g.LostAt = clustertest.T0.Add(-time.Minute) }, "KafkaConsumerGroupLostMessages", cluster.SeverityWarning},
		"lost messages long ago": {func(g *cluster.Group) { g.LostAt = clustertest.T0.Add(-time.Hour) }, "", 0},
	} {
		s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{group(c.change)}})
		var got cluster.Problem
		if ps := detect(s); len(ps) > 0 {
			got = ps[0]
		}
		clustertest.Equal(t, name+": alert", got.Alert, c.alert)
		clustertest.Equal(t, name+": severity", got.Severity, c.severity)
	}
}

// A group whose coordinator could not be read still has its problem.
func TestGroupProblemUnobserved(t *testing.T) {
	snapshot := func(groups ...cluster.Group) *cluster.Snapshot {
		s := clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: groups})
		return s
	}
	ps := Tracker{}
	ps.Update(snapshot(cluster.Group{Name: "g", Members: 1, Verdict: cluster.GroupVerdict{Status: cluster.StatusStalled}}))
	s := snapshot()
	s.Outcomes[cluster.SourceGroups] = cluster.Outcome{Faults: []cluster.Fault{{Target: "broker 0", Reason: "timeout"}}}
	s.Groups = cluster.NewResult(&cluster.Groups{FailedCoordinators: []int32{0}})
	_, _, resolved := ps.Update(s)
	clustertest.Equal(t, "resolved while a coordinator does not answer", clustertest.Keys(resolved), "")
	_, _, resolved = ps.Update(snapshot(cluster.Group{Name: "g", Verdict: cluster.GroupVerdict{Status: cluster.StatusUnknown}}))
	clustertest.Equal(t, "resolved while the status is unknown", clustertest.Keys(resolved), "fault groups broker 0")
	_, _, resolved = ps.Update(snapshot(cluster.Group{Name: "g", Verdict: cluster.GroupVerdict{Status: cluster.StatusStopped}}))
	clustertest.Equal(t, "resolved while it is unknown for how long the group has been stopped", clustertest.Keys(resolved), "")
	s = snapshot()
	s.Brokers = append(
		s.Brokers,
		cluster.Broker{
			ID:           1,
			RegistryRead: true,
			Registration: &cluster.Registration{ID: 1},
			Probe:        cluster.Probe{Status: cluster.BrokerTimeout},
		},
	)
	s.Summary.AssignmentKnown = false
	_, _, resolved = ps.Update(s)
	clustertest.Equal(t, "resolved while its coordinator may be down", clustertest.Keys(resolved), "")
	_, _, resolved = ps.Update(snapshot())
	clustertest.Equal(t, "resolved when the broker answers", clustertest.Keys(resolved), "broker 1")
	_, _, resolved = ps.Update(snapshot())
	clustertest.Equal(t, "resolved when the group is missing again", clustertest.Keys(resolved), "group g")
}

// A group that stalls because a broker is down is an effect. If it stalled before, it is not.
func TestGroupProblemAsEffect(t *testing.T) {
	snapshot := func(b cluster.Broker) *cluster.Snapshot {
		s := clustertest.NewSnapshot(0, clustertest.Partitions(clustertest.Part(0, []int32{0}, 0, []int32{0})), b, clustertest.Alive(1))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{{
			Name:    "g",
			Members: 1,
			Verdict: cluster.GroupVerdict{Status: cluster.StatusStalled},
			Topics:  []cluster.GroupOffsets{{Topic: "t", Commits: []cluster.Commit{{}}}},
		}}})
		return s
	}
	down := cluster.Broker{ID: 0, RegistryRead: true, Probe: cluster.Probe{Status: cluster.BrokerRefused}}
	s := snapshot(down)
	clustertest.Equal(t, "stalled because of the broker", clustertest.Keys(Fold(detect(s))), "broker 0")
	clustertest.Equal(t, "effects", effectsOf(s, "broker 0"), "offline 1, groups 1")
	ps := Tracker{}
	ps.Update(snapshot(clustertest.Alive(0)))
	current, _, _ := ps.Update(snapshot(down))
	clustertest.Equal(t, "stalled before", clustertest.Keys(Fold(current)), "broker 0, group g")
}

// Only a series of polls shows these problems.
func TestProblemsOfUnstableCluster(t *testing.T) {
	type changes struct {
		leaders tracking.Changes
		isrs    replication.Changes
	}
	play := func(polls int, every time.Duration, change func(i int, s *cluster.Snapshot, c *changes)) string {
		var records nodes.Tracker
		counters := tracking.NewCounters()
		var replicas replication.Tracker
		last := ""
		for i := range polls {
			s := clustertest.NewSnapshot(time.Duration(i)*every, clustertest.Partitions(clustertest.Part(0, []int32{0}, 0, []int32{0})), clustertest.Alive(0))
			var found changes
			change(i, s, &found)
			records.Update(s)
			counters.Observe(s, found.leaders)
			replicas.Update(s, found.isrs)
			last = clustertest.Keys(detect(s))
		}
		return last
	}
	shrink := func(_ int, _ *cluster.Snapshot, c *changes) {
		c.isrs.ShrunkLinks = map[cluster.Link]int{{Leader: 1}: 1}
	}
	clustertest.Equal(t, "ISR shrinks at four times", play(4, 5*time.Minute, shrink), "isr 0")
	clustertest.Equal(t, "ISR shrinks at one time", play(5, 15*time.Second, shrink), "")
	stall := func(i int, s *cluster.Snapshot, _ *changes) {
		if i < 7 {
			s.Replication.Stalled = map[cluster.Link]bool{{Leader: 1}: true}
		}
	}
	clustertest.Equal(t, "one stall", play(4, time.Minute, stall), "")
	clustertest.Equal(t, "a stall that does not end", play(7, time.Minute, stall), "isr 0")
	clustertest.Equal(t, "a long stall that has ended", play(8, time.Minute, stall), "")
	register := func(_ int, s *cluster.Snapshot, _ *changes) {
		s.Brokers[0].Registration.Registered = s.Finished
	}
	clustertest.Equal(t, "three new registrations", play(4, 5*time.Minute, register), "registrations 0")
	clustertest.Equal(t, "two new registrations", play(3, 5*time.Minute, register), "")
	unread := func(i int, s *cluster.Snapshot, _ *changes) {
		s.Brokers[0].Registration.Registered = time.Unix(1, 0)
		if i%2 == 1 {
			s.Brokers[0].Registration = nil
			s.Brokers[0].RegistryRead = false
		}
	}
	clustertest.Equal(t, "registrations that cannot be read", play(9, 5*time.Minute, unread), "")
	migrated := func(i int, s *cluster.Snapshot, _ *changes) { // from ZooKeeper to KRaft and back, again and again
		if i%2 == 0 {
			s.Brokers[0].Registration.Registered = time.Unix(1, 0)
		}
	}
	clustertest.Equal(t, "registrations with and without a time", play(9, 5*time.Minute, migrated), "")
	busy := func(_ int, s *cluster.Snapshot, _ *changes) {
		s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "z", Mode: cluster.ModeStandalone, Status: cluster.ServerOK, Stats: map[string]float64{"zk_outstanding_requests": 11}}}}
	}
	clustertest.Equal(t, "slow ZooKeeper", play(6, time.Minute, busy), "slow z")
	clustertest.Equal(t, "ZooKeeper busy for a moment", play(2, time.Minute, busy), "")
	unclean := func(i int, _ *cluster.Snapshot, c *changes) {
		if i == 0 {
			c.leaders.Losses = []cluster.Loss{{Topic: "t"}}
		}
	}
	clustertest.Equal(t, "unclean election", play(2, time.Minute, unclean), cluster.ProblemKey{Kind: "data loss"}.String())
	clustertest.Equal(t, "unclean election long ago", play(20, time.Minute, unclean), "")
}

func TestProblemsOfSources(t *testing.T) {
	healthy := clustertest.Partitions(clustertest.Part(0, []int32{0}, 0, []int32{0}))
	for _, c := range []struct {
		name     string
		change   func(s *cluster.Snapshot)
		problems string
		verdict  cluster.Verdict
	}{
		{"no controller", func(s *cluster.Snapshot) { s.Controller = cluster.NewResult(cluster.Controller{}) }, cluster.KeyController.String(), cluster.Critical},
		{"no controller answers", func(s *cluster.Snapshot) {
			err := fmt.Errorf("%w: timeout", cluster.ErrNoController)
			s.Registrations = cluster.FailedResult[map[int32]*cluster.Registration](err)
			s.Controller = cluster.FailedResult[cluster.Controller](err)
			s.Outcomes[cluster.SourceRegistry] = cluster.Outcome{Err: err}
			s.Outcomes[cluster.SourceQuorum] = cluster.Outcome{Err: err}
		}, cluster.KeyController.String(), cluster.Unknown},
		{"no broker responds", func(s *cluster.Snapshot) { s.BrokersResponding = 0 }, cluster.KeyUnreachable.String(), cluster.Unknown},
		{"partitions unreadable", func(s *cluster.Snapshot) {
			s.Metadata = cluster.FailedResult[*cluster.TopicMetadata](errors.New("not read"))
			s.Summary = nil
			s.Outcomes[cluster.SourcePartitions] = cluster.Outcome{Err: errors.New("not read")}
		}, "source partitions", cluster.Unknown},
		{"a source that depends on a failed one", func(s *cluster.Snapshot) { s.Outcomes[cluster.SourceGroups] = cluster.Outcome{Err: cluster.ErrDepends} }, "", cluster.Healthy},
		{"a single fault", func(s *cluster.Snapshot) {
			s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Faults: []cluster.Fault{{Target: "broker 0", Reason: "timeout"}}}
		}, "fault offsets broker 0", cluster.Warning},
		{"a coordinator that fails", func(s *cluster.Snapshot) {
			s.Outcomes[cluster.SourceGroups] = cluster.Outcome{Faults: []cluster.Fault{{Target: "broker 0", Reason: "timeout"}}}
		}, "fault groups broker 0", cluster.Warning},
		{"groups that were never permitted", func(s *cluster.Snapshot) {
			s.Outcomes[cluster.SourceGroups] = cluster.Outcome{Faults: []cluster.Fault{{Target: "broker 0", Reason: cluster.ReasonPermission, Refused: true}}}
		}, "fault groups broker 0", cluster.Healthy},
		{"skipped groups", func(s *cluster.Snapshot) { s.Groups = cluster.NewResult(&cluster.Groups{Limited: true}) }, "skipped groups", cluster.Healthy},
		{"no proof of a controller", func(s *cluster.Snapshot) { s.Unconfirmed = true }, "unconfirmed", cluster.Healthy},
		{"hidden topics", func(s *cluster.Snapshot) { s.HiddenTopics = true }, cluster.ProblemKey{Kind: "hidden topics"}.String(), cluster.Healthy},
		{"imbalanced", func(s *cluster.Snapshot) { s.History.Imbalanced = 1 }, cluster.KeyImbalance.String(), cluster.Healthy},
	} {
		s := clustertest.NewSnapshot(0, healthy, clustertest.Alive(0))
		c.change(s)
		clustertest.Equal(t, c.name, clustertest.Keys(detect(s)), c.problems)
		clustertest.Equal(t, c.name+": verdict", s.Verdict(), c.verdict)
	}
}

// A critical problem that can no longer be checked does not make the verdict critical.
func TestVerdictUnobservedProblem(t *testing.T) {
	ps := Tracker{}
	leaderless := clustertest.NewSnapshot(
		0,
		clustertest.Partitions(clustertest.Part(0, []int32{0}, cluster.NoLeader, nil)),
		clustertest.Alive(0),
	)
	leaderless.Controller = cluster.NewResult(cluster.Controller{})
	leaderless.Problems, _, _ = ps.Update(leaderless)
	clustertest.Equal(t, "verdict", leaderless.Verdict(), cluster.Critical)
	s := clustertest.Unreadable(1, errors.New("no session"))
	s.BrokersResponding = 1
	var resolved []cluster.Problem
	s.Problems, _, resolved = ps.Update(s)
	clustertest.Equal(t, "resolved when unreadable", clustertest.Keys(resolved), "")
	clustertest.Equal(t, "verdict when unreadable", s.Verdict(), cluster.Unknown)
}

// Failed logins at bootstrap addresses must be reported with what to check.
func TestProblemsClusterUnreachable(t *testing.T) {
	s := clustertest.Unreadable(1, errors.New("no registry"))
	s.BrokersProbed = 1
	s.BrokersResponding = 0
	s.Outcomes[cluster.SourceProbes] = cluster.Outcome{Faults: []cluster.Fault{{
		Target: "bootstrap address k:9092",
		Reason: string(cluster.BrokerAuthError),
		Err:    errors.New("bootstrap address k:9092: the login failed"),
	}}}
	ps := detect(s)
	i := slices.IndexFunc(ps, func(p cluster.Problem) bool { return p.Key == cluster.KeyUnreachable })
	if i < 0 || ps[i].State != string(cluster.BrokerAuthError) || !strings.Contains(ps[i].Detail, "bootstrap address k:9092") {
		t.Errorf("problems %v", ps)
	}
}

func TestOverview(t *testing.T) {
	s := clustertest.NewSnapshot(
		0,
		clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0})),
		clustertest.Brokers("up down down")...,
	)
	s.Release = "3.9"
	s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Status: cluster.ServerOK}, {Status: cluster.ServerRefused}}}
	clustertest.Equal(t, "overview", Overview(s), "Kafka 3.9, 1 of 2 brokers, 1 partition, ZooKeeper 1 of 2")
	clustertest.Equal(t, "overview without data", Overview(clustertest.Unreadable(0, nil)), "Kafka")
}

// restore returns problems that were saved at the time of a snapshot and restored later.
func restore(t *testing.T, s *cluster.Snapshot, later time.Duration) *Tracker {
	t.Helper()
	data, err := json.Marshal(lifecycle.Saved{At: s.Finished, Problems: s.Problems})
	if err != nil {
		t.Fatal(err)
	}
	var saved lifecycle.Saved
	if err := json.Unmarshal(data, &saved); err != nil {
		t.Fatal(err)
	}
	ps := &Tracker{}
	ps.Restore(saved, s.Finished.Add(later))
	return ps
}

func TestRestoredProblems(t *testing.T) {
	healthy := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 0, []int32{0, 1}))
	failedOver := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 1, []int32{1}))
	failed := func(at time.Duration) *cluster.Snapshot {
		return clustertest.NewSnapshot(at, failedOver, clustertest.Brokers("down up")...)
	}

	ps := &Tracker{}
	ps.Update(clustertest.NewSnapshot(0, healthy, clustertest.Brokers("up up")...))
	s := failed(time.Minute)
	s.Problems, _, _ = ps.Update(s)
	clustertest.Equal(t, "the start is certain", s.Problems[0].OrEarlier, false)

	current, started, _ := restore(t, s, time.Minute).Update(failed(2 * time.Minute))
	clustertest.Equal(t, "since", current[0].Since, clustertest.T0.Add(time.Minute))
	clustertest.Equal(t, "the start is certain after a restart", current[0].OrEarlier, false)
	clustertest.Equal(t, "reported after a restart", clustertest.Keys(started), "broker 0")

	_, _, resolved := restore(
		t,
		s,
		time.Minute,
	).Update(clustertest.NewSnapshot(2*time.Minute, healthy, clustertest.Brokers("up up")...))
	clustertest.Equal(t, "resolved meanwhile", clustertest.Keys(resolved), "broker 0")

	for name, ps := range map[string]*Tracker{
		"old record":           restore(t, s, cluster.MaxSavedAge+time.Second),
		"record of the future": restore(t, s, -time.Second),
		"no record":            {},
	} {
		current, _, _ := ps.Update(failed(time.Hour))
		clustertest.Equal(t, name+": since", current[0].Since, clustertest.T0.Add(time.Hour))
		clustertest.Equal(t, name+": or earlier", current[0].OrEarlier, true)
	}
}

// One poll does not show that a group has stalled.
func TestRestoredProblemsOfSeveralPolls(t *testing.T) {
	snapshot := func(at time.Duration, status cluster.GroupStatus) *cluster.Snapshot {
		s := clustertest.NewSnapshot(at, clustertest.Metadata(), clustertest.Alive(0))
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{{Name: "g", Members: 1, Verdict: cluster.GroupVerdict{Status: status}}}})
		return s
	}
	s := snapshot(0, cluster.StatusStalled)
	clustertest.Equal(t, "before", clustertest.Keys(detect(s)), "group g")

	ps := restore(t, s, time.Minute)
	current, _, _ := ps.Update(snapshot(time.Minute, cluster.StatusUnknown))
	clustertest.Equal(t, "after a restart", clustertest.Keys(current), "group g")
	clustertest.Equal(t, "the group is observed", current[0].Observed, false)
	current, _, _ = ps.Update(snapshot(2*time.Minute, cluster.StatusOK))
	clustertest.Equal(t, "later", clustertest.Keys(current), "")
}

func TestProblemReplacesAnother(t *testing.T) {
	ps := Tracker{}
	update := func(at time.Duration, change func(g *cluster.Group)) (current, started []cluster.Problem) {
		s := clustertest.NewSnapshot(at, clustertest.Metadata(), clustertest.Alive(0))
		g := cluster.Group{Name: "g", Members: 1, Verdict: cluster.GroupVerdict{Status: cluster.StatusStalled}}
		change(&g)
		s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
		current, started, _ = ps.Update(s)
		return current, started
	}
	update(0, func(*cluster.Group) {})
	current, started := update(time.Minute, func(g *cluster.Group) { g.LateSince = clustertest.T0.Add(time.Minute) })
	clustertest.Equal(t, "reported when it is late", clustertest.Keys(started), "group g")
	clustertest.Equal(t, "late since", current[0].Since, clustertest.T0.Add(time.Minute))
	current, started = update(time.Hour, func(g *cluster.Group) { g.LostAt = clustertest.T0.Add(time.Hour) })
	clustertest.Equal(t, "reported", clustertest.Keys(started), "group g")
	clustertest.Equal(t, "since", current[0].Since, clustertest.T0.Add(time.Hour))
}

func TestSeveralBrokersDown(t *testing.T) {
	lastIn1 := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, cluster.NoLeader, []int32{1}))
	s := clustertest.NewSnapshot(0, lastIn1, clustertest.Brokers("down down up")...)
	all := detect(s)[0]
	clustertest.Equal(t, "text", all.Text, "2 of 2 brokers are down (0, 1)")
	clustertest.Equal(t, "start broker 1 first", strings.HasPrefix(all.Action, "Start broker 1 first"), true)
	// Broker 1 has the last in-sync replica, so its own alert is KafkaOfflinePartitions.
	for id, severity := range []cluster.Severity{cluster.SeverityWarning, cluster.SeverityCritical} {
		p := s.Problem(cluster.BrokerKey(int32(id)))
		clustertest.Equal(t, "part", p.Part, true)
		clustertest.Equal(t, "severity of a part", p.Severity, severity)
	}
	var tracker Tracker
	for _, at := range []time.Duration{0, time.Hour, 2 * time.Hour} {
		current, _, _ := tracker.Update(clustertest.NewSnapshot(at, lastIn1, clustertest.Brokers("down down up")...))
		clustertest.Equal(t, "listed problems", clustertest.Keys(Fold(current)), all.Key.String())
	}
	clustertest.Equal(t, "one of them", detect(clustertest.NewSnapshot(0, lastIn1, clustertest.Brokers("up down")...))[0].Part, false)
}

// A failover of the controller takes seconds. In the first poll, it may have been missing for long.
func TestControllerFailover(t *testing.T) {
	missing := func(at time.Duration) *cluster.Snapshot {
		s := clustertest.NewSnapshot(at, clustertest.Metadata(), clustertest.Alive(0))
		s.Controller = cluster.NewResult(cluster.Controller{})
		return s
	}
	clustertest.Equal(t, "in the first poll", detect(missing(0))[0].Severity, cluster.SeverityCritical)
	ps := Tracker{}
	ps.Update(clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0)))
	current, _, _ := ps.Update(missing(time.Second))
	clustertest.Equal(t, "at first", current[0].Severity, cluster.SeverityInfo)
	current, _, _ = ps.Update(missing(time.Minute))
	clustertest.Equal(t, "after a minute", current[0].Severity, cluster.SeverityCritical)
}

// A broker that starts is registered before it responds. Its problem is resolved as it was reported.
func TestResolvedAsReported(t *testing.T) {
	ps := Tracker{}
	m := clustertest.Partitions(clustertest.Part(0, []int32{0, 1}, 1, []int32{1}))
	ps.Update(clustertest.NewSnapshot(0, m, clustertest.Brokers("down up")...))
	starting := clustertest.Alive(0)
	starting.Probe = cluster.Probe{Status: cluster.BrokerRefused}
	ps.Update(clustertest.NewSnapshot(1, m, starting, clustertest.Alive(1)))
	_, _, resolved := ps.Update(clustertest.NewSnapshot(2, m, clustertest.Brokers("up up")...))
	clustertest.Equal(t, "resolved", resolved[0].Text, "Broker 0 (h:9092) is down")
}

func TestGroupStuckSince(t *testing.T) {
	for name, c := range map[string]struct {
		commitsChanged, lagTime time.Duration // before now
		want                    time.Duration
	}{
		"it was idle before":   {time.Hour, time.Minute, time.Minute},
		"it was behind before": {time.Minute, time.Hour, time.Minute},
	} {
		g := cluster.Group{LagTime: cluster.AgeOf(c.lagTime)}
		g.CommitsChanged = clustertest.T0.Add(-c.commitsChanged)
		clustertest.Equal(t, name, clustertest.T0.Sub(stuckSince(&g, clustertest.T0)), c.want)
	}
	clustertest.Equal(t, "no commit was observed", stuckSince(&cluster.Group{LagTime: cluster.AgeOf(0)}, clustertest.T0).IsZero(), true)
}

// When ZooKeeper has a quorum again, evenkeel needs a moment to connect.
func TestReconnectToZooKeeper(t *testing.T) {
	ensemble := func(at time.Duration, mode cluster.ServerMode) *cluster.Snapshot {
		s := clustertest.Unreadable(at, errors.New("no session"))
		s.BrokersResponding = 1
		s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "z", Mode: mode, Status: cluster.ServerOK}}}
		return s
	}
	ps := Tracker{}
	ps.Update(clustertest.NewSnapshot(0, clustertest.Metadata(), clustertest.Alive(0)))
	ps.Update(ensemble(time.Second, cluster.ModeNotServing))
	for _, c := range []struct {
		at   time.Duration
		want cluster.Severity
	}{{2 * time.Second, cluster.SeverityInfo}, {retryPeriod + 2*time.Second, cluster.SeverityCritical}} {
		s := ensemble(c.at, cluster.ModeStandalone)
		s.Problems, _, _ = ps.Update(s)
		if p := s.Problem((cluster.ProblemKey{Kind: "source", Subject: string(cluster.SourceRegistry)})); p == nil || p.Severity != c.want {
			t.Errorf("after %v: got %+v, want %v", c.at, p, c.want)
		}
	}
}

// While the state of a partition is unknown, problems with others start, but none ends.
func TestProblemsBesideUnknownPartition(t *testing.T) {
	unknown := clustertest.Topic("broken", cluster.Partition{ID: 0, Replicas: []int32{1}, Leader: cluster.NoLeader})
	offline := clustertest.Topic("t", clustertest.Part(0, []int32{2}, 2, []int32{2}))
	healthy := clustertest.Topic("t", clustertest.Part(0, []int32{2}, 1, []int32{1, 2}))
	var tracker Tracker
	for i, step := range []struct {
		metadata *cluster.TopicMetadata
		problems string
	}{
		{clustertest.Metadata(unknown, offline), "broker 2"},
		{clustertest.Metadata(unknown, offline), "broker 2"},
		{clustertest.Metadata(unknown, healthy), "broker 2, status"},
	} {
		s := clustertest.NewSnapshot(time.Duration(i)*time.Minute, step.metadata, clustertest.Alive(1), clustertest.Down(2))
		s.Problems, _, _ = tracker.Update(s)
		offlineAlerts := 0
		for _, a := range s.Problems[0].Alerts {
			if a.Name == alert.Offline.Name {
				offlineAlerts++
			}
		}
		if clustertest.Keys(Fold(s.Problems)) != step.problems || offlineAlerts != 1 || !s.Problems[0].Observed {
			t.Errorf("step %d: problems %+v", i, s.Problems)
		}
	}
	s := clustertest.NewSnapshot(3*time.Minute, clustertest.Metadata(healthy), clustertest.Alive(1), clustertest.Down(2))
	s.Problems, _, _ = tracker.Update(s)
	for _, a := range s.Problems[0].Alerts {
		if a.Name == alert.Offline.Name || a.Name == alert.UnderMinISR.Name {
			t.Errorf("alert %s although no partition is offline", a.Name)
		}
	}
}
