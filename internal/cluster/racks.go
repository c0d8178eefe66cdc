package cluster

import (
	"maps"
	"slices"
)

// Rack is a value of broker.rack with its brokers.
type Rack struct {
	Name    string
	Brokers []int32
}

// Racks returns the racks, sorted by name. It leaves out decommissioned brokers, and those whose rack is unknown.
func (s *Snapshot) Racks() (racks []Rack) {
	brokers := map[string][]int32{}
	for i := range s.Brokers {
		if b := &s.Brokers[i]; b.Rack != "" && !s.IsDecommissioned(b) {
			brokers[b.Rack] = append(brokers[b.Rack], b.ID)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(brokers)) {
		racks = append(racks, Rack{name, brokers[name]})
	}
	return racks
}

// CountInRack returns how many replicas are in a rack.
func (s *Snapshot) CountInRack(replicas []int32, rack string) (n int) {
	for _, id := range replicas {
		if b := s.Broker(id); b != nil && b.Rack == rack {
			n++
		}
	}
	return n
}
