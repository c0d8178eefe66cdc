package problems

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/security"
)

// countBrokers counts the brokers, except those that were removed or are expected to be down.
func (d *detector) countBrokers() {
	counts := func(b *cluster.Broker) bool {
		isEmpty := seesAssignment(d, nil) && d.snapshot.Summary.Load(b.ID).Replicas == 0
		return !isEmpty && !d.isExpectedDown(b)
	}
	d.brokers = len(cluster.BrokerIDs(d.snapshot, counts))
	d.down = cluster.BrokerIDs(d.snapshot, func(b *cluster.Broker) bool { return b.IsDown() && counts(b) })
}

func (d *detector) hasOneBroker() bool { return cluster.CountBrokers(d.snapshot) == 1 }

// isExpectedDown reports whether a broker is down, but is no part of an outage.
func (d *detector) isExpectedDown(b *cluster.Broker) bool {
	return d.snapshot.IsRemoved(b) || d.isAnnouncedDown(b)
}

func (d *detector) checkReachable() {
	s := d.snapshot
	switch b := s.MisadvertisedLeader(); {
	case s.BrokersProbed > 0 && s.BrokersResponding == 0:
		d.addClusterUnreachable()
	case s.RefusesConnections():
		d.addClusterRefuses()
	case b != nil:
		d.add(cluster.Problem{
			Text:    "No leader can be reached at the address that it advertises",
			Reason:  fmt.Sprintf("the cluster responds at %s but advertises %s for broker %d", s.UnadvertisedAddress, b.Address, b.ID),
			Effects: []cluster.Effect{{Text: "clients in the same network as evenkeel cannot produce or consume"}},
			Advice:  correctListeners(b),
		}).setCause(string(b.Probe.Status), b.Probe.Err)
	}
}

func correctListeners(b *cluster.Broker) advice.Advice {
	return advice.Join(
		advice.Do("check advertised address", "If the advertised address %s is correct, check the network, firewall rules and port forwarding for it.", b.Address),
		advice.Or(advice.Do("set advertised address", "If the address is wrong, set advertised.listeners to an address that clients can reach. "+
			"With Docker, use the host's address and the published port.")),
		advice.Warn("keep advertised address", "If other clients depend on the advertised address, do not change it. "+
			"Instead, add a separate listener or run evenkeel on the same network as those clients."),
	)
}

// seesReachable reports whether a broker responds, or ZooKeeper shows that none can.
func (d *detector) seesReachable(p *cluster.Problem) bool {
	areAllDown := d.brokers > 0 && len(d.down) == d.brokers
	return areAllDown || d.seesAnyBroker(p)
}

func (d *detector) seesAnyBroker(*cluster.Problem) bool {
	return slices.ContainsFunc(d.snapshot.Brokers, func(b cluster.Broker) bool { return b.Probe.Answered() })
}

// seesAddress reports whether an address is known not to be shared any more, or offsets could be read there.
func (d *detector) seesAddress(p *cluster.Problem) bool {
	s := d.snapshot
	sharing := slices.DeleteFunc(slices.Clone(s.Brokers), func(b cluster.Broker) bool { return b.Address != p.Key.Subject })
	if len(sharing) < 2 {
		return s.Registrations.OK()
	}
	isReadable := d.readableLeaders()
	return s.Registrations.OK() && slices.ContainsFunc(sharing, func(b cluster.Broker) bool { return isReadable[b.ID] })
}

// readableLeaders returns for each leader whether the end of one of its partitions could be read.
func (d *detector) readableLeaders() map[int32]bool {
	isReadable := map[int32]bool{}
	for _, p := range d.metadata.Partitions() {
		isReadable[p.Leader] = isReadable[p.Leader] || p.End.Known()
	}
	return isReadable
}

