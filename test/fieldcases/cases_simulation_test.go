//go:build simulation || race

package fieldcases

import "testing"

// TestOtherNetworks checks that the alerts for a dead server do not depend on what is found at its address.
func TestOtherNetworks(t *testing.T) {
	forEachCase(t, func(t *testing.T, c fieldCase, data []byte) {
		if c.Pending != "" || !deadServer.Match(data) {
			return
		}
		for _, f := range compareNetworks(t, data, play(t, data, inMemory)) {
			t.Error(f)
		}
	})
}

func TestLongFieldCases(t *testing.T) {
	forEachCase(t, func(t *testing.T, c fieldCase, data []byte) {
		if isLong(t, c) {
			checkCase(t, c, data)
		}
	})
}
