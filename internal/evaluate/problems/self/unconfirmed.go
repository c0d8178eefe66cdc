package self

import (
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems/detect"
)

// checkUnconfirmed adds a note if no controller can confirm the metadata. It is a warning if elections depend on that, or
// if the permission was revoked.
func checkUnconfirmed(d *detect.Detector) {
	s := d.Snapshot
	if !s.Unconfirmed {
		return
	}
	p := detect.Finding{Problem: cluster.Problem{
		Severity: cluster.SeverityInfo, Visibility: true,
		Text:    "evenkeel would not notice if this cluster lost its controller",
		Reason:  "these brokers cannot confirm that a controller is active",
		Effects: []cluster.Effect{{Text: "evenkeel cannot elect preferred leaders or approve restarts"}},
		Advice:  advice.Do("set ZooKeeper servers", "If the cluster uses ZooKeeper, set zookeeper.servers in evenkeel's configuration."),
	}}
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
		p.Text = "evenkeel is no longer authorized to check the controller"
		p.SetCause(denial.Reason, denial.Err)
		addReadFailure(d, p)
		return
	case s.ShouldElect:
		p.Severity = cluster.SeverityWarning
		p.Alert = alert.Degraded.Name
		p.Text = "Automatic elections are on, but cannot work"
	}
	d.AddFinding(p)
}

func seesUnconfirmed(d *detect.Detector, _ *cluster.Problem) bool {
	return d.Snapshot.Metadata.OK() && d.Snapshot.Registrations.OK()
}
