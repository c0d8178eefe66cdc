// Package requests holds what operators have asked for: pauses, exclusions and maintenance.
//
// Each [Entry] has an ID. A command never edits an entry: it ends the old one, and adds a new one. The ID of an ended
// entry is kept until the entry would have expired, so [Merge] can join the states of two instances without comparing
// their clocks.
//
// Other modules can reach [State], [Entry] and [Store], so operations on them are functions or methods of [Manager].
package requests

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// refreshTimeout limits how long reading the state may take.
	refreshTimeout = 10 * time.Second
	// maxSaves limits how often a change is repeated because others change the state as well.
	maxSaves = 5
)

// Manager reads and changes the state of one cluster. It is safe for concurrent use.
type Manager struct {
	store     *Store
	record    func(at time.Time, text string)
	commanded chan struct{}

	mu sync.Mutex
	// known is replaced, never changed.
	known State
	// attempts are the latest announcements to this manager, oldest first.
	attempts []attempt
}

// Handle is a manager without its methods, which an exported field would promise to other modules.
type Handle Manager

// Of returns the manager behind a handle.
func Of(h *Handle) *Manager { return (*Manager)(h) }

// NewManager returns a manager. The maintenance applies until the state has been read. Record adds events to the
// history; it is called repeatedly with the same events, and may be nil.
func NewManager(store *Store, maintenance map[string]Entry, record func(at time.Time, text string)) *Manager {
	m := &Manager{store: store, record: record, commanded: make(chan struct{}, 1), known: State{Maintenance: maintenance}}
	if store != nil {
		store.notify = m.receive
	}
	return m
}

// receive publishes a state that the group has sent, so that the next poll already has it.
func (m *Manager) receive(data []byte) {
	if s, err := parseState(data, 0); err == nil {
		s.complete(new(m.Known()))
		s.expire(time.Now())
		m.publish(s)
	}
}

// Commanded receives a value after a command to this manager.
func (m *Manager) Commanded() <-chan struct{} { return m.commanded }

// Known returns the entries of the last refresh or update, without waiting. The caller must not change them.
func (m *Manager) Known() State {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.known
}

func (m *Manager) publish(s State) {
	m.mu.Lock()
	m.known = State{
		Paused:      s.Paused,
		Excluded:    maps.Clone(s.Excluded),
		Maintenance: maps.Clone(s.Maintenance),
		Finished:    maps.Clone(s.Finished),
		Ended:       maps.Clone(s.Ended),
	}
	m.mu.Unlock()
	if m.record != nil {
		for _, e := range s.Events {
			m.record(e.At, e.Text)
		}
	}
}

// Load returns the stored state as it is. The caller owns it.
func (m *Manager) Load(ctx context.Context) (State, error) { return m.store.load(ctx) }

// Replace replaces the revision that was loaded, and returns the new one.
func (m *Manager) Replace(ctx context.Context, s State) (revision int32, err error) {
	return m.store.Data.Store(ctx, s.Marshal(), s.Revision)
}

// Refresh reads the state, which another instance may have changed, and returns it without what has expired. If
// 0.6.0 has dropped a hold, Refresh stores it again.
func (m *Manager) Refresh(ctx context.Context) (State, error) {
	ctx, cancel := context.WithTimeout(ctx, refreshTimeout)
	defer cancel()
	s, err := m.Load(ctx)
	if err != nil {
		return s, err
	}
	hadLostHold := s.complete(new(m.Known()))
	samples := len(s.Elected)
	s.expire(time.Now())
	m.publish(s)
	// Expired samples may name deleted topics. A shared state drops them with its next change instead, because this
	// instance may be out of touch, or may not be allowed to write.
	_, isLocal := m.store.Data.(*localData)
	dropsSamples := isLocal && len(s.Elected) < samples
	if hadLostHold || dropsSamples {
		// If this fails, the hold still applies here, and the next refresh tries again.
		if revision, err := m.Replace(ctx, s); err == nil {
			s.Revision = revision
		}
	}
	return s, nil
}

// Update changes the stored state and returns it. If the change returns an error, nothing is stored.
func (m *Manager) Update(ctx context.Context, change func(*State) error) (State, error) {
	for try := 1; ; try++ {
		s, err := m.Load(ctx)
		if err != nil {
			return s, err
		}
		s.complete(new(m.Known()))
		s.expire(time.Now())
		if err := change(&s); err != nil {
			return s, err
		}
		s.expire(time.Now())
		s.Revision, err = m.Replace(ctx, s)
		if err == nil {
			m.publish(s)
			return s, m.store.Keep(s.Marshal(), s.Revision)
		}
		if !errors.Is(err, cluster.ErrStale) || try == maxSaves {
			return s, err
		}
	}
}

// command stores an operator's change. It takes effect even on a full disk, since a pause must always work.
func (m *Manager) command(ctx context.Context, addsEntry bool, change func(*State) error) (warnings string, err error) {
	s, err := m.Update(ctx, change)
	if err != nil && !errors.Is(err, errNotSaved) {
		return "", err
	}
	select {
	case m.commanded <- struct{}{}:
	default:
	}
	return m.warnings(&s, err, addsEntry), nil
}

// warnings says who may not know of a command that was stored, now or after a restart.
func (m *Manager) warnings(s *State, saveErr error, addsEntry bool) (text string) {
	if addsEntry {
		text = s.unreachedWarning(m.store.peers())
	}
	switch {
	case saveErr != nil:
		text += "; warning: a restart of evenkeel may undo this, because " + saveErr.Error()
	case addsEntry && m.store.Persistent != nil && !m.store.Persistent():
		text += "; warning: a restart of evenkeel or a new pod may undo this, because neither ZooKeeper nor a state_file " +
			"on a writable, persistent volume stores it (Helm: persistence.enabled=true)"
	}
	return text
}
