package problems

import (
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
		Key: keyLocal, Alert: "EvenkeelCollectorFailing", Subject: "local", Visibility: true,
		Text: e.reason, Action: e.action,
		Effects: []cluster.Effect{unchecked.effect("%s cannot be checked", cluster.Plural(unchecked.count, "server", "servers"))},
	}).setCause(reason, cause)
}

// checkPermissions checks for topics that brokers hide from this user.
func (d *detector) checkPermissions() {
	if d.snapshot.HiddenTopics {
		d.add(cluster.Problem{
			Key: keyHiddenTopics, Severity: cluster.SeverityInfo, Alert: "EvenkeelCollectorFailing", Visibility: true,
			Text:   "Some topics are hidden from evenkeel",
			Action: "Grant its user DESCRIBE on all topics.",
		})
	} else if !d.snapshot.Groups.OK() {
		d.unchecked.add(keyHiddenTopics)
	}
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
		if !isBootstrap || isKnown || d.isDetected(keyUnreachable) {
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

// sourceCollectors contains the collector that fails with a source. Without the others, either the status
// of the whole cluster is unknown, or only a detail is.
var sourceCollectors = map[cluster.Source]string{
	cluster.SourceEnsemble: "zookeeper",
	cluster.SourceProbes:   "brokers",
	cluster.SourceGroups:   "lag",
	cluster.SourceOffsets:  "lag",
	cluster.SourceQuorum:   "quorum",
	cluster.SourceLogDirs:  "disks",
}

func (d *detector) addSourceFailed(source cluster.Source, err error) {
	p := finding{tolerated: retryPeriod, Problem: cluster.Problem{
		Key: sourceKey(source), Alert: "EvenkeelCollectorFailing", Subject: sourceCollectors[source], Visibility: true,
		Text:   "evenkeel cannot read " + sourceNames[source],
		Action: "See the error, and docs/troubleshooting.md.",
	}}
	switch source {
	case cluster.SourceRegistry, cluster.SourcePartitions:
		p.Alert = "KafkaStatusUnknown"
	case cluster.SourceConfigs:
		p.Severity = cluster.SeverityInfo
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
		return d.ensembleDown || d.isDetected(keyController)
	case cluster.SourcePartitions, cluster.SourceQuorum:
		return d.isDetected(keyController)
	default:
		return false
	}
}

// addFaults adds the targets of a source that could not be read. A broker that is down is a
// problem of its own.
func (d *detector) addFaults(source cluster.Source, faults []cluster.Fault) {
	for _, f := range faults {
		if d.isFailedBroker(f.Target) {
			continue
		}
		p := finding{Problem: cluster.Problem{
			Key:        cluster.ProblemKey{Kind: cluster.KindFault, Subject: string(source), Item: f.Target},
			Severity:   cluster.SeverityInfo,
			Alert:      "EvenkeelCollectorFailing",
			Visibility: true,
			Text:       fmt.Sprintf("evenkeel cannot read some %s", sourceNames[source]),
			Reason:     f.Target + ": " + explain(f.Reason).reason,
		}}
		if source == cluster.SourceGroups && f.Reason != cluster.ReasonPermission && d.lacksCommits(f.Target) {
			p.Severity = cluster.SeverityWarning
			p.Subject = "offsets"
			p.tolerated = retryPeriod
			p.Text = "evenkeel cannot read the committed offsets of any group of " + f.Target
			p.Action = "If it coordinates many groups that nobody needs, delete them."
		}
		if f.Reason == cluster.ReasonDamaged {
			p.Text = "Data in ZooKeeper is damaged: " + f.Target
			p.Reason = "somebody or a tool has written invalid data"
			p.Action = "Correct it with zookeeper-shell.sh. Kafka's next controller reads it, too."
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

// lacksCommits reports whether the committed offsets of all groups are unknown that a broker coordinates.
func (d *detector) lacksCommits(broker string) (lacks bool) {
	groups, _ := d.snapshot.Groups.Get()
	if groups == nil {
		return false
	}
	for i := range groups.Groups {
		g := &groups.Groups[i]
		if cluster.BrokerTarget(g.Coordinator) != broker || !cluster.ConsumesTopics(g.Protocol) {
			continue
		}
		if !g.OffsetsUnknown {
			return false
		}
		lacks = true
	}
	return lacks
}
