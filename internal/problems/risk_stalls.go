package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const reassignmentsUnknown = "the running reassignments could not be read"

func (a *assessment) checkReassignments() {
	s := a.snapshot
	if !s.Summary.ReassignmentsKnown || !s.Summary.StatesKnown {
		a.doubtAll(reassignmentsUnknown)
		return
	}
	var all exposures
	stalled := map[*cluster.Partition]cluster.Reassignment{}
	for _, move := range s.Reassignments {
		t := a.metadata.Topic(move.Topic)
		if p := t.Partition(move.Partition); p != nil && move.IsStalled {
			all.add(t, p)
			stalled[p] = move
		}
	}
	if n := len(s.Reassignments) - len(stalled); n > 0 {
		a.Note = cluster.Partitions(n, "is", "are") + " being moved, and not known to have stalled."
	}
	all = a.rank(all)
	if len(all) == 0 {
		return
	}
	partitions := all.partitionNames()
	worst := all[0].partitions[0]
	reason, action := a.whyStalled(all[0].topic, worst, stalled[worst].Awaited)
	a.Finding = &cluster.Problem{
		Text:    "The reassignment of " + all.subject() + " makes no progress",
		Reason:  fmt.Sprintf("%s has got no closer for %s: %s", partitions.first[0], cluster.Duration(s.Finished.Sub(stalled[worst].Progressed)), reason),
		Effects: []cluster.Effect{partitions.effect("the old replicas of %s stay in use", cluster.Partitions(partitions.count, "", ""))},
		Action:  action,
	}
	if moves := cancelable(s, all.worst()); len(moves) > 0 && !s.IsOlderThan("2.6") {
		a.Finding.Action += fmt.Sprintf(" Or cancel it for %s, which discards what was copied.", cluster.Partitions(len(moves), "", "")) + all.coverage()
		a.Finding.Command = s.CancelCommand(moves)
	}
}

func (a *assessment) whyStalled(t *cluster.Topic, p *cluster.Partition, copying []int32) (reason, action string) {
	if p.Leader == cluster.NoLeader {
		return "it has no leader", "Start the brokers of its in-sync replicas."
	}
	for _, id := range copying {
		if a.snapshot.IsUnregistered(id) {
			return fmt.Sprintf("broker %d is down", id), fmt.Sprintf("Start broker %d.", id)
		}
	}
	for _, id := range copying {
		if rate, isThrottled := a.snapshot.ThrottleOfCopy(t, p, id); isThrottled {
			return fmt.Sprintf("a throttle limits the copying to broker %d%s", id, toRate(rate)), "Raise the throttle well above the rate of the producers."
		}
	}
	return "its new replicas do not catch up with the leader", "Check the disks of the new replicas, and ReplicaFetcher errors in the logs of their brokers."
}

// cancelable returns the partitions that would still accept writes without their new replicas, at most maxRepairs.
func cancelable(s *cluster.Snapshot, all exposures) (moves []cluster.Move) {
	for _, e := range all {
		for _, p := range e.partitions {
			left := slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return s.IsUnregistered(id) || slices.Contains(p.Adding, id) })
			needed := min(e.topic.MinISR, len(p.Replicas)-len(p.Adding))
			if len(left) >= max(needed, 1) {
				moves = append(moves, cluster.Move{PartitionName: partitionName(e.topic, p), Replicas: p.Replicas})
			}
		}
	}
	return moves[:min(len(moves), maxRepairs)]
}

func (all exposures) partitionNames() (partitions names) {
	for _, e := range all {
		for _, p := range e.partitions {
			partitions.add(partitionName(e.topic, p).String())
		}
	}
	return partitions
}

const (
	// defaultTransactionTimeout is the default of transaction.max.timeout.ms.
	defaultTransactionTimeout = 15 * time.Minute
	// abortTime is how long a coordinator gets to abort a transaction that has timed out.
	abortTime = 5 * time.Minute
)

func (a *assessment) checkTransactions() {
	found := a.snapshot.Transactions
	if found.Err != nil {
		a.Unknown = found.Err.Error()
	}
	timeout := cmp.Or(found.MaxTimeout, defaultTransactionTimeout)
	var all exposures
	hanging := map[*cluster.Partition]cluster.OpenTransaction{}
	for _, open := range found.Lasting {
		t := a.metadata.Topic(open.Topic)
		p := t.Partition(open.Partition)
		if p != nil && t.Identity() == open.TopicID && open.Seen.Sub(open.Since) >= timeout+abortTime {
			all.add(t, p)
			hanging[p] = open
		}
	}
	if n := found.Open - len(hanging); n > 0 {
		a.Note = fmt.Sprintf("%s an open transaction. It hangs once a running evenkeel has seen it open for %s.",
			cluster.Partitions(n, "has", "have"), cluster.Duration(timeout+abortTime))
	}
	all = a.rank(all)
	if len(all) == 0 {
		return
	}
	worst := hanging[all[0].partitions[0]]
	limit := "transaction.max.timeout.ms"
	if found.MaxTimeout == 0 {
		limit = "the default of " + limit
	}
	a.Finding = &cluster.Problem{
		Text: "A transaction hangs in " + all.subject(),
		Reason: fmt.Sprintf("the last stable offset of %s has stayed below the end for %s, and %s is %s",
			worst.PartitionName, cluster.Duration(worst.Seen.Sub(worst.Since)), limit, cluster.Duration(timeout)),
		Effects: transactionEffects(all),
	}
	a.suggestAbort(worst)
}

func transactionEffects(all exposures) (effects []cluster.Effect) {
	isCompacted := func(e exposure) bool {
		return e.topic.Name == cluster.OffsetsTopic || strings.Contains(e.topic.Settings.CleanupPolicy, "compact")
	}
	compacted := slices.DeleteFunc(slices.Clone(all), func(e exposure) bool { return !isCompacted(e) }).partitionNames()
	if compacted.count > 0 {
		effects = append(effects, compacted.effect("compaction has stopped for %s, so the log grows without limit", cluster.Partitions(compacted.count, "", "")))
	}
	blocked := all.partitionNames()
	return append(effects, blocked.effect("consumers with read_committed get no later messages from %s", cluster.Partitions(blocked.count, "", "")))
}

// suggestAbort suggests to abort one transaction, since each needs a decision.
func (a *assessment) suggestAbort(open cluster.OpenTransaction) {
	if a.snapshot.IsOlderThan("3.0") {
		a.Finding.Action = "Abort the transaction. Before Kafka 3.0, that takes the ID of its producer; see the runbook."
		return
	}
	tool := "kafka-transactions.sh " + a.snapshot.ToolAddress("3.0")
	partition := fmt.Sprintf("--topic %s --partition %d", open.Topic, open.Partition)
	a.Finding.Action = "First confirm that no coordinator knows the transaction, as the runbook shows. Then abort it, which DISCARDS its messages."
	a.Finding.Command = fmt.Sprintf("%s abort %s --start-offset %d", tool, partition, open.Offset)
}
