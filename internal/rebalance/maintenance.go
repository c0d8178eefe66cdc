package rebalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

const (
	// MaxMaintenance is the longest maintenance that can be announced.
	MaxMaintenance = 7 * 24 * time.Hour
	// overduePeriod is how long after its deadline the state keeps the maintenance of a node that is still down.
	overduePeriod = 24 * time.Hour
)

// ErrOtherMaintenance means that a restart check is outdated, because somebody has announced maintenance since.
var ErrOtherMaintenance = errors.New("other maintenance has just been announced")

// Maintenance is a command that announces maintenance, or ends it.
type Maintenance struct {
	// Nodes are named as in [cluster.Announcement], and Name describes all of them, as in "brokers 1, 4".
	Nodes []string
	Name  string
	// For is 0 to end the maintenance.
	For    time.Duration
	By     string
	Reason string
	// Checked is the maintenance that the restart check has taken into account. It does not matter with Force.
	Checked []cluster.Announcement
	Force   bool
}

// Announce records a maintenance, and returns the result in words. The store lets only one of two simultaneous
// commands succeed. The other one gets [ErrOtherMaintenance].
func Announce(ctx context.Context, r *Runner, m Maintenance) (result string, err error) {
	if m.For < 0 || m.For > MaxMaintenance {
		return "", fmt.Errorf("maintenance can last at most a week, not %s", m.For)
	}
	now := time.Now()
	order := Order{Since: now, Until: now.Add(m.For), By: m.By, Reason: fmt.Sprintf("%.200s", m.Reason)}
	s, err := r.opts.Store.updateIf(ctx, m.isCurrent, func(s *State) {
		result = m.apply(s, order)
	})
	if err != nil && !errors.Is(err, errNotSaved) {
		return "", err
	}
	r.publish(s)
	signal(r.ordered)
	return result + r.warnings(&s, err, m.For > 0), nil
}

// isCurrent returns an error if a state has maintenance that the restart check has not seen.
func (m *Maintenance) isCurrent(s *State) error {
	if m.Force || m.For == 0 {
		return nil
	}
	if lacksMaintenance(m.Checked, s, m.Nodes) {
		return ErrOtherMaintenance
	}
	return nil
}

// lacksMaintenance reports whether a state has maintenance that is not among some announcements, apart from that of some nodes.
func lacksMaintenance(known []cluster.Announcement, s *State, ignored []string) bool {
	for node, order := range s.Maintenance {
		isKnown := slices.ContainsFunc(known, func(a cluster.Announcement) bool { return a.Node == node && a.Since.Equal(order.Since) })
		if !isKnown && order.active(time.Now()) && !slices.Contains(ignored, node) {
			return true
		}
	}
	return false
}

// MissesMaintenance reports whether maintenance was announced that a snapshot does not have. The next one will have it.
func MissesMaintenance(ctx context.Context, r *Runner, s *cluster.Snapshot) (bool, error) {
	state, err := LoadState(ctx, r)
	if err != nil {
		return false, err
	}
	state.expire(time.Now())
	r.publish(state)
	return lacksMaintenance(s.Maintenance, &state, nil), nil
}

func (m *Maintenance) apply(s *State, order Order) (result string) {
	if m.For == 0 {
		if !slices.ContainsFunc(m.Nodes, func(node string) bool { return orderOf(s.Maintenance, node) != nil }) {
			return "no maintenance of " + m.Name + " is announced"
		}
		for _, node := range m.Nodes {
			s.setMaintenance(node, nil)
		}
		s.addEvent(Event{At: order.Since, Text: fmt.Sprintf("%.300s", "Maintenance of "+m.Name+" ended"+order.byAndReason())})
		return "maintenance of " + m.Name + " ended"
	}
	// A command that only extends a maintenance need not repeat the reason.
	for _, node := range m.Nodes {
		order.Reason = cmp.Or(order.Reason, s.Maintenance[node].Reason)
	}
	text := fmt.Sprintf("Maintenance of %s announced until %s%s", m.Name, cluster.InUTC(order.Until), order.byAndReason())
	s.addEvent(Event{At: order.Since, Text: fmt.Sprintf("%.300s", text)})
	for _, node := range m.Nodes {
		s.setMaintenance(node, &order)
		// The start identifies an order, and the maintenance of each node ends on its own.
		order.Since = order.Since.Add(time.Microsecond)
	}
	return fmt.Sprintf("maintenance of %s announced until %s", m.Name, order.Until.UTC().Format(time.RFC3339))
}

// LoadState reads the stored state, which another instance may have changed since the last poll.
func LoadState(ctx context.Context, r *Runner) (State, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*storeTimeout)
	defer cancel()
	return r.opts.Store.load(ctx)
}

// KnownState returns the pause and the maintenance as a runner has last read or written them.
func KnownState(r *Runner) State {
	r.mu.Lock()
	defer r.mu.Unlock()
	return State{Paused: r.status.Paused, Maintenance: r.maintenance}
}

// AddPlannedWork adds the pause and the maintenance of a state to a snapshot that has not been analyzed yet.
func AddPlannedWork(s *cluster.Snapshot, state State) {
	if state.Paused != nil {
		s.PausedUntil = state.Paused.Until
	}
	for _, node := range slices.Sorted(maps.Keys(state.Maintenance)) {
		o := state.Maintenance[node]
		if s.Finished.Sub(o.Until) < overduePeriod {
			s.Maintenance = append(s.Maintenance, cluster.Announcement{Node: node, Since: o.Since, Until: o.Until, By: o.By, Reason: o.Reason})
		}
	}
}

// endedMaintenance returns the nodes whose stored maintenance a snapshot shows to have ended.
func (s *State) endedMaintenance(last *cluster.Snapshot) (nodes []string) {
	for _, a := range last.Maintenance {
		if order, found := s.Maintenance[a.Node]; found && a.HasEnded && order.Since.Equal(a.Since) {
			nodes = append(nodes, a.Node)
		}
	}
	return nodes
}

// endMaintenance removes the maintenance that has ended from the stored state, and returns that.
func (r *Runner) endMaintenance(ctx context.Context, last *cluster.Snapshot) (State, error) {
	state, err := r.opts.Store.update(ctx, func(s *State) {
		nodes := s.endedMaintenance(last)
		for _, node := range nodes {
			s.setMaintenance(node, nil)
		}
		if len(nodes) > 0 {
			s.addEvent(Event{At: last.Finished, Text: "Maintenance of " + cluster.NameNodes(last, nodes) + " ended"})
		}
	})
	if err != nil && !errors.Is(err, errNotSaved) {
		return state, err
	}
	r.publish(state)
	return state, nil
}
