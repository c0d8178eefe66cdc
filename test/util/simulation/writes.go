package simulation

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/IBM/sarama"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/kafka"
)

// WriteFault is what goes wrong with one request to reorder replicas or to elect leaders.
type WriteFault int

// The faults of a write.
const (
	NoFault WriteFault = iota
	// NotSent is the fate of all writes of a process that has been killed.
	NotSent
	// Unauthorized means that an ACL denies the write.
	Unauthorized
	// RejectsOne means that Kafka rejects the first partition, and carries out the others.
	RejectsOne
	// LosesResponse closes the connection after all partitions have been carried out.
	LosesResponse
	// StopsHalfway closes the connection after half of the partitions, and drops the others.
	StopsHalfway
	// ContinuesSlowly lets the request time out, while the controller carries out a partition every SlowWriteTime.
	ContinuesSlowly
)

// SlowWriteTime is how long an overloaded controller needs for a partition.
const SlowWriteTime = 8 * time.Second

var errConnectionClosed = errors.New("connection closed before the response")

// Write is a request to reorder replicas or to elect leaders.
type Write struct {
	Fault WriteFault
	// Effects contains what the cluster has carried out so far, and Pending counts the partitions that will follow.
	Effects []Effect
	Pending int
	// IsConfirmed is true if the response has reported all effects to the client.
	IsConfirmed bool
}

// Effect is a new leader or a new preferred leader of a partition.
type Effect struct {
	Partition  *Partition
	Broker     int32
	IsElection bool
	// FormerLeader and At are only set for an election.
	FormerLeader int32
	At           time.Time
}

// Shows reports whether an effect can still be read from the cluster.
func (c *Cluster) Shows(e Effect) bool {
	p := e.Partition
	if c.Partition(p.Topic.Name, p.ID) != p {
		return false
	}
	if e.IsElection {
		return p.Leader == e.Broker
	}
	return p.Replicas[0] == e.Broker
}

// beginWrite returns an error if the write does not reach the controller.
func (c *Cluster) beginWrite(ctx context.Context) (*Write, error) {
	if c.OnWrite == nil {
		return &Write{}, nil
	}
	switch w := c.OnWrite(ctx); w.Fault {
	case NotSent:
		return nil, errConnectionClosed
	case Unauthorized:
		return nil, sarama.ErrClusterAuthorizationFailed
	default:
		return w, nil
	}
}

// carryOut applies a write to its partitions, as far as its fault allows. It returns an error if the response is lost.
func (c *Cluster) carryOut(w *Write, partitions int, apply func(i int)) error {
	first := 0
	var err error
	switch w.Fault {
	case RejectsOne:
		first = 1
	case LosesResponse:
		err = errConnectionClosed
	case StopsHalfway:
		partitions /= 2
		err = errConnectionClosed
	case ContinuesSlowly:
		w.Pending = partitions
		c.continueSlowly(w, partitions, apply)
		return ErrHangs
	}
	for i := first; i < partitions; i++ {
		apply(i)
	}
	return err
}

// continueSlowly carries out the rest of a write. A partition that does not change takes no time.
func (c *Cluster) continueSlowly(w *Write, partitions int, apply func(i int)) {
	if w.Pending == 0 {
		return
	}
	time.AfterFunc(SlowWriteTime, func() {
		c.Lock()
		defer c.Unlock()
		for done := len(w.Effects); w.Pending > 0 && len(w.Effects) == done; w.Pending-- {
			apply(partitions - w.Pending)
		}
		c.WriteContinued = time.Now()
		c.continueSlowly(w, partitions, apply)
	})
}

func (c *client) ElectPreferred(
	ctx context.Context,
	n kafka.Node,
	requested map[string][]int32,
	confirm func() error,
) (map[string]map[int32]error, error) {
	if err := confirm(); err != nil {
		return nil, err
	}
	w, err := c.beginWrite(ctx)
	if err != nil {
		return nil, err
	}
	c.Lock()
	_, err = c.connection(n)
	c.Unlock()
	isSent := err == nil
	c.noteElection(requested, isSent)
	results, err := request(ctx, c, n, ElectLeaders, func(b *Broker) (map[string]map[int32]error, error) {
		if err := c.reachController(b); err != nil {
			return nil, err
		}
		return c.elect(w, requested)
	})
	if err != nil && !isSent {
		return nil, fmt.Errorf("%w: %w", kafka.ErrNotSent, err)
	}
	return results, err
}

