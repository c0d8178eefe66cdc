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
		return d.keepData()
	case i.hasOffline():
		return onlyCopy(i.offline)
	default:
		return advice.Advice{}
	}
}

func (d *detector) keepData() advice.Advice {
	if d.hasOneBroker() {
		return advice.DataLoss("empty disk", "Do NOT start the broker with an empty disk: it has the only copy of all messages.")
	}
	return advice.KeepData
}

func onlyCopy(partitions cluster.Names) advice.Advice {
	return advice.DataLoss("only copy", "If a broker starts with an empty disk, you LOSE all messages in %s (replication factor 1).", partitions.Of("partition"))
}

// checkRestart returns the step that comes before each advice to restart a running broker. It has a command because a
// notification may be read long after the poll.
func (d *detector) checkRestart(broker int32) advice.Advice {
	if d.hasOneBroker() {
		return advice.Do("unsafe restart", "Prepare for an outage: broker %d is the only broker, so clients cannot produce or consume while it restarts.", broker)
	}
	doubt := ""
	if reason := cluster.ControllerDoubt(d.snapshot, broker); reason != "" {
		doubt = " Partition leadership may not move to other brokers, because " + reason + "."
	}
	step := advice.Do("check restart", "Check that broker %d can be stopped safely.%s", broker, doubt)
	impact := d.snapshot.RestartImpact(broker)
	switch verdict, reason := impact.Verdict(); {
	case verdict != cluster.Critical:
	case cluster.CountBrokers(d.snapshot) == 2 && d.snapshot.RestartObstacle([]int32{broker}, impact).IsPermanent:
		step = advice.Do("unsafe restart", "Prepare for an outage: in this cluster of two, broker %d cannot be stopped safely, because %s.%s", broker, reason, doubt)
	default:
		step = advice.Do("unsafe restart", "Broker %d cannot be stopped safely now: %s. If possible, fix this and repeat the check before you stop the broker.%s", broker, reason, doubt)
	}
	return step.Run(advice.Shell("evenkeel", "check", "--cluster="+d.snapshot.Cluster, fmt.Sprint("--restart=", broker)))
}
