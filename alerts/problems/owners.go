package problems

import (
	"slices"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
)

// ForOwner returns a snapshot without the problems and alert tests of other owners' groups and topics. For the owner's
// verdict, see [HealthOf]. Problems of the whole cluster stay, but name only the owner's groups. The result shares all other
// data with s. The empty name selects everything.
func ForOwner(s *cluster.Snapshot, owner string) *cluster.Snapshot {
	if owner == "" {
		return s
	}
	own := *s
	own.Problems = nil
	for i := range s.Problems {
		switch p := &s.Problems[i]; {
		case ConcernsAllOwners(p.Key):
			own.Problems = append(own.Problems, withOwnGroups(*p, func(group string) bool { return s.Owners.Groups[group] == owner }))
		case OwnerOf(s, p.Key) == owner:
			own.Problems = append(own.Problems, *p)
		}
	}
	own.AlertTests = slices.DeleteFunc(slices.Clone(s.AlertTests), func(t cluster.AlertTest) bool {
		return alert.BuiltIn[t.Alert].HasOwner() && OwnerOfAlert(s, t.Alert, t.Subject) != owner
	})
	return &own
}

// withOwnGroups returns a problem that names only the waiting groups of an owner. Its texts still count all of them.
func withOwnGroups(p cluster.Problem, isOwn func(group string) bool) cluster.Problem {
	isForeign := func(group string) bool { return !isOwn(group) }
	p.WaitingGroups = slices.DeleteFunc(slices.Clone(p.WaitingGroups), isForeign)
	p.Effects = slices.Clone(p.Effects)
	for i := range p.Effects {
		e := &p.Effects[i]
		if e.Of != cluster.AffectedGroups {
			continue
		}
		// WaitingGroups lacks the groups that also fail by themselves, and the effect has only the first names.
		names := slices.DeleteFunc(slices.Clone(e.Names), isForeign)
		for _, group := range p.WaitingGroups {
			names = append(names, humanize.Printable(group))
		}
		slices.Sort(names)
		own := cluster.FirstNames(slices.Compact(names))
		e.Names = own.First
		e.More = own.Count - len(own.First)
	}
	return p
}

// OwnerOfAlert returns the owner of the group or topic that is the subject of an alert, or "".
func OwnerOfAlert(s *cluster.Snapshot, name, subject string) string {
	switch alert.BuiltIn[name].Label {
	case "consumergroup":
		return s.Owners.Groups[subject]
	case "topic":
		return s.Owners.Topics[subject]
	default:
		return ""
	}
}
