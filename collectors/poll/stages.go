package poll

import (
	"context"
	"time"
)

// A poll has three stages, each with its own deadline:
//
//  1. Within half of the poll timeout, it queries every ZooKeeper server and sends a liveness check to every known
//     broker. In parallel, it reads the broker registrations, the controller and the partitions. The check of a broker
//     that is discovered late may continue into the second stage. A broker that does not respond is skipped for the
//     rest of the poll. The poll does not wait for a silent broker that has left the cluster without replicas.
//  2. Within three quarters of the timeout, it reads the controller quorum, the groups and their committed offsets.
//  3. In the remaining time, it reads start and end offsets from each leader, the ends of past epochs and of some
//     replicas, and then what is due: a batch of topic configs, log directories, throttle rates and last stable offsets.
//     Finally, it searches for the ages of unread messages.
//
// A ZooKeeper read that misses its deadline is not cancelled. The connection stays open as long as the server answers
// other requests, because reconnecting would lose the watches.

// Share of the poll timeout by which each stage has to end. Time that a stage does not use is
// available to the next ones.
const (
	stage1Share = 0.5
	stage2Share = 0.75
)

// stage runs f with a deadline at the given share of the poll timeout.
func (r *pollState) stage(ctx context.Context, share float64, f func(context.Context)) {
	ends := r.Started.Add(time.Duration(float64(r.reader.cfg.Poll.Timeout) * share))
	ctx, cancel := context.WithDeadline(ctx, ends)
	defer cancel()
	f(ctx)
}

// withShare limits a call to one of several equal parts of the stage's remaining time, so that there is time
// for others.
func withShare(ctx context.Context, parts int) (context.Context, context.CancelFunc) {
	deadline, _ := ctx.Deadline()
	return context.WithTimeout(ctx, time.Until(deadline)/time.Duration(parts))
}

// leaveTime runs a read that leaves a fifth of the remaining time to later reads. Otherwise a request that hangs in
// every poll would keep them from ever running.
func leaveTime(ctx context.Context, read func(context.Context)) {
	deadline, _ := ctx.Deadline()
	ctx, cancel := context.WithTimeout(ctx, time.Until(deadline)*4/5)
	defer cancel()
	read(ctx)
}