// ReorderReplicas assigns whatever replicas it gets, as Kafka does.
func (c *client) ReorderReplicas(ctx context.Context, n kafka.Node, orders []cluster.Move, confirm func() error) error {
	if err := confirm(); err != nil {
		return err
	}
	w, err := c.beginWrite(ctx)
	if err != nil {
		return err
	}
	_, err = request(ctx, c, n, Reassignments, func(b *Broker) (any, error) {
		if err := c.reachController(b); err != nil {
			return nil, err
		}
		if !b.Identity.Reassignments {
			return nil, kafka.ErrUnsupported
		}
		if c.IsReassigning() {
			return nil, kafka.ErrReassigning
		}
		return nil, c.reorder(w, orders)
	})
	return err
}

// reorder returns only the first error of a partition, as the real client does.
func (c *Cluster) reorder(w *Write, orders []cluster.Move) error {
	err := c.carryOut(w, len(orders), func(i int) {
		o := orders[i]
		p := c.Partition(o.Topic, o.Partition)
		if p == nil || !c.HasController() {
			return
		}
		c.Reordered = append(c.Reordered, Reordering{Partition: p, Before: p.Replicas, After: o.Replicas})
		c.Reassign(p, o.Replicas)
		w.Effects = append(w.Effects, Effect{Partition: p, Broker: o.Replicas[0]})
	})
	switch {
	case err != nil:
		return err
	case w.Fault == RejectsOne:
		return sarama.ErrInvalidReplicaAssignment
	case len(w.Effects) < len(orders):
		return kafka.ErrUnknownTopic
	}
	w.IsConfirmed = true
	return nil
}

// Reordering is a client's request to change the order of replicas.
type Reordering struct {
	Partition *Partition
	Before    []int32
	After     []int32
}

// elect holds the elections that a client requests.
func (c *Cluster) elect(w *Write, requested map[string][]int32) (map[string]map[int32]error, error) {
	var names []cluster.PartitionName
	results := map[string]map[int32]error{}
	for _, topic := range slices.Sorted(maps.Keys(requested)) {
		for _, id := range requested[topic] {
			names = append(names, cluster.PartitionName{Topic: topic, Partition: id})
			put(results, topic, id, error(sarama.ErrUnknown))
		}
	}
	err := c.carryOut(w, len(names), func(i int) {
		p := c.Partition(names[i].Topic, names[i].Partition)
		former := cluster.NoLeader
		if p != nil {
			former = p.Leader
		}
		err := c.electOne(p)
		put(results, names[i].Topic, names[i].Partition, err)
		if err == nil {
			w.Effects = append(w.Effects, Effect{Partition: p, Broker: p.Leader, IsElection: true, FormerLeader: former, At: time.Now()})
		}
	})
	if err != nil {
		return nil, err
	}
	w.IsConfirmed = true
	return results, nil
}

// noteElection notes a request for elections. Each counts as failed until the preferred replica leads.
func (c *Cluster) noteElection(requested map[string][]int32, isSent bool) {
	c.Lock()
	defer c.Unlock()
	c.ElectionRequested = time.Now()
	for p := range c.Partitions() {
		if slices.Contains(requested[p.Topic.Name], p.ID) && p.Leader != p.Replicas[0] {
			p.ElectionFailed = time.Now()
			p.WasElectionSent = isSent
		}
	}
}

func (c *Cluster) electOne(p *Partition) error {
	if p == nil {
		return kafka.ErrUnknownTopic
	}
	if p.Leader == p.Replicas[0] {
		return kafka.ErrElectionNotNeeded
	}
	if !c.ElectPreferred(p) {
		return kafka.ErrPreferredNotAvailable
	}
	c.Brokers[p.Leader].Elected = time.Now()
	p.Elected = time.Now()
	c.noteElectionInIsolation(p)
	return nil
}
