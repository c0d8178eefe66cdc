package tracking

import "github.com/evenkeel/evenkeel/internal/cluster"

// observeSymptom updates the Symptom of the group. It takes many polls to recognize one, so the last one stays while
// the status of a late group is unknown, as it is for a command and after a restart.
func (e *groupEvaluator) observeSymptom() {
	g := e.group
	m := e.memory
	r := &e.history.rebalances
	switch {
	case r.isLoop(e.now) && r.shortLives >= crashLoopLives:
		m.Symptom = cluster.CrashLoop
	case r.isLoop(e.now):
		m.Symptom = cluster.RebalanceLoop
	case len(e.findUnowned()) > 0:
		m.Symptom = cluster.UnownedPartitions
	case e.history.rateChange.slowerConsumers:
		m.Symptom = cluster.SlowerConsumers
	case hasHotPartitions(g):
		m.Symptom = cluster.HotPartitions
	case e.history.rateChange.fasterProducers:
		m.Symptom = cluster.FasterProducers
	case g.Verdict.Status != cluster.StatusUnknown, m.LateSince.IsZero():
		m.Symptom = ""
	}
	g.KeepsRebalancing = m.Symptom == cluster.CrashLoop || m.Symptom == cluster.RebalanceLoop
}

// hasHotPartitions reports whether a group reads too slowly only in partitions whose members have no other.
func hasHotPartitions(g *cluster.Group) bool {
	if !cluster.IsReading(g.Verdict.Status) || g.Protocol == cluster.GroupTypeShare {
		return false
	}
	owners := g.Owners()
	for _, offsets := range g.Topics {
		for _, c := range offsets.Commits {
			members := owners[cluster.PartitionName{Topic: offsets.Topic, Partition: c.Partition}]
			isAlone := len(members) == 1 && len(members[0].Assigned) == 1 && len(members[0].Assigned[offsets.Topic]) == 1
			if cluster.IsReading(c.Verdict) && !isAlone {
				return false
			}
		}
	}
	return len(owners) > 0
}
