package problems

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// checkLocal adds that evenkeel itself failed to query servers. That is no fault of theirs.
func (d *detector) checkLocal() {
	var unchecked names
	var cause error
	if e := d.snapshot.Ensemble; e != nil {
		for _, s := range e.Servers {
			if s.Status == cluster.ServerUnknown {
				unchecked.add(s.Name)
				cause = s.Err
			}
		}
	}
	for _, b := range d.snapshot.Brokers {
		if b.Status() == cluster.BrokerUnknown && b.RegistryRead && b.Address != "" {
			unchecked.add(b.Name())
			cause = b.Contact().Err
		}
	}
	if unchecked.count == 0 {
		return
	}
	reason := cluster.ReasonLocal
	if errors.Is(cause, cluster.ErrThrottled) {
		reason = cluster.ReasonThrottled
	}
	e := explain(reason)
	d.add(cluster.Problem{
		Key: cluster.KeyLocal, Alert: "EvenkeelCollectorFailing", Subject: "local", Visibility: true,
		Text: e.reason, Action: e.action,
		Effects: []cluster.Effect{unchecked.effect("%s cannot be checked", cluster.Plural(unchecked.count, "server", "servers"))},
	}).setCause(reason, cause)
}

// checkPermissions checks for topics that brokers hide from this user.
func (d *detector) checkPermissions() {
	if d.snapshot.HiddenTopics {
		d.add(cluster.Problem{
			Key: cluster.KeyHiddenTopics, Severity: cluster.SeverityInfo, Alert: "EvenkeelCollectorFailing", Visibility: true,
			Text:   "Some topics are hidden from evenkeel",
			Action: "Grant its user DESCRIBE on all topics.",
		})
	} else if !d.snapshot.Groups.OK() {
		d.unchecked.add(cluster.KeyHiddenTopics)
	}
}

// checkLimits adds what evenkeel cannot see on this release.
func (d *detector) checkLimits() {
	if d.snapshot.Unconfirmed {
		d.add(cluster.Problem{
			Key: cluster.KeyUnconfirmed, Severity: cluster.SeverityInfo, Alert: "KafkaNoController", Visibility: true,
			Text:   "evenkeel would not notice if this cluster lost its controller",
			Reason: "these brokers cannot confirm that one is active",
			Action: "If the cluster uses ZooKeeper, set zookeeper.servers.",
		})
	} else if !d.snapshot.Metadata.OK() {
		d.unchecked.add(cluster.KeyUnconfirmed)
	}
	switch groups, ok := d.snapshot.Groups.Get(); {
	case !ok:
		d.unchecked.add(cluster.KeySkippedGroups)
	case groups.Limited || groups.OldLimited:
		d.add(cluster.Problem{
			Key: cluster.KeySkippedGroups, Severity: cluster.SeverityInfo, Alert: "EvenkeelCollectorFailing", Visibility: true,
			Text:   "Some consumer groups are not monitored",
			Reason: "there are too many that this release returns only one by one",
			Action: "Name the groups that nobody needs in groups.exclude.",
		})
	}
}

// checkStatus is the backstop of all other checks: a status that stays unknown alerts, whatever the cause. It must be
// called last.
func (d *detector) checkStatus() {
	s := d.snapshot
	if s.IsStatusKnown() {
		return
	}
	err := cmp.Or(s.Outcomes[cluster.SourceRegistry].Err, s.Outcomes[cluster.SourcePartitions].Err)
	if errors.Is(err, cluster.ErrRefused) {
		return
	}
	if slices.ContainsFunc(d.problems, finding.isCritical) {
		d.unchecked.add(cluster.KeyStatus)
		return
	}
	p := finding{tolerated: retryPeriod, isCommon: true, Problem: cluster.Problem{
		Key: cluster.KeyStatus, Alert: "KafkaStatusUnknown", Subject: "isr", Visibility: true,
		Text:   "The status of the cluster is unknown",
		Reason: "evenkeel has no current list of its brokers, or does not know the leader and ISR of every partition",
		Action: "See the other problems, and docs/troubleshooting.md.",
	}}
	d.addFinding(p).setCause("", err)
}

// isCritical reports whether the finding has an alert that is critical by default.
func (p finding) isCritical() bool {
	return slices.ContainsFunc(p.conditions, func(alert string) bool { return alertTable[importance(alert)].Severity == "critical" })
}

func sourceKey(source cluster.Source) cluster.ProblemKey {
	return cluster.ProblemKey{Kind: cluster.KindSource, Subject: string(source)}
}

// checkSources adds the sources that could not be read, or only in part. Single
// brokers and ZooKeeper servers have been checked above.
func (d *detector) checkSources() {
	for _, source := range cluster.Sources {
		o := d.snapshot.Outcomes[source]
		if o.Err != nil {
			d.unchecked.add(cluster.ProblemKey{Kind: cluster.KindFault, Subject: string(source)})
		}
		switch {
		case d.onlyGroups && source == cluster.SourceGroups && o.Err != nil:
			d.addSourceFailed(source, o.Err)
		case errors.Is(o.Err, cluster.ErrDepends), errors.Is(o.Err, cluster.ErrNotReady), o.Err != nil && d.isEffect(source):
			d.unchecked.add(sourceKey(source))
		case o.Err != nil:
			d.addSourceFailed(source, o.Err)
		case source == cluster.SourceProbes:
			d.addDeadAddresses(o.Faults)
		case source != cluster.SourceEnsemble:
			d.addFaults(source, o.Faults)
		}
	}
}

