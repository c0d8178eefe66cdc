package problems

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// checkProbe adds the brokers that the probe should check and does not. One that accepts nothing is a problem itself.
func (d *detector) checkProbe() {
	s := d.snapshot
	if s.Probing == nil {
		return
	}
	unprobed := slices.DeleteFunc(slices.Clone(s.Probing.Unprobed), func(id int32) bool { return s.Broker(id).AcceptsNothing() })
	if len(unprobed) == 0 || !s.Metadata.OK() {
		return
	}
	p := finding{Problem: cluster.Problem{
		Subject: "probe", Visibility: true,
		Text:    "The probe does not check " + brokerNames(unprobed).brokers(),
		Effects: []cluster.Effect{{Text: "evenkeel would not notice a hung disk"}},
	}}
	// A broker that is leaving must not excuse the others.
	first := max(slices.IndexFunc(unprobed, func(id int32) bool { return !slices.Contains(s.Probing.Leaving, id) }), 0)
	d.explainProbe(&p, s.Broker(unprobed[first]))
	d.addFinding(p)
}

func (d *detector) seesProbe(*cluster.Problem) bool {
	s := d.snapshot
	if s.Probing == nil {
		return true
	}
	return !s.Probing.IsStarting && s.Metadata.OK()
}

// explainProbe sets why a broker is not probed, and what to do.
func (d *detector) explainProbe(p *finding, b *cluster.Broker) {
	s := d.snapshot
	topic := s.Probing.Topic
	partition := s.ProbePartition(b.ID)
	switch {
	case !s.Registrations.OK():
		p.Reason = "evenkeel cannot read the list of registered brokers"
		p.Action = "Grant DESCRIBE on the cluster, or restore access to ZooKeeper."
	case partition == nil && slices.Contains(s.Probing.Leaving, b.ID):
		p.Reason = fmt.Sprintf("replicas are being moved away from broker %d, which no longer has its own partition in topic %s", b.ID, topic)
		p.Action = "Wait for the reassignment to finish. If the broker still has replicas ten minutes later, evenkeel creates a new probe partition for it."
		p.Severity = cluster.SeverityInfo
	case s.ProbeTopic == nil:
		p.Reason = "topic " + topic + " does not exist"
		p.Advise(creationStep(s.Probing.TopicErr, "CREATE", s.CreateProbeTopicCommand(topic)))
		p.setCause("no topic", s.Probing.TopicErr)
	case s.ProbeTopic.Deleting:
		p.Reason = "topic " + topic + " is being deleted"
		p.Action = "Start all brokers that host replicas of the topic so that Kafka can finish deleting it. Alternatively, set probe.topic to another name."
	case partition == nil:
		p.Reason = fmt.Sprintf("broker %d is not the preferred leader for any partition in topic %s", b.ID, topic)
		p.Advise(creationStep(s.Probing.TopicErr, "ALTER", s.AddProbePartitionsCommand()))
		p.setCause("no partition", s.Probing.TopicErr)
	case partition.Leader != b.ID:
		p.Reason = fmt.Sprintf("broker %d is not currently the leader for its partition in topic %s", b.ID, topic)
		p.Action = "Wait for the broker to catch up. If leader elections are paused, also wait for them to resume. " +
			"To move leadership back to this broker, evenkeel needs Kafka 2.2 or later and ALTER permission on the cluster. " +
			"To have Kafka move leadership back instead, set auto.leader.rebalance.enable=true on the brokers."
		p.setCause("not leader", s.Probing.ElectionErr)
		// After a restart, the broker has to catch up, and Kafka looks for preferred leaders every five minutes.
		p.tolerated = cluster.CatchUpPeriod
	default:
		d.explainRecords(p, partition, cmp.Or(b.EndToEnd, &cluster.EndToEnd{}))
	}
}

// creationStep returns what to do about partitions that evenkeel has not created.
func creationStep(err error, permission, command string) cluster.Step {
	switch {
	case command == "":
		return cluster.Step{Text: "Start the brokers that are down. evenkeel cannot create a probe partition until more brokers are running. " +
			"If the missing brokers were removed permanently, set probe.topic to another name."}
	case kafka.IsUnauthorized(err):
		return cluster.Step{Text: "Grant " + permission + " on the topic, or create the partitions yourself.", Command: command}
	default:
		return cluster.Step{Text: "Create the missing partitions for the probe topic.", Command: command}
	}
}

// explainRecords sets why records do not come back from a partition that has the right leader.
func (d *detector) explainRecords(p *finding, partition *cluster.Partition, records *cluster.EndToEnd) {
	s := d.snapshot
	topic := s.Probing.Topic
	err := cmp.Or(records.Err, records.ReadErr)
	p.setCause("no records", err)
	switch {
	case kafka.IsUnauthorized(err):
		p.Reason = "a permission is missing"
		p.Action = "Grant WRITE and READ on topic " + topic + "."
	case kafka.LacksReplicas(err):
		p.Reason = "too few replicas of " + topic + " are in sync"
		switch missing := partition.MissingReplicas(); {
		case slices.ContainsFunc(missing, s.HasOnlyProbeReplicas):
			p.Action = "If brokers were removed, move the probe topic's replicas to the remaining brokers."
			p.Advise(s.MoveProbeSteps()...)
		case len(missing) == 0:
			p.Advise(lowerMinISR(s, s.ProbeTopic, 1))
		default:
			p.Action = "Make sure that the brokers that host the probe topic's replicas are running and in sync."
		}
	case records.Err != nil:
		p.Reason = "Kafka is not accepting the probe's records"
		p.Action = "Check the error message and the configuration for topic " + topic + "."
	default:
		p.Reason = "the probe's records cannot be read back"
		p.Action = "Check the error message and the broker's log to find the cause."
	}
}
