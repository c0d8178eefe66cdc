package activity

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

// KnownFor is how long a broker stays known after it was last registered or assigned
// a replica.
const KnownFor = 24 * time.Hour

// KnownBroker is a broker that is remembered between polls and, in the state file,
// between restarts.
type KnownBroker struct {
	ID                  int32     `json:"id"`
	Address             string    `json:"address,omitempty"`
	RegistrationVersion int       `json:"registration_version,omitempty"`
	Rack                string    `json:"rack,omitempty"`
	LastSeen            time.Time `json:"last_seen"`
	// HasAnswered is true if the broker has ever responded to evenkeel.
	HasAnswered bool `json:"has_answered,omitempty"`
	// Mode and Release are what the broker reported when it last responded.
	Mode    cluster.Mode `json:"mode,omitempty"`
	Release string       `json:"release,omitempty"`
	// DownSince is the end of the first poll that found the broker down, if no later poll found it running.
	// Nobody knows whether it was running between two polls, even if evenkeel was off for hours.
	DownSince time.Time `json:"down_since,omitzero"`
	// Drained is true if the broker had no replicas in the last poll that could tell.
	Drained bool `json:"drained,omitempty"`
	// DrainedSince is the end of the first poll that found the broker without replicas. It is zero if it has some.
	DrainedSince time.Time `json:"drained_since,omitzero"`
	// MayHaveHiddenReplicas is as in [cluster.Broker]. It lasts while the metadata cannot be read.
	MayHaveHiddenReplicas bool `json:"may_have_hidden_replicas,omitempty"`
	// HiddenTopic is missing from the metadata, although the broker has or may have a replica of it. A broker that is down
	// cannot report its logs again.
	HiddenTopic string `json:"hidden_topic,omitempty"`
}

// KnownBrokers contains the known brokers by ID.
type KnownBrokers map[int32]KnownBroker

// Sorted returns the known brokers sorted by ID. The caller owns the slice.
func (k KnownBrokers) Sorted() []KnownBroker {
	return slices.SortedFunc(maps.Values(k), func(a, b KnownBroker) int { return cmp.Compare(a.ID, b.ID) })
}

// Remember returns the known brokers after a poll. It adds all brokers that are
// registered or have replicas. It removes brokers that were last seen more than
// KnownFor ago, unless registrations or metadata could not be read. Reported brokers are in the
// metadata of a broker, and perhaps not registered; they are added if their address is unknown. The
// function address selects the address to probe. A damaged registration does not replace a known one.
func (k KnownBrokers) Remember(
	reported map[int32]*cluster.Registration,
	registrations cluster.Result[map[int32]*cluster.Registration],
	metadata cluster.Result[*cluster.TopicMetadata],
	address func(*cluster.Registration) string,
	now time.Time,
) KnownBrokers {
	next := KnownBrokers{}
	maps.Copy(next, k)
	add := func(id int32, r *cluster.Registration) {
		b := next[id]
		b.ID = id
		b.Address = address(r)
		b.RegistrationVersion = r.Version
		b.Rack = r.Rack
		b.LastSeen = now
		next[id] = b
	}
	for id, r := range reported {
		if next[id].Address == "" {
			add(id, r)
		}
	}
	registered, registrationsOK := registrations.Get()
	for id, r := range registered {
		if b, known := next[id]; known && len(r.Endpoints) == 0 {
			b.LastSeen = now
			next[id] = b
			continue
		}
		add(id, r)
	}
	topics, metadataOK := metadata.Get()
	if metadataOK {
		next.observeReplicas(topics, now)
	}
	if registrationsOK {
		for id, b := range next {
			if r := registered[id]; r != nil && !r.Fenced {
				b.DownSince = time.Time{}
			} else if b.DownSince.IsZero() {
				b.DownSince = now
			}
			next[id] = b
		}
	}
	if registrationsOK && metadataOK {
		maps.DeleteFunc(next, func(_ int32, b KnownBroker) bool { return now.Sub(b.LastSeen) > KnownFor })
	}
	return next
}

// observeReplicas adds the brokers that have replicas, and marks the others as drained if the metadata can tell.
func (k KnownBrokers) observeReplicas(metadata *cluster.TopicMetadata, now time.Time) {
	withReplicas := map[int32]bool{}
	for _, p := range metadata.Partitions() {
		for _, id := range p.Replicas {
			withReplicas[id] = true
		}
	}
	for id := range withReplicas {
		b := k[id]
		b.ID = id
		b.LastSeen = now
		b.Drained = false
		b.DrainedSince = time.Time{}
		k[id] = b
	}
	if metadata.LeadersOnly {
		withReplicas = metadata.NamedBrokers
	}
	isUnreadable := func(t cluster.Topic) bool { return t.Unreadable }
	if withReplicas == nil || slices.ContainsFunc(metadata.Topics, isUnreadable) {
		return
	}
	for id, b := range k {
		b.Drained = !withReplicas[id]
		if !b.Drained {
			b.DrainedSince = time.Time{}
		} else if b.DrainedSince.IsZero() {
			b.DrainedSince = now
		}
		k[id] = b
	}
}
