package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// shutdownPeriod is how long a broker that shuts down may have offline replicas.
const shutdownPeriod = time.Minute

// checkLogDirs adds the failed log directories of a broker. The metadata shows their replicas as offline before the
// broker reports them, but it shows the same during a shutdown.
func (d *detector) checkLogDirs(b *cluster.Broker) {
	switch z := d.snapshot.Summary; {
	case z != nil && z.Load(b.ID).OfflineReplicas > 0:
		d.addFailedLogDirs(b, cluster.Plural(z.Load(b.ID).OfflineReplicas, "replica is", "replicas are")+" offline")
	case b.HasFailedLogDir() && d.partitionsKnown() && d.isOngoing(cluster.KindLogDir.OfBroker(b.ID)) && !d.seesLogDirs(b):
		// ZooKeeper does not show offline replicas, but the broker confirms the problem. Its effects may have changed.
		d.addFailedLogDirs(b)
	}
}

func (d *detector) seesLogDirs(b *cluster.Broker) bool {
	if !d.partitionsKnown() {
		return false
	}
	z := d.snapshot.Summary
	// If all replicas are offline, only the log directories show whether one has failed.
	if b.LogDirs == nil && z.Load(b.ID).ShuttingDown {
		return false
	}
	// After the loss of a controller, or while a topic is new, only full ISRs show that no replica is offline.
	return z.LogDirsKnown || z.Load(b.ID).OutOfSync+z.Offline == 0
}

func (d *detector) addFailedLogDirs(b *cluster.Broker, reasons ...string) {
	key := d.kind.name.OfBroker(b.ID)
	for _, dir := range b.LogDirs {
		if dir.Failed {
			reasons = append(reasons, dir.Path+" has failed")
		}
	}
	p := finding{Problem: cluster.Problem{
		Key: key, Alert: alertLogDirOffline.Name,
		Text:   b.Name() + " has a failed log directory",
		Reason: strings.Join(reasons, ", "),
	}}
	hasLasted := d.isOngoing(key) && d.snapshot.Finished.Sub(d.before[key].Since) >= shutdownPeriod
	if b.HasFailedLogDir() || hasLasted {
		p.Advise(d.repairDisk(b)...)
		d.addWithImpact(p)
		return
	}
	p.Text = b.Name() + " has offline replicas"
	p.Reason += "; either the broker is shutting down, or it has lost a log directory"
	p.Action = "If the broker is shutting down, wait for the shutdown to complete. Otherwise, look for storage errors in its log (server.log)."
	d.warnOfEmptyDisk(&p)
	if !d.impacts.of(key).isCritical() {
		p.tolerated = shutdownPeriod
	}
	d.addWithImpact(p)
}

// repairDisk returns what to do about a failed log directory.
func (d *detector) repairDisk(b *cluster.Broker) cluster.Steps {
	last := d.lastCopiesOn(b)
	format := ""
	if cmp.Or(b.Mode, d.snapshot.Mode) == cluster.ModeKRaft {
		format = " If you use an empty disk, you must first format it as described in the runbook."
	}
	if last.all.count == 0 && d.seesAllPartitions() {
		return cluster.Steps{
			{Text: "Check the broker's log (server.log) to see whether the disk is full or has failed." + keepSegments},
			d.checkRestart(b.ID),
			{Text: "Expand or replace the disk, and restart the broker. If any partitions are offline, do NOT use an empty disk." + format},
		}
	}
	what := "a partition that evenkeel cannot see"
	if last.all.count > 0 {
		what = last.all.of("partition")
	}
	steps := cluster.Steps{
		{Text: "Do NOT start the broker with an empty disk: the failed disk may have the only complete copy of " + what + ". " + emptyLeader},
	}
	if last.otherBrokers.count > 0 {
		steps = append(steps, cluster.Step{Text: "Bring " + last.otherBrokers.brokers() + " back online so that a leader can be elected without data loss."})
	}
	steps = append(steps,
		d.checkRestart(b.ID),
		cluster.Step{Text: "To preserve the data, expand or repair the disk, or copy its files to a new disk. Then restart the broker." + keepSegments},
	)
	if len(last.electable) > 0 {
		steps = append(steps, d.snapshot.UncleanElectionSteps(last.electable)...)
	}
	if last.contested.count > 0 {
		steps = append(steps, d.chooseReplica(last.contested)...)
	}
	end := "Do not use an empty disk until all partitions are back online."
	if last.unreplicated.count > 0 {
		end = fmt.Sprintf("Do not use an empty disk until all replicated partitions are back online. "+
			"If you use an empty disk, you will LOSE all messages in %s.",
			last.unreplicated.of("partition"))
	}
	return append(steps, cluster.Step{Text: end + format})
}

