// Package retry decides when a request that has failed may be sent again.
package retry

import "time"

// Backoff holds back a request after failures. The zero value allows it. It is not safe for concurrent use.
type Backoff struct {
	// Err is the error of the last request.
	Err error
	// Failures counts the requests that have failed in a row.
	Failures int
	// Due is when the next request may be sent.
	Due   time.Time
	since time.Time
}

// Wait returns how long to wait after some failures in a row, given the time since the first one.
type Wait func(failures int, failing time.Duration) time.Duration

// Fixed waits for the same time after each failure.
func Fixed(wait time.Duration) Wait {
	return func(int, time.Duration) time.Duration { return wait }
}

// Doubling waits as long as the requests have been failing, up to a limit. A brief failure therefore costs little.
func Doubling(limit time.Duration) Wait {
	return func(_ int, failing time.Duration) time.Duration { return min(failing, limit) }
}

// Check returns the last error until the next request is due.
func (b Backoff) Check(now time.Time) error {
	if now.Before(b.Due) {
		return b.Err
	}
	return nil
}

// Record stores the result of a request. A nil error ends the backoff.
func (b *Backoff) Record(now time.Time, err error, wait Wait) {
	if err == nil {
		*b = Backoff{}
		return
	}
	if b.Err == nil {
		b.since = now
	}
	b.Err = err
	b.Failures++
	b.Due = now.Add(wait(b.Failures, now.Sub(b.since)))
}
