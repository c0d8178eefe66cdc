package rebalance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// Action is what a [Command] does.
type Action string

// The actions.
const (
	Pause   Action = "pause"   // stops all elections until Resume
	Resume  Action = "resume"  // ends a pause
	Exclude Action = "exclude" // prevents a broker from being elected
)

// Command changes what blocks the elections of all instances.
type Command struct {
	Action Action
	Broker int32 // to exclude
	// For is how long a pause or exclusion lasts. With 0, a pause has no end, and a broker is no
	// longer excluded.
	For    time.Duration
	By     string // who sent it
	Reason string
}

// Execute executes a command and returns its result in words.
func (r *Runner) Execute(ctx context.Context, c Command) (result string, err error) {
	order := Order{Since: time.Now(), By: c.By, Reason: c.Reason}
	until := ""
	if c.For > 0 {
		order.Until = order.Since.Add(c.For)
		until = " until " + order.Until.UTC().Format(time.RFC3339)
	}
	s, err := r.opts.Store.update(ctx, func(s *State) {
		s.addEvent(commandEvent(c, order))
		switch {
		case c.Action == Pause:
			s.setPause(&order)
			result = "elections paused" + cmp.Or(until, " until somebody resumes them")
		case c.Action == Resume:
			s.setPause(nil)
			result = "elections resumed"
		case c.For == 0:
			s.setExclusion(c.Broker, nil)
			result = fmt.Sprintf("broker %d no longer excluded from elections", c.Broker)
		default:
			s.setExclusion(c.Broker, &order)
			result = fmt.Sprintf("broker %d excluded from elections%s", c.Broker, until)
		}
	})
	// A command takes effect even on a full disk, since a pause must always work.
	if err != nil && !errors.Is(err, errNotSaved) {
		return "", err
	}
	r.publish(s)
	r.mu.Lock()
	last := r.last
	r.mu.Unlock()
	signal(r.ordered)
	if c.Action == Exclude && c.For > 0 && last != nil && last.Broker(c.Broker) == nil {
		result += fmt.Sprintf("; warning: no broker %d is known in this cluster", c.Broker)
	}
	blocks := c.Action == Pause || c.Action == Exclude && c.For > 0
	return result + r.warnings(&s, err, blocks), nil
}

// warnings says who may not know of a command that was stored, now or after a restart.
func (r *Runner) warnings(s *State, saveErr error, isOrder bool) (text string) {
	if isOrder {
		text = s.unreachedWarning(r.opts.Store.peers())
	}
	switch {
	case saveErr != nil:
		text += "; warning: a restart of evenkeel may undo this, because " + saveErr.Error()
	case isOrder && r.opts.Store.Persistent != nil && !r.opts.Store.Persistent():
		text += "; warning: a restart of evenkeel or a new pod may undo this, because neither ZooKeeper nor a state_file " +
			"on a writable, persistent volume stores it (Helm: persistence.enabled=true)"
	}
	return text
}

// HasExcluded reports whether somebody has excluded a broker from elections.
func (r *Runner) HasExcluded(broker int32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return HasExcluded(State{Excluded: r.status.Excluded}, broker, time.Now())
}

// CheckPause returns an error if elections are paused, or if that is unknown. It reads the stored state, which
// another instance may have changed.
func (r *Runner) CheckPause(ctx context.Context) error {
	state, err := r.opts.Store.load(ctx)
	if err != nil {
		return fmt.Errorf("read whether elections are paused: %w", err)
	}
	if state.Paused.active(time.Now()) {
		return fmt.Errorf("elections are paused %s", state.Paused)
	}
	return nil
}

// Plan returns what a manual election would elect now.
func (r *Runner) Plan(ctx context.Context, m Manual) Decision {
	if m.Reorder {
		return r.planReordering(ctx, r.manual(m))
	}
	return r.decide(ctx, r.manual(m))
}

// Elect elects the partitions of a plan, except for those that have been blocked meanwhile.
func (r *Runner) Elect(ctx context.Context, m Manual, d Decision) (*Run, error) {
	return r.run(ctx, r.manual(m), d)
}

func (r *Runner) manual(m Manual) Policy {
	// A reordering is never urgent.
	m.Force = m.Force && !m.Reorder
	p := r.opts.Policy
	p.Manual = &m
	return p
}

// SeedFromRegistrations uses what ZooKeeper knows about the time before the first snapshot. It is
// for manual elections by a process that has just started.
func (r *Runner) SeedFromRegistrations() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.last != nil && unreadable(r.last) == "" {
		r.observer.SeedFromRegistrations(r.last)
	}
}
