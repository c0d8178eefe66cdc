package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// share identifies the partitions that one broker or topic has taken offline, or below their minimum ISR.
type share struct {
	alert   *alert.Alert
	culprit lifecycle.Culprit
}

func (d *detector) outageCulprits(cause cluster.ProblemKey, name string) (all []lifecycle.Observation) {
	for s, partitions := range d.impacts.of(cause).shares {
		if s.alert.Name != name || partitions.Count == 0 {
			continue
		}
		own := impact{underMinISR: *partitions}
		if s.alert == alert.Offline {
			own = impact{offline: *partitions}
		}
		all = append(all, lifecycle.Observation{Culprit: s.culprit, Effect: own.effects()[0], Partitions: partitions.Count})
	}
	return all
}

// laggard returns the broker that a lagging link counts for. A follower that an alert has reported stays the
// culprit, or its old lag would look new whenever its leader is blamed.
func (i *impacts) laggard(a *alert.Alert, link cluster.Link) int32 {
	isReported := func(a *alert.Alert) bool {
		return i.configured.IsReported(a, brokerCulprit(link.Follower, ""))
	}
	if i.snapshot.History.IsLeaderBlamed[link] && !isReported(a) && !isReported(alert.UnderMinISR) {
		return link.Leader
	}
	return link.Follower
}

// startOf returns since when a culprit of this poll has been causing an alert's condition.
func (i *impacts) startOf(a *alert.Alert, c lifecycle.Culprit) time.Time {
	return cmp.Or(i.configured.Start(a, c), i.snapshot.Finished)
}

// brokerFault is one reason for which a broker's replicas are missing in outages.
type brokerFault struct {
	alert  *alert.Alert
	broker int32
	fault  cluster.ProblemKind
	cause  cluster.ProblemKey
}

// brokerShares is what all partitions with the same brokerFault have in common.
type brokerShares struct {
	start      time.Time
	partitions []*cluster.Names
}

func (i *impacts) findShares(f brokerFault) brokerShares {
	found := brokerShares{start: i.startOf(f.alert, brokerCulprit(f.broker, ""))}
	for _, c := range i.findCulprits(f) {
		found.partitions = append(found.partitions, i.shareOf(f.cause, share{f.alert, c}))
	}
	return found
}

// addOutage records an outage, and blames it on the brokers whose replicas it lacks. It has begun with the last of them.
func (i *impacts) addOutage(o outage, p *cluster.Partition, lacking []int32, isAccepted bool) {
	blamed := make([]*cluster.Names, 0, 8)
	for _, id := range lacking {
		cause, fault := i.faultOf(p, id)
		// A new replica is the repair, and not a cause.
		if fault == "" && slices.Contains(p.Adding, id) {
			continue
		}
		if cause == cluster.KeyReplicasLag {
			id = i.laggard(o.alert, cluster.Link{Leader: p.Leader, Follower: id})
		}
		shares := i.sharesOf(brokerFault{o.alert, id, fault, cmp.Or(cause, o.causes[0])})
		for _, partitions := range shares.partitions {
			if !isAccepted && !slices.Contains(blamed, partitions) {
				blamed = append(blamed, partitions)
				partitions.AddPartition(o.partition)
			}
		}
		if shares.start.After(o.start) {
			o.start = shares.start
		}
	}
	// No broker is to blame, so the topic has too few replicas without the new ones.
	if o.start.IsZero() {
		topic := topicCulprit(o.partition.Topic)
		o.start = i.startOf(o.alert, topic)
		i.shareOf(o.causes[0], share{o.alert, topic}).AddPartition(o.partition)
	}
	i.outages[o.partition] = o
}

// findCulprits returns a broker with and without its fault. Each failed log directory is a fault of its own.
func (i *impacts) findCulprits(f brokerFault) []lifecycle.Culprit {
	all := slices.Compact([]lifecycle.Culprit{brokerCulprit(f.broker, ""), brokerCulprit(f.broker, f.fault)})
	if f.fault != cluster.KindLogDir {
		return all
	}
	for _, dir := range i.snapshot.Broker(f.broker).LogDirs {
		if dir.Failed {
			c := brokerCulprit(f.broker, f.fault)
			c.Fault += " " + dir.Path
			all = append(all, c)
		}
	}
	return all
}

// hasLaterOutage reports whether a broker that has stopped well after this one harms clients too.
func (d *detector) hasLaterOutage(b *cluster.Broker) bool {
	for s := range d.impacts.of(cluster.KeyBrokersDown).shares {
		other := d.snapshot.Broker(brokerID(s.culprit.Node))
		if other != nil && other.DownSince.Sub(b.DownSince) > alert.Offline.After {
			return true
		}
	}
	return false
}

func (i *impacts) shareOf(cause cluster.ProblemKey, s share) *cluster.Names {
	shares := i.of(cause).shares
	if shares[s] == nil {
		shares[s] = &cluster.Names{}
	}
	return shares[s]
}
