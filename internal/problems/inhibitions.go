package problems

import (
	"cmp"
	"slices"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// inhibition hides a problem while its cause has an enabled alert. It never ends an alert that has fired.
type inhibition struct {
	// by contains the alerts of the cause, and when restricts the pairs of problems. Nil matches all.
	by   alerts
	when func(d *detector, p, cause *finding) bool
	// onlyNew spares a problem that was there before its cause.
	onlyNew bool
	// asPart keeps the problem as a part of its cause, and its alert's delay keeps running. A part alerts if it begins after
	// the alert of its cause has fired. So this must be set unless the cause is the only explanation for the problem.
	asPart bool
}

// applyInhibitions applies the inhibitions of all kinds.
func (d *detector) applyInhibitions() {
	for i := range d.kinds {
		for _, rule := range d.kinds[i].inhibitions {
			d.inhibit(d.kinds[i].name, rule)
		}
	}
}

// inhibit applies an inhibition to the problems of a kind.
func (d *detector) inhibit(kind cluster.ProblemKind, rule inhibition) {
	var causes []*finding
	for _, cause := range d.problems {
		matches := func(a *alert.Alert) bool { return slices.Contains(cause.Conditions, a.Name) }
		isSource := rule.by == nil || slices.ContainsFunc(rule.by, matches)
		if isSource && len(cause.Conditions) > 0 && cause.Key.Kind != kind {
			causes = append(causes, cause)
		}
	}
	if len(causes) == 0 {
		return
	}
	d.problems = slices.DeleteFunc(d.problems, func(p *finding) bool {
		if p.Key.Kind != kind {
			return false
		}
		old := d.before.Problem(p.Key)
		i := slices.IndexFunc(causes, func(cause *finding) bool { return d.inhibits(rule, p, cause) })
		switch {
		case i < 0, rule.onlyNew && old != nil:
			return false
		// A problem that cannot be checked would stay, and fire, if it were only left out.
		case rule.asPart, old != nil && !d.kinds.of(p.Key).sees(d, old):
			p.Part = true
			p.PartOf = causes[i].Key
			return false
		}
		return old == nil || len(old.Alerts) == 0 || d.snapshot.Finished.Before(old.Alerts[0].Fires)
	})
}

func (d *detector) inhibits(rule inhibition, p, cause *finding) bool {
	if rule.when != nil && !rule.when(d, p, cause) {
		return false
	}
	return len(p.Conditions) == 0 || slices.ContainsFunc(cause.Conditions, func(name string) bool { return d.mayReplace(name, p) })
}

// mayReplace is false if overrides have made an alert too slow or too mild to replace that of an effect.
func (d *detector) mayReplace(name string, effect *finding) bool {
	return lifecycle.MayCover(d.alerts,
		cluster.AlertState{Name: name, Severity: d.alerts[name].Severity},
		cluster.AlertState{Name: effect.Alert, Severity: cmp.Or(d.alerts[effect.Alert].Severity, effect.ObjectiveSeverity)},
	)
}

// keepsBrokersDown is for a ZooKeeper that is known to have no quorum. No broker can start without it.
func keepsBrokersDown(d *detector, p, cause *finding) bool {
	return !cause.Visibility && needsZooKeeper(d, p, cause)
}

// needsZooKeeper restricts an inhibition to clusters whose controller runs on ZooKeeper.
func needsZooKeeper(d *detector, _, _ *finding) bool { return !d.snapshot.HasKRaftController() }

// noBrokerIsLeft restricts an inhibition to the time in which all brokers are down.
func noBrokerIsLeft(d *detector, _, _ *finding) bool {
	return !slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool { return !b.IsDown() })
}

// waitsForFollowers is for a new leader, which serves no offsets until its high watermark has caught up. In Kafka 3.7 and
// later, that takes min.insync.replicas replicas.
func waitsForFollowers(d *detector, p, _ *finding) bool {
	return p.Key.Item == string(cluster.SourceOffsets) && d.impacts.blockedLeaders[p.Brokers[0]]
}

func isAtBroker(_ *detector, p, cause *finding) bool {
	return p.Key.Item == cluster.BrokerTarget(cause.Brokers[0])
}

func isPartOfOutage(d *detector, p, cause *finding) bool {
	if cause.Key == cluster.KeyBrokersDown {
		// One alert is enough, but a broker that keeps failing is unreliable for longer than that alert lasts.
		return !d.isBuiltIn && d.impacts.downTogether[p.Brokers[0]]
	}
	return p.Alert == alert.BrokerUnreachable.Name && !p.Visibility
}

// isLostVoter reports whether a broker is one of the controllers whose silence has cost the quorum.
func isLostVoter(d *detector, p, cause *finding) bool {
	lacksVoters := cause.Key == cluster.KeyController && cluster.LacksVoters(d.snapshot)
	return lacksVoters && slices.Contains(d.snapshot.LastVoters, p.Brokers[0]) && isPartOfOutage(d, p, cause)
}

// votersAreBrokers reports whether each missing controller is a broker with an alert of its own.
func votersAreBrokers(d *detector, _, cause *finding) bool {
	q, _ := d.snapshot.Quorum.Get()
	missing := slices.DeleteFunc(slices.Clone(q.Voters), q.Follows)
	return len(missing) > 0 && cause.Key == cluster.BrokerKey(missing[0].ID) && len(slices.DeleteFunc(missing, d.hasBrokerAlert)) == 0
}

// isOutOfService only applies to partitions, because no other problem says that groups cannot commit.
func isOutOfService(_ *detector, p, cause *finding) bool {
	stopsClients := cause.Key.Kind != cluster.KindDisk && cause.Rank <= rankPartitions
	return stopsClients && p.Key.Item == string(cluster.SourceOffsets) && slices.Contains(cause.Brokers, p.Brokers[0])
}

func rejectsWrites(d *detector, p, cause *finding) bool {
	t := d.metadata.Topic(p.Subject)
	return cause.Key == cluster.KeyUnreachable || slices.ContainsFunc(t.Partitions, func(partition cluster.Partition) bool {
		o, found := d.impacts.outages[cluster.NameOf(t, &partition)]
		// A topic that has received messages during the outage has stopped for another reason.
		return found && d.mayReplace(o.alert.Name, p) && p.Since.Sub(o.start) <= outageMargin
	})
}

// needsQuorum reports whether a source cannot be read without ZooKeeper or a controller.
func needsQuorum(_ *detector, p, cause *finding) bool {
	source := cluster.Source(p.Key.Subject)
	if cause.Key == cluster.KeyController {
		return source == cluster.SourceRegistry || source == cluster.SourcePartitions || source == cluster.SourceQuorum
	}
	return cause.Key == cluster.KeyEnsemble && source == cluster.SourceRegistry
}

// isCritical reports whether the cause is critical by default. Effects that were kept from an earlier poll do not count.
func isCritical(d *detector, _, cause *finding) bool {
	return slices.ContainsFunc(cause.Conditions, func(name string) bool {
		isCurrent := name == cause.Alert || d.impacts.of(cause.Key).isCritical()
		return isCurrent && alert.DefaultSeverity(name) == "critical"
	})
}
