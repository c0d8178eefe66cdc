// Package zkcheck shows whether the brokers can reach ZooKeeper, if zookeeper.servers is not set. Each poll makes one
// broker read a znode. Without ZooKeeper, that blocks one of the broker's threads until ZooKeeper returns, so the package
// also limits all other requests for topic configs.
package zkcheck

import (
	"context"
	"errors"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/collectors/poll/round"
	"github.com/evenkeel/evenkeel/internal/blocked"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
	"github.com/evenkeel/evenkeel/internal/util/panics"
)

const (
	// answerWait is how long a poll waits for the answer.
	answerWait = blocked.AnswerTime
	// maxElectionTime is how long ZooKeeper may need to replace a leader that hangs, and brokers to connect again.
	maxElectionTime = 25 * time.Second
	// maxRequestWait is the deadline of a request that outlasts its poll. Brokers usually close its connection much
	// earlier, after connections.max.idle.ms.
	maxRequestWait = 24 * time.Hour
)

var errNoConfigs = errors.New("brokers before Kafka 0.11 cannot show whether they can reach ZooKeeper")

// Check makes brokers read ZooKeeper. Its zero value is ready to use.
type Check struct {
	// reads is a copy of what the store contained last, for the cluster with the last known ID.
	clusterID string
	reads     blocked.ZooKeeperReads
	// open contains the requests whose answers can still arrive, by broker.
	open map[int32]*request
	// lastAnswered is when the last request was sent that has got its answer.
	lastAnswered time.Time
	// disputed is a controller that another broker has not named. It may be cut off from ZooKeeper.
	disputed blocked.Read

	// The other fields describe the last poll. Brokers contains those that could be asked.
	brokers []kafka.Node
	// named is the controller according to the broker that has answered, or nil.
	named *int32
	// err says why no broker could be asked.
	err error
}

// request stays open after its poll, so that its answer shows the end of an outage.
type request struct {
	blocked.Read
	cancel context.CancelFunc
	// done is closed when ended and err have been set.
	done  chan struct{}
	ended time.Time
	err   error
}

// Close ends the open requests. They still count, because their threads stay blocked.
func (c *Check) Close() {
	for _, q := range c.open {
		q.cancel()
		<-q.done
	}
	c.open = nil
}

// Ask makes a broker read ZooKeeper, unless the limit or the state of a found ensemble forbids that.
func (c *Check) Ask(ctx context.Context, r *round.Round) {
	c.named = nil
	c.err = nil
	c.collect(r)
	metadata, ok := r.Metadata.Get()
	nodes := slices.DeleteFunc(round.Answering(r.Snapshot), func(n kafka.Node) bool { return !r.ReadsZooKeeperUnseen(n) })
	if !ok || len(nodes) == 0 {
		return
	}
	c.brokers = slices.DeleteFunc(nodes, func(n kafka.Node) bool { return !r.Kafka.Identity(n).Configs })
	if len(c.brokers) == 0 {
		c.err = errNoConfigs
		return
	}
	topic, err := r.Configs.ReadableTopic(metadata)
	if err != nil || lacksQuorum(r) {
		c.err = err
		return
	}
	ctx, cancel := round.WithShare(ctx, 2)
	defer cancel()
	n, ok := c.choose(ctx, r)
	if !ok {
		return
	}
	c.err = c.ask(ctx, r, n, topic)
	if kafka.IsUnauthorized(c.err) {
		r.Configs.RecordDenial(metadata.Topic(topic), round.BrokerFault(n.ID, c.err))
	}
}

// choose returns one of the brokers with the fewest unanswered requests, if the limit allows another one. It does not
// keep its choice, so that instances with different state directories do not all settle on the same broker.
func (c *Check) choose(ctx context.Context, r *round.Round) (n kafka.Node, ok bool) {
	// The seed keeps a poll on a fake clock repeatable.
	addresses := crc32.ChecksumIEEE([]byte(strings.Join(r.Config.Kafka.Brokers, ",")))
	random := rand.New(rand.NewPCG(uint64(r.Started.UnixNano()), uint64(addresses)))
	nodes := slices.Clone(c.brokers)
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	c.awaitTurn(ctx, r, func(*blocked.ZooKeeperReads) bool {
		allowed := slices.DeleteFunc(slices.Clone(nodes), func(n kafka.Node) bool { return !c.isWithinLimit(n) })
		if trusted := slices.DeleteFunc(slices.Clone(allowed), c.isSuspect); len(trusted) > 0 {
			allowed = trusted
		}
		ok = len(allowed) > 0
		if ok {
			n = slices.MinFunc(allowed, func(a, b kafka.Node) int { return c.threads(a) - c.threads(b) })
		}
		return ok
	})
	return n, ok
}

