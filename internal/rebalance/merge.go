package rebalance

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
	"time"
)

// maxRevoked limits State.Revoked. An instance that has missed more commands may bring an order back, which is safer
// than losing one.
const maxRevoked = 100

// setPause replaces the pause. The order is nil for a resume.
func (s *State) setPause(order *Order) { s.Paused = s.replaceOrder(s.Paused, order) }

// setExclusion replaces the exclusion of a broker. The order is nil if the exclusion is lifted.
func (s *State) setExclusion(broker int32, order *Order) {
	s.putExclusion(broker, s.replaceOrder(s.exclusion(broker), order))
}

// replaceOrder revokes an order, and returns its successor with a start that identifies it. Both may be nil.
func (s *State) replaceOrder(old, next *Order) *Order {
	if old != nil && !old.Since.IsZero() {
		s.revoke(old.Since)
	}
	if next == nil {
		return nil
	}
	order := *next
	for s.hasRevoked(&order) {
		order.Since = order.Since.Add(time.Nanosecond)
	}
	return &order
}

func (s *State) revoke(starts ...time.Time) {
	all := slices.Concat(s.Revoked, starts)
	slices.SortStableFunc(all, time.Time.Compare)
	all = slices.CompactFunc(all, time.Time.Equal)
	s.Revoked = all[max(len(all)-maxRevoked, 0):]
}

func (s *State) hasRevoked(o *Order) bool { return slices.ContainsFunc(s.Revoked, o.Since.Equal) }

func (s *State) exclusion(broker int32) *Order {
	if order, ok := s.Excluded[broker]; ok {
		return &order
	}
	return nil
}

func (s *State) putExclusion(broker int32, order *Order) {
	delete(s.Excluded, broker)
	if order != nil {
		put(&s.Excluded, broker, *order)
	}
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
	s.merge(&other)
	if merged := s.Marshal(); !bytes.Equal(merged, before) {
		return merged
	}
	return newer
}

// merge compares no clocks: an order only ends by a command to an instance that knew of it.
func (s *State) merge(other *State) {
	// The pause after the loss of a state only stands in for what another instance may know.
	if other.Paused != nil && other.Paused.StateLost {
		other.Paused = nil
	}
	s.Paused = longest(unlessRevoked(s.Paused, other), unlessRevoked(other.Paused, s))
	for _, id := range slices.AppendSeq(slices.Collect(maps.Keys(s.Excluded)), maps.Keys(other.Excluded)) {
		s.putExclusion(id, longest(unlessRevoked(s.exclusion(id), other), unlessRevoked(other.exclusion(id), s)))
	}
	s.revoke(other.Revoked...)
	for _, e := range other.Events {
		s.addEvent(e)
	}
	for id, instance := range other.Instances {
		if instance.Seen.After(s.Instances[id].Seen) {
			put(&s.Instances, id, instance)
		}
	}
}

func unlessRevoked(o *Order, by *State) *Order {
	if o == nil || by.hasRevoked(o) {
		return nil
	}
	return o
}

// longest returns the order that ends last, or the first one if they end together. Both may be nil.
func longest(a, b *Order) *Order {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	if !a.Until.IsZero() && b.active(a.Until) {
		return b
	}
	return a
}
