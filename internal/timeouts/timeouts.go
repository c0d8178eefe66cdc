// Package timeouts has the timeouts that tests of other packages extend, because a busy machine can exceed them and
// no fake clock can be used with real sockets. Only tests change them.
package timeouts

import "time"

// StateWrite is how long a caller waits until the state file is on the disk.
var StateWrite = 5 * time.Second
