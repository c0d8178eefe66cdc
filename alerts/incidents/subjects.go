package incidents

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/internal/cluster"
)

// subjectOf returns what has a problem. It also knows the kinds that only the record has.
func subjectOf(key cluster.ProblemKey) cluster.ProblemSubject {
	if isEffectKind(key.Kind) {
		return effectKinds[key.Kind].subject
	}
	return problems.SubjectOf(key)
}

func (p *Problem) isOf(subject cluster.ProblemSubject, name string) bool {
	return p.Key.Subject == shortenName(name) && subjectOf(p.Key) == subject
}

// namesOf returns the list that has the subject of a problem, or nil if that is neither a group nor a topic.
func (s *Summary) namesOf(key cluster.ProblemKey) *Names {
	switch subjectOf(key) {
	case cluster.SubjectGroup:
		return &s.Groups
	case cluster.SubjectTopic:
		return &s.Topics
	default:
		return nil
	}
}

// isOwn reports whether a problem is one of the subject that a filter selects.
func (f *Filter) isOwn(in *Incident, p *Problem) bool {
	switch {
	case f.Problem != "":
		return p.Key.String() == f.Problem
	case f.Group != "":
		return p.isOf(cluster.SubjectGroup, f.Group)
	case f.Topic != "":
		return p.isOf(cluster.SubjectTopic, f.Topic)
	case f.Broker != nil:
		return slices.Contains(p.Brokers, *f.Broker) || p.isOf(cluster.SubjectBroker, strconv.Itoa(int(*f.Broker)))
	case in.namesOf(p.Key) == nil:
		// The faults of the cluster concern all owners.
		return true
	default:
		// 0.10.0 has recorded the owners of alerts, but not those of problems.
		return p.Owner == f.Owner || slices.ContainsFunc(in.Alerts, func(a Alert) bool { return a.Owner == f.Owner && p.hasAlert(a) })
	}
}

// narrow returns an incident as the subject of a filter sees it: with its own problems, times, peaks and alerts. If the
// incident only has the name of the subject, because it lists too many problems already, it stays whole.
func (f *Filter) narrow(in *Incident) *Incident {
	hasSubject := f.Broker != nil || cmp.Or(f.Problem, f.Group, f.Topic) != ""
	if in.Scope == scopeTest || !hasSubject && f.Owner == "" {
		return in
	}
	own := slices.DeleteFunc(slices.Clone(in.Problems), func(p *Problem) bool { return !f.isOwn(in, p) })
	if len(own) == 0 {
		return in
	}
	out := *in
	out.keepOnly(own)
	// An owner has the same view of the cluster's faults as everybody else.
	if !hasSubject && in.Scope != ScopeGroups && in.Scope != ScopeTopics {
		out.Peaks.raise(in.Peaks.withoutLag())
		if in.Headline.Key == (cluster.ProblemKey{}) {
			return &out
		}
	}
	slices.SortStableFunc(out.Problems, func(a, b *Problem) int { return cmp.Or(byOpen(a, b), compareProblems(a, b)) })
	out.describeFirstProblem()
	return &out
}

// keepOnly reduces an incident to some of its problems.
func (in *Incident) keepOnly(own []*Problem) {
	in.Problems = own
	in.MoreProblems = 0
	in.Alerts = slices.DeleteFunc(slices.Clone(in.Alerts), func(a Alert) bool {
		return !slices.ContainsFunc(own, func(p *Problem) bool { return p.hasAlert(a) })
	})
	in.MoreAlerts = 0
	in.Brokers = nil
	in.Groups = Names{}
	in.Topics = Names{}
	in.Owners = nil
	in.Peaks = Peaks{}
	for _, p := range own {
		in.addSubjects(p)
		in.Peaks.raise(p.Peaks)
	}
	first := slices.MinFunc(own, func(a, b *Problem) int { return a.Start.Compare(b.Start) })
	in.Start = first.Start
	in.OrEarlier = first.OrEarlier
	last := slices.MinFunc(own, func(a, b *Problem) int { return cmp.Or(byOpen(a, b), b.End.Compare(a.End)) })
	in.End = last.End
	in.EndedAfter = last.EndedAfter
}

// addSubjects adds the brokers, the group or topic, and the owner of a problem.
func (s *Summary) addSubjects(p *Problem) {
	s.Brokers = union(s.Brokers, p.Brokers)
	if names := s.namesOf(p.Key); names != nil && !names.add(p.Key.Subject) {
		names.More++
	}
	if p.Owner != "" {
		s.Owners = union(s.Owners, []string{p.Owner})
	}
}

// union adds values to a sorted list. It never changes the list, which a reader may share.
func union[T cmp.Ordered](list, values []T) []T {
	if !slices.ContainsFunc(values, func(v T) bool { return !has(list, v) }) {
		return list
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(list, values))))
}

func has[T cmp.Ordered](sorted []T, value T) bool {
	_, found := slices.BinarySearch(sorted, value)
	return found
}