// checkAddresses checks whether several brokers advertise one address, such as that of a load balancer, and the
// partitions of one of them cannot be read there.
func (d *detector) checkAddresses() {
	brokers := make(map[string][]int32, len(d.snapshot.Brokers))
	for i := range d.snapshot.Brokers {
		b := &d.snapshot.Brokers[i]
		if registered, _ := b.Registered(); registered && b.Address != "" {
			brokers[b.Address] = append(brokers[b.Address], b.ID)
		}
	}
	isReadable := sync.OnceValue(d.readableLeaders)
	works := func(id int32) bool { return isReadable()[id] }
	fails := func(id int32) bool {
		readable, leads := isReadable()[id]
		return leads && !readable
	}
	for address, ids := range brokers {
		if len(ids) > 1 && slices.ContainsFunc(ids, works) && slices.ContainsFunc(ids, fails) {
			d.add(cluster.Problem{
				Key:     cluster.ProblemKey{Subject: address},
				Subject: "offsets", Brokers: ids,
				Text:   fmt.Sprintf("The %s advertise one address, %s", cluster.BrokerNames(ids).Brokers(), address),
				Reason: "that address routes to only one of the brokers, so clients cannot use partitions led by the others",
				Advice: advice.Do("separate addresses", "Give each broker its own address in advertised.listeners."),
			})
		}
	}
}

// areMany reports whether stopped brokers are one problem: several, and more than a tenth or a whole rack. Up to a third
// of the cluster may be in an orderly restart.
func (d *detector) areMany(down []int32) bool {
	s := d.snapshot
	areSeveral := func(ids []int32) bool { return d.exceeds(alert.ManyBrokersDown, float64(len(ids))) }
	if d.alerts[alert.ManyBrokersDown.Name].Disabled || !areSeveral(down) {
		return false
	}
	if racks, brokers := d.lostRacks(down); brokers > racks.Count || 3*len(down) > d.brokers {
		return true
	}
	failed := slices.DeleteFunc(slices.Clone(down), func(id int32) bool { return cluster.InOrderlyRestart(s, cluster.NodeName(id), s.Finished) })
	return areSeveral(failed) && 10*len(failed) > d.brokers
}

// manyDownCulprits counts brokers that stop later only indirectly, unless they are many by themselves. Each of them has
// KafkaBrokerDown, as on a healthy cluster.
func (d *detector) manyDownCulprits() (all []lifecycle.Observation) {
	isReported := func(id int32) bool {
		return d.isReported(alert.ManyBrokersDown, brokerCulprit(id, cluster.KindBroker))
	}
	areMany := d.areMany(slices.DeleteFunc(slices.Clone(d.down), isReported))
	for _, id := range d.down {
		all = append(all, lifecycle.Observation{Culprit: brokerCulprit(id, ""), IsIndirect: true})
		if areMany || isReported(id) {
			all = append(all, lifecycle.Observation{Culprit: brokerCulprit(id, cluster.KindBroker)})
		}
	}
	return all
}

// lostRacks returns the racks in which no broker is left, and how many of some stopped brokers are in them. If all
// brokers are down, racks explain nothing.
func (d *detector) lostRacks(among []int32) (racks cluster.Names, brokers int) {
	s := d.snapshot
	if len(d.down) == d.brokers {
		return racks, 0
	}
	for _, rack := range s.Racks() {
		if slices.ContainsFunc(rack.Brokers, func(id int32) bool { return !s.IsUnregistered(id) }) {
			continue
		}
		down := slices.DeleteFunc(rack.Brokers, func(id int32) bool { return !slices.Contains(among, id) })
		if len(down) > 0 {
			racks.Add(cluster.Printable(rack.Name))
			brokers += len(down)
		}
	}
	return racks, brokers
}

