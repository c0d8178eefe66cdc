package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// observe returns the culprits of one of a problem's conditions.
func (d *detector) observe(p *lifecycle.Finding, condition cluster.AlertState) []lifecycle.Observation {
	all := d.culpritsOf(&p.Problem)
	switch {
	case d.isBuiltIn:
		// Objections are about the servers of a problem, and must not depend on what has been reported.
	case condition.Name == alert.Offline.Name, condition.Name == alert.UnderMinISR.Name:
		all = slices.DeleteFunc(all, func(o lifecycle.Observation) bool { return !o.IsIndirect })
		return append(d.outageCulprits(p.Key, condition.Name), all...)
	case p.Key.Kind == cluster.KindGroup:
		// A group that is losing messages is behind, however late evenkeel can prove its lag.
		all[0].IsIndirect = condition.Name == alert.Lagging.Name
	case p.Culprits != nil:
		all = slices.Clone(p.Culprits)
	}
	if d.accompaniesRestarts(condition.Name) && condition.Subject == "" {
		for i := range all {
			all[i].Excuse = d.excuseOf(p, all[i].Node)
		}
	}
	return all
}

// excuseOf returns why a node is expected to be among the culprits of a problem, or a zero value.
func (d *detector) excuseOf(p *lifecycle.Finding, node string) cluster.Decision {
	if d.isAnnounced(node) {
		return cluster.Decision{Rule: cluster.RuleMaintenance, Time: cluster.AnnouncementOf(d.snapshot, node).Until}
	}
	if end, isOnCourse := d.onCourse[node]; isOnCourse && p.Key == cluster.KeyReplicasLag {
		return cluster.Decision{Rule: cluster.RuleCatchUp, Time: end}
	}
	return cluster.Decision{}
}

// culpritsOf returns the culprits of a problem. By default, these are its brokers, or else the problem itself.
func (d *detector) culpritsOf(p *cluster.Problem) []lifecycle.Observation {
	all := d.nodeCulprits(p.Brokers)
	if find := d.kinds.of(p.Key).culprits; find != nil {
		all = find(d, p)
	}
	if len(all) == 0 {
		return []lifecycle.Observation{{Culprit: problemCulprit(p)}}
	}
	return all
}

func problemCulprit(p *cluster.Problem) lifecycle.Culprit {
	return lifecycle.Culprit{Name: p.Key.String()}
}

func topicCulprit(name string) lifecycle.Culprit { return lifecycle.Culprit{Name: "topic " + name} }

func brokerCulprit(id int32, fault cluster.ProblemKind) lifecycle.Culprit {
	node := cluster.NodeName(id)
	return lifecycle.Culprit{Name: "broker " + node, Node: node, Fault: string(fault)}
}

func (d *detector) nodeCulprit(node string) lifecycle.Observation {
	return lifecycle.Observation{Culprit: lifecycle.Culprit{Name: cluster.NameNodes(d.snapshot, []string{node}), Node: node}}
}

func (d *detector) nodeCulprits(ids []int32) (all []lifecycle.Observation) {
	for _, id := range ids {
		all = append(all, d.nodeCulprit(cluster.NodeName(id)))
	}
	return all
}

// wholeCluster adds up the occurrences of a problem whose brokers take turns.
func wholeCluster(_ *detector, p *cluster.Problem) []lifecycle.Observation {
	return []lifecycle.Observation{{Culprit: problemCulprit(p), IsIndirect: true}}
}

func downBrokers(d *detector, _ *cluster.Problem) []lifecycle.Observation {
	return d.nodeCulprits(cluster.BrokerIDs(d.snapshot, func(b *cluster.Broker) bool { return d.impacts.downTogether[b.ID] }))
}

// laggingBrokers returns the followers that are out of sync, or their leader if that has lost them. It also returns the
// cluster as a whole if a restart does not explain the lag.
func laggingBrokers(d *detector, p *cluster.Problem) []lifecycle.Observation {
	s := d.snapshot
	if s.Summary == nil {
		return nil
	}
	var ids []int32
	for link := range s.Summary.LaggingLinks {
		// Whoever has caused it, a partition cannot depend on a follower that keeps dropping out.
		if d.isBuiltIn {
			ids = append(ids, link.Follower)
		} else {
			ids = append(ids, d.impacts.laggard(alert.UnderReplicated, link))
		}
	}
	slices.Sort(ids)
	ids = slices.Compact(ids)
	isUnexplained := func(id int32) bool {
		isRestarting := s.History.CatchingUp[id] || s.Summary.Load(id).ShuttingDown || d.isAnnounced(cluster.NodeName(id))
		return !isRestarting || slices.Contains(p.Brokers, id)
	}
	if slices.ContainsFunc(ids, isUnexplained) {
		return append(d.nodeCulprits(ids), wholeCluster(d, p)...)
	}
	return d.nodeCulprits(ids)
}

func electableBrokers(d *detector, _ *cluster.Problem) []lifecycle.Observation {
	return d.nodeCulprits(d.snapshot.History.Electable)
}

func slowLeaders(d *detector, p *cluster.Problem) []lifecycle.Observation {
	return d.nodeCulprits(p.SeenAt)
}

func unprobedBrokers(d *detector, _ *cluster.Problem) []lifecycle.Observation {
	if d.snapshot.Probing == nil {
		return nil
	}
	return d.nodeCulprits(d.snapshot.Probing.Unprobed)
}

func missingVoters(d *detector, _ *cluster.Problem) (all []lifecycle.Observation) {
	q, ok := d.snapshot.Quorum.Get()
	if !ok {
		return nil
	}
	for _, v := range cluster.LateVoters(q) {
		all = append(all, d.nodeCulprit(cluster.NodeName(v.ID)))
	}
	return all
}

// missingServers returns no server for a loss of the quorum, which no restart should cause.
func missingServers(d *detector, p *cluster.Problem) (all []lifecycle.Observation) {
	if p.Alert != alert.ZooKeeperQuorumAtRisk.Name || d.snapshot.Ensemble == nil {
		return nil
	}
	e := d.snapshot.Ensemble
	for _, server := range failedServersOf(e) {
		all = append(all, d.nodeCulprit(server.name))
	}
	// A server that is not configured may be missing, too.
	if serving, known := e.ServingVoters(); known && serving+len(all) < e.ExpectedVoters() {
		all = append(all, lifecycle.Observation{Culprit: problemCulprit(p)})
	}
	return all
}
