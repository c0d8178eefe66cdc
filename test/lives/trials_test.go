package lives

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

const (
	hideLagTime     = "set the hidden replica.lag.time.max.ms to LAGTIME"
	reportLagTime   = "report replica.lag.time.max.ms"
	restartIsolated = "restart broker BROKER with a listener that its followers cannot reach"
	addIdleTopic    = "create an idle topic"

	// trialPartitions is how many partitions a broker may get before it has proved that it can lead.
	trialPartitions = 2
	// trafficMemory is how long after its last message a topic may count as idle.
	trafficMemory = 10 * time.Minute
)

var trialSteps = []step{
	{text: hideLagTime, do: onCluster(func(l *life, a arguments) { l.ReplicaLagTime = a.duration("LAGTIME") })},
	{text: restartIsolated, do: onBroker(func(l *life, b *broker) {
		l.restartBroker(b)
		b.IsIsolated = true
	})},
	{text: reportLagTime, do: onCluster(func(l *life, _ arguments) { l.ReportsLagTime = true })},
	{text: addIdleTopic, do: onCluster(func(l *life, _ arguments) { l.CreateTopic("idle", len(l.Brokers), 3) })},
	expect("NUMBER partitions on trial at broker BROKER", func(l *life, a arguments) bool {
		return len(l.Brokers[a.count("BROKER")].ElectedInIsolation) == a.count("NUMBER")
	}),
}

// addTrial gives a quarter of the lives a longer limit and a broker that returns unable to lead. It leaves their other
// steps as they are.
func addTrial(seed uint64, steps []string) []string {
	random := rand.New(rand.NewPCG(seed, 3))
	if random.IntN(4) > 0 {
		return steps
	}
	a := arguments{"BROKER": choose(random, []string{"0", "1", "2"})}
	trial := []string{hideLagTime, choose(random, []string{addIdleTopic, "wait 1m"}), restartIsolated, "wait 6m"}
	trial = append(trial, choose(random, []string{"restart evenkeel", "wait 1m", "wait 1m"}), "wait 12m", healBroker)
	lines := strings.Split(fill(random, strings.Join(trial, "; "), a), "; ")
	return slices.Insert(steps, 1+random.IntN(len(steps)), lines...)
}

// checkTrial checks that a broker that its followers cannot reach has got no more than its trial partitions.
func (l *life) checkTrial(b *broker) {
	// A partition whose followers are down cannot be a trial.
	given := slices.DeleteFunc(slices.Clone(b.ElectedInIsolation), func(p *partition) bool {
		hasFollower := slices.ContainsFunc(p.Replicas, func(id int32) bool { return id != b.ID && l.IsOnline(p, id) })
		return p.Leader != b.ID || !hasFollower
	})
	if len(given) > trialPartitions && l.truth.showsTrafficFor(b) {
		l.violate("a broker that cannot lead gets its partitions", "broker %d has got %v", b.ID, given)
	}
}

// showsTrafficFor reports whether evenkeel has seen recent messages in a topic that a broker should lead. Without any,
// no response tells a follower that is cut off from one that is in sync, until the hidden limit has passed.
func (t *truth) showsTrafficFor(b *broker) bool {
	for p := range t.Partitions() {
		known := t.traffic[p.Topic.Name]
		if known == nil || p.Replicas[0] != b.ID || len(p.Replicas) < 2 {
			continue
		}
		if known.seen.After(t.stateLost.Add(slack)) && time.Since(known.seen) < trafficMemory {
			return true
		}
	}
	return false
}
