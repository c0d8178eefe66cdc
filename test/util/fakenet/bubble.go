package fakenet

import (
	"testing"
	"testing/synctest"
	"time"
)

// start is later than the timestamps that fake servers send. The clock of synctest starts in the year 2000.
var start = time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC)

// Test is like [synctest.Test], but the clock starts in 2025, and runs on for a minute after the test and its
// cleanups. Client libraries have goroutines that sleep before they notice a closed connection, which synctest would
// report as a deadlock.
func Test(t *testing.T, test func(*testing.T)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) })
		time.Sleep(time.Until(start))
		test(t)
	})
}

// Run runs a subtest with [Test].
func Run(t *testing.T, name string, test func(*testing.T)) {
	t.Helper()
	t.Run(name, func(t *testing.T) { Test(t, test) })
}