func (d *detector) checkBrokersDown() {
	if !d.areMany(d.down) {
		return
	}
	down := cluster.BrokerNames(d.down)
	p := finding{Problem: cluster.Problem{
		Key:  cluster.KeyBrokersDown,
		Text: fmt.Sprintf("%d of %d brokers are down (%s)", down.Count, d.brokers, down),
	}}
	p.Culprits = d.manyDownCulprits()
	d.explainSilence(&p)
	p.Advice.Add(d.emptyDiskWarning(p.Key))
	d.explainFullDisks(&p, d.snapshot.Brokers...)
	switch racks, brokers := d.lostRacks(d.down); {
	case racks.Count == 1 && brokers == len(d.down):
		p.Text = fmt.Sprintf("Rack %s is down (%s)", racks.First[0], down.Brokers())
		p.Advice.Add(advice.Do("check rack", "Check the rack's power and network, or the status of the availability zone."))
	case racks.Count > 0:
		p.Reason = cluster.JoinReasons("all brokers are down in "+racks.Of("rack"), p.Reason)
		fallthrough
	default:
		p.Advice.Add(advice.Do("find common cause", "Look for a common cause, such as a failed host, a power or network outage, or a deployment."))
	}
	d.putZooKeeperFirst(&p, func(id int32) bool { return d.impacts.downTogether[id] })
	d.addWithImpact(p)
}

// addClusterUnreachable adds that no broker responds. Unless all of them are silent, the cause is that of the first
// failed probe. Failed bootstrap addresses are not reported anywhere else.
func (d *detector) addClusterUnreachable() {
	p := finding{Problem: cluster.Problem{
		Visibility: true,
		Text:       "evenkeel cannot reach any broker",
		Advice:     advice.Do("check reachability", "Check whether clients can reach the brokers, and check evenkeel's configuration and network."),
	}}
	faults := d.snapshot.Outcomes[cluster.SourceProbes].Faults
	if len(faults) > 0 {
		p.explainFailure(faults[0].Target, faults[0].Reason, faults[0].Err)
	}
	if len(faults) > 0 && !slices.ContainsFunc(faults, mayBeRunning) {
		d.explainSilentCluster(&p, faults)
	}
	// A broker that rejects evenkeel is running.
	if !slices.ContainsFunc(faults, isRejection) {
		if len(faults) > 0 && !slices.ContainsFunc(faults, isBeyondLoopback) {
			p.Advice.Add(onlyLoopback("cluster", "kafka.brokers"))
		}
		d.explainPossibleOutage(&p)
	}
	d.addFinding(p)
}

// explainPossibleOutage warns of empty disks, unless evenkeel has never seen a broker of the cluster. A wrong address is
// then more likely than an outage, so the advice starts no server and leaves that to the runbook, which has the warning.
func (d *detector) explainPossibleOutage(p *finding) {
	if len(d.snapshot.Brokers) == 0 {
		check := advice.Do("check bootstrap addresses", "Check that kafka.brokers has the host and port of a Kafka broker, not of ZooKeeper (usually port 2181). "+
			"If the cluster is down, read the KafkaClusterUnreachable runbook before you start any server.")
		p.Advice = advice.Join(check, p.Advice)
		return
	}
	loss := "can erase the data on the others"
	if d.hasOneBroker() {
		loss = "has none of its messages"
	}
	p.Advice.Add(advice.DataLoss("empty disk", "If the cluster is down, check that all disks are mounted before you start the servers: "+
		"a server that starts with an empty disk %s.", loss))
	d.explainFullDisks(p, d.snapshot.Brokers...)
}

// mayBeRunning reports whether a probe has failed although something answered, or because evenkeel could not send it.
func mayBeRunning(f cluster.Fault) bool {
	return !cluster.Probe{Status: cluster.BrokerStatus(f.Reason), Err: f.Err}.LeadsNowhere()
}

