package problems

import (
	"cmp"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
)

// blame returns what makes one of a problem's alerts true. By default, these are its origins.
func (d *detector) blame(p *lifecycle.Finding, state cluster.AlertState) (all []lifecycle.Blame) {
	switch {
	case state.Name == alert.Offline.Name, state.Name == alert.UnderMinISR.Name:
		return d.blameForOutages(p.Key, state.Name)
	case p.Key == cluster.KeyReplicasLag:
		return d.blameForLag()
	case p.Key.Kind == cluster.KindGroup && p.Alert != alert.Lagging.Name && lifecycle.MayReplace(d.alerts, p.Alerts[0], state):
		// A group that is losing messages is behind, however late evenkeel can prove its lag.
		return nil
	case p.Blame != nil:
		return p.Blame
	case state.Subject != "" && SubjectOf(p.Key) == SubjectBroker:
		return []lifecycle.Blame{{Culprit: brokerCulprit(p.Brokers[0], p.Key.Kind), DelayStart: state.Start}}
	case state.Subject != "":
		return []lifecycle.Blame{{Culprit: lifecycle.Culprit{Name: state.Subject}, DelayStart: state.Start}}
	}
	for _, o := range d.originsOf(&p.Problem) {
		c := lifecycle.Culprit{Name: p.Key.String()}
		if o != subjectOrigin(&p.Problem) {
			c = lifecycle.Culprit{Name: cluster.NameNodes(d.snapshot, []string{o.NodeName()}), Node: o.NodeName()}
		}
		all = append(all, lifecycle.Blame{Culprit: c, IsExcused: d.accompaniesRestarts(state.Name) && d.isAnnounced(c.Node)})
	}
	return all
}

func brokerCulprit(id int32, fault cluster.ProblemKind) lifecycle.Culprit {
	node := cluster.NodeName(id)
	return lifecycle.Culprit{Name: "broker " + node, Node: node, Fault: string(fault)}
}

func topicCulprit(name string) lifecycle.Culprit { return lifecycle.Culprit{Name: "topic " + name} }

// share identifies the partitions that one broker or topic has taken offline, or below their minimum ISR.
type share struct {
	alert   *alert.Alert
	culprit lifecycle.Culprit
}

func (d *detector) blameForOutages(cause cluster.ProblemKey, name string) (all []lifecycle.Blame) {
	for s, partitions := range d.impacts.of(cause).shares {
		if s.alert.Name != name || partitions.Count == 0 {
			continue
		}
		own := impact{underMinISR: *partitions}
		if s.alert == alert.Offline {
			own = impact{offline: *partitions}
		}
		all = append(all, lifecycle.Blame{Culprit: s.culprit, Effect: own.effects()[0], Partitions: partitions.Count})
	}
	return all
}

func (d *detector) blameForLag() (all []lifecycle.Blame) {
	for link := range d.snapshot.Summary.LaggingLinks {
		id := d.impacts.laggard(alert.UnderReplicated, link)
		isExcused := slices.Contains(d.onCourse, id) || d.isAnnounced(cluster.NodeName(id))
		all = append(all, lifecycle.Blame{Culprit: brokerCulprit(id, ""), IsExcused: isExcused})
	}
	return all
}

// laggard returns the broker that a lagging link counts for. A follower that an alert has reported stays the
// culprit, or its old lag would look new whenever its leader is blamed.
func (i *impacts) laggard(a *alert.Alert, link cluster.Link) int32 {
	isReported := func(a *alert.Alert) bool {
		return i.failures.IsReported(*a, brokerCulprit(link.Follower, ""), i.snapshot.Finished)
	}
	if i.snapshot.History.IsLeaderBlamed[link] && !isReported(a) && !isReported(alert.UnderMinISR) {
		return link.Leader
	}
	return link.Follower
}

// startOf returns since when a culprit of this poll has been causing an alert's condition.
func (i *impacts) startOf(a *alert.Alert, c lifecycle.Culprit) time.Time {
	return cmp.Or(i.failures.Start(a, c), i.snapshot.Finished)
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
	for _, c := range i.culpritsOf(f.broker, f.fault) {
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

// culpritsOf returns a broker with and without its fault. Each failed log directory is a fault of its own.
func (i *impacts) culpritsOf(id int32, fault cluster.ProblemKind) []lifecycle.Culprit {
	all := []lifecycle.Culprit{brokerCulprit(id, ""), brokerCulprit(id, fault)}
	if fault != cluster.KindLogDir {
		return all
	}
	for _, dir := range i.snapshot.Broker(id).LogDirs {
		if dir.Failed {
			c := brokerCulprit(id, fault)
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
