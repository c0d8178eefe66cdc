package self

import (
	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems/detect"
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

var cannotAct = cluster.Effect{Text: "evenkeel cannot elect preferred leaders or approve restarts"}

// checkUnconfirmed adds a note if no controller can confirm the metadata. It is a warning if elections depend on that, or
// if the permission was revoked.
func checkUnconfirmed(d *detect.Detector) {
	s := d.Snapshot
	if !cluster.CannotConfirm(s) {
		return
	}
	// The brokers can confirm a controller, and evenkeel has noticed that they do not. Another problem reports that.
	if !s.Unconfirmed && !seesUnconfirmed(d, nil) {
		return
	}
	p := detect.Finding{
		Severity: cluster.SeverityInfo, Visibility: true,
		Text:    "evenkeel would not notice if this cluster lost its controller",
		Reason:  "these brokers cannot confirm that a controller is active",
		Effects: []cluster.Effect{cannotAct},
		Advice:  advice.Do("set ZooKeeper servers", "If the cluster uses ZooKeeper, set zookeeper.servers in evenkeel's configuration."),
	}
	denial := cluster.ControllerDenial(s)
	if denial != nil {
		describe := advice.ACL{Operation: "Describe", Resource: advice.Cluster}
		p.Reason = "its user lacks " + describe.String()
		p.Effects = append(p.Effects, cluster.Effect{Text: "disks, reassignments and the controller quorum are not monitored"})
		p.Advice = grant(d, describe)
	}
	switch {
	case denial != nil && !denial.Refused:
		p.Severity = cluster.SeverityWarning
		p.Alert = alert.CollectorFailing.Name
		p.Subject = "isr"
		p.Text = "evenkeel can no longer check the controller"
		p.SetCause(denial.Reason, denial.Err)
		addReadFailure(d, p)
		return
	case s.ShouldElect:
		p.Severity = cluster.SeverityWarning
		p.Alert = alert.Degraded.Name
		p.Text = "Automatic elections are on, but cannot work"
		// A single request may fail.
		if !s.Unconfirmed {
			addReadFailure(d, p)
			return
		}
	case denial == nil && showsZooKeeperNote(s):
		// That note says the same, and has the same advice.
		return
	}
	d.AddFinding(p)
}

var hideNote = advice.Or(advice.Do("hide note", "To turn this note off, use --kafka.hide-zookeeper-note."))

func showsZooKeeperNote(s *cluster.Snapshot) bool {
	return s.Ensemble == nil && s.ZooKeeperCheck != nil && !s.ZooKeeperCheck.HidesNote
}

// checkUnmonitoredZooKeeper adds a note that says what evenkeel cannot see without zookeeper.servers.
func checkUnmonitoredZooKeeper(d *detect.Detector) {
	s := d.Snapshot
	if e := s.Ensemble; e != nil && len(e.Unconfirmed) > 0 {
		addUnconfirmedServers(d, e)
	}
	if !showsZooKeeperNote(s) {
		return
	}
	c := s.ZooKeeperCheck
	p := detect.Finding{
		Severity: cluster.SeverityInfo, Visibility: true,
		Text:    "ZooKeeper is not monitored",
		Reason:  "this cluster uses ZooKeeper, and zookeeper.servers is not set",
		Effects: []cluster.Effect{{Text: "evenkeel does not see failed or slow ZooKeeper servers, and can miss short ISR shrinks"}},
		Advice: advice.Join(
			advice.Do("set ZooKeeper servers", "Start evenkeel with --zookeeper.servers=HOST:PORT,... as in the brokers' zookeeper.connect, "+
				"or set zookeeper.servers in its configuration."),
			hideNote,
		),
	}
	if c.Connect != "" {
		p.Reason = "no server in the brokers' zookeeper.connect has shown evenkeel the ID of this cluster"
		p.Advice = advice.Join(
			advice.Do("set ZooKeeper servers", "Let evenkeel connect to these servers. If they need other addresses, TLS or credentials, "+
				"adapt --zookeeper.servers=%s, or set zookeeper.servers in its configuration.", c.Connect),
			hideNote,
		)
	}
	switch {
	case kafka.IsUnauthorized(c.Err):
		p.Effects = append(p.Effects, cluster.Effect{Text: "without DescribeConfigs on a topic, it would not notice a complete outage of ZooKeeper either"})
	case c.Err != nil:
		p.Effects = append(p.Effects, cluster.Effect{Text: "it would not notice a complete outage of ZooKeeper either"})
	}
	if s.Unconfirmed && cluster.ControllerDenial(s) == nil {
		p.Effects = append(p.Effects, cluster.Effect{Text: "it would not notice if this cluster lost its controller"})
	}
	if cluster.CannotConfirm(s) {
		p.Effects = append(p.Effects, cannotAct)
	}
	p.SetCause("", c.Err)
	d.AddFinding(p)
}

// addUnconfirmedServers adds a note on addresses in zookeeper.connect that may be out of date, or out of evenkeel's reach.
func addUnconfirmedServers(d *detect.Detector, e *cluster.Ensemble) {
	if voters, isKnown := e.Voters(); isKnown && len(e.Servers) >= voters {
		return
	}
	var servers cluster.Names
	for _, server := range e.Unconfirmed {
		servers.Add(server)
	}
	d.Add(cluster.Problem{
		Severity: cluster.SeverityInfo, Visibility: true,
		Text:    "Some ZooKeeper servers are not monitored",
		Reason:  "they are in the brokers' zookeeper.connect, but have never shown evenkeel the ID of this cluster",
		Effects: []cluster.Effect{servers.Effect("evenkeel does not see whether they are running")},
		Advice: advice.Do("set ZooKeeper servers", "Check that they are running, and that evenkeel can reach them. "+
			"If they have been replaced, set zookeeper.servers to the current ones."),
	})
}

func seesUnconfirmed(d *detect.Detector, _ *cluster.Problem) bool {
	return d.Snapshot.Metadata.OK() && d.Snapshot.Registrations.OK()
}
