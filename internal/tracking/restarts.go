package tracking

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// maxDowntime is how long a node may be down in an orderly restart.
	maxDowntime = 10 * time.Minute
	// rollPause is how long no node of a role must stop or return until their roll is over.
	rollPause = time.Hour
	// restartMemory covers the longest period over which anything counts restarts.
	restartMemory = 24 * time.Hour
	// maxRestarts limits the restarts that are remembered for one node.
	maxRestarts = 30
)

// FollowRestarts sets the restarts of a snapshot, and marks the maintenance that has ended. Before contains the
// restarts of the previous poll, or of an earlier process.
//
// A restart is orderly if evenkeel saw no sign of a crash, no client was harmed, the node was back in time, and most
// other nodes of its role have had their turn.
func FollowRestarts(previous, next *cluster.Snapshot, before map[string][]cluster.Restart) {
	now := next.Finished
	next.Restarts = recentRestarts(before, now)
	// A maintenance that an earlier restart has ended must not cover another one.
	endMaintenance(next, nil)
	roles := observeNodes(previous, next)
	closeRoll(next.Restarts, formerNodes(next.Restarts, slices.Concat(roles...)), now)
	for _, nodes := range roles {
		closeRoll(next.Restarts, nodes, now)
		for _, n := range nodes {
			if all := followNode(next.Restarts[n.name], n, next); len(all) > 0 {
				next.Restarts[n.name] = all
			}
		}
		judgeTurns(next.Restarts, nodes)
		endMaintenance(next, nodes)
	}
}

// recentRestarts returns a copy without the restarts that are too old to matter, or that a wrong clock has recorded.
func recentRestarts(all map[string][]cluster.Restart, now time.Time) map[string][]cluster.Restart {
	recent := map[string][]cluster.Restart{}
	for name, restarts := range all {
		for _, r := range restarts[max(len(restarts)-maxRestarts, 0):] {
			isAwaited := r.Ended.IsZero() && now.Sub(r.Deadline) < restartMemory
			if age := now.Sub(lastChange(r)); age >= 0 && (age < restartMemory || isAwaited) {
				recent[name] = append(recent[name], r)
			}
		}
	}
	return recent
}

func lastChange(r cluster.Restart) time.Time {
	return slices.MaxFunc([]time.Time{r.Stopped, r.Started, r.Ended}, time.Time.Compare)
}

// followNode adds what a poll has found to the restarts of a node.
func followNode(all []cluster.Restart, n node, s *cluster.Snapshot) []cluster.Restart {
	now := s.Finished
	isOngoing := len(all) > 0 && all[len(all)-1].Ended.IsZero()
	switch {
	case isOngoing:
	case n.isStopped, n.hasRegistered:
		all = append(all, cluster.Restart{Stopped: now, IsSuspect: !n.isStopped || n.mayHaveCrashed})
	default:
		return all
	}
	r := &all[len(all)-1]
	isAnnounced := cluster.InMaintenance(s, n.name)
	hasFailedAgain := !r.Started.IsZero() && (n.isStopped || n.hasRegistered)
	if hasFailedAgain {
		r.Started = time.Time{}
	}
	if isAnnounced {
		a := cluster.AnnouncementOf(s, n.name)
		isOver := isOngoing && n.isInSync
		wasRunning := r.Announced.IsZero() && !r.Started.IsZero() && !r.Started.After(a.Since)
		// If the node is back when evenkeel learns of a maintenance, the maintenance may be for the next restart.
		if !isOver && !wasRunning {
			r.Announced = cmp.Or(r.Announced, a.Since)
			r.Deadline = a.Until
		}
	}
	isLate := r.Started.IsZero() && now.Sub(r.Stopped) >= maxDowntime
	r.IsSuspect = r.IsSuspect || hasFailedAgain || isLate || n.harmsClients
	if n.isRunning && r.Started.IsZero() {
		r.Started = now
	}
	hasHadEnoughTime := !isAnnounced && n.isRunning && now.Sub(r.Started) >= cluster.CatchUpPeriod
	if n.isInSync || hasHadEnoughTime {
		r.Ended = now
	}
	return all
}

// formerNodes returns the nodes with restarts that a poll does not show, for example because they were removed.
func formerNodes(all map[string][]cluster.Restart, current []node) (former []node) {
	for name := range all {
		if !slices.ContainsFunc(current, func(n node) bool { return n.name == name }) {
			former = append(former, node{name: name})
		}
	}
	return former
}

// closeRoll makes the verdicts on some nodes final if none of them has stopped or returned for a while.
func closeRoll(all map[string][]cluster.Restart, nodes []node, now time.Time) {
	isRecent := func(r cluster.Restart) bool { return now.Sub(lastChange(r)) < rollPause }
	if slices.ContainsFunc(nodes, func(n node) bool { return slices.ContainsFunc(all[n.name], isRecent) }) {
		return
	}
	for _, n := range nodes {
		for i := range all[n.name] {
			all[n.name][i].IsPast = true
		}
	}
}

// judgeTurns marks the restarts of a node that follow each other before most other nodes have had their turn. The order
// may change from round to round, so that only applies to a node that is more than one round ahead of the others.
func judgeTurns(all map[string][]cluster.Restart, nodes []node) {
	rolls := make([][]cluster.Restart, len(nodes))
	for i, n := range nodes {
		if first := slices.IndexFunc(all[n.name], func(r cluster.Restart) bool { return !r.IsPast }); first >= 0 {
			rolls[i] = all[n.name][first:]
		}
	}
	for i, roll := range rolls {
		var unannounced []*cluster.Restart
		for j := range roll {
			roll[j].IsOutOfTurn = false
			if roll[j].Announced.IsZero() {
				unannounced = append(unannounced, &roll[j])
			}
		}
		keepsUp := func(other []cluster.Restart) bool { return len(other) >= len(unannounced)-1 }
		if len(unannounced) < 2 || holdsForMostOthers(rolls, i, keepsUp) {
			continue
		}
		for j, later := range unannounced[1:] {
			earlier := unannounced[j]
			isBetween := func(r cluster.Restart) bool {
				return r.Stopped.After(earlier.Stopped) && r.Stopped.Before(later.Stopped)
			}
			hadTurn := func(other []cluster.Restart) bool { return slices.ContainsFunc(other, isBetween) }
			if !holdsForMostOthers(rolls, i, hadTurn) {
				earlier.IsOutOfTurn = true
				later.IsOutOfTurn = true
			}
		}
	}
}

func holdsForMostOthers(rolls [][]cluster.Restart, own int, holds func([]cluster.Restart) bool) bool {
	count := 0
	for i, roll := range rolls {
		if i != own && holds(roll) {
			count++
		}
	}
	return 2*count > len(rolls)-1
}

// endMaintenance marks the announcements whose nodes have restarted and are back in sync, or are running after the deadline.
func endMaintenance(s *cluster.Snapshot, nodes []node) {
	for i := range s.Maintenance {
		a := &s.Maintenance[i]
		isDone := func(r cluster.Restart) bool { return !r.Announced.IsZero() && r.Ended.After(a.Since) }
		// A broker that has only just registered may not have been listening yet when it was probed.
		isRunning := func(n node) bool { return n.name == a.Node && (n.isRunning || n.hasRegistered) }
		hasExpired := !s.Finished.Before(a.Until) && slices.ContainsFunc(nodes, isRunning)
		a.HasEnded = a.HasEnded || hasExpired || slices.ContainsFunc(s.Restarts[a.Node], isDone)
	}
}
