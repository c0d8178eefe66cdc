package collectors

import (
	"testing"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func TestProbeHasNoResultWhileStarting(t *testing.T) {
	for _, isStarting := range []bool{true, false} {
		s := &cluster.Snapshot{Probing: &cluster.Probing{IsStarting: isStarting}}
		if probeCollector.applies(s) == isStarting {
			t.Errorf("starting: %t, and the collector applies: %t", isStarting, isStarting)
		}
	}
}
