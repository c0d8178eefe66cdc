// Package timeouts limits how long callers wait.
package timeouts

import (
	"context"
	"time"
)

// StateWrite is how long a caller waits until the state file is on the disk. Only tests change it, because a busy
// machine can exceed it and no fake clock can be used with real sockets.
var StateWrite = 5 * time.Second

// Sleep waits for d. It returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}
