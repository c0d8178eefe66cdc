//go:build simulation

package exporter

import (
	"testing"
	"time"
)

// The outages begin between the requests of the poll that reads the configs again.
func TestZooKeeperOutageWhileConfigsAreRead(t *testing.T) {
	for d := time.Duration(0); d < 250*time.Millisecond; d += 15 * time.Millisecond {
		checkOutageWithOneFlag(t, 4*time.Minute+15*time.Second+d)
	}
}
