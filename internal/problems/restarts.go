package problems

import (
	"fmt"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// emptyLeader is what happens if the last in-sync replica returns without its data.
	emptyLeader = "The empty replica would become the leader, and the other replicas would delete their messages."
	// keepData follows the advice to start brokers that offline partitions may wait for.
	keepData = " Do NOT start a broker with an empty disk while partitions are offline. " + emptyLeader
)

// seesAllPartitions reports whether a partition without a leader would be noticed.
func (d *detector) seesAllPartitions() bool {
	return d.partitionsKnown() && d.snapshot.Summary.Unreadable == 0 && !d.snapshot.HiddenTopics
}

// warnOfEmptyDisk adds to the advice to start brokers that they need their data, unless others are known to have it.
func (d *detector) warnOfEmptyDisk(p *finding) {
	if d.impacts.of(p.Key).hasOffline() || !d.seesAllPartitions() {
		p.Action += keepData
	}
}

// checkRestart returns the step that comes before each advice to restart a running broker. It has a command because a
// notification may be read long after the poll.
func (d *detector) checkRestart(broker int32) cluster.Step {
	step := cluster.Step{
		Text:    fmt.Sprintf("Check that broker %d can be stopped safely.", broker),
		Command: cluster.Command("evenkeel", "check", "--cluster="+d.snapshot.Cluster, fmt.Sprint("--restart=", broker)),
	}
	if verdict, reason := d.snapshot.RestartImpact(broker).Verdict(); verdict == cluster.Critical {
		step.Text = fmt.Sprintf("If broker %d stopped now, %s. If possible, fix this and repeat the check before you stop the broker.", broker, reason)
	}
	if doubt := cluster.ControllerDoubt(d.snapshot, broker); doubt != "" {
		step.Text += " Partition leadership may not move to other brokers, because " + doubt + "."
	}
	return step
}
