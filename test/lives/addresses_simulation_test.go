//go:build simulation || race

package lives

import (
	"fmt"
	"testing"
)

// TestRestartsOnEachNetwork checks that the network does not decide whether a restart is orderly.
func TestRestartsOnEachNetwork(t *testing.T) {
	// Each broker stops at another moment of a poll, and stays out of reach after its start, as with a cached name.
	roll := ""
	for id, delay := range []string{"100ms", "1s", "4s"} {
		roll += fmt.Sprintf("wait until %s into the next poll; stop %d cleanly; wait 9s; cut off broker %[2]d; start %[2]d again; "+
			"wait 25s; heal the network of broker %[2]d; wait 2m; ", delay, id)
	}
	const (
		voters = "roll the voters with 12s of downtime; "
		faults = "kill broker 0; wait 2m; start broker 0; wait 2m; freeze broker 1; wait 2m; start broker 1; wait 2m; " +
			"wait until 1s into the next poll; kill broker 2; wait 8s; start broker 2; wait 2m; "
		removed = "add a broker; wait 2m; drain and stop broker 3; wait 2m; expect a quick poll; "
	)
	for name, c := range map[string]struct {
		release, steps  string
		orderly, others int
	}{
		"after a scale-down":     {"4.4", removed + roll, 3, 0},
		"beside a silent broker": {"4.4", "add a broker; wait 2m; cut off broker 3; wait 1m; " + roll + faults, 3, 4},
		"beside a dead server":   {"3.9", "stop voter 0; wait 1m; " + roll + faults, 3, 4},
		"ZooKeeper":              {"3.9", voters + voters + voters + "wait 2m; expect no alert so far; ", 9, 0},
	} {
		for _, network := range values["NETWORK"] {
			t.Run(name+"/"+network, func(t *testing.T) {
				t.Parallel()
				const format = "Kafka %s; use the %s network; poll every 15s; wait 1m; %sexpect %d orderly restarts and %d others"
				if v, _ := play(t, scriptOf(t, fmt.Sprintf(format, c.release, network, c.steps, c.orderly, c.others))); v != nil {
					t.Error(v)
				}
			})
		}
	}
}
