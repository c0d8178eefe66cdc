//go:build verify

package lives

import "testing"

// TestAlertsDemands_AllOverridesKeepGates checks that no override, looser or stricter, changes an election or a restart
// check.
func TestAlertsDemands_AllOverridesKeepGates(t *testing.T) {
	for _, f := range gatedFaults {
		t.Run(f.alert, func(t *testing.T) {
			t.Parallel()
			usual := f.play(t, "enabled: true")
			for _, override := range overrideValues(f.alert) {
				t.Run(override, func(t *testing.T) {
					for i, got := range f.play(t, override) {
						if got != usual[i] {
							t.Fatalf("got %s, want %s", got, usual[i])
						}
					}
				})
			}
		})
	}
}
