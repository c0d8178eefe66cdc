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
