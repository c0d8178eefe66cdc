package alertstate

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// rules decide for each failure which alert reports it. The first rule that applies wins, and the last one always does.
var rules = []struct {
	name  cluster.AlertRule
	apply func(*round, *alertCase) (outcome, bool)
}{
	{cluster.RuleTurnedOff, isTurnedOff},
	{cluster.RuleMaintenance, isExcusedBy(cluster.RuleMaintenance)},
	{cluster.RulePause, isExcusedBy(cluster.RulePause)},
	{cluster.RuleCatchUp, isExcusedBy(cluster.RuleCatchUp)},
	{cluster.RuleOutage, continuesOutage},
	{cluster.RuleRecurring, keepsRecurring},
	{cluster.RuleFiring, keepsFiring},
	{cluster.RuleCovered, addsNoHarm},
	{cluster.RuleCovered, isCovered},
	{cluster.RuleExpected, isExpected},
	{cluster.RuleThreshold, isBelowThreshold},
	{cluster.RuleInformation, isInformation},
	{cluster.RulePassed, hasPassed},
	{cluster.RuleNewFailure, isNewFailure},
	{cluster.RuleRecurring, isRecurring},
	{cluster.RulePending, isPending},
	{cluster.RuleFiring, isDue},
}

// outcome is what a rule decides.
type outcome struct {
	// report is the alert that becomes active for the failure. It is zero if there is none.
	report report
	// cover is the alert of another failure that makes one for this failure unnecessary. It may be zero.
	cover report
	// alert and time explain an outcome without a report or a cover.
	alert string
	time  time.Time
}

// isTurnedOff applies if an override has disabled the alert.
func isTurnedOff(r *round, c *alertCase) (outcome, bool) {
	name := cmp.Or(c.Alert, c.problem.Alert)
	return outcome{alert: name}, r.table[name].Disabled
}

// isExcusedBy returns a rule that applies if the check has found a harmless explanation.
func isExcusedBy(rule cluster.AlertRule) func(*round, *alertCase) (outcome, bool) {
	return func(_ *round, c *alertCase) (outcome, bool) {
		return outcome{alert: cmp.Or(c.Alert, c.problem.Alert), time: c.Excuse.Time}, c.Excuse.Rule == rule
	}
}

// continuesOutage keeps the alert that has reported an outage while the outage is in another stage.
func continuesOutage(r *round, c *alertCase) (outcome, bool) {
	by := r.firing[c.By]
	if by == nil || !isStage(c.Alert) || !isStage(by.Report.For) {
		return outcome{}, false
	}
	kept := r.refresh(by.Report, c)
	kept.Stage = c.Alert
	if c.IsMasked {
		kept.Stage = alert.Offline.Name
	}
	// With a custom threshold, a long rule reads the partition metrics, and ends whatever evenkeel exports.
	hasOwnRule := r.table[kept.For].Threshold != builtIn[kept.For].Threshold
	// An override may have made either alert milder than the other.
	isEquallySevere := problemSeverity(new(r.asOwnAlert(kept))) == problemSeverity(&c.own)
	return outcome{report: kept}, kept.Stage != kept.For && !hasOwnRule && isEquallySevere
}

func keepsRecurring(r *round, c *alertCase) (outcome, bool) {
	o, isFiring := keepsFiring(r, c)
	return o, isFiring && c.IsRecurring
}

// keepsFiring applies if the failure's own alert has fired for it, or for a failure that began at the same time.
func keepsFiring(r *round, c *alertCase) (outcome, bool) {
	if c.IsMasked {
		return outcome{}, false
	}
	if by := r.firing[c.By]; by != nil && by.Report.For == c.Alert {
		return outcome{report: r.refresh(by.Report, c)}, true
	}
	if own := r.firing[c.alertKey()]; own != nil && r.isActive(own) && !r.needsNewFailure(c) {
		return outcome{report: r.refresh(own.Report, c)}, true
	}
	for _, other := range r.newFailures {
		if other.Report.For == c.Alert && r.isActive(other) && !c.IsIndirect && !r.isLater(c, other) {
			return outcome{report: r.refresh(other.Report, c)}, true
		}
	}
	return outcome{}, false
}

// addsNoHarm applies if a broker fails in another way, but for no more partitions than before. That happens when
// somebody stops it for a repair.
func addsNoHarm(r *round, c *alertCase) (outcome, bool) {
	before := r.failures.find(c.Alert, Culprit{Name: c.Name, Node: c.Node})
	if c.Fault == "" || before == nil || before.IsIndirect || r.firing[before.By] == nil {
		return outcome{}, false
	}
	// Harm that began with this fault is new, even if an alert for the broker's earlier outage covers it.
	isOlder := before.Occurrences[0].Start.Before(c.Occurrences[0].Start)
	return outcome{alert: before.By.Name}, isOlder && c.Partitions <= before.Partitions
}

// maxPostponement is how much later an alert may fire than the one that it covers. It is not a multiple of the usual poll
// intervals, so that instances agree.
const maxPostponement = 80 * time.Second

