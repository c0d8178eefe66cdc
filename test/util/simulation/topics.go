package simulation

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// TransactionsTopic exists from the first transaction on.
const TransactionsTopic = "__transaction_state"

// Topic is a topic with its producers.
type Topic struct {
	Name       string
	Partitions []*Partition
	// Rate is how many messages each partition gets in a second.
	Rate   float64
	MinISR int
	// InheritsMinISR is true if brokers report MinISR as their default.
	InheritsMinISR bool
	// LookupTime is how long a broker needs for a lookup by timestamp that finds a message.
	LookupTime time.Duration
	// ConfigTime is how long a broker needs to read the configs.
	ConfigTime time.Duration
	// Retention is 0 if messages are kept for ever.
	Retention time.Duration
	// RetentionBytes limits the size of each partition, unless it is 0.
	RetentionBytes int64
	// SegmentBytes is how much RetentionBytes deletes at a time. With 0, it deletes single messages.
	SegmentBytes int64
	// Compacted is the size of a partition after a compaction, which runs when that size has doubled. It is 0 if the
	// topic is not compacted.
	Compacted int64
	// CopyTime is how long a new replica needs to copy a partition, if that is not the usual short time.
	CopyTime time.Duration
	// Skew is how far the clock of the producers is ahead. Messages keep the timestamps that they were written with.
	Skew time.Duration
	// AllowsUnclean is only reported. Tests elect unclean leaders themselves.
	AllowsUnclean bool
	// IsThrottled is true if all replicas are listed as throttled followers. On a broker with a rate, they never catch up.
	IsThrottled bool

	id      int64
	created time.Time
}

// Partition is a partition of a topic. Responses share its slices, so they are replaced and never changed.
type Partition struct {
	Topic    *Topic
	ID       int32
	Leader   int32
	Replicas []int32
	ISR      []int32
	// Adding contains the new replicas of a reassignment.
	Adding []int32
	// Removed contains when a reassignment last took a replica out of the ISR, by broker.
	Removed map[int32]time.Time
	// ElectionFailed is when a client last asked for the preferred leader in vain. It is zero once that replica leads.
	ElectionFailed time.Time
	// WasElectionSent is false if that client had no connection for its request.
	WasElectionSent bool
	// HasFailedToLoad is true if the leader could not load the groups in this partition. The next leader can.
	HasFailedToLoad bool
	// HotKeyRate is the messages per second that the partition receives on top of the rate of its topic.
	HotKeyRate float64
	Log

	// target contains the replicas after the reassignment that started at moved.
	target  []int32
	moved   time.Time
	elected time.Time
	epoch   int32
	version int32
	// stuckSince is since when the ISR has had a follower that is cut off from this leader, or zero.
	stuckSince time.Time
	// unreplicated is how many messages the leader has above End, which is the high watermark.
	unreplicated int64
	// cutAt is the end of the log when the network cut off a follower, by broker.
	cutAt map[int32]int64
	// replaced is the log before the first unclean election.
	replaced *Log
	// due is the part of the next message that the rate has added up to.
	due float64
	// Elected is when evenkeel last elected the preferred leader.
	Elected time.Time
}

func (p *Partition) String() string { return p.name().String() }

// OldReplicas returns the replicas without those that a reassignment is adding.
func (p *Partition) OldReplicas() []int32 { return p.Replicas[:len(p.Replicas)-len(p.Adding)] }

// IsMoving reports whether the partition is being reassigned.
func (p *Partition) IsMoving() bool { return p.target != nil }

// IsHeldBack reports whether the replica on a broker would never catch up.
func (p *Partition) IsHeldBack(b *Broker) bool {
	isThrottled := p.Topic.IsThrottled && b.HasThrottleRate
	return isThrottled || b.Lags
}

// LeaderSince returns when the leader last changed.
func (p *Partition) LeaderSince() time.Time { return p.elected }

// MovedSince returns when the last reassignment began.
func (p *Partition) MovedSince() time.Time { return p.moved }

// Size returns the size of a replica that is in sync.
func (p *Partition) Size() int64 {
	bytes := (p.End - p.Start) * MessageSize
	if compacted := p.Topic.Compacted; compacted > 0 {
		bytes = min(bytes, compacted+bytes%compacted)
	}
	return bytes
}

// Bytes returns the size of the replica on a broker. A new replica grows at an even pace, and one that is cut off does
// not grow.
func (p *Partition) Bytes(b *Broker) int64 {
	if end, isCut := p.cutAt[b.ID]; isCut && !slices.Contains(p.Adding, b.ID) {
		return min(max(end-p.Start, 0)*MessageSize, p.Size())
	}
	if !slices.Contains(p.Adding, b.ID) || slices.Contains(p.ISR, b.ID) {
		return p.Size()
	}
	if p.IsHeldBack(b) {
		return 0
	}
	return int64(float64(p.Size()) * p.copiedShare())
}

// copiedShare returns how much of the log a new replica has copied, unless it is held back.
func (p *Partition) copiedShare() float64 {
	return min(float64(time.Since(p.moved))/float64(cmp.Or(p.Topic.CopyTime, copyTime)), 1)
}

// Partitions returns all partitions, sorted by topic and ID.
func (c *Cluster) Partitions() iter.Seq[*Partition] {
	return func(yield func(*Partition) bool) {
		for _, t := range c.sortedTopics() {
			for _, p := range t.Partitions {
				if !yield(p) {
					return
				}
			}
		}
	}
}

func (c *Cluster) sortedTopics() []*Topic {
	topics := make([]*Topic, 0, len(c.Topics))
	for _, name := range slices.Sorted(maps.Keys(c.Topics)) {
		topics = append(topics, c.Topics[name])
	}
	return topics
}