// explainSilentCluster names the brokers, or the bootstrap addresses if no broker is known. These addresses may simply
// be wrong, so they say nothing about clients.
func (d *detector) explainSilentCluster(p *finding, faults []cluster.Fault) {
	s := d.snapshot
	ids := cluster.BrokerIDs(s, func(b *cluster.Broker) bool { return b.Probe.LeadsNowhere() && !s.IsDecommissioned(b) })
	if len(ids) > 0 {
		p.Effects = []cluster.Effect{{Text: "clients are probably cut off too"}}
	}
	var addresses cluster.Names
	for _, f := range faults {
		if address, isBootstrap := strings.CutPrefix(f.Target, cluster.BootstrapAddress); isBootstrap {
			addresses.Add(address)
		}
	}
	switch {
	case len(ids) > cluster.MaxNames:
		p.explainSilentTargets(fmt.Sprintf("all %d brokers", len(ids)), "each broker", faults)
	case len(ids) > 1:
		p.explainSilentTargets(cluster.BrokerNames(ids).Brokers(), "each broker", faults)
	case len(ids) == 0 && addresses.Count > 1:
		p.explainSilentTargets("bootstrap addresses "+addresses.String(), "each bootstrap address", faults)
	}
}

// isBeyondLoopback reports whether a probe went to a known broker, or to a bootstrap address on another host.
func isBeyondLoopback(f cluster.Fault) bool {
	address, isBootstrap := strings.CutPrefix(f.Target, cluster.BootstrapAddress)
	return !isBootstrap || !cluster.IsLoopback(address)
}

// onlyLoopback is the advice for a sidecar that only knows the server next to it.
func onlyLoopback(whole, setting string) advice.Advice {
	return advice.Do("add address", "evenkeel only has addresses on its own host, so the rest of the %s may be fine. "+
		"If it has servers on other hosts, add one of them to %s.", whole, setting)
}

func isRejection(f cluster.Fault) bool {
	if cluster.IsDropped(f.Err) {
		return false
	}
	return f.Reason == string(cluster.BrokerAuthError) || f.Reason == string(cluster.BrokerTLSError)
}

// addClusterRefuses adds that no broker accepts a new connection. It has the key and the alert of a cluster that
// cannot be reached, which is what evenkeel finds after its own restart.
func (d *detector) addClusterRefuses() {
	brokers := d.snapshot.Brokers
	first := slices.IndexFunc(brokers, func(b cluster.Broker) bool { return b.RefusesConnections() })
	p := finding{Problem: cluster.Problem{Text: "No broker is accepting new connections"}}
	p.explainRefusal(&brokers[first])
	d.addFinding(p)
}

// explainRefusal says why new connections fail while old ones work. That is normal while a broker stops.
func (p *finding) explainRefusal(b *cluster.Broker) {
	failure := b.Contact()
	limits := advice.Do("check connection limits", "Check max.connections, max.connections.per.ip, the open file limit and the firewall on broker %d.", b.ID)
	p.explainFailure(cluster.BrokerTarget(b.ID), string(failure.Status), failure.Err)
	switch failure.Status {
	case cluster.BrokerTimeout, cluster.BrokerRefused, cluster.BrokerProtocolError:
		p.Advice = limits
	}
	if cluster.IsDropped(failure.Err) {
		p.Advice = advice.Join(failureAdvice[string(failure.Status)], limits)
	}
	p.Effects = append(p.Effects, cluster.Effect{Text: "new client connections may fail, although evenkeel can still use its existing connections"})
	p.Tolerated = failoverPeriod
}

var downStates = []cluster.BrokerStatus{cluster.BrokerUnregistered, cluster.BrokerFenced}

