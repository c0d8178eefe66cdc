//go:build simulation || race

package lives

import "testing"

// TestOverridesKeepGates tries one override for each fault. TestAlertsDemands_AllOverridesKeepGates tries the others.
func TestOverridesKeepGates(t *testing.T) {
	for _, f := range gatedFaults {
		t.Run(f.alert, func(t *testing.T) {
			t.Parallel()
			f.play(t, f.override)
		})
	}
}
