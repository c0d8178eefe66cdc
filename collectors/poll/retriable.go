package poll

import (
	"fmt"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// Retriable errors are part of normal transitions: a leader was just elected, a coordinator is
// loading its groups. They are only reported if they last for this time, and for this number
// of polls.
const (
	minRetriable   = time.Minute
	retriablePolls = 3
)

// retriableErrors contains when each retriable error was first seen, if it was also seen in
// the last poll.
type retriableErrors map[retriableKey]time.Time

type retriableKey struct {
	source cluster.Source
	target string
}

// filter removes the retriable faults that have not lasted long enough from the outcomes of a
// poll.
func (e *retriableErrors) filter(outcomes map[cluster.Source]cluster.Outcome, now time.Time, interval time.Duration) {
	last := *e
	seen := retriableErrors{}
	for source, o := range outcomes {
		var kept []cluster.Fault
		for _, f := range o.Faults {
			if f.Reason != cluster.ReasonRetriable {
				kept = append(kept, f)
				continue
			}
			key := retriableKey{source, f.Target}
			since, known := last[key]
			if !known {
				since = now
			}
			seen[key] = since
			if now.Sub(since) >= max(minRetriable, retriablePolls*interval) {
				kept = append(kept, f)
			} else {
				o.Passing = append(o.Passing, f)
			}
		}
		if len(kept) == 0 && kafka.IsRetriable(o.Err) {
			o.Err = fmt.Errorf("%w: %w", cluster.ErrNotReady, o.Err)
		}
		o.Faults = kept
		outcomes[source] = o
	}
	*e = seen
}

// moreSevere returns the error to report for several partitions: the first one that is not
// retriable, if any.
func moreSevere(first, next error) error {
	if first == nil || next != nil && kafka.IsRetriable(first) && !kafka.IsRetriable(next) {
		return next
	}
	return first
}