// isCovered applies if a more important alert reports the same problem, or the larger problem that it is a part of. An
// alert covers only what had begun before it fired.
func isCovered(r *round, c *alertCase) (outcome, bool) {
	for _, cover := range r.possibleCovers(c) {
		if c.Alert != "" && !MayCover(r.table, r.asOwnAlert(cover), c.own) {
			continue
		}
		fired := r.firing[keyOf(cover.AlertState)]
		if fired != nil && (c.By == fired.AlertKey || !r.isLater(c, fired)) {
			return outcome{cover: cover}, true
		}
		if fired == nil && r.mayWaitFor(cover, c) {
			return outcome{cover: cover}, true
		}
	}
	// The state file does not name the larger problem of a part, so such a part stays covered until it can be checked.
	return outcome{}, c.problem.Part && c.problem.isStale && r.problems[c.problem.PartOf] == nil
}

// mayWaitFor reports whether a failure may stay without an alert until a pending one fires.
func (r *round) mayWaitFor(cover report, c *alertCase) bool {
	if c.problem.Part || c.By != (AlertKey{}) {
		return true
	}
	// The lag of a group is due at once if it is older than evenkeel's first look, which also finds the coming loss.
	covering := r.members[keyOf(cover.AlertState)][0]
	if c.IsIndirect && !c.last().Start.Before(covering.last().Start) {
		return true
	}
	return cover.Fires.Sub(c.own.Fires) <= maxPostponement
}

// isExpected applies to a problem that will meet a condition if nothing changes.
func isExpected(_ *round, c *alertCase) (outcome, bool) {
	expected := c.problem.ExpectedAlert
	if c.Alert != "" || expected == nil {
		return outcome{}, false
	}
	return outcome{alert: expected.Name, time: expected.Fires}, true
}

func isBelowThreshold(r *round, c *alertCase) (outcome, bool) {
	return outcome{alert: c.problem.Alert}, c.Alert == "" && c.problem.isBelowThreshold(r.table)
}

func isInformation(_ *round, c *alertCase) (outcome, bool) { return outcome{}, c.Alert == "" }

// hasPassed keeps a failure that has been reported from starting an alert while it is absent.
func hasPassed(_ *round, c *alertCase) (outcome, bool) {
	return outcome{alert: c.Alert}, c.IsReported && (!c.IsPresent || c.IsMasked)
}

// isNewFailure applies if the failure's own alert is already firing for an earlier one, and may be silenced.
func isNewFailure(r *round, c *alertCase) (outcome, bool) {
	a := r.table[alert.NewFailure.Name]
	if a.Disabled || !r.needsNewFailure(c) {
		return outcome{}, false
	}
	// Failures that begin together share one alert.
	first := cmp.Or(r.namesakes[c.Alert], c.Culprit)
	r.namesakes[c.Alert] = first
	rep := c.ownReport()
	rep.Name = a.Name
	rep.Severity = cmp.Or(a.Severity, c.own.Severity)
	if a.After > r.table[c.Alert].After {
		rep.Fires = rep.Start.Add(a.After)
	}
	rep.Subject = c.Alert + ": " + first.Name
	for n := 2; r.firing[keyOf(rep.AlertState)] != nil; n++ {
		rep.Subject = fmt.Sprintf("%s: %s (%d)", c.Alert, first.Name, n)
	}
	down := AlertKey{alert.BrokerDown.Name, first.Node}
	if _, isDown := r.conditions[down]; isDown && r.firing[down] == nil {
		rep.Broker = first.Node
	}
	return outcome{report: rep}, true
}

// isRecurring starts the alert of a failure whose occurrences add up, although none is long enough by itself.
func isRecurring(_ *round, c *alertCase) (outcome, bool) {
	return outcome{report: c.ownReport()}, c.IsRecurring
}

func isPending(r *round, c *alertCase) (outcome, bool) {
	return outcome{report: c.ownReport()}, r.now.Before(c.own.Fires)
}

func isDue(_ *round, c *alertCase) (outcome, bool) {
	return outcome{report: c.ownReport()}, true
}

// eventSpread is how long polls may keep finding parts of one event, such as the partitions that have lost messages.
const eventSpread = time.Minute

// isLater reports whether a failure began after an alert had fired.
func (r *round) isLater(c *alertCase, fired *firing) bool {
	first := fired.First
	if fired.Report.For == c.Alert && r.table[c.Alert].After == 0 {
		first = first.Add(eventSpread)
	}
	return !c.IsIndirect && c.Began.After(first)
}

// stateAlerts are about one state of the whole cluster, whichever problem describes it.
var stateAlerts = []string{alert.MetadataLost.Name, alert.ClusterUnreachable.Name, alert.ZooKeeperQuorumLost.Name, alert.StatusUnknown.Name}

// needsNewFailure reports whether the failure's own alert cannot notify of it, because that is already firing.
func (r *round) needsNewFailure(c *alertCase) bool {
	own := r.firing[c.alertKey()]
	if own == nil || r.table[c.Alert].Label != "" || slices.Contains(stateAlerts, c.Alert) {
		return false
	}
	// A warning that takes over from a page is no news. An outage needs a page of its own.
	if c.IsReported && !isStage(c.Alert) {
		return false
	}
	return c.By != own.AlertKey && r.isLater(c, own)
}

// asOwnAlert returns the alert that a report stands for. An override of KafkaNewFailure must not change what it covers.
func (r *round) asOwnAlert(rep report) cluster.AlertState {
	return cluster.AlertState{Name: rep.For, Severity: cmp.Or(r.table[rep.For].Severity, rep.Severity)}
}
