package problems

import (
	"fmt"

	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// seesAllPartitions reports whether a partition without a leader would be noticed.
func (d *detector) seesAllPartitions() bool {
	return d.partitionsKnown() && d.snapshot.Summary.Unreadable == 0 && !d.snapshot.HiddenTopics
}

// emptyDiskWarning returns the warning that brokers need their data to start, unless others are known to have it.
func (d *detector) emptyDiskWarning(key cluster.ProblemKey) advice.Advice {
	switch i := d.impacts.of(key); {
	case i.offline.Count > i.unreplicated, !d.seesAllPartitions():
		return advice.KeepData
	case i.hasOffline():
		return onlyCopy(i.offline)
	default:
		return advice.Advice{}
	}
}

func onlyCopy(partitions cluster.Names) advice.Advice {
	return advice.DataLoss("only copy", "If a broker starts with an empty disk, you LOSE all messages in %s (replication factor 1).", partitions.Of("partition"))
}

// checkRestart returns the step that comes before each advice to restart a running broker. It has a command because a
// notification may be read long after the poll.
func (d *detector) checkRestart(broker int32) advice.Advice {
	doubt := ""
	if reason := cluster.ControllerDoubt(d.snapshot, broker); reason != "" {
		doubt = " Partition leadership may not move to other brokers, because " + reason + "."
	}
	step := advice.Do("check restart", "Check that broker %d can be stopped safely.%s", broker, doubt)
	if verdict, reason := d.snapshot.RestartImpact(broker).Verdict(); verdict == cluster.Critical {
		step = advice.Do("unsafe restart", "Broker %d cannot be stopped safely now: %s. If possible, fix this and repeat the check before you stop the broker.%s", broker, reason, doubt)
	}
	return step.Run(advice.Shell("evenkeel", "check", "--cluster="+d.snapshot.Cluster, fmt.Sprint("--restart=", broker)))
}
