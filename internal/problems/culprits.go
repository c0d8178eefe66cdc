package problems

import (
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/lifecycle"
	"github.com/evenkeel/evenkeel/internal/problems/detect"
)

func electableBrokers(d *detect.Detector, _ *cluster.Problem) []lifecycle.Observation {
	return d.NodeCulprits(d.Snapshot.History.Electable)
}
