package rebalance

import (
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
)

func newAnnouncer() *Runner {
	return NewRunner(Options{Store: NewLocalStore(State{}, nil), Journal: NewJournal(nil, nil)})
}

func TestOutdatedCheckAnnouncesNothing(t *testing.T) {
	r := newAnnouncer()
	announce := func(m Maintenance, want error) {
		t.Helper()
		m.For = time.Hour
		if _, err := Announce(t.Context(), r, m); !errors.Is(err, want) {
			t.Errorf("%v: got %v, want %v", m.Nodes, err, want)
		}
	}
	announce(Maintenance{Nodes: []string{"1"}}, nil)
	announce(Maintenance{Nodes: []string{"2"}}, ErrOtherMaintenance)
	checked := &cluster.Snapshot{Finished: time.Now()}
	AddPlannedWork(checked, KnownState(r))
	announce(Maintenance{Nodes: []string{"3"}, Checked: checked.Maintenance}, nil)
	announce(Maintenance{Nodes: []string{"4"}, Force: true}, nil)
	if got := slices.Sorted(maps.Keys(KnownState(r).Maintenance)); !slices.Equal(got, []string{"1", "3", "4"}) {
		t.Errorf("in maintenance: %q", got)
	}
}

// An instance that has missed the end of one node's maintenance must neither bring it back, nor lose that of the others.
func TestMergeEndsMaintenancePerNode(t *testing.T) {
	r := newAnnouncer()
	stateAfter := func(m Maintenance) []byte {
		t.Helper()
		if _, err := Announce(t.Context(), r, m); err != nil {
			t.Fatal(err)
		}
		s, _ := LoadState(t.Context(), r)
		return s.Marshal()
	}
	rack := stateAfter(Maintenance{Nodes: []string{"1", "4"}, For: time.Hour})
	rest := stateAfter(Maintenance{Nodes: []string{"1"}})
	for _, merged := range [][]byte{Merge(rack, rest), Merge(rest, rack)} {
		s, err := parseState(merged, 0)
		if got := slices.Collect(maps.Keys(s.Maintenance)); err != nil || !slices.Equal(got, []string{"4"}) {
			t.Errorf("in maintenance: %q, %v", got, err)
		}
	}
}

func TestExtensionKeepsReason(t *testing.T) {
	var s State
	m := Maintenance{Nodes: []string{"1"}, For: time.Hour}
	for i, step := range []struct{ given, want string }{{"new disk", "new disk"}, {"", "new disk"}, {"new host", "new host"}} {
		since := time.Now().Add(time.Duration(i) * time.Minute)
		m.apply(&s, Order{Since: since, Until: since.Add(m.For), Reason: step.given})
		if got := s.Maintenance["1"].Reason; got != step.want {
			t.Errorf("after a command with the reason %q, the reason is %q, want %q", step.given, got, step.want)
		}
	}
}
