package zkcheck

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/util/timeouts"
)

const (
	// maxWaiting is how many requests may be unanswered in the whole cluster before further ones are held back.
	maxWaiting = 2
	// A request that fails within rejectionTime was rejected, and is not waiting for ZooKeeper.
	rejectionTime = time.Second
	// suspectTime is how long a broker that alone is cut off from ZooKeeper can stay in the cluster. Its session expires
	// meanwhile.
	suspectTime = 45 * time.Second
)

// update changes the reads in the store. During change, c.reads are the current ones.
func (c *Check) update(r *round.Round, change func(*blocked.ZooKeeperReads)) {
	c.clusterID = cmp.Or(r.ClusterID, c.clusterID)
	r.Blocked.Update(c.clusterID, func(stored *blocked.Requests) {
		c.reads = stored.ZooKeeper
		z := &c.reads
		z.Waiting = slices.DeleteFunc(z.Waiting, isOlderThan(blocked.MaxAge))
		z.Suspect = slices.DeleteFunc(z.Suspect, isOlderThan(blocked.MaxAge))
		change(z)
		if len(z.Waiting) == 0 {
			*z = blocked.ZooKeeperReads{Suspect: z.Suspect}
		}
		stored.ZooKeeper = z.Clone()
	})
}

// isOlderThan also matches what a clock that has been set back shows as far in the future.
func isOlderThan(age time.Duration) func(blocked.Read) bool {
	return func(read blocked.Read) bool { return time.Since(read.At).Abs() >= age }
}

func count(reads []blocked.Read, broker int32) (n int) {
	for _, read := range reads {
		if read.Broker == broker {
			n++
		}
	}
	return n
}

// overdue returns the waiting requests, except those that another process has only just sent.
func (c *Check) overdue() []blocked.Read {
	return slices.DeleteFunc(slices.Clone(c.reads.Waiting), func(read blocked.Read) bool {
		return c.open[read.Broker] == nil && !isOlderThan(answerWait)(read)
	})
}

// threads returns how many of a broker's threads may be blocked by an outage, or because it has just been cut off.
func (c *Check) threads(n kafka.Node) int {
	recent := slices.DeleteFunc(slices.Clone(c.reads.Suspect), isOlderThan(suspectTime))
	return count(c.reads.Waiting, n.ID) + count(recent, n.ID)
}

// isSuspect reports whether a broker may be cut off from a ZooKeeper that works. One that stays in the cluster and keeps
// leaving requests unanswered is avoided for longer each time.
func (c *Check) isSuspect(n kafka.Node) bool {
	if c.disputed.Broker == n.ID && !isOlderThan(suspectTime)(c.disputed) {
		return true
	}
	own := slices.DeleteFunc(slices.Clone(c.reads.Suspect), func(read blocked.Read) bool { return read.Broker != n.ID })
	// The requests of one outage were released together, and count once.
	own = slices.CompactFunc(own, func(a, b blocked.Read) bool { return a.At.Equal(b.At) })
	if len(own) == 1 {
		return !isOlderThan(suspectTime)(own[0])
	}
	return time.Now().Before(nextRequest(own))
}

// nextRequest returns when a further request may be sent. The delay doubles with each one.
func nextRequest(waiting []blocked.Read) time.Time {
	if len(waiting) < maxWaiting {
		return time.Time{}
	}
	// The limit keeps the shift from overflowing. Requests expire long before it is reached.
	doublings := min(len(waiting)-maxWaiting, 16)
	last := waiting[len(waiting)-1].At
	return last.Add(blocked.RetryDelay << doublings)
}

// isWithinLimit reports whether a broker may get another request.
func (c *Check) isWithinLimit(n kafka.Node) bool {
	if c.open[n.ID] != nil || c.threads(n) >= blocked.MaxPerBroker {
		return false
	}
	return !time.Now().Before(nextRequest(c.reads.Waiting))
}