// ask sends the request, and waits a moment for its answer.
func (c *Check) ask(ctx context.Context, r *round.Round, n kafka.Node, topic string) error {
	named, err := r.Kafka.NamedController(ctx, n)
	if err != nil {
		return err
	}
	read, ok := c.reserve(ctx, r, n)
	if !ok {
		return nil
	}
	q := c.start(ctx, r.Kafka, n, read, topic)
	select {
	case <-q.done:
	case <-ctx.Done():
		return nil
	case <-time.After(answerWait):
		return nil
	}
	c.collect(r)
	if q.err == nil {
		c.named = &named
	}
	return q.err
}

// start takes the client instead of the round, so that the request does not keep a snapshot in memory.
func (c *Check) start(ctx context.Context, client round.Kafka, n kafka.Node, read blocked.Read, topic string) *request {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), maxRequestWait)
	q := &request{Read: read, cancel: cancel, done: make(chan struct{})}
	if c.open == nil {
		c.open = map[int32]*request{}
	}
	c.open[n.ID] = q
	go func() {
		defer close(q.done)
		defer cancel()
		defer panics.Recover(&q.err)
		q.err = client.ReadZooKeeper(ctx, n, topic)
		q.ended = time.Now()
	}()
	return q
}

// collect handles the requests that have ended.
func (c *Check) collect(r *round.Round) {
	for broker, q := range c.open {
		select {
		case <-q.done:
			delete(c.open, broker)
			c.settle(r, q.Read, q.ended, q.err == nil, q.err)
		default:
		}
	}
}

// lacksQuorum reports whether the servers of a found ensemble say that they have no quorum.
func lacksQuorum(r *round.Round) bool {
	if r.ZooKeeper != nil || r.Ensemble == nil {
		return false
	}
	hasQuorum, isKnown := r.Ensemble.HasQuorum()
	return isKnown && !hasQuorum
}

// IsWaiting reports whether ZooKeeper may have failed.
func (c *Check) IsWaiting(r *round.Round) bool {
	if lacksQuorum(r) {
		return true
	}
	// A broker denies a request without reading ZooKeeper, so a timeout has another cause.
	return !kafka.IsUnauthorized(c.err) && len(c.overdue()) > 0
}

// IsLost reports whether the brokers cannot reach ZooKeeper. Neither one slow broker nor an election counts.
func (c *Check) IsLost(r *round.Round) bool {
	if lacksQuorum(r) {
		return true
	}
	// A command cannot know whether the requests of earlier commands have been answered.
	if !c.IsWaiting(r) || r.IsSinglePoll {
		return false
	}
	waiting := c.overdue()
	if time.Since(waiting[0].At) < maxElectionTime {
		return false
	}
	if len(waiting) >= maxWaiting {
		return true
	}
	isUnasked := func(n kafka.Node) bool { return count(waiting, n.ID) == 0 }
	return len(c.brokers) > 0 && !slices.ContainsFunc(c.brokers, isUnasked)
}

// Report adds the result to the snapshot. The poll's other requests for topic configs count as well.
func (c *Check) Report(r *round.Round) {
	mayUseZooKeeper := r.Mode == cluster.ModeZooKeeper || slices.ContainsFunc(round.Answering(r.Snapshot), r.ReadsZooKeeperUnseen)
	if r.ZooKeeper != nil || !mayUseZooKeeper || !r.Config.Shard.First() {
		return
	}
	result := &cluster.ZooKeeperCheck{IsLost: c.IsLost(r), Works: c.works(r)}
	r.ZooKeeperCheck = result
	if !result.Works {
		c.explain(result)
	}
	// A controller that is cut off from ZooKeeper does not learn that it has been replaced. During a migration, brokers
	// name an arbitrary one.
	known, _ := r.Controller.Get()
	if c.named != nil && known.Named && *c.named != known.ID && !r.Migration().IsRunning {
		result.OtherController = c.named
		c.disputed = blocked.Read{Broker: known.ID, At: time.Now()}
	}
}

// works reports whether a broker has read ZooKeeper in this poll.
func (c *Check) works(r *round.Round) bool { return !c.lastAnswered.Before(r.Started) }

// explain adds why no broker has read ZooKeeper in this poll.
func (c *Check) explain(result *cluster.ZooKeeperCheck) {
	if !result.IsLost {
		result.Err = c.err
	}
	waiting := c.overdue()
	if len(waiting) == 0 {
		return
	}
	result.WaitingSince = waiting[0].At
	for _, read := range waiting {
		result.Waiting = append(result.Waiting, read.Broker)
	}
	result.Waiting = slices.Compact(slices.Sorted(slices.Values(result.Waiting)))
	if len(c.open) > 0 || len(waiting) < maxWaiting {
		return
	}
	hasRoom := func(n kafka.Node) bool { return count(waiting, n.ID) < blocked.MaxPerBroker }
	result.HasGivenUp = len(c.brokers) > 0 && !slices.ContainsFunc(c.brokers, hasRoom)
	if !result.HasGivenUp {
		result.NextRequest = nextRequest(waiting)
	}
}
