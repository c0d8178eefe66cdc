package quorum

import (
	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/alerts/problems/explain"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkServerData reports each ZooKeeper server whose data differs from that of most others.
func checkServerData(d *detect.Detector, e *cluster.Ensemble) {
	for _, server := range e.Replicas() {
		if !d.Snapshot.History.HasDiverged(server.Name) {
			continue
		}
		p := cluster.Problem{
			Key:     cluster.ProblemKey{Subject: server.Name},
			Text:    "The data on ZooKeeper server " + server.Name + " differs from that on the others",
			Reason:  "its digest keeps differing from theirs after the same transactions",
			Effects: []cluster.Effect{{Text: "its clients may read wrong metadata, and while it is the leader, other servers may copy its data"}},
			Advice:  replaceData(server),
		}
		if d.Snapshot.History.Znodes[server.Name].IsSustained() {
			p.Reason = "it has a different number of znodes after the same transactions"
		}
		d.Add(p)
	}
}

// replaceData makes a server copy the leader's data. A plain restart would load the same data again.
func replaceData(server *cluster.Server) advice.Advice {
	return advice.Join(
		advice.Do("back up ZooKeeper", "Back up the version-2 directories in dataDir and dataLogDir on all ZooKeeper servers."),
		advice.DataLoss("only copy of znodes", "The majority is not always right. Compare the servers' znodes first: any that only server %s has will be LOST.", server.Name),
		advice.Do("stop diverged server", "Check that all other servers are serving. Then stop server %s, and wait until another server is the leader.", server.Name),
		advice.Do("replace server data", "Move its version-2 directories aside, leave the myid file in place, and start the server. It copies the leader's data."),
		explain.KeepZooKeeperData,
		advice.Do("write to ZooKeeper", "If the problem stays, connect once with zkCli.sh. The servers only compare their digests after a transaction."),
		advice.Warn("keep other servers", "Do not restart another ZooKeeper server until then."),
	)
}

// seesServerData reports whether a server has agreed with the others again, or is no longer monitored. Without a saved
// history, the first samples prove nothing, so the number of znodes must not differ now.
func seesServerData(d *detect.Detector, p *cluster.Problem) bool {
	e := d.Snapshot.Ensemble
	unproven := servers(d, func(s *cluster.Server) bool {
		mayDiffer := d.Snapshot.History.HasDiverged(s.Name) || e.CompareZnodes(s).IsOutvoted()
		return s.Name == p.Key.Subject && mayDiffer
	})
	if unproven.Count > 0 {
		return e.Retired()
	}
	return seesServers(d, p)
}