// awaitTurn calls try with the current reads. It repeats that for a moment while other processes are waiting for answers
// that are likely to come.
func (c *Check) awaitTurn(ctx context.Context, r *round.Round, try func(*blocked.ZooKeeperReads) bool) {
	ctx, cancel := context.WithTimeout(ctx, answerWait)
	defer cancel()
	for {
		isDone := false
		c.update(r, func(z *blocked.ZooKeeperReads) { isDone = try(z) })
		if isDone || len(c.overdue()) == len(c.reads.Waiting) || !timeouts.Sleep(ctx, blocked.TurnInterval) {
			return
		}
	}
}

// reserve counts a request before it is sent, if the limit allows it.
func (c *Check) reserve(ctx context.Context, r *round.Round, n kafka.Node) (read blocked.Read, ok bool) {
	c.awaitTurn(ctx, r, func(z *blocked.ZooKeeperReads) bool {
		ok = c.isWithinLimit(n)
		if ok {
			read = blocked.Read{Broker: n.ID, At: time.Now()}
			z.Waiting = append(z.Waiting, read)
		}
		return ok
	})
	return read, ok
}

// settle records how a request has ended. It keeps counting unless the broker has responded, or has rejected it at once.
func (c *Check) settle(r *round.Round, read blocked.Read, ended time.Time, hasRead bool, err error) {
	isRejected := ended.Sub(read.At) < rejectionTime && !round.IsTimeout(err) && !errors.Is(err, context.Canceled)
	if err != nil && !kafka.GotResponse(err) && !isRejected {
		return
	}
	isSame := func(other blocked.Read) bool { return other.Broker == read.Broker && other.At.Equal(read.At) }
	c.update(r, func(z *blocked.ZooKeeperReads) {
		if i := slices.IndexFunc(z.Waiting, isSame); i >= 0 {
			z.Waiting = slices.Delete(z.Waiting, i, i+1)
		}
		if !hasRead {
			return
		}
		// ZooKeeper may have failed again under a request that another process has only just sent.
		release(z, func(other blocked.Read) bool { return ended.Sub(other.At) >= answerWait })
		z.Suspect = slices.DeleteFunc(z.Suspect, func(other blocked.Read) bool { return other.Broker == read.Broker })
	})
	if hasRead && read.At.After(c.lastAnswered) {
		c.lastAnswered = read.At
	}
}

// release ends the wait of some requests, because ZooKeeper has worked since they were sent.
func release(z *blocked.ZooKeeperReads, matches func(blocked.Read) bool) {
	now := time.Now()
	for _, read := range z.Waiting {
		if matches(read) {
			z.Suspect = append(z.Suspect, blocked.Read{Broker: read.Broker, At: now})
		}
	}
	z.Waiting = slices.DeleteFunc(z.Waiting, matches)
}

// AllowsTopicConfigs reports whether a broker may be asked for topic configs.
func (c *Check) AllowsTopicConfigs(r *round.Round, n kafka.Node) bool {
	switch {
	case !r.ReadsZooKeeperUnseen(n):
		return true
	case lacksQuorum(r):
		return false
	case c.works(r):
		// If ZooKeeper has failed since, the next poll's check has to get the second request, because it stays open.
		return c.open[n.ID] == nil && !c.isSuspect(n) && len(c.overdue()) == 0
	default:
		// After a denial, only these requests can find a topic whose configs are readable.
		return kafka.IsUnauthorized(c.err) && c.isWithinLimit(n)
	}
}

// TopicConfigs requests topic configs within the limit, and otherwise returns [round.ErrHeldBack]. Only requests to
// brokers that do not read ZooKeeper may run at the same time.
func (c *Check) TopicConfigs(
	ctx context.Context,
	r *round.Round,
	n kafka.Node,
	topics []string,
	keys ...string,
) (map[string]map[string]string, map[string]error, error) {
	if !r.ReadsZooKeeperUnseen(n) {
		return r.Kafka.TopicConfigs(ctx, n, topics, keys...)
	}
	if !c.AllowsTopicConfigs(r, n) {
		return nil, nil, round.ErrHeldBack
	}
	read, ok := c.reserve(ctx, r, n)
	if !ok {
		return nil, nil, round.ErrHeldBack
	}
	values, refused, err := r.Kafka.TopicConfigs(ctx, n, topics, keys...)
	c.settle(r, read, time.Now(), len(values) > 0, err)
	return values, refused, err
}
