package rebalance

import (
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/trackers/replication"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// unsettled also makes internal topics wait for the other partitions of their broker, but only for
// another settle time: a replica that leaves the ISR again and again must not block them.
func (e *evaluation) unsettled(c *Candidate) (string, time.Time) {
	if e.p.Manual.waivesSettling() {
		return "", time.Time{}
	}
	ready := e.m.Observer.readyFor(c)
	if e.p.Manual.reorders() {
		ready = e.m.Observer.upFor(c.Preferred)
	}
	ready = min(ready, replication.StableFor(e.s, cluster.Replica{Topic: c.Topic, Partition: c.ID, Broker: c.Preferred}))
	left := e.p.Settle - ready
	switch r, isTrusted := e.trustedRestart(c.Preferred); {
	case !isTrusted, left <= 0:
	case r.Ended.IsZero():
		return fmt.Sprintf("broker %d is still catching up after its restart", c.Preferred), time.Time{}
	// Nothing has started the settle period again since the restart, and evenkeel has watched all of that time. The first
	// poll interval does not count, because a busy controller may then show older ISRs once more.
	case ready+e.p.Interval >= e.s.Finished.Sub(r.Ended):
		if until := r.Stopped.Add(e.p.Interval); until.After(e.s.Finished) {
			return fmt.Sprintf("broker %d stopped less than a poll ago", c.Preferred), until
		}
		left = 0
	}
	withOthers := max(left, e.settling[c.Preferred])
	if cluster.IsCoordinatorTopic(c.Topic) {
		left = min(withOthers, left+e.p.Settle)
	} else {
		e.settling[c.Preferred] = withOthers
	}
	if left <= 0 {
		return "", time.Time{}
	}
	until := e.s.Finished.Add(left)
	if ready >= e.p.Settle {
		return fmt.Sprintf("internal topics are waiting for other partitions of broker %d", c.Preferred), until
	}
	if e.m.Observer.isAllItSaw(ready) {
		return fmt.Sprintf("evenkeel has not yet watched the replica on broker %d for %s", c.Preferred, humanize.Duration(e.p.Settle)), until
	}
	return fmt.Sprintf("the replica on broker %d has been available as the preferred leader for less than %s", c.Preferred, humanize.Duration(e.p.Settle)), until
}

// trustedRestart returns the last restart of a broker if that can spare its replicas the settle period.
func (e *evaluation) trustedRestart(broker int32) (last cluster.Restart, isTrusted bool) {
	node := cluster.NodeName(broker)
	last, found := cluster.LastRestart(e.s, node)
	if !e.p.TrustsRestarts || e.p.Manual.reorders() {
		return last, false
	}
	if !found || !last.IsOrderly() {
		return last, false
	}
	// An orderly restart does not make up for a failed trial, another problem or a crash shortly before it.
	if last.Stopped.Sub(e.m.Observer.brokers[broker].hadProblem) < e.p.Settle {
		return last, false
	}
	isRecentFailure := func(r cluster.Restart) bool { return !r.IsOrderly() && last.Stopped.Sub(r.Ended) < e.p.Settle }
	return last, !slices.ContainsFunc(e.s.Restarts[node], isRecentFailure)
}
