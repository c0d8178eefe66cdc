package problems

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// dataLossPeriod is how long a loss of messages stays a problem.
const dataLossPeriod = 15 * time.Minute

// slowPeriod is how long requests wait in a ZooKeeper server until it is slow.
const slowPeriod = 2 * time.Minute

// checkStability adds what only a series of polls shows.
func (d *detector) checkStability() {
	s := d.snapshot
	h := &d.snapshot.History
	if s.Finished.Sub(h.DataLoss.At) < dataLossPeriod {
		lost := names{}
		for _, topic := range h.DataLoss.Topics {
			lost.add(topic)
		}
		d.add(cluster.Problem{
			Key: cluster.KeyDataLoss, Alert: "KafkaUncleanElection",
			Since:   h.DataLoss.At,
			Text:    "Messages were lost",
			Reason:  "a replica that was not in sync became the leader, or a log was truncated",
			Effects: []cluster.Effect{lost.effect("%s affected", cluster.Plural(lost.count, "topic is", "topics are"))},
			Action: "If the old leader is still down, copy its data before you start it, because it then deletes what the new leader lacks. " +
				"Tell the owners of these topics. Check unclean.leader.election.enable.",
		})
	}
	for i := range s.Brokers {
		b := &s.Brokers[i]
		if n := len(h.Registrations[b.ID]); d.alerts.exceeds("KafkaBrokerFlapping", float64(n)) {
			// Only its first response shows whether the broker was restarted for an upgrade.
			isStarting := !b.IsDown() && !b.Probe.Answered()
			d.addFinding(finding{count: n, onlyOngoing: isStarting, Problem: cluster.Problem{
				Key: cluster.KindRegistrations.OfBroker(b.ID), Alert: "KafkaBrokerFlapping", Subject: fmt.Sprint(b.ID),
				Text:   fmt.Sprintf("%s registered %d times within an hour", b.Name(), n),
				Action: "Check whether it is restarted again and again, and its log (server.log) for session timeouts.",
			}})
		}
		if n := len(h.ISRSteps[b.ID]); d.alerts.exceeds("KafkaISRFlapping", float64(n)) {
			d.addFinding(finding{count: n, Problem: cluster.Problem{
				Key: cluster.KindISR.OfBroker(b.ID), Alert: "KafkaISRFlapping", Subject: fmt.Sprint(b.ID),
				Text:   fmt.Sprintf("%s left the ISRs of its partitions %d times within half an hour", b.Name(), n),
				Action: "Check disks, network, garbage collection and load of this broker.",
			}})
		}
	}
	for _, server := range slices.Sorted(maps.Keys(h.SlowSince)) {
		if s.Finished.Sub(h.SlowSince[server]) < slowPeriod {
			continue
		}
		d.addFinding(finding{conditions: []string{"ZooKeeperSlow"}, Problem: cluster.Problem{
			Key:   cluster.ProblemKey{Kind: cluster.KindSlowServer, Subject: server},
			Alert: "ZooKeeperSlow", Subject: server, // its threshold is exceeded
			Text:   "ZooKeeper server " + server + " is slow",
			Reason: "requests have been waiting in it for minutes",
			Action: "Check its disk, garbage collection and load.",
		}})
	}
}