// chooseReplica returns the steps before an unclean election with several candidates. They have no election command,
// because evenkeel cannot tell which replica is best: sizes also depend on retention and compaction.
func (d *detector) chooseReplica(partitions names) cluster.Steps {
	compare := cluster.Step{
		Text: "If (and only if) the data cannot be recovered, compare the other replicas of " + partitions.of("partition") +
			", including those on stopped brokers. " +
			"On each broker, read the end of the partition's newest non-empty .log file. " +
			"The best replica is the one with the highest partitionLeaderEpoch. If there is a tie, choose the replica with the highest lastOffset.",
	}
	if !d.snapshot.IsOlderThan("2.0") {
		compare.Command = cluster.Command("kafka-dump-log.sh", "--files", "SEGMENT.log") + " | grep lastOffset | tail -n 1"
	}
	return cluster.Steps{
		compare,
		{Text: "Kafka elects the first online replica in the replica list, no matter how far behind that replica is. " +
			"Make sure that the broker with the best replica is running. " +
			"Then stop any brokers that have an online replica earlier in the list. " +
			"Stopping a broker can take its other partitions offline or block writes, so run evenkeel check --restart for each broker first."},
		{Text: "Run an unclean election as described in the KafkaOfflinePartitions runbook. " +
			"You will LOSE all messages that the new leader does not have. " +
			"Once the partition has a leader, start the brokers that you stopped."},
	}
}

// lastCopies are partitions in a failed log directory that no other running broker has all messages of.
type lastCopies struct {
	all          names
	unreplicated names
	// electable can only get a leader by an unclean election, and their only candidate is running.
	electable []cluster.PartitionName
	// contested have several candidates for an unclean election, running or not.
	contested names
	// otherBrokers have complete copies, but are not available either.
	otherBrokers names
}

func (d *detector) lastCopiesOn(b *cluster.Broker) (last lastCopies) {
	s := d.snapshot
	var otherBrokers []int32
	for t, p := range d.metadata.Partitions() {
		name := partitionName(t, p)
		if t.Deleting || !slices.Contains(completeReplicas(p), b.ID) || !mayHaveFailed(b, name, p) {
			continue
		}
		works := func(id int32) bool {
			other := s.Broker(id)
			return other != nil && other.Status() == cluster.BrokerAlive && !mayHaveFailed(other, name, p)
		}
		if p.Leader != cluster.NoLeader && slices.ContainsFunc(p.ISR, works) {
			continue
		}
		last.all.add(name.String())
		hasFailed := func(id int32) bool {
			other := s.Broker(id)
			return other != nil && !other.IsDown() && mayHaveFailed(other, name, p)
		}
		intact := slices.DeleteFunc(slices.Clone(p.Electable()), hasFailed)
		candidates := slices.DeleteFunc(slices.Clone(p.Replicas), hasFailed)
		switch {
		case len(p.Replicas) == 1:
			last.unreplicated.add(name.String())
		case len(intact) > 0:
			otherBrokers = append(otherBrokers, intact...)
		case len(candidates) > 1:
			last.contested.add(name.String())
		case slices.ContainsFunc(candidates, works) && cluster.TopicName(t.Name).IsLegal() && len(last.electable) < maxRepairs:
			last.electable = append(last.electable, name)
		}
	}
	last.otherBrokers = brokerNames(slices.DeleteFunc(otherBrokers, func(id int32) bool { return id == b.ID }))
	return last
}

// mayHaveFailed reports whether a replica is offline, or in none of the log directories that its broker has left.
func mayHaveFailed(b *cluster.Broker, name cluster.PartitionName, p *cluster.Partition) bool {
	if slices.Contains(p.Offline, b.ID) {
		return true
	}
	_, isReported := b.ReplicaSize(name)
	return b.HasFailedLogDir() && !isReported
}
