package poll

import (
	"context"
	"errors"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/tracking"
)

// A broker can reach the controller and still serve outdated metadata. During a migration to KRaft, all brokers in
// ZooKeeper mode do so while ZooKeeper is not available.

var errOutdated = errors.New("the brokers that respond serve older metadata than another broker did before; " +
	"if the cluster was restored from a backup, restart evenkeel")

// newestMetadata is the last valid metadata of a broker.
type newestMetadata struct {
	topics *cluster.TopicMetadata
	broker int32
}

// isOutdated reports whether a response is older than that of another broker before. The metadata of one broker only
// goes back if that of the cluster does.
func (r *pollState) isOutdated(v *brokerMetadata) bool {
	newest := r.reader.newest
	return v.node.ID != newest.broker && tracking.IsOlder(v.metadata.TopicMetadata, newest.topics)
}

// compareBrokers asks a second broker during a migration, and while one is known to be outdated. It returns the
// response to use.
func (r *pollState) compareBrokers(ctx context.Context, v *brokerMetadata) *brokerMetadata {
	n, ok := r.secondBroker(ctx, v)
	if !ok {
		return v
	}
	other, err := r.fetchMetadata(ctx, n)
	if err != nil {
		r.OutdatedBroker = r.prev.OutdatedBroker
		return v
	}
	if other.controllerErr == nil && other.isNewerThan(v) {
		v, other = other, v
	}
	if v.controllerErr == nil && hasMissedChange(other.metadata.TopicMetadata, v.metadata.TopicMetadata, r.reader.newest.topics) {
		r.OutdatedBroker = new(other.node.ID)
	}
	return v
}

// isNewerThan prefers a broker in KRaft mode, which reads the log of the controller.
func (v *brokerMetadata) isNewerThan(other *brokerMetadata) bool {
	if tracking.IsOlder(v.metadata.TopicMetadata, other.metadata.TopicMetadata) {
		return false
	}
	if tracking.IsOlder(other.metadata.TopicMetadata, v.metadata.TopicMetadata) {
		return true
	}
	return v.identity.Mode == cluster.ModeKRaft && other.identity.Mode != cluster.ModeKRaft
}

// secondBroker returns the broker that was outdated in the last poll, or else one in another mode than the first.
func (r *pollState) secondBroker(ctx context.Context, first *brokerMetadata) (second kafka.Node, ok bool) {
	ctx, cancel := withShare(ctx, maxMetadataBrokers)
	defer cancel()
	r.probes.wait(ctx)
	for _, n := range r.probes.answered() {
		mode := r.reader.brokers.Identity(n).Mode
		switch {
		case n.ID == first.node.ID, first.metadata.Brokers[n.ID] == nil:
		case mode == cluster.ModeKRaft && first.identity.Mode == cluster.ModeZooKeeper:
			return n, true
		case r.wasOutdated(n.ID), r.wasOutdated(first.node.ID), mode != first.identity.Mode && !ok:
			second = n
			ok = true
		}
	}
	return second, ok
}

func (r *pollState) wasOutdated(broker int32) bool {
	return r.prev.OutdatedBroker != nil && *r.prev.OutdatedBroker == broker
}

// hasMissedChange reports whether a broker's metadata lacks the current state of a partition. What has changed since
// the metadata before may still be on its way. That metadata is nil in the first poll.
func hasMissedChange(served, current, before *cluster.TopicMetadata) bool {
	for t, p := range current.Partitions() {
		if p.State != cluster.StateRecorded || hasReached(served, t.Name, p) {
			continue
		}
		if before == nil || hasReached(before, t.Name, p) {
			return true
		}
	}
	return false
}

// hasReached reports whether metadata has a state of a partition, or a later one. A replica joins the ISR without a
// new leader epoch.
func hasReached(m *cluster.TopicMetadata, topic string, state *cluster.Partition) bool {
	p := m.Topic(topic).Partition(state.ID)
	if p == nil {
		return false
	}
	if p.LeaderEpoch != state.LeaderEpoch {
		return p.LeaderEpoch > state.LeaderEpoch
	}
	return !slices.ContainsFunc(state.ISR, func(id int32) bool { return !p.InISR(id) })
}
