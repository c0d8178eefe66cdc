package restart

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestReasonCountsAllPartitions(t *testing.T) {
	one := make([]cluster.PartitionName, 1)
	two := make([]cluster.PartitionName, 2)
	for want, impact := range map[string]Impact{
		"2 partitions would go offline":                                                             {Offline: two},
		"3 partitions would go offline, including 1 without another replica":                        {Offline: two, Unreplicated: one},
		"1 partition would go offline; 2 partitions would be below min ISR":                         {Offline: one, UnderMinISR: two},
		"2 partitions would be below min ISR; 1 partition without another replica would go offline": {UnderMinISR: two, Unreplicated: one},
	} {
		verdict, reason := impact.Verdict()
		clustertest.Equal(t, "verdict", verdict, cluster.Critical)
		clustertest.Equal(t, "reason", reason, want)
	}
}