func (d *detector) checkBroker(b *cluster.Broker) {
	status := b.Status()
	switch {
	case d.snapshot.IsDecommissioned(b):
	case !b.RegistryRead:
		// A broker that was known to be down is still considered down.
		old := d.before.Problem(cluster.BrokerKey(b.ID))
		knewMore := old != nil && slices.Contains(downStates, cluster.BrokerStatus(old.State))
		if status != cluster.BrokerUnknown && !knewMore {
			d.addBrokerUnreachable(b)
		}
	case status == cluster.BrokerAlive:
	case status == cluster.BrokerUnregistered || status == cluster.BrokerFenced:
		d.addBrokerDown(b)
	case status == cluster.BrokerUnknown && b.Address != "":
		// checkLocal reports that.
	case status == cluster.BrokerUnknown:
		d.addBrokerWithoutAddress(b)
	default:
		d.addBrokerUnreachable(b)
	}
}

func (d *detector) seesBroker(p *cluster.Problem) bool {
	b := d.snapshot.Broker(brokerID(p.Key.Subject))
	switch {
	case b == nil:
		return d.seesRemovals()
	case d.isRegistryDenied():
		// A response does not show that the broker is registered, or that its partitions have recovered.
		return b.Contact().Answered() && p.Alert == alert.BrokerUnreachable.Name && p.Size == 0
	default:
		return b.RegistryRead && b.Status() != cluster.BrokerUnknown
	}
}

func (d *detector) addBrokerWithoutAddress(b *cluster.Broker) {
	p := cluster.Problem{
		Key: cluster.BrokerKey(b.ID), Visibility: true,
		Text: fmt.Sprintf("Broker %d cannot be checked", b.ID),
	}
	switch {
	case b.Registration.Version == 1:
		p.Reason = "it runs Kafka 0.8, which is not supported"
		p.Advice = advice.Do("upgrade Kafka", "evenkeel needs Kafka 0.9 or later. Use another monitor until you have upgraded the cluster.")
	case b.HasDamagedRegistration():
		p.Reason = "its registration has no valid address"
		p.Advice.Add(d.checkRestart(b.ID), advice.Do("restart broker", "Restart broker %d so that it registers again.", b.ID))
	default:
		p.Reason = "none of its listeners matches evenkeel's configuration"
		p.Advice = advice.Do("choose listener", "Set kafka.tls and kafka.sasl to match a listener of broker %d, or select one with kafka.listener.", b.ID)
	}
	d.add(p).setCause(string(cluster.BrokerUnknown), b.Probe.Err)
}

func (d *detector) addBrokerUnreachable(b *cluster.Broker) {
	contact := b.Contact()
	p := finding{Problem: cluster.Problem{
		Key:  cluster.BrokerKey(b.ID),
		Text: b.Name() + " is not responding",
	}}
	p.explainFailure(cluster.BrokerTarget(b.ID), string(contact.Status), contact.Err)
	if contact.Status == cluster.BrokerUnresolvable && !errors.Is(contact.Err, security.ErrNameGone) {
		p.Advice = advice.Do("check advertised name", "Clients may be affected too. Check that broker %d is running, "+
			"and check its advertised.listeners setting (advertised.host.name in older releases).", b.ID)
	}
	d.explainFullDisks(&p, *b)
	if b.AnswersAt != "" {
		p.because(fmt.Sprintf("it responds at %s but advertises %s", b.AnswersAt, b.Address), cluster.ClaimResponds)
	}
	if b.AnswersAt != "" || d.snapshot.MisadvertisedLeader() != nil {
		p.Advice = correctListeners(b)
	}
	// A broker that is added or removed is registered for a moment without listening. No client needs it.
	if b.Drained && !b.MayHaveHiddenReplicas && contact.LeadsNowhere() {
		p.Tolerated = retryPeriod
	}
	if b.RefusesConnections() {
		p.Text = b.Name() + " is not accepting new connections"
		p.explainRefusal(b)
	}
	// The delay of this alert runs meanwhile, in case the replicas stay out of sync when the broker responds again.
	if n := d.impacts.of(p.Key).underReplicated.Count; n > 0 && d.exceeds(alert.UnderReplicated, float64(n)) {
		p.Conditions = append(p.Conditions, alert.UnderReplicated.Name)
	}
	d.addWithImpact(p)
}
