package replication

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/evaluate/problems/detect"
	"github.com/evenkeel/evenkeel/internal/testutil/clustertest"
)

func TestUnknownStartMayBeRecent(t *testing.T) {
	d := &detect.Detector{Snapshot: clustertest.InRacks("-")}
	clustertest.Equal(t, "may have restarted", mayHaveRestarted(d, cluster.Broker{Registration: &cluster.Registration{}}), true)
}

func TestStepNamesFollower(t *testing.T) {
	clustertest.WantText(t, checkFetchers(2).Steps[0].Text, "follower 2")
}
