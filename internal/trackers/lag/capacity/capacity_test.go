package capacity

import (
	"slices"
	"testing"

	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// needed returns how many consumers that read 25 messages per second a group needs, or 0 if it lacks none.
func needed(flows []flow, members int) int {
	if c := judgeConsumers(flows, 25, members); c != nil {
		return c.Needed
	}
	return 0
}

func TestUnevenAssignmentIsNoLackOfCapacity(t *testing.T) {
	flows := slices.Repeat([]flow{{rate: 10}}, 4)
	clustertest.Equal(t, "one member", needed(flows, 1), 2)
	clustertest.Equal(t, "two members", needed(flows, 2), 0)
}

func TestIdlePartitionsInflateNoNumber(t *testing.T) {
	busy := slices.Repeat([]flow{{rate: 10}}, 4)
	clustertest.Equal(t, "2 idle partitions", needed(append(make([]flow, 2), busy...), 1), 3)
	clustertest.Equal(t, "96 idle partitions", needed(append(make([]flow, 96), busy...), 1), 0)
}
