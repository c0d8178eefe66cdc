package problems

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// usualReplicas is the replication factor that suggestions raise a topic to.
	usualReplicas = 3
	// minCopies is the lowest min.insync.replicas that is suggested. With one copy, a lost disk loses acknowledged
	// messages.
	minCopies = 2
	// maxRepairs limits the partitions in a command for a risk. The offsets topic has 50 by default.
	maxRepairs = 50
)

// planner chooses brokers for the replicas in suggested commands.
type planner struct {
	snapshot *cluster.Snapshot
	// candidates run, have free space, and have a rack if others do.
	candidates []*cluster.Broker
	// added counts the replicas that the plan has given each broker.
	added map[int32]int
}

func newPlanner(s *cluster.Snapshot) *planner {
	p := &planner{snapshot: s, added: map[int32]int{}}
	hasRacks := len(s.Racks()) > 0
	for i := range s.Brokers {
		b := &s.Brokers[i]
		isRackUnknown := hasRacks && b.Rack == ""
		if b.Status() == cluster.BrokerAlive && !isRackUnknown && !slices.ContainsFunc(b.LogDirs, lacksSpace) {
			p.candidates = append(p.candidates, b)
		}
	}
	return p
}

func lacksSpace(d cluster.LogDir) bool { return d.Failed || 10*d.Usable < d.Total }

// choose returns the running broker for another replica of a partition. It is in the rack that has the fewest of the
// others, and has the fewest replicas of all topics.
func (p *planner) choose(others []int32) (id int32, ok bool) {
	s := p.snapshot
	free := slices.DeleteFunc(slices.Clone(p.candidates), func(b *cluster.Broker) bool { return slices.Contains(others, b.ID) })
	if len(free) == 0 {
		return 0, false
	}
	best := slices.MinFunc(free, func(a, b *cluster.Broker) int {
		return cmp.Or(s.CountInRack(others, a.Rack)-s.CountInRack(others, b.Rack), cmp.Compare(p.load(a), p.load(b)))
	})
	return best.ID, true
}

// load returns the replicas of a broker. An empty broker comes last: somebody may have drained it to remove it.
func (p *planner) load(b *cluster.Broker) int {
	replicas := p.snapshot.Summary.Load(b.ID).Replicas
	return cmp.Or(replicas, math.MaxInt32/2) + p.added[b.ID]
}

// repair returns better replicas for a partition, and how many of them are left after the worst loss.
type repair func(p *planner, t *cluster.Topic, replicas []int32) (better []int32, left int)

// addReplicas repairs a partition that needs each of its replicas.
func (p *planner) addReplicas(t *cluster.Topic, replicas []int32) (better []int32, left int) {
	better = slices.Clone(replicas)
	for len(better) < usualReplicas {
		id, ok := p.choose(better)
		if !ok {
			break
		}
		better = append(better, id)
	}
	// With a second replica that it needs too, the partition would depend on two brokers instead of one.
	if len(better) < usualReplicas && t.MinISR >= len(better) {
		better = replicas
	}
	return better, len(better) - 1
}

// spreadReplicas repairs a partition with too many replicas in one rack. The preferred leader stays.
func (p *planner) spreadReplicas(_ *cluster.Topic, replicas []int32) (better []int32, left int) {
	s := p.snapshot
	better = slices.Clone(replicas)
	for i := len(better) - 1; i > 0; i-- {
		others := slices.Delete(slices.Clone(better), i, i+1)
		id, ok := p.choose(others)
		old := s.Broker(better[i])
		if ok && old != nil && s.CountInRack(others, s.Broker(id).Rack) < s.CountInRack(others, old.Rack) {
			better[i] = id
		}
	}
	_, most := fullestRack(s, better)
	return better, len(better) - most
}

// fullestRack returns the rack with the most of some replicas, and their number.
func fullestRack(s *cluster.Snapshot, replicas []int32) (rack string, most int) {
	for _, id := range replicas {
		b := s.Broker(id)
		if b == nil || b.Rack == "" {
			continue
		}
		if n := s.CountInRack(replicas, b.Rack); n > most {
			rack = b.Rack
			most = n
		}
	}
	return rack, most
}