// addDeadAddresses adds addresses in the configuration that do not answer, unless a broker that has been checked
// above is known to have them.
func (d *detector) addDeadAddresses(faults []cluster.Fault) {
	for _, f := range faults {
		address, isBootstrap := strings.CutPrefix(f.Target, cluster.BootstrapAddress)
		isKnown := slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool { return b.Address == address })
		if !isBootstrap || isKnown || d.isDetected(cluster.KeyUnreachable) {
			continue
		}
		d.add(cluster.Problem{
			Key:      cluster.ProblemKey{Kind: cluster.KindBootstrap, Subject: address},
			Severity: cluster.SeverityInfo, Alert: "KafkaBrokerUnreachable", Visibility: true,
			Text:   "No broker responds at " + address + ", which is configured in kafka.brokers",
			Reason: explain(f.Reason).reason,
			Action: "Start the broker. If it was removed, correct the configuration.",
		}).setCause(f.Reason, f.Err)
	}
}

// sourceCollectors contains the collector that fails with a source. Without the others, the status
// of the whole cluster is unknown.
var sourceCollectors = map[cluster.Source]string{
	cluster.SourceEnsemble: "zookeeper",
	cluster.SourceProbes:   "brokers",
	cluster.SourceGroups:   "lag",
	cluster.SourceOffsets:  "lag",
	cluster.SourceQuorum:   "quorum",
	cluster.SourceConfigs:  "configs",
	cluster.SourceLogDirs:  "disks",
}

func (d *detector) addSourceFailed(source cluster.Source, err error) {
	p := finding{tolerated: retryPeriod, Problem: cluster.Problem{
		Key: sourceKey(source), Alert: "EvenkeelCollectorFailing", Subject: sourceCollectors[source], Visibility: true,
		Text:   "evenkeel cannot read " + sourceNames[source],
		Action: "See the error, and docs/troubleshooting.md.",
	}}
	if source == cluster.SourceRegistry || source == cluster.SourcePartitions {
		p.Alert = "KafkaStatusUnknown"
	}
	if errors.Is(err, cluster.ErrRefused) {
		p.Severity = cluster.SeverityInfo
		p.Text = "evenkeel may not read " + sourceNames[source]
		p.Action = "If you manage the permissions of this cluster, see docs/security.md."
	}
	d.addFinding(p).setCause("", err)
}

// isEffect reports whether a source cannot be read because of a problem that was added before.
func (d *detector) isEffect(source cluster.Source) bool {
	switch source {
	case cluster.SourceRegistry:
		return d.ensembleDown || d.isDetected(cluster.KeyController)
	case cluster.SourcePartitions, cluster.SourceQuorum:
		return d.isDetected(cluster.KeyController)
	default:
		return false
	}
}

// faultSubjects contains the sources whose faults alert, because they hide other alerts, with the value of the label
// collector. Faults of the other sources make the status unknown; see checkStatus.
var faultSubjects = map[cluster.Source]string{
	cluster.SourceGroups:  "lag",
	cluster.SourceOffsets: "lag",
	cluster.SourceLogDirs: "disks",
	cluster.SourceConfigs: "configs",
}

// addFaults adds the targets of a source that could not be read. A broker that is down is a problem of its own. A
// damaged znode hides only itself, so it is information.
func (d *detector) addFaults(source cluster.Source, faults []cluster.Fault) {
	for _, f := range faults {
		key := cluster.ProblemKey{Kind: cluster.KindFault, Subject: string(source), Item: f.Target}
		if d.isFailedBroker(f.Target) {
			continue
		}
		if f.Refused && d.isDetected(key) { // it must not replace another fault of this target
			continue
		}
		p := finding{tolerated: retryPeriod, Problem: cluster.Problem{
			Key: key, Alert: "EvenkeelCollectorFailing", Subject: faultSubjects[source], Visibility: true,
			Text:   fmt.Sprintf("evenkeel cannot read some %s", sourceNames[source]),
			Reason: f.Target + ": " + explain(f.Reason).reason,
			Action: "See the error, and docs/troubleshooting.md.",
		}}
		if p.Subject == "" || f.Refused || f.Reason == cluster.ReasonDamaged {
			p.Severity = cluster.SeverityInfo
			p.Subject = ""
		}
		// Requests for offsets fail for a moment whenever leaders move.
		p.isCommon = source == cluster.SourceOffsets
		switch f.Reason {
		case cluster.ReasonPermission:
			p.Action = "Grant the permission (docs/security.md), or exclude these groups or topics in the configuration."
		case cluster.ReasonDamaged:
			p.Text = "Data in ZooKeeper is damaged: " + f.Target
			p.Reason = "somebody or a tool has written invalid data"
			p.Action = "Save the znode, then correct it with zookeeper-shell.sh. Kafka acts on what you write: wrong replicas or a wrong ISR lose messages."
		}
		d.addFinding(p).setCause(f.Reason, f.Err)
	}
}

// isFailedBroker reports whether the target of a fault is a broker that is down or cannot be reached.
func (d *detector) isFailedBroker(target string) bool {
	return slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool {
		return cluster.BrokerTarget(b.ID) == target && d.isDetected(cluster.BrokerKey(b.ID))
	})
}
