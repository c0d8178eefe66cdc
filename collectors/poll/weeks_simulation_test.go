//go:build simulation

package poll_test

import "testing"

// TestWeeks plays short cases, with restarts of evenkeel at random times.
func TestWeeks(t *testing.T) { playCases(t, "testdata/weeks/*.yaml") }