// plan is what repairs some topics.
type plan struct {
	moves []cluster.Move
	// commands lower min.insync.replicas of the topics in lowered.
	commands []string
	lowered  names
	// pausing contains the topics that accept no writes until a new replica is in sync.
	pausing names
	// isCut is true if there are more than maxRepairs partitions to move, and isIncomplete if no command ends the risk
	// of some topic.
	isCut        bool
	isIncomplete bool
}

// addTopic adds the moves of a topic, and lowers its minimum ISR if they are not enough.
func (p *planner) addTopic(to *plan, e exposure, fix repair) {
	t := e.topic
	fewestLeft := t.MinISR
	pauses := false
	// One partition more than fits into the command shows that it is cut.
	for _, partition := range e.partitions[:min(len(e.partitions), maxRepairs+1)] {
		// Placement constraints decide where observers are. A reassignment that keeps a dead replica may never end.
		if len(partition.Observers) > 0 || slices.ContainsFunc(partition.Replicas, p.snapshot.IsUnregistered) {
			to.isIncomplete = true
			continue
		}
		better, left := fix(p, t, partition.Replicas)
		if !slices.Equal(better, partition.Replicas) {
			if len(to.moves) == maxRepairs {
				to.isCut = true
				break
			}
			p.count(partition.Replicas, better)
			to.moves = append(to.moves, cluster.Move{PartitionName: partitionName(t, partition), Replicas: better})
			// From Kafka 3.7 on, the minimum is at most the number of replicas, which a reassignment raises at once.
			pauses = pauses || len(partition.Replicas) < min(t.MinISR, left)
		}
		to.isIncomplete = to.isIncomplete || left == 0
		fewestLeft = min(fewestLeft, left)
	}
	if pauses {
		to.pausing.add(t.Name)
	}
	switch {
	case fewestLeft == t.MinISR:
	case fewestLeft >= minCopies:
		to.commands = append(to.commands, p.snapshot.ConfigCommand(t.Name, "min.insync.replicas", int64(fewestLeft)))
		to.lowered.add(t.Name)
	default:
		to.isIncomplete = true
	}
}

func (p *planner) count(before, after []int32) {
	for _, id := range before {
		p.added[id]--
	}
	for _, id := range after {
		p.added[id]++
	}
}

// suggest adds the command for the worst topics to the finding. Otherwise is the action for what no command repairs.
func (a *assessment) suggest(all exposures, fix repair, otherwise string) {
	s := a.snapshot
	sentences := []string{a.Finding.Action}
	defer func() { a.Finding.Action = strings.TrimSpace(strings.Join(sentences, " ")) }()
	// A plan without some brokers would be a worse one, and would copy data during an outage.
	if slices.ContainsFunc(s.Brokers, func(b cluster.Broker) bool { return b.Status() != cluster.BrokerAlive && !s.IsRemoved(&b) }) {
		sentences = append(sentences, "Get all brokers running first. Then evenkeel suggests a command.")
		return
	}
	var p plan
	planner := newPlanner(s)
	for _, e := range all.worst() {
		planner.addTopic(&p, e, fix)
	}
	if p.isIncomplete {
		sentences = append(sentences, otherwise)
	}
	sentences = append(sentences, p.describe()...)
	if len(p.moves) > 0 {
		p.commands = append(p.commands, s.ReassignCommand(p.moves))
	}
	a.Finding.Command = joinCommands(p.commands)
	if len(p.commands) > 0 {
		sentences = append(sentences, strings.TrimSpace(all.coverage()))
	}
}

// describe returns sentences on what the commands do, and what that costs.
func (p *plan) describe() (sentences []string) {
	if p.lowered.count > 0 {
		sentences = append(sentences, fmt.Sprintf("Lower min.insync.replicas of %s, so that Kafka acknowledges messages with fewer copies.", p.lowered.of("topic")))
	}
	if len(p.moves) > 0 {
		sentences = append(sentences, fmt.Sprintf("Copy %s to other brokers. That runs at full speed, unless you add --throttle.", cluster.Partitions(len(p.moves), "", "")))
	}
	if p.pausing.count > 0 {
		sentences = append(sentences, fmt.Sprintf("Producers with acks=all fail for %s until the first copy is complete.", p.pausing.of("topic")))
	}
	if p.isCut {
		sentences = append(sentences, "After that, evenkeel suggests the next partitions.")
	}
	return sentences
}
