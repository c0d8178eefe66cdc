package problems

import (
	"github.com/evenkeel/evenkeel/internal/advice"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

// emptyDiskWarning returns the warning that brokers need their data to start, unless others are known to have it.
func emptyDiskWarning(d *detect.Detector, key cluster.ProblemKey) advice.Advice {
	switch i := d.Impacts.Of(key); {
	case i.Offline.Count > i.Unreplicated, !d.SeesAllPartitions():
		return keepData(d)
	case i.HasOffline():
		return onlyCopy(i.Offline)
	default:
		return advice.Advice{}
	}
}

func keepData(d *detect.Detector) advice.Advice {
	if d.HasOneBroker() {
		return advice.DataLoss("empty disk", "Do NOT start the broker with an empty disk: it has the only copy of all messages.")
	}
	return advice.KeepData
}

func onlyCopy(partitions cluster.Names) advice.Advice {
	return advice.DataLoss("only copy", "If a broker starts with an empty disk, you LOSE all messages in %s (replication factor 1).", partitions.Of("partition"))
}
