package rebalance

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// stateVersion rises when older releases would misread the state, not when a field is added.
	stateVersion = 1
	// lossPeriod is how long a loss of leadership counts, and how long after an election it is one.
	lossPeriod = 24 * time.Hour
	// maxSample is the number of elected partitions that are remembered for each broker, to
	// notice when it loses them again. Few, so that a group can store those of hundreds of brokers.
	maxSample = 5
)

// State is what outlives a process. It is stored in ZooKeeper, or else in the state file.
type State struct {
	Version      int                   `json:"version"`
	LastElection time.Time             `json:"last_election,omitzero"` // start of the last batch
	Paused       *Order                `json:"paused,omitempty"`
	Excluded     map[int32]Order       `json:"excluded,omitempty"`   // by broker
	Elected      map[int32][]Partition `json:"elected,omitempty"`    // sample of the last elections, by broker
	ElectedAt    map[int32]time.Time   `json:"elected_at,omitempty"` // when each sample was taken, if known
	Losses       map[int32][]time.Time `json:"losses,omitempty"`     // when a broker lost what was elected
	// Maintenance contains the announcements by node. They stay after their deadline while the node is overdue.
	Maintenance map[string]Order `json:"maintenance,omitempty"`
	// Revoked identifies, by their Since, the latest orders that a command has ended or replaced. It keeps an instance
	// that was out of touch from bringing them back.
	Revoked []time.Time `json:"revoked,omitempty"`
	// Instances are those that recently shared the state through a group, by the ID of their state file.
	Instances map[string]Instance `json:"instances,omitempty"`
	// Events are the latest elections and commands, oldest first.
	Events []Event `json:"events,omitempty"`

	// Revision increases whenever the state is stored.
	Revision int32 `json:"revision,omitempty"`
}

// Order is what somebody has ordered: a pause, the exclusion of a broker, or the maintenance of a node.
type Order struct {
	// Since is when the pause or exclusion was requested.
	Since time.Time `json:"since,omitzero"`
	// Until is when it expires; omitted if it lasts until it is lifted manually.
	Until time.Time `json:"until,omitzero"`
	// By is who requested it.
	By string `json:"by,omitempty"`
	// Reason is the reason given in the request.
	Reason string `json:"reason,omitempty"`
	// StateLost is true if evenkeel paused elections automatically because it [lost its state file], which may have
	// recorded a pause.
	StateLost bool `json:"state_lost,omitempty"`
}

func (o *Order) active(now time.Time) bool {
	return o != nil && (o.Until.IsZero() || now.Before(o.Until))
}

// String returns "since 2026-03-04 12:00 UTC by ann: new disk".
func (o Order) String() string {
	text := "since " + cluster.InUTC(o.Since)
	if o.Since.IsZero() {
		text = "until " + cluster.InUTC(o.Until)
	}
	return text + o.byAndReason()
}

func (o Order) byAndReason() (text string) {
	if o.By != "" {
		text += " by " + cluster.Printable(o.By)
	}
	if o.Reason != "" {
		text += ": " + cluster.Printable(o.Reason)
	}
	return text
}

// Orders describes the pause, the exclusions and the maintenance that apply now.
func (s State) Orders(now time.Time) []string {
	var texts []string
	if s.Paused.active(now) {
		texts = append(texts, "elections are paused "+s.Paused.String())
	}
	for _, broker := range slices.Sorted(maps.Keys(s.Excluded)) {
		if order := s.Excluded[broker]; order.active(now) {
			texts = append(texts, fmt.Sprintf("broker %d is excluded %s", broker, order))
		}
	}
	for _, node := range slices.Sorted(maps.Keys(s.Maintenance)) {
		if order := s.Maintenance[node]; order.active(now) {
			texts = append(texts, fmt.Sprintf("node %s is in maintenance %s", node, order))
		}
	}
	return texts
}

// HasExcluded reports whether a command has excluded a broker from elections.
func HasExcluded(s State, broker int32, now time.Time) bool {
	order, ok := s.Excluded[broker]
	return ok && order.active(now)
}

// Marshal returns the data that instances share.
func (s State) Marshal() []byte {
	s.Version = stateVersion
	s.Revision = 0             // the store has the revision
	data, _ := json.Marshal(s) // all fields can be encoded
	return data
}

