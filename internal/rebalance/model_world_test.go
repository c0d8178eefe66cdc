package rebalance

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// The modelled cluster, as it truly is. A slice of a partition is replaced and never
// written to, since snapshots share it.

type world struct {
	rng     *rand.Rand
	now     time.Duration // true time since the epoch of the model
	kraft   bool
	calm    bool // replicas catch up at once
	brokers []*modelBroker
	topics  []*modelTopic // by name
	made    int           // topics so far

	controller  int32 // cluster.NoLeader for none
	quorum      cluster.ServerMode
	pending     bool
	unconfirmed bool
	denied      bool
	dead        *modelBroker // stays down
	deadSince   time.Duration
	sessions    int64
}

type modelBroker struct {
	id                          int32
	registered, fenced, answers bool
	session                     int64
	since                       time.Duration // of the registration
	lagging                     bool          // its replicas fall behind
	expelled                    bool          // the controller has seen that it is gone
	// restarts contains those after which it has been in sync. isCatchingUp is true before that.
	restarts     []cluster.Restart
	isCatchingUp bool
}

func (b *modelBroker) in() bool { return b.registered && !b.fenced }

type modelTopic struct {
	name       string
	deleting   bool
	partitions []*modelPartition
}

type modelPartition struct {
	replicas, adding, isr []int32
	leader                int32
	reassigning           bool
	failed                []int32 // replicas on failed log directories
}

// epochOfModel is when the true time is 0.
var epochOfModel = time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC)

func newWorld(seed uint64) *world {
	w := &world{rng: rand.New(rand.NewPCG(seed, 1)), quorum: cluster.ModeLeader}
	w.kraft = w.chance(0.3)
	sizes := []int{3, 3, 4, 5, 10, 12}
	for id := range sizes[w.rng.IntN(len(sizes))] {
		w.sessions++
		w.brokers = append(w.brokers, &modelBroker{id: int32(id), registered: true, answers: true, session: w.sessions})
	}
	for range 2 + w.rng.IntN(4) {
		w.addTopic()
	}
	return w
}

func (w *world) chance(p float64) bool { return w.rng.Float64() < p }

func (w *world) anyBroker() *modelBroker { return w.brokers[w.rng.IntN(len(w.brokers))] }

func (w *world) anyTopic() *modelTopic {
	if len(w.topics) == 0 {
		return nil
	}
	return w.topics[w.rng.IntN(len(w.topics))]
}

func (w *world) addTopic() {
	w.made++
	kind := []string{"a", "b", "hidden"}[w.rng.IntN(3)]
	t := &modelTopic{name: fmt.Sprintf("%s-%05d", kind, w.made)}
	for range 1 + w.rng.IntN(6) {
		var replicas []int32
		for _, i := range w.rng.Perm(len(w.brokers))[:min(len(w.brokers), 1+w.rng.IntN(3))] {
			replicas = append(replicas, w.brokers[i].id)
		}
		t.partitions = append(t.partitions, &modelPartition{replicas: replicas, isr: replicas, leader: replicas[0]})
	}
	at, _ := slices.BinarySearchFunc(w.topics, t, func(a, b *modelTopic) int { return strings.Compare(a.name, b.name) })
	w.topics = slices.Insert(w.topics, at, t)
}

// react is what controller and replicas do of themselves in a moment.
func (w *world) react() {
	for _, b := range w.brokers {
		if b.in() {
			b.expelled = false
		} else if w.calm || w.chance(0.6) {
			b.expelled = w.controller != cluster.NoLeader
		}
	}
	if w.controller == cluster.NoLeader {
		return
	}
	for _, t := range w.topics {
		for _, p := range t.partitions {
			w.reactPartition(p)
		}
	}
}

// endRestart records the restart of a broker that has caught up. Every third one was a crash.
func (b *modelBroker) endRestart(now time.Time) {
	b.isCatchingUp = false
	r := cluster.Restart{Stopped: now.Add(-time.Minute), Started: now, Ended: now, IsSuspect: b.session%3 == 0}
	b.restarts = append(slices.Clip(b.restarts), r)
}

func (w *world) reactPartition(p *modelPartition) {
	for _, r := range p.replicas {
		b := w.brokers[r]
		bad := b.expelled || b.in() && (b.lagging || slices.Contains(p.failed, r))
		switch in := slices.Contains(p.isr, r); {
		case in && bad && len(p.isr) > 1:
			p.isr = slices.DeleteFunc(slices.Clone(p.isr), func(i int32) bool { return i == r })
		case !in && !bad && b.in() && (w.calm || w.chance(0.5)):
			p.isr = append(slices.Clone(p.isr), r)
		}
	}
	led := p.leader != cluster.NoLeader && !w.brokers[p.leader].expelled && slices.Contains(p.isr, p.leader)
	if led {
		return
	}
	p.leader = cluster.NoLeader
	for _, r := range p.replicas {
		if w.brokers[r].in() && slices.Contains(p.isr, r) {
			p.leader = r
			return
		}
	}
}

