package poll

import (
	"context"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// Polls use the addresses that the brokers advertise, so they would never notice that a DNS record or a load balancer
// now leads to another cluster. The reader therefore asks the bootstrap addresses for their cluster ID, on new
// connections. It stays with its cluster until the other one is accepted, or until none of its brokers responds.

// bootstrapCheckInterval is how often the bootstrap addresses are asked.
const bootstrapCheckInterval = time.Minute

// bootstrapCheck is the last result of asking the bootstrap addresses.
type bootstrapCheck struct {
	at time.Time
	// ids contains the cluster IDs by address. It lacks the addresses that did not answer.
	ids map[string]string
}

// checkBootstrap asks the bootstrap addresses if that is due, beside the rest of the poll. The returned function waits
// for them, and adds the other cluster to the snapshot.
func (r *pollState) checkBootstrap(ctx context.Context) (finish func()) {
	p := r.reader
	if r.Started.Sub(p.bootstrap.at) < bootstrapCheckInterval {
		return r.addOtherCluster
	}
	nodes := p.switchableAddresses()
	ids := make([]string, len(nodes))
	done := make(chan []error, 1)
	go r.stage(ctx, stage1Share, func(ctx context.Context) {
		done <- concurrently(nodes, func(i int, n kafka.Node) (err error) {
			ids[i], err = p.brokers.ClusterID(ctx, n)
			return err
		})
	})
	return func() {
		// Errors are not reported, because the brokers' own addresses show whether the cluster is reachable.
		<-done
		p.bootstrap = bootstrapCheck{at: r.Started, ids: map[string]string{}}
		for i, n := range nodes {
			if ids[i] != "" {
				p.bootstrap.ids[n.Addr] = ids[i]
			}
		}
		r.addOtherCluster()
	}
}

// switchableAddresses returns the bootstrap addresses, unless one of them is the address of a known broker. Polls see
// for themselves where that one leads.
func (p *Reader) switchableAddresses() []kafka.Node {
	isConfigured := func(n kafka.Node) bool { return slices.Contains(p.cfg.Kafka.Brokers, n.Addr) }
	if p.clusterID == "" || slices.ContainsFunc(p.knownNodes(), isConfigured) {
		return nil
	}
	return p.bootstrapAddresses()
}

// addOtherCluster adds the other cluster if no bootstrap address leads to the watched one. A disposable cluster is
// followed instead.
func (r *pollState) addOtherCluster() {
	p := r.reader
	var other *cluster.OtherCluster
	for _, address := range p.cfg.Kafka.Brokers {
		id, hasAnswered := p.bootstrap.ids[address]
		if !hasAnswered {
			continue
		}
		if id == p.clusterID {
			return
		}
		other = &cluster.OtherCluster{ID: id, Address: address, IsPinnedByZooKeeper: p.registry != nil && r.Mode != cluster.ModeKRaft}
	}
	if other != nil && p.cfg.Disposable && !other.IsPinnedByZooKeeper {
		p.FollowBootstrap()
		return
	}
	r.OtherCluster = other
}

// CheckBootstrapNow makes the next poll ask the bootstrap addresses. It must not be called during a poll.
func (p *Reader) CheckBootstrapNow() { p.bootstrap = bootstrapCheck{} }

// FollowBootstrap makes the next poll start from the bootstrap addresses, wherever they lead. It must not be called
// during a poll.
func (p *Reader) FollowBootstrap() {
	p.known = nil
	p.bootstrap.ids = nil
	p.brokers.Retain(nil)
}

// isFromOtherCluster reports whether a bootstrap address has answered for another cluster, although a known broker
// responds too. Otherwise the faster cluster would win the first poll of each process.
func (r *pollState) isFromOtherCluster(ctx context.Context, v *brokerMetadata) bool {
	watched := r.reader.clusterID
	if v.node.ID >= 0 || watched == "" || v.metadata.ClusterID == watched {
		return false
	}
	ctx, cancel := withShare(ctx, 2)
	defer cancel()
	_, responds := r.probes.waitFor(ctx, func(n kafka.Node) bool { return n.ID >= 0 })
	return responds
}
