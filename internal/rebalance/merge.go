package rebalance

import (
	"bytes"
	"maps"
	"slices"
	"time"
)

const (
	// maxClockSkew is by how much a resume must be later than a pause that it did not know, to end it.
	maxClockSkew = 5 * time.Minute
	// changePeriod is how long the end of an order is remembered. An instance that was down for longer may bring the
	// order back, which is safer than losing one.
	changePeriod = 90 * 24 * time.Hour
)

// setting is the pause, or the exclusion of one broker, with the time of its last change. Its order is nil if it has ended.
type setting struct {
	order   *Order
	changed time.Time
}

func newSetting(order *Order, changed time.Time) setting {
	// Earlier releases do not record changes.
	if order != nil && order.Since.After(changed) {
		changed = order.Since
	}
	return setting{order, changed}
}

// next returns the setting after a command. It is always later than the one it replaces, whatever the clocks say.
func (s setting) next(order *Order, now time.Time) setting {
	if order == nil {
		now = now.Add(-maxClockSkew)
	}
	if !now.After(s.changed) {
		now = s.changed.Add(time.Nanosecond)
	}
	return setting{order, now.Round(0)}
}

// beats reports whether a setting replaces that of an instance that was out of touch. In doubt, an order wins.
func (s setting) beats(other setting, now time.Time) bool {
	if s.order != nil && other.order == nil {
		return !s.changed.Before(other.changed) || other.changed.After(now)
	}
	if s.order == nil && other.order != nil {
		return !other.beats(s, now)
	}
	return s.changed.After(other.changed)
}

func (s *State) pause() setting { return newSetting(s.Paused, s.PauseChanged) }

func (s *State) setPause(to setting) {
	s.Paused = to.order
	s.PauseChanged = to.changed
}

func (s *State) exclusion(broker int32) setting {
	if order, ok := s.Excluded[broker]; ok {
		return newSetting(&order, s.ExclusionChanged[broker])
	}
	return newSetting(nil, s.ExclusionChanged[broker])
}

func (s *State) setExclusion(broker int32, to setting) {
	put(&s.ExclusionChanged, broker, to.changed)
	delete(s.Excluded, broker)
	if to.order != nil {
		put(&s.Excluded, broker, *to.order)
	}
}

// expireChanges forgets when orders have ended long ago.
func (s *State) expireChanges(now time.Time) {
	if now.Sub(s.PauseChanged) >= changePeriod {
		s.PauseChanged = time.Time{}
	}
	maps.DeleteFunc(s.ExclusionChanged, func(_ int32, at time.Time) bool { return now.Sub(at) >= changePeriod })
}

// Merge adds to a stored state what an instance with an older one knows better. It returns the newer state unchanged
// if there is nothing to add, or if one of them cannot be read.
func Merge(newer, older []byte) []byte {
	s, err := parseState(newer, 0)
	if err != nil {
		return newer
	}
	other, err := parseState(older, 0)
	if err != nil {
		return newer
	}
	now := time.Now()
	s.expire(now)
	other.expire(now)
	before := s.Marshal()
	s.merge(&other, now)
	if merged := s.Marshal(); !bytes.Equal(merged, before) {
		return merged
	}
	return newer
}

func (s *State) merge(other *State, now time.Time) {
	// The pause after the loss of a state only stands in for what another instance may know.
	isStandIn := other.Paused != nil && other.Paused.StateLost
	if !isStandIn && other.pause().beats(s.pause(), now) {
		s.setPause(other.pause())
	}
	for _, broker := range slices.AppendSeq(slices.Collect(maps.Keys(other.Excluded)), maps.Keys(other.ExclusionChanged)) {
		if other.exclusion(broker).beats(s.exclusion(broker), now) {
			s.setExclusion(broker, other.exclusion(broker))
		}
	}
	for _, e := range other.Events {
		s.addEvent(e)
	}
	for id, instance := range other.Instances {
		if instance.Seen.After(s.Instances[id].Seen) {
			put(&s.Instances, id, instance)
		}
	}
}
