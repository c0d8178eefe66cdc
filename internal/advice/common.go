package advice

const (
	idClientConfig ID = "write client config"
	// LongUnchecked is the step that says how to clear a problem that cannot be checked.
	LongUnchecked ID = "clear unchecked problem"

	moveFile  = "evenkeel-move.json"
	electFile = "evenkeel-elect.json"
)

// These steps and warnings apply to several kinds of problems.
var (
	writeClientConfig = Do(idClientConfig, "Save the TLS and authentication settings for an admin user in %s so that the Kafka tools can connect.",
		clientConfigFile)
	// KeepSteps begins a fix that resolves its problem before the last step.
	KeepSteps          = Do("keep steps", "Save a copy of these steps first, because evenkeel may stop showing them before you have completed them all.")
	CheckControllerLog = Do("check controller log", "Check the controller's log (controller.log) for errors.")
	KeepThrottle       = Warn("keep throttle", "Do not remove the throttle yet, because unthrottled replication can slow down all clients.")
	// KeepData follows a step that starts brokers which offline partitions may be waiting for.
	KeepData = DataLoss("empty disk", "Do NOT start a broker with an empty disk while partitions are offline. "+
		"The empty replica could become the leader, and the other replicas would then delete their messages.")
	UncleanLoss = DataLoss("unclean election", "In an unclean election, you LOSE all messages that the new leader does not have, "+
		"including acknowledged ones.")
)

// LowerMinISR returns the step that lets a topic accept writes with fewer in-sync replicas.
func (t Tools) LowerMinISR(topic string, to int) Advice {
	return Join(
		Do("lower min ISR", "Lower min.insync.replicas to %d for topic %s.", to, topic).Run(t.SetConfig(topic, "min.insync.replicas", to)),
		DataLoss("fewer copies", "With a lower min.insync.replicas, acknowledged messages may be stored on fewer replicas than before."),
	)
}

// RestoreMinISR returns the step that undoes LowerMinISR after a reassignment.
func (t Tools) RestoreMinISR(topic string, to int) Advice {
	return Do("restore min ISR", "When the reassignment has finished or been rejected, raise min.insync.replicas to %d for topic %s. "+
		"Until you raise this setting, acknowledged messages may be stored on fewer replicas than intended.", to, topic).
		Run(t.SetConfig(topic, "min.insync.replicas", to))
}

// Reassign returns the steps that carry out a list of moves. The step says what that does and costs.
func (t Tools) Reassign(step Advice, moves any) Advice {
	a := Join(
		Do("save assignment", "Save the new replica assignment to a file.").Run(save(moveFile, moves)),
		step.Run(t.Kafka("kafka-reassign-partitions.sh", "--reassignment-json-file", moveFile, "--execute")),
	)
	if !t.SeesReassignments {
		a.Add(Warn("unknown reassignments", "The reassignment fails if another one is in progress. evenkeel cannot check for this in advance."))
	}
	return a
}

// Cancel returns the steps that cancel a list of moves in Kafka 2.6 and later. Other moves keep their throttle.
func (t Tools) Cancel(subject string, moves any) Advice {
	return Join(
		Do("save moves", "To cancel the reassignment, first save the list of partitions to a file.").Run(save(moveFile, moves)),
		Do("cancel", "Cancel the reassignment for %s. This discards the data copied so far.", subject).
			Run(t.Kafka("kafka-reassign-partitions.sh", "--reassignment-json-file", moveFile, "--cancel", "--preserve-throttles")),
		DataLoss("cancel", "Cancel a reassignment only while the old replicas are in sync. Otherwise, messages can be lost."),
	)
}

// ElectUnclean returns the steps that let replicas lead which lack messages. Kafka elects the first online replica, so
// the steps are only for a list of partitions that have no other candidate.
func (t Tools) ElectUnclean(subject string, partitions any) Advice {
	elect := Do("elect unclean", "Force an unclean leader election for %s only if the data cannot be recovered.", subject)
	if t.IsOlderThan("2.4") {
		return Join(elect, UncleanLoss, Do("runbook", "See the KafkaOfflinePartitions runbook for instructions."))
	}
	return Join(
		Do("save partitions", "Continue only if the data cannot be recovered. Save the list of partitions to a file.").Run(save(electFile, partitions)),
		elect.Run(t.Kafka("kafka-leader-election.sh", "--election-type", "UNCLEAN", "--path-to-json-file", electFile)),
		UncleanLoss,
	)
}

// RestoreProducer comes before anything that ends an open transaction in another way.
var RestoreProducer = Join(
	Do("restore producer", "If the producer that opened the transaction is down or hung, restart it now, before the transaction times out or is aborted. "+
		"Restore a Flink job from its latest checkpoint."),
	DataLoss("transaction timeout", "If the transaction times out or is aborted, you can LOSE its messages: Flink does not write them again once a checkpoint includes them."),
)
