package nodes

import (
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

const (
	// maxDowntime is how long a node may be down in an orderly restart.
	maxDowntime = 10 * time.Minute
	// rollPause is how long no node of a role must stop or return until their roll is over.
	rollPause = time.Hour
	// maxLead is by how many restarts a node may be ahead of all others. It can be the last in one round and the first
	// in the next.
	maxLead = 2
	// restartMemory covers the longest period over which anything counts restarts.
	restartMemory = 24 * time.Hour
	// maxRestarts limits the restarts that are remembered for one node.
	maxRestarts = 30
)

func recentRestarts(all []cluster.Restart, now time.Time) (recent []cluster.Restart) {
	for _, r := range all[max(len(all)-maxRestarts, 0):] {
		age := now.Sub(lastChange(r))
		if age < 0 {
			continue
		}
		isAwaited := r.Ended.IsZero() && now.Sub(r.Deadline) < restartMemory
		if age < restartMemory || isAwaited {
			recent = append(recent, r)
		}
	}
	return recent
}

func lastChange(r cluster.Restart) time.Time {
	return slices.MaxFunc([]time.Time{r.Stopped, r.Started, r.Ended}, time.Time.Compare)
}

// ongoing returns the restart after which the node has not been in sync yet, or nil.
func (r *record) ongoing() *cluster.Restart {
	if n := len(r.restarts); n > 0 && r.restarts[n-1].Ended.IsZero() {
		return &r.restarts[n-1]
	}
	return nil
}

// followRestart adds an observation to its record, and reports whether a restart has begun. Objections depend on the
// result, so announcements must play no part in it.
func (o observation) followRestart(now time.Time) (isNew bool) {
	if o.isStopped || o.start != nil {
		isNew = o.addStop(now)
	}
	r := o.ongoing()
	if r == nil {
		return false
	}
	if r.Started.IsZero() && now.Sub(r.Stopped) >= maxDowntime {
		r.IsSuspect = true
	}
	if o.harmsClients && r.IsUnderway(now) {
		r.IsSuspect = true
	}
	if o.isRunning && r.Started.IsZero() && o.hasKeptRunning {
		// The silence was an outage. It is no start, and completes no maintenance.
		r.IsSuspect = true
		r.Ended = now
		leaveMaintenance(r, now)
		return isNew
	}
	started := now
	if o.start != nil {
		started = o.start.started
		o.started = started
	}
	if o.isRunning && r.Started.IsZero() {
		r.Started = started
		o.started = started
	}
	if o.isInSync {
		r.Ended = now
	}
	return isNew
}

// addStop records that a node is down or has been, and reports whether that begins another restart.
func (o observation) addStop(now time.Time) bool {
	switch r := o.ongoing(); {
	case r == nil:
	case r.Started.IsZero():
		return false
	case r.IsUnderway(now):
		// The node has failed again while it was catching up.
		r.Started = time.Time{}
		r.IsSuspect = true
		return false
	default:
		r.Ended = now
		leaveMaintenance(r, now)
	}
	stopped := now
	if o.start != nil {
		stopped = o.start.stopped
	}
	o.restarts = append(o.restarts, cluster.Restart{Stopped: stopped, IsSuspect: o.mayHaveCrashed})
	return true
}

// closeRoll ends the roll of some nodes if none of them has stopped or returned for a while.
func closeRoll(peers []observation, now time.Time) {
	isRecent := func(r cluster.Restart) bool { return now.Sub(lastChange(r)) < rollPause }
	if slices.ContainsFunc(peers, func(o observation) bool { return slices.ContainsFunc(o.restarts, isRecent) }) {
		return
	}
	for _, o := range peers {
		for i := range o.restarts {
			o.restarts[i].IsPast = true
		}
	}
}

// judgeTurn marks the latest restarts of a node as out of turn if a rolling restart does not explain them.
func (r *record) judgeTurn(peers []observation) {
	for i, first := range r.restarts {
		if latest := r.restarts[i:]; !first.IsPast && isOutOfTurn(latest, r.turnsOfOthers(peers, first.Stopped)) {
			for j := range latest {
				latest[j].IsOutOfTurn = true
			}
			return
		}
	}
}

func isOutOfTurn(own []cluster.Restart, others int) bool {
	switch {
	case len(own) > cluster.EndlessRounds:
		// Two failing nodes must not vouch for each other forever.
		return true
	case own[0].IsOutOfTurn:
		// The node is back in turn as soon as another one restarts.
		return others == 0
	default:
		return len(own)-others > maxLead
	}
}

// turnsOfOthers returns the most orderly restarts that another node has had since some time. One node is enough,
// because a roll may cover only a pool, and polls may miss restarts.
func (r *record) turnsOfOthers(peers []observation, since time.Time) (most int) {
	isTurn := func(restart cluster.Restart) bool { return restart.IsOrderly() && !restart.Stopped.Before(since) }
	for _, peer := range peers {
		if peer.record != r {
			most = max(most, lists.Count(peer.restarts, isTurn))
		}
	}
	return most
}