// Partition returns a partition, or nil if it does not exist.
func (c *Cluster) Partition(topic string, id int32) *Partition {
	t := c.Topics[topic]
	if t == nil || int(id) >= len(t.Partitions) {
		return nil
	}
	return t.Partitions[id]
}

// Place returns registered brokers for the replicas of a partition, starting with the one at an index. Neighbors are
// in different racks. It returns nil if there are too few.
func (c *Cluster) Place(first, replicas int) (ids []int32) {
	for i := range c.Brokers {
		b := c.Brokers[(first+i)%len(c.Brokers)]
		if b.IsRegistered {
			ids = append(ids, b.ID)
		}
		if len(ids) == replicas {
			return ids
		}
	}
	return nil
}

// CreateTopic creates a topic without producers. It returns nil if Kafka would refuse that.
func (c *Cluster) CreateTopic(name string, partitions, replicas int) *Topic {
	if !c.canChangeTopics() || c.Topics[name] != nil || c.Place(0, replicas) == nil {
		return nil
	}
	c.createdTopics++
	t := &Topic{Name: name, MinISR: 1, id: c.createdTopics, created: time.Now()}
	c.Topics[name] = t
	for range partitions {
		c.addPartition(t, replicas)
	}
	return t
}

// AddPartition adds a partition with as many replicas as the first one, unless Kafka would refuse that.
func (c *Cluster) AddPartition(t *Topic) {
	replicas := len(t.Partitions[0].Replicas)
	if c.canChangeTopics() && c.Place(0, replicas) != nil {
		c.addPartition(t, replicas)
	}
}

// AddPartitionOn adds a partition with a manual assignment, unless none of its replicas would be online.
func (c *Cluster) AddPartitionOn(t *Topic, replicas []int32) {
	p := &Partition{Topic: t, ID: int32(len(t.Partitions)), Replicas: replicas}
	p.ISR = slices.DeleteFunc(slices.Clone(replicas), func(id int32) bool { return !c.IsOnline(p, id) })
	if !c.canChangeTopics() || len(p.ISR) == 0 {
		return
	}
	p.Leader = p.ISR[0]
	t.Partitions = append(t.Partitions, p)
	c.control()
	c.fireWatches()
}

func (c *Cluster) addPartition(t *Topic, replicas int) {
	id := len(t.Partitions)
	brokers := c.Place(id, replicas)
	// The controller has noticed a failure since it placed the first partition.
	if brokers == nil {
		brokers = t.Partitions[0].Replicas
	}
	t.Partitions = append(t.Partitions, &Partition{Topic: t, ID: int32(id), Leader: brokers[0], Replicas: brokers, ISR: brokers})
	c.control()
	c.fireWatches()
}

// DeleteTopic deletes a topic. Kafka 0.9 keeps the offsets that groups have committed for it.
func (c *Cluster) DeleteTopic(t *Topic) {
	if !c.canChangeTopics() {
		return
	}
	delete(c.Topics, t.Name)
	c.fireWatches()
	if !c.Identity.AllOffsets {
		return
	}
	for _, g := range c.Groups {
		delete(g.Commits, t.Name)
	}
}

// HasLeader reports whether a broker handles the requests for a partition.
func (c *Cluster) HasLeader(p *Partition) bool {
	if p.Leader == cluster.NoLeader {
		return false
	}
	leader := c.Brokers[p.Leader]
	return leader.Serves() && c.leads(leader, p) && c.IsOnline(p, p.Leader)
}

// IsUnderMinISR reports whether the leader of a partition rejects writes. From Kafka 3.7 on, the minimum is at most
// the number of replicas. Only the leader's release counts.
func (c *Cluster) IsUnderMinISR(p *Partition) bool {
	if p.Leader == cluster.NoLeader {
		return false
	}
	minISR := p.Topic.MinISR
	if minISR > len(p.Replicas) && !cluster.OlderRelease(c.Brokers[p.Leader].Identity.Release, "3.7") {
		minISR = len(p.Replicas)
	}
	return len(p.ISR) < minISR
}

// produce appends the messages that are due, and deletes the segments that are too old.
func (c *Cluster) produce(p *Partition) {
	if !c.HasLeader(p) {
		return
	}
	if !c.IsUnderMinISR(p) && !c.IsStuck(p) {
		from := c.advanced
		if p.Topic.created.After(from) {
			from = p.Topic.created
		}
		p.due += p.rate() * time.Since(from).Seconds()
		messages := int64(p.due)
		p.due -= float64(messages)
		p.append(messages, p.epoch, from, p.Topic.Skew)
	}
	if retention := p.Topic.Retention; retention > 0 {
		segment := max(retention/24, time.Minute)
		expired := (time.Since(p.Topic.created) - retention).Truncate(segment)
		p.Start = p.OffsetSince(p.Topic.created.Add(expired))
	}
	if limit := p.Topic.RetentionBytes; limit > 0 {
		segment := max(p.Topic.SegmentBytes/MessageSize, 1)
		p.Start = max(p.Start, (p.End-limit/MessageSize)/segment*segment)
	}
}

// Write appends messages at once, as a producer does that retries.
func (p *Partition) Write(messages int64) { p.append(messages, p.epoch, time.Now(), p.Topic.Skew) }

// BeginTransaction writes the records of a transaction to a partition. Consumers wait until it ends.
func (c *Cluster) BeginTransaction(p *Partition, records int64) {
	if !c.Identity.StableOffsets || !c.HasLeader(p) || p.transaction.isOpen {
		return
	}
	c.CreateTopic(TransactionsTopic, 1, 3)
	if c.Topics[TransactionsTopic] != nil {
		p.transaction = transaction{start: p.End, end: p.End + records, began: time.Now(), isOpen: true}
		p.append(records, p.epoch, time.Now(), p.Topic.Skew)
	}
}