// parseState reads a stored state.
func parseState(data []byte, revision int32) (State, error) {
	var s State
	var header struct {
		Version int `json:"version"`
	}
	err := json.Unmarshal(data, &header)
	if err == nil && header.Version > stateVersion {
		return State{}, fmt.Errorf(
			"state of elections has version %d, written by a newer release; upgrade this instance, which supports version %d",
			header.Version,
			stateVersion,
		)
	}
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	if err == nil && s.Version != stateVersion {
		err = fmt.Errorf("version %d", s.Version)
	}
	if err != nil {
		return State{}, fmt.Errorf("malformed state of elections: %w", err)
	}
	s.Revision = revision
	return s, nil
}

// addElected remembers what the last election has elected. A broker that gets leadership in several
// batches is judged by the last ones.
func (s *State) addElected(c Candidate) {
	sample := append(slices.Clone(s.Elected[c.Preferred]), c.Partition)
	put(&s.Elected, c.Preferred, sample[max(len(sample)-maxSample, 0):])
	put(&s.ElectedAt, c.Preferred, s.LastElection)
}

// put sets an entry. The maps of a state are nil until they have one.
func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = map[K]V{}
	}
	(*m)[key] = value
}

// observe notes the brokers that have lost leadership again after an election, and returns
// whether there were any.
func (s *State) observe(metadata *cluster.TopicMetadata, now time.Time) (changed bool) {
	for broker, sample := range s.Elected {
		lost := 0
		for _, at := range sample {
			if hasLost(metadata, broker, at) {
				lost++
			}
		}
		if 2*lost < len(sample) {
			continue
		}
		put(&s.Losses, broker, append(s.recentLosses(broker, now), now))
		delete(s.Elected, broker)
		changed = true
	}
	return changed
}

// hasLost returns whether a preferred leader does not lead a partition.
func hasLost(metadata *cluster.TopicMetadata, broker int32, at Partition) bool {
	t := metadata.Topic(at.Topic)
	p := t.Partition(at.ID)
	if p == nil || t.Deleting || !p.LeaderKnown() {
		return false
	}
	preferred, ok := p.Preferred()
	return ok && preferred == broker && p.Leader != broker
}

func (s *State) recentLosses(broker int32, now time.Time) []time.Time {
	return slices.DeleteFunc(slices.Clone(s.Losses[broker]), func(at time.Time) bool { return now.Sub(at).Abs() >= lossPeriod })
}

// backoffEnd returns until when a broker gets no leadership, because it has lost it again within a
// day. The wait starts with twice the settle time and doubles with every loss.
func backoffEnd(recent []time.Time, settle time.Duration, now time.Time) time.Time {
	if len(recent) == 0 {
		return time.Time{}
	}
	last := slices.MaxFunc(recent, time.Time.Compare)
	if last.After(now) {
		last = now // the clock was set back
	}
	wait := settle
	for range recent {
		wait = min(2*wait, lossPeriod)
	}
	return last.Add(wait)
}

// expire removes what no longer counts.
func (s *State) expire(now time.Time) {
	if !s.Paused.active(now) {
		s.Paused = nil
	}
	maps.DeleteFunc(s.Excluded, func(_ int32, o Order) bool { return !o.active(now) })
	maps.DeleteFunc(s.Maintenance, func(_ string, o Order) bool { return now.Sub(o.Until) >= overduePeriod })
	maps.DeleteFunc(s.Instances, func(_ string, i Instance) bool { return now.Sub(i.Seen).Abs() >= instancePeriod })
	s.Events = slices.DeleteFunc(s.Events, func(e Event) bool { return now.Sub(e.At).Abs() >= eventPeriod })
	maps.DeleteFunc(s.Elected, func(broker int32, _ []Partition) bool {
		return now.Sub(cmp.Or(s.ElectedAt[broker], s.LastElection)) >= lossPeriod
	})
	maps.DeleteFunc(s.ElectedAt, func(broker int32, _ time.Time) bool { return s.Elected[broker] == nil })
	for broker := range s.Losses {
		s.Losses[broker] = s.recentLosses(broker, now)
		if len(s.Losses[broker]) == 0 {
			delete(s.Losses, broker)
		}
	}
}