// elect does what Kafka does when it is asked for a preferred leader. It returns what is
// wrong with having asked.
func (w *world) elect(c Candidate) string {
	for _, t := range w.topics {
		if t.name != c.Topic || int(c.ID) >= len(t.partitions) {
			continue
		}
		p := t.partitions[c.ID]
		switch {
		case p.replicas[0] != c.Preferred:
			return fmt.Sprintf("%s-%d: the preferred leader is %d", c.Topic, c.ID, p.replicas[0])
		case !slices.Contains(p.isr, c.Preferred):
			return fmt.Sprintf("%s-%d: %d is not in the ISR", c.Topic, c.ID, c.Preferred)
		}
		p.leader = c.Preferred
		return ""
	}
	return fmt.Sprintf("%s-%d does not exist", c.Topic, c.ID)
}

var errModelBlind = errors.New("not in this poll")

// sight says what a poll can see.
type sight struct {
	nothing      bool // neither registry nor partitions
	movesHidden  bool
	statesHidden bool
}

func (g sight) clear() bool { return g == sight{} }

// snapshot is what a poll of the cluster yields at this wall-clock time.
func (w *world) snapshot(at time.Time, g sight) *cluster.Snapshot {
	s := &cluster.Snapshot{
		Cluster: "model", Started: at, Finished: at, Mode: cluster.ModeKRaft,
		ZooKeeper: cluster.ZooKeeperData{ElectionPending: w.pending}, Permissions: &cluster.Permissions{Alter: !w.denied}, Unconfirmed: w.unconfirmed, BrokersResponding: 1,
		Controller: cluster.NewResult(cluster.Controller{ID: w.controller, Exists: w.controller != cluster.NoLeader, Named: true}),
	}
	if !w.kraft {
		s.Mode = cluster.ModeZooKeeper
		s.Ensemble = &cluster.Ensemble{Servers: []cluster.Server{{Name: "zk1:2181", Mode: w.quorum}}}
	}
	registrations := map[int32]*cluster.Registration{}
	for _, b := range w.brokers {
		known := cluster.Broker{ID: b.id, RegistryRead: !g.nothing, Probe: w.probe(b)}
		if b.registered && !g.nothing {
			known.Registration = w.registration(b)
			registrations[b.id] = known.Registration
		}
		if b == w.dead {
			known.DownSince = epochOfModel.Add(w.deadSince)
		}
		s.Brokers = append(s.Brokers, known)
	}
	if g.nothing {
		return s
	}
	s.Registrations = cluster.NewResult(registrations)
	picture := w.picture(g)
	s.Metadata = cluster.NewResult(picture)
	s.Summary = cluster.Summarize(picture, s.Brokers)
	return s
}

func (w *world) registration(b *modelBroker) *cluster.Registration {
	r := &cluster.Registration{ID: b.id, Fenced: b.fenced}
	if !w.kraft {
		r.Session = b.session
		r.Registered = epochOfModel.Add(b.since)
	}
	return r
}

func (w *world) probe(b *modelBroker) cluster.Probe {
	switch {
	case !b.answers:
		return cluster.Probe{Status: cluster.BrokerTimeout, Err: errModelBlind}
	default:
		return cluster.Probe{Status: cluster.BrokerAlive, Took: time.Duration(2+b.id) * time.Millisecond}
	}
}

func (w *world) picture(g sight) *cluster.TopicMetadata {
	picture := &cluster.TopicMetadata{OfflineReplicasKnown: true, ReassignmentsUnknown: g.movesHidden, StatesUnknown: g.statesHidden}
	picture.Topics = make([]cluster.Topic, 0, len(w.topics))
	for _, t := range w.topics {
		topic := cluster.Topic{Name: t.name, Deleting: t.deleting, MinISR: 1}
		topic.Partitions = make([]cluster.Partition, 0, len(t.partitions))
		for id, p := range t.partitions {
			part := cluster.Partition{
				ID: int32(id), State: cluster.StateRecorded, Replicas: p.replicas, Leader: p.leader, ISR: p.isr,
				Reassigning: p.reassigning && !g.movesHidden, Offline: p.failed,
			}
			if !g.movesHidden {
				part.Adding = p.adding
			}
			if g.statesHidden && id == 0 && len(t.partitions) > 1 {
				part.State = cluster.StateUnknown
				part.ISR = nil
			}
			topic.Partitions = append(topic.Partitions, part)
		}
		picture.Topics = append(picture.Topics, topic)
	}
	return picture
}
