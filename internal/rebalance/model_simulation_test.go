//go:build simulation || verify

package rebalance

import (
	"strings"
	"testing"
)

// TestRebalanceModel_Invariants simulates clusters with random faults, and compares every election with an oracle that
// knows the truth. Then all faults end but two: one broker is in a crash loop and one stays down. All
// other leaders must return in bounded time.
func TestRebalanceModel_Invariants(t *testing.T) {
	elections := 0
	losses := 0
	for seed := range uint64(modelClusters) {
		m := newModel(seed)
		m.play()
		if m.failure == "" {
			m.recover()
		}
		if m.failure != "" {
			t.Errorf("seed %d: %s\n%s", seed, m.failure, strings.Join(m.trail[max(len(m.trail)-40, 0):], "\n"))
		}
		elections += m.elections
		losses += m.losses
	}
	if elections < 5*modelClusters || losses < modelClusters/10 {
		t.Errorf("%d elections and %d losses prove little", elections, losses)
	}
}
