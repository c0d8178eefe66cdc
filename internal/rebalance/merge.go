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
	putOrder(&s.Excluded, broker, s.replaceOrder(orderOf(s.Excluded, broker), order))
}

// setMaintenance replaces the maintenance of a node. The order is nil if the maintenance has ended.
func (s *State) setMaintenance(node string, order *Order) {
	putOrder(&s.Maintenance, node, s.replaceOrder(orderOf(s.Maintenance, node), order))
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

// orderOf returns an entry, or nil.
func orderOf[K comparable](orders map[K]Order, key K) *Order {
	if order, ok := orders[key]; ok {
		return &order
	}
	return nil
}

// putOrder sets an entry, or removes it if the order is nil.
func putOrder[K comparable](orders *map[K]Order, key K, order *Order) {
	delete(*orders, key)
	if order != nil {
		put(orders, key, *order)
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
	s.Excluded = mergeOrders(s.Excluded, other.Excluded, s, other)
	s.Maintenance = mergeOrders(s.Maintenance, other.Maintenance, s, other)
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

// mergeOrders merges the orders of one kind that two states have.
func mergeOrders[K comparable](ours, theirs map[K]Order, s, other *State) (merged map[K]Order) {
	for _, key := range slices.AppendSeq(slices.Collect(maps.Keys(ours)), maps.Keys(theirs)) {
		putOrder(&merged, key, longest(unlessRevoked(orderOf(ours, key), other), unlessRevoked(orderOf(theirs, key), s)))
	}
	return merged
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
