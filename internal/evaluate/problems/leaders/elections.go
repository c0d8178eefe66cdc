package leaders

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/alertstate"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems/detect"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems/explain"
)

// checkImbalance reports partitions that an election would return to their preferred leaders. It omits those whose
// preferred leader is unavailable, because that broker has a problem of its own.
func checkImbalance(d *detect.Detector) {
	imbalanced := d.Snapshot.History.Imbalanced
	if imbalanced == 0 || !d.PartitionsKnown() {
		return
	}
	p := detect.Finding{Count: &imbalanced, Tolerated: d.Alerts[alert.LeadershipImbalanced.Name].After, Problem: cluster.Problem{
		Text: "Leadership is imbalanced",
		Effects: []cluster.Effect{{
			Text: cluster.Partitions(imbalanced, "is", "are") + " not led by the preferred leader, so some brokers are doing more work than others",
		}},
	}}
	// After a pause, the problem is older than its alert.
	p.DelayStart = cmp.Or(d.AlertStart(alert.LeadershipImbalanced), d.Snapshot.Finished)
	// In a roll or a series of reassignments, some partitions are always waiting, but none for long.
	starts := slices.SortedFunc(maps.Values(d.Snapshot.History.ElectableSince), time.Time.Compare)
	if len(starts) > 0 && starts[0].After(p.DelayStart) {
		p.DelayStart = starts[0]
	}
	for id, since := range d.Snapshot.History.ElectableSince {
		start := slices.MaxFunc([]time.Time{since, p.DelayStart}, time.Time.Compare)
		p.Culprits = append(p.Culprits, alertstate.Observation{Culprit: detect.BrokerCulprit(id, ""), DelayStart: start})
	}
	if d.Snapshot.Finished.Before(d.Snapshot.PausedUntil) {
		p.Excuse = cluster.Decision{Rule: cluster.RulePause, Time: d.Snapshot.PausedUntil}
	}
	// Several brokers that are down block the elections, too.
	if len(cluster.BrokerIDs(d.Snapshot, d.IsAnnouncedDown)) > 1 {
		p.Excuse = cluster.Decision{Rule: cluster.RuleMaintenance}
	}
	if electionStuck(d) {
		p.Reason = "an earlier election is stuck and is blocking new elections"
		p.Advice.Add(unblockElections(d), advice.Do("elect", "Run evenkeel elect."))
	} else {
		p.Advice = advice.Do("plan election", "Run evenkeel elect --dry-run to see which leaders can be elected, and what is blocking the others.")
	}
	d.AddFinding(p)
}

// ExplainImbalance gives the imbalance its reason and its advice. It runs after all problems have been updated, because
// other problems can block elections. Started are the problems that have started with the snapshot.
func ExplainImbalance(s *cluster.Snapshot, started []cluster.Problem, outlook func(*cluster.Snapshot) cluster.ElectionOutlook) {
	isImbalance := func(p cluster.Problem) bool { return p.Key == cluster.KeyImbalance }
	i := slices.IndexFunc(s.Problems, isImbalance)
	if i < 0 {
		return
	}
	p := &s.Problems[i]
	isAbsent := p.Recurrence != nil && p.Recurrence.IsAbsent
	// These cases have more specific advice already.
	if isAbsent || p.Advice.Has(idRestartController) || p.Advice.Has(advice.LongUnchecked) {
		return
	}
	o := outlook(s)
	if len(o.Advice.Steps) == 0 {
		return
	}
	if p.Recurrence != nil && p.Observed {
		o.Reason = cluster.JoinReasons(p.Reason, o.Reason)
	}
	p.Reason = o.Reason
	cluster.SetAdvice(p, o.Advice)
	if i := slices.IndexFunc(started, isImbalance); i >= 0 {
		started[i] = *p
	}
}

const idRestartController advice.ID = "restart controller"

// stuckElection is how long a controller may take for an election. Kafka 0.9 needs about a second for a
// hundred partitions.
const stuckElection = 5 * time.Minute

func electionStuck(d *detect.Detector) bool {
	s := d.Snapshot
	controller, _ := s.Controller.Get()
	return controller.Exists && s.ElectionPending && !s.ElectionRequested.IsZero() && s.Finished.Sub(s.ElectionRequested) > stuckElection
}

// checkStuckElection adds an election in ZooKeeper that the controller does not process. Up to Kafka 2.1, an election
// that names a missing partition stays there until another broker becomes the controller.
func checkStuckElection(d *detect.Detector) {
	if !electionStuck(d) {
		return
	}
	d.Add(cluster.Problem{
		Severity: cluster.SeverityInfo,
		Since:    d.Snapshot.ElectionRequested,
		Text:     "A preferred leader election is stuck",
		Reason:   "the controller is not processing /admin/preferred_replica_election",
		Effects:  []cluster.Effect{{Text: "all other preferred leader elections are blocked"}},
		Advice:   unblockElections(d),
	})
}

func unblockElections(d *detect.Detector) advice.Advice {
	controller, _ := d.Snapshot.Controller.Get()
	return advice.Join(
		explain.CheckRestart(d, controller.ID),
		advice.Start(idRestartController, "Restart broker %d, which is the active controller.", controller.ID),
		advice.Warn("keep election znode", "Do not delete /admin/preferred_replica_election yourself. The next controller will remove it."),
	)
}

// checkElection adds that evenkeel could not restore preferred leaders.
func checkElection(d *detect.Detector) {
	e := d.Snapshot.FailedElection
	if e == nil {
		return
	}
	failed := cluster.Names{First: e.Partitions[:min(cluster.MaxNames, len(e.Partitions))], Count: e.Count}
	d.Add(cluster.Problem{
		Since:  e.Ended,
		Text:   "A preferred leader election failed",
		Reason: e.Reason,
		Effects: []cluster.Effect{
			failed.Effect("%s", cluster.Partitions(e.Count, "was not moved to its preferred leader", "were not moved to their preferred leaders")),
		},
		Advice: advice.Do("elect again", "Check that the preferred leaders are in sync. Then run evenkeel elect."),
	})
}
