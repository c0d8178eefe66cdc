package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

// keepsBrokersDown is for a ZooKeeper that is known to have no quorum. No broker can start without it.
func keepsBrokersDown(d *detect.Detector, p, cause *detect.Finding) bool {
	return !cause.Visibility && detect.NeedsZooKeeper(d, p, cause)
}

// waitsForFollowers is for a new leader, which serves no offsets until its high watermark has caught up. In Kafka 3.7 and
// later, that takes min.insync.replicas replicas.
func waitsForFollowers(d *detect.Detector, p, _ *detect.Finding) bool {
	return p.Key.Item == string(cluster.SourceOffsets) && d.Impacts.BlockedLeaders[p.Brokers[0]]
}

func isAtBroker(_ *detect.Detector, p, cause *detect.Finding) bool {
	return p.Key.Item == cluster.BrokerTarget(cause.Brokers[0])
}

func isPartOfOutage(d *detect.Detector, p, cause *detect.Finding) bool {
	if cause.Key == cluster.KeyBrokersDown {
		// One alert is enough, but a broker that keeps failing is unreliable for longer than that alert lasts.
		return !d.IsBuiltIn && d.Impacts.DownTogether[p.Brokers[0]]
	}
	return p.Alert == alert.BrokerUnreachable.Name && !p.Visibility
}

// isLostVoter reports whether a broker is one of the controllers whose silence has cost the quorum.
func isLostVoter(d *detect.Detector, p, cause *detect.Finding) bool {
	lacksVoters := cause.Key == cluster.KeyController && cluster.LacksVoters(d.Snapshot)
	return lacksVoters && slices.Contains(d.Snapshot.LastVoters, p.Brokers[0]) && isPartOfOutage(d, p, cause)
}

// isOutOfService only applies to partitions, because no other problem says that groups cannot commit.
func isOutOfService(_ *detect.Detector, p, cause *detect.Finding) bool {
	stopsClients := cause.Key.Kind != cluster.KindDisk && cause.Rank <= detect.RankPartitions
	return stopsClients && p.Key.Item == string(cluster.SourceOffsets) && slices.Contains(cause.Brokers, p.Brokers[0])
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
