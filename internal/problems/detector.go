package problems

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

type detector struct {
	snapshot     *cluster.Snapshot
	alerts       Alerts
	onlyGroups   bool // see Tracker.OnlyGroups
	impacts      *impacts
	problems     []finding
	unchecked    *unchecked
	ensembleDown bool // ZooKeeper has no quorum or cannot be reached
	brokers      int  // with replicas
	brokersDown  names
	filling      []fillingDisk
	// before contains the problems of the last poll.
	before map[cluster.ProblemKey]finding
}

func detectProblems(s *cluster.Snapshot, ps *Tracker) *detector {
	d := &detector{snapshot: s, alerts: ps.Table, onlyGroups: ps.OnlyGroups, before: ps.current, unchecked: newUnchecked()}
	d.countBrokers()
	d.impacts = newImpacts(s, d.manyBrokersDown())
	d.checkEnsemble()
	d.checkController()
	d.checkOutdatedMetadata()
	d.checkBrokers()
	d.checkQuorum()
	d.checkPartitions()
	d.checkDisks()
	d.checkWrites()
	d.checkProbe()
	d.checkStuckElection()
	d.checkElection()
	d.checkDeletions()
	d.checkSkew()
	d.checkStability()
	d.checkGroups()
	d.checkCertificates()
	d.checkPermissions()
	d.checkLocal()
	d.checkSources()
	d.checkLimits()
	d.checkComponents()
	d.checkStatus()
	return d
}

func (d *detector) isDetected(key cluster.ProblemKey) bool {
	return slices.ContainsFunc(d.problems, func(p finding) bool { return p.Key == key })
}

// hasLasted reports whether a problem was first found at least a period ago.
func (d *detector) hasLasted(key cluster.ProblemKey, period time.Duration) bool {
	old, found := d.before[key]
	return found && d.snapshot.Finished.Sub(old.Since) >= period
}

// alertStart returns when the condition of an alert without a subject began, or zero if it was false in the last poll.
func (d *detector) alertStart(alert string) time.Time {
	for _, p := range d.before {
		for _, state := range p.Alerts {
			if state.Name == alert && state.Start.Before(d.snapshot.Finished) {
				return state.Start
			}
		}
	}
	return time.Time{}
}

func (d *detector) add(p cluster.Problem) *finding { return d.addFinding(finding{Problem: p}) }

// addFinding adds a problem. It causes its alert, unless its severity is SeverityInfo.
func (d *detector) addFinding(p finding) *finding {
	p.Rank = cmp.Or(p.Rank, ranks[p.Key.Kind])
	if id, err := strconv.ParseInt(p.Subject, 10, 32); err == nil && d.alerts[p.Alert].Label == "broker" {
		p.Brokers = []int32{int32(id)}
	}
	if p.Severity != cluster.SeverityInfo && d.alerts.exceeds(p.Alert, float64(p.count)) {
		p.addCondition(p.Alert)
	}
	d.problems = append(d.problems, p)
	return &d.problems[len(d.problems)-1]
}

// addWithImpact adds a problem with the effects that are assigned to its key. Effects on clients have
// alerts of their own.
func (d *detector) addWithImpact(p finding) *finding {
	i := d.impacts.byCause[p.Key]
	p.Effects = append(i.effects(), p.Effects...)
	p.Size = i.size()
	p.effectsUnknown = !d.partitionsKnown()
	if i.hasOffline() && d.alerts.exceeds(alertOffline, float64(d.snapshot.Summary.Offline)) {
		p.addCondition(alertOffline)
	}
	if i != nil && i.underMinISR.count > 0 && d.alerts.exceeds(alertUnderMinISR, float64(d.snapshot.Summary.UnderMinISR)) {
		p.addCondition(alertUnderMinISR)
	}
	return d.addFinding(p)
}

func (d *detector) partitionsKnown() bool {
	s := d.snapshot.Summary
	return s != nil && s.StatesKnown && s.RegistryKnown
}
