package rebalance

import (
	"slices"

	"github.com/evenkeel/evenkeel/internal/advice"
)

// These are the remedies of the rules. They contain nothing that changes from poll to poll, because they become labels.
// None of them suggests an election, which another rule may block.
var (
	repairMetadata = advice.Do("repair metadata", "Fix what is keeping evenkeel from reading the cluster metadata. "+
		"For Kafka versions before 2.4, set zookeeper.servers.")
	repairLock = advice.Do("repair lock", "Restore evenkeel's access to the election lock. "+
		"Without ZooKeeper, the __consumer_offsets topic must accept writes, and evenkeel's user needs READ on the group that rebalance.lock_path names. "+
		`If this is the only instance, you can set rebalance.lock_path to "" instead.`)
	askAndResume     = advice.Do("resume", "Find out whether the pause is still needed. If it is not, run evenkeel resume.")
	grantPermission  = advice.Do("grant election permission", "Grant the missing permission to evenkeel's user.")
	repairController = advice.Do("repair controller", "Fix the problem with the controller first. "+
		"If evenkeel check does not report one, check the controller's log (controller.log) for errors.")
	repairBrokers = advice.Do("repair brokers", "Get the replicas back in sync first. evenkeel check shows which broker needs attention, and what to do.")
	awaitWindow   = advice.Do("await window", "If a maintenance window has passed without restoring the leaders, check the Elections page for a pause or a failed run, "+
		"and make sure that rebalance.windows leaves enough time. Otherwise, wait for the next window.")
	awaitReplica = advice.Do("await replica", "Wait for any reassignment to finish, "+
		"and make sure that the preferred leaders are in sync and accept connections and writes.")
	liftExclusion = advice.Do("lift exclusion", "If the exclusion is no longer needed, lift it with evenkeel exclude BROKER --for=0s, "+
		"or change rebalance.exclude_brokers or rebalance.topics.")
	repairLeader  = advice.Do("repair preferred leader", "Fix the broker's own problem before it gets more leaders. evenkeel check or the alert's runbook shows how.")
	awaitSettling = advice.Do("await settling", "Wait until evenkeel has seen the preferred leaders stay healthy for long enough (rebalance.settle).")
	awaitBackoff  = advice.Do("await backoff", "Check the broker's log to find out why it keeps losing leadership. "+
		"evenkeel will try again by itself, at the time shown on the Elections page.")
)

// Remedy returns what to do about a reason.
func (reason Reason) Remedy() advice.Advice {
	// Without metadata, no rule can be applied.
	if reason == MetadataUnavailable {
		return repairMetadata
	}
	for _, r := range slices.Concat(clusterRules, partitionRules) {
		if r.reason == reason {
			return r.remedy
		}
	}
	return advice.Advice{}
}
