package nodes

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

// observeControllers finds no sign of a crash, because evenkeel has no connections to controllers. Nor does it see harm:
// a quorum without a majority cannot be read, and is a problem of its own. A controller that is also a broker counts as
// a broker.
func (t *Tracker) observeControllers(s *cluster.Snapshot) (all []observation) {
	q, ok := s.Quorum.Get()
	if !ok {
		return nil
	}
	for _, v := range q.Voters {
		if s.Broker(v.ID) == nil {
			all = append(all, observation{record: t.record(cluster.NodeName(v.ID)), status: controllerStatus(q, v)})
		}
	}
	return all
}

func controllerStatus(q *cluster.Quorum, v cluster.QuorumReplica) status {
	if !slices.Contains(q.LateVoters(), v) {
		return status{isRunning: true, isInSync: true}
	}
	// A controller that is only a little late may just be busy.
	return status{isStopped: !v.Behind.Known() || v.Behind.Duration() >= shortestSession}
}

// observeServers finds no sign of a crash either, because ZooKeeper has no controlled shutdown.
func (t *Tracker) observeServers(s *cluster.Snapshot) (all []observation) {
	if s.Ensemble == nil {
		return nil
	}
	for i := range s.Ensemble.Servers {
		server := &s.Ensemble.Servers[i]
		o := observation{record: t.record(server.Name), status: serverStatus(server)}
		if t.previous == nil && o.ongoing() == nil {
			// A server that was serving then had taken part in at least one election.
			o.uptime = uptime{read: t.saved, elections: 1}
		}
		o.followUptime(s, server)
		all = append(all, o)
	}
	stopped := lists.Count(all, func(o observation) bool { return o.isStopped })
	// A server may be serving again before its name leads to its new address.
	hasQuorum, _ := s.Ensemble.HasQuorum()
	for i := range all {
		all[i].harmsClients = 2*stopped >= len(all) && !hasQuorum
	}
	return all
}

// followUptime finds the restarts that polls have missed, and the silences that were no restarts.
func (o *observation) followUptime(s *cluster.Snapshot, server *cluster.Server) {
	found, isKnown := uptimeOf(s, server)
	isBack := o.isRunning && o.ongoing() != nil
	switch {
	case !isKnown && !isBack:
		return
	case !isKnown:
		found = uptime{}
	case o.uptime.read.IsZero():
	case isBack && found.elections > o.uptime.elections:
		// A new process also counts an election of the whole ensemble since its start.
		o.hasKeptRunning = hasJoinedAlone(s, found)
	case isBack:
		o.hasKeptRunning = !o.uptime.showsRestart(found, s.Started)
	case o.uptime.showsRestart(found, s.Started):
		event := cluster.Event{Text: "ZooKeeper server " + server.Name + " restarted"}
		o.start = &start{stopped: found.since(), started: found.since(), event: event}
	}
	o.uptime = found
}

// hasJoinedAlone reports whether another server has been serving since well before some uptime began.
func hasJoinedAlone(s *cluster.Snapshot, u uptime) bool {
	return slices.ContainsFunc(s.Ensemble.Servers, func(server cluster.Server) bool {
		other, isKnown := uptimeOf(s, &server)
		return isKnown && other.serving-u.serving > shortestSession
	})
}

func serverStatus(server *cluster.Server) status {
	return status{
		isStopped: !server.Up() && server.Status != cluster.ServerUnknown,
		isRunning: server.Mode.Serving(),
		isInSync:  server.Mode.Serving(),
	}
}

// uptime is the evidence for the starts of a server in ZooKeeper 3.6 and later.
type uptime struct {
	// read is the end of the poll, or zero if there is no evidence.
	read time.Time
	// serving starts over with each leader election, too.
	serving time.Duration
	// elections counts those in which the process has taken part.
	elections float64
}

func (u uptime) since() time.Time { return u.read.Add(-u.serving) }

func uptimeOf(s *cluster.Snapshot, server *cluster.Server) (u uptime, isKnown bool) {
	millis, hasUptime := server.Stats["zk_uptime"]
	elections, hasElections := server.Stats["zk_looking_count"]
	u = uptime{read: s.Finished, serving: time.Duration(millis) * time.Millisecond, elections: elections}
	return u, hasUptime && hasElections && server.Mode.Serving() && !server.Shared
}

// showsRestart reports whether a server has begun to serve again without counting another election, which only a new
// process does.
func (u uptime) showsRestart(next uptime, pollStarted time.Time) bool {
	if u.read.IsZero() || next.elections > u.elections {
		return false
	}
	return next.serving < max(u.serving, pollStarted.Sub(u.read))
}
