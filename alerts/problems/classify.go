package problems

import (
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// Classify sets Notability and IsPlanned on the problems of a snapshot, which must have their alerts.
func Classify(s *cluster.Snapshot, all []cluster.Problem) {
	restarting := cluster.RestartingNodes(s)
	for i := range all {
		all[i].Notability = notabilityOf(s, &all[i], restarting)
		all[i].IsPlanned = isPlanned(s, &all[i], restarting)
	}
}

// quietRules explain why a problem that would otherwise alert is only information.
var quietRules = []cluster.AlertRule{cluster.RuleTurnedOff, cluster.RuleMaintenance, cluster.RulePause, cluster.RuleCatchUp}

func notabilityOf(s *cluster.Snapshot, p *cluster.Problem, restarting []string) cluster.Notability {
	switch {
	case p.Severity != cluster.SeverityInfo, cluster.HasFired(p.Alerts, s.Finished), slices.Contains(quietRules, p.Decision.Rule):
		return cluster.Notable
	case p.Key == cluster.KeyReassignment:
		return cluster.Notable
	case p.Key == cluster.KeyVoters && len(restarting) > 0:
		// A short restart of a controller is only information.
		return cluster.Notable
	case p.Key == cluster.KeyReplicasLag && slices.ContainsFunc(p.Alerts, isHarm):
		return cluster.Notable
	case p.Key == cluster.KeyReplicasLag:
		// Replicas catch up after every restart.
		return cluster.Ordinary
	case ConcernsAllOwners(p.Key) && slices.ContainsFunc(p.Alerts, isInformation):
		// Only an override has made it information. That also counts while another alert covers it.
		return cluster.Notable
	default:
		return cluster.Minor
	}
}

func isHarm(a cluster.AlertState) bool { return alert.BuiltIn[a.Name].IsHarm() }

func isInformation(a cluster.AlertState) bool {
	return strings.EqualFold(a.Severity, "info") || strings.EqualFold(a.Severity, "none")
}

// isPlanned reports whether maintenance or an orderly restart explains a problem.
func isPlanned(s *cluster.Snapshot, p *cluster.Problem, restarting []string) bool {
	if !ConcernsAllOwners(p.Key) {
		return false
	}
	if p.Decision.Rule == cluster.RuleMaintenance {
		// An announcement does not explain what had failed before. Leaders are often uneven already.
		return p.Key == cluster.KeyImbalance || !slices.ContainsFunc(s.Maintenance, func(a cluster.Announcement) bool {
			isOwn := slices.ContainsFunc(p.Brokers, func(id int32) bool { return cluster.NodeName(id) == a.Node })
			return isOwn && a.Since.Sub(p.Start(s.Finished)) > cluster.ShutdownPeriod
		})
	}
	if !alert.BuiltIn[p.Alert].AccompaniesRestarts {
		return false
	}
	isFault := func(node string) bool {
		return !cluster.InOrderlyRestart(s, node, s.Finished) && !cluster.InMaintenance(s, node)
	}
	if len(p.Brokers) > 0 {
		return !slices.ContainsFunc(p.Brokers, func(id int32) bool { return isFault(cluster.NodeName(id)) })
	}
	return len(restarting) > 0 && !slices.ContainsFunc(restarting, isFault)
}
