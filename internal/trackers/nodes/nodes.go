// Package nodes decides when a broker, KRaft controller or ZooKeeper server has stopped, started, caught up and proved
// that it can lead. It keeps one record per node, and returns views of the records for each snapshot.
package nodes

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// record is what evenkeel knows about one node.
type record struct {
	name string
	// restarts contains those of the last day, the latest last.
	restarts []cluster.Restart
	// started is the latest start that a poll has found or an operator has reported, or zero.
	started time.Time

	// registration is nil unless the node is a broker whose registration has been read.
	registration *registration
	shutdown     shutdown
	trial        trial
	uptime       uptime
}

// observation is what one poll shows about a node. All flags are false if the poll cannot tell.
type observation struct {
	*record
	status
	// start is nil unless the poll has found evidence of a start.
	start *start
	// mayHaveCrashed only has a meaning in the poll in which a restart begins.
	mayHaveCrashed bool
	harmsClients   bool
	// hasKeptRunning is true if a node that responds again has only been frozen or cut off.
	hasKeptRunning bool
}

// status is the part of an observation that needs no earlier poll.
type status struct {
	isStopped bool
	isRunning bool
	isInSync  bool
}

// start is evidence that a node has started. Polls may have missed that it was down.
type start struct {
	stopped time.Time
	started time.Time
	// event describes the evidence, as in "Broker 2 registered again".
	event cluster.Event
	// isUncertain is true if the restart of a proxy would look the same.
	isUncertain bool
}

// Tracker keeps the records of a cluster's nodes. The zero value has none. It is not safe for concurrent use.
type Tracker struct {
	records map[string]*record
	// previous is nil before the first poll of a process.
	previous *cluster.Snapshot
	// saved is the end of the last poll of an earlier process, or zero.
	saved time.Time
	// hasRecentPoll is false if a change may have happened long ago.
	hasRecentPoll bool
}

func (t *Tracker) record(name string) *record {
	if t.records[name] == nil {
		t.records = lazymap.Put(t.records, name, &record{name: name})
	}
	return t.records[name]
}

func (t *Tracker) broker(id int32) *record { return t.record(cluster.NodeName(id)) }

// Result contains the views of the records after a poll.
type Result struct {
	History  cluster.NodeHistory
	Restarts map[string][]cluster.Restart
	Starts   map[string]time.Time
	// Maintenance is that of the snapshot, with marks on what has ended.
	Maintenance []cluster.Announcement
	// Events are for the restarts in which no poll has found the node down.
	Events []cluster.Event
}

// AddTo completes the snapshot of the poll. The next update depends on that.
func (r *Result) AddTo(s *cluster.Snapshot) {
	s.History.NodeHistory = r.History
	s.Restarts = r.Restarts
	s.Starts = r.Starts
	s.Maintenance = r.Maintenance
}

// Update adds a poll to the records.
func (t *Tracker) Update(poll *cluster.Snapshot) *Result {
	// Later steps read the views of earlier ones through the functions of package cluster, so these go to a copy.
	s := new(*poll)
	s.Maintenance = slices.Clone(poll.Maintenance)
	t.expire(s)
	var events []cluster.Event
	roles := [][]observation{t.observeBrokers(s), t.observeControllers(s), t.observeServers(s)}
	closeRoll(t.formerNodes(slices.Concat(roles...)), s.Finished)
	for _, peers := range roles {
		closeRoll(peers, s.Finished)
		for _, o := range peers {
			isNew := o.followRestart(s.Finished)
			if isNew {
				o.judgeTurn(peers)
			}
			if isNew && o.start != nil {
				events = append(events, o.start.event)
			}
			o.followMaintenance(s, isNew)
		}
	}
	events = append(events, t.addReportedStarts(s)...)
	t.addRestartViews(s)
	t.followTrials(s)

	// An earlier process may have reported the same.
	if t.previous == nil {
		events = nil
	}
	t.previous = poll
	t.hasRecentPoll = true
	return &Result{History: s.History.NodeHistory, Restarts: s.Restarts, Starts: s.Starts, Maintenance: s.Maintenance, Events: events}
}

// expire drops what is too old to matter, or what a wrong clock has recorded. It leaves the records with slices that no
// snapshot refers to.
func (t *Tracker) expire(s *cluster.Snapshot) {
	now := s.Finished
	for name, r := range t.records {
		r.restarts = recentRestarts(r.restarts, now)
		if cluster.RoleOf(s, name) != cluster.BrokerRole {
			r.registration = nil
			r.trial = trial{}
		}
		isRecent := now.Sub(r.started) < restartMemory || now.Sub(r.uptime.read) < restartMemory
		if r.registration == nil && len(r.restarts) == 0 && !isRecent {
			delete(t.records, name)
		}
	}
}

// formerNodes returns the nodes that a poll does not show, for example because they were removed.
func (t *Tracker) formerNodes(current []observation) (former []observation) {
	isCurrent := map[*record]bool{}
	for _, o := range current {
		isCurrent[o.record] = true
	}
	for _, r := range t.records {
		if !isCurrent[r] {
			former = append(former, observation{record: r})
		}
	}
	return former
}

func (t *Tracker) addRestartViews(s *cluster.Snapshot) {
	s.Restarts = map[string][]cluster.Restart{}
	s.Starts = map[string]time.Time{}
	for name, r := range t.records {
		if len(r.restarts) > 0 {
			s.Restarts[name] = r.restarts
		}
		if !r.started.IsZero() {
			s.Starts[name] = r.started
		}
	}
	s.History.CatchingUp = map[int32]bool{}
	for id, since := range s.History.RegisteredSince {
		// Like alert delays, this counts in whole seconds. Otherwise KafkaUnderReplicated could fire one poll before the
		// critical alert that covers it.
		if t.broker(id).ongoing() != nil && s.Finished.Sub(since.Truncate(time.Second)) < cluster.CatchUpPeriod {
			s.History.CatchingUp[id] = true
		}
	}
}

// Restore replaces the records with those that the saved views of an earlier process describe.
func (t *Tracker) Restore(restarts map[string][]cluster.Restart, saved cluster.SavedHistory, now time.Time) {
	age := now.Sub(saved.At)
	*t = Tracker{saved: saved.At, hasRecentPoll: age >= 0 && age <= cluster.MaxSavedAge}
	for name, all := range restarts {
		r := t.record(name)
		r.restarts = all
		if len(all) > 0 {
			r.started = all[len(all)-1].Started
		}
	}
	for id, since := range saved.RegisteredSince {
		r := t.broker(id)
		r.registration = &registration{since: since, led: saved.Leading[id]}
		if !t.hasRecentPoll {
			continue
		}
		r.registration.recent = saved.Registrations[id]
		r.trial.isUnproven = saved.Unproven[id]
		r.trial.first = saved.TrialStarts[id]
	}
}
