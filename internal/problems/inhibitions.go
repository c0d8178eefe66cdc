package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

func isAtBroker(_ *detect.Detector, p, cause *detect.Finding) bool {
	return p.Key.Item == cluster.BrokerTarget(cause.Brokers[0])
}

func rejectsWrites(d *detect.Detector, p, cause *detect.Finding) bool {
	t := d.Metadata.Topic(p.Subject)
	return cause.Key == cluster.KeyUnreachable || slices.ContainsFunc(t.Partitions, func(partition cluster.Partition) bool {
		o, found := d.Impacts.Outages[cluster.NameOf(t, &partition)]
		// A topic that has received messages during the outage has stopped for another reason.
		return found && d.MayReplace(o.Alert.Name, p) && p.Since.Sub(o.Start) <= detect.OutageMargin
	})
}

// needsQuorum reports whether a source cannot be read without ZooKeeper or a controller.
func needsQuorum(_ *detect.Detector, p, cause *detect.Finding) bool {
	source := cluster.Source(p.Key.Subject)
	if cause.Key == cluster.KeyController {
		return source == cluster.SourceRegistry || source == cluster.SourcePartitions || source == cluster.SourceQuorum
	}
	return cause.Key == cluster.KeyEnsemble && source == cluster.SourceRegistry
}

// IsCritical reports whether the cause is critical by default. Effects that were kept from an earlier poll do not count.
func isCritical(d *detect.Detector, _, cause *detect.Finding) bool {
	return slices.ContainsFunc(cause.Conditions, func(name string) bool {
		isCurrent := name == cause.Alert || d.Impacts.Of(cause.Key).IsCritical()
		return isCurrent && alert.DefaultSeverity(name) == "critical"
	})
}
