package incidents

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/internal/util/lists"
)

const (
	// EventRetention is how long events are listed. The timeline of an incident keeps its events for longer.
	EventRetention = 24 * time.Hour
	maxEvents      = 200
	maxEventBytes  = 1000
	// maxEventNames limits the topics and the groups of one event.
	maxEventNames = 100
	// maxChanges limits the changes of topics, those of groups, and those of their sizes. They do not count towards
	// maxEvents, so that they never push out the events of brokers.
	maxChanges = 100
	// busyHour is the number of events above which an hour is summarized before older events are dropped.
	busyHour = 30
	// eventMargin is how long before or after an incident an event may be related to it, as an announcement or an election.
	eventMargin = 10 * time.Minute
)

// Event is a change in a cluster.
type Event struct {
	// At is the time of the election or command, or of the poll that detected the change.
	At time.Time `json:"at"`
	// After is set for a change that was found late, such as that of a config. It happened between this time and `at`.
	After time.Time `json:"after,omitzero"`
	// Kind is `change` for a detected change, or `command` for an election or command. It is omitted for other events, such
	// as the start and the end of a problem.
	Kind EventKind `json:"kind,omitempty"`
	// Text is what happened.
	Text string `json:"text"`
	// Bad is true if a problem started.
	Bad bool `json:"problem,omitempty"`
	// Brokers holds the IDs of the brokers that a detected change or a problem is about.
	Brokers []int32 `json:"brokers,omitempty"`
	// Scope is `groups` or `topics` for an event of a group or topic, and is otherwise omitted.
	Scope Scope `json:"scope,omitempty"`
	// Owner is the owner of that group or topic.
	Owner string `json:"owner,omitempty"`
	// Topics holds the names of up to 100 topics that a detected change is about.
	Topics []string `json:"topics,omitempty"`
	// Groups holds the names of up to 100 groups that a detected change is about.
	Groups []string `json:"groups,omitempty"`
	// Change is what happened to these topics or groups: `created`, `deleted`, `partitions`, `config`, `members` or `scaled`.
	// It is `broker_default`, without any topics, for a config that topics inherit.
	Change cluster.Change `json:"change,omitempty"`
	// Detail describes the change after the name of one topic or group, as in `grew from 3 to 6 partitions`.
	Detail string `json:"detail,omitempty"`

	// summarized is the number of events that this one replaces.
	summarized int
}

// Earliest returns when the event may have happened first. People see events in this order.
func (e Event) Earliest() time.Time { return cmp.Or(e.After, e.At) }

// EventKind is the kind of an event. Only events with a kind appear in timelines, which have their own entries for problems.
type EventKind string

// A command may be reported late and repeatedly, because another instance may have received it.
const (
	EventChange  EventKind = "change"
	EventCommand EventKind = "command"
)

// AddEvent adds an event to the list, and to the incidents that it may be related to. An event that is added again is
// ignored.
func (r *Record) AddEvent(e Event) {
	e.Text = cut(e.Text, maxEventBytes)
	e.Brokers = slices.Compact(slices.Sorted(slices.Values(e.Brokers)))
	e.Detail = shorten(e.Detail)
	r.mu.Lock()
	defer r.mu.Unlock()
	i := len(r.events)
	for i > 0 && r.events[i-1].At.After(e.At) {
		i--
	}
	if slices.ContainsFunc(r.events[:i], func(known Event) bool { return known.At.Equal(e.At) && known.Text == e.Text }) {
		return
	}
	r.addNewChange(e)
	e.Topics = slices.Clone(e.Topics[:min(len(e.Topics), maxEventNames)])
	e.Groups = slices.Clone(e.Groups[:min(len(e.Groups), maxEventNames)])
	r.events = slices.Insert(r.events, i, e)
	r.limitEvents()
	isTaken := false
	for _, in := range slices.Backward(r.live) {
		// An event belongs to an incident that has ended only if no newer one has it.
		if isTaken && !in.End.IsZero() {
			continue
		}
		if in.addEvent(e) {
			isTaken = true
			r.saveBy(r.LastPoll.Add(saveTimeline))
		}
	}
}

// addEarlierEvents gives a new incident the events that may have led up to it.
func (r *Record) addEarlierEvents(in *live) {
	for _, e := range r.events {
		if !in.isRelated(e) {
			continue
		}
		// Only a command may follow one incident, and lead up to the next.
		if len(e.Brokers) == 0 || !slices.ContainsFunc(r.live, func(other *live) bool { return other.hasEvent(e) }) {
			in.addEvent(e)
		}
	}
}

// addEvent reports whether an event is new and related to the incident.
func (in *live) addEvent(e Event) bool {
	if !in.isRelated(e) || in.hasEvent(e) {
		return false
	}
	in.add(Entry{At: e.At, Kind: EntryEvent, Text: e.Text})
	return true
}

func (in *live) isRelated(e Event) bool {
	if e.Kind == "" || in.Scope != ScopeCluster {
		return false
	}
	// A change only belongs to the incidents of its topics or groups. See addChange.
	if e.Change != "" {
		return false
	}
	if in.Start.Sub(e.At) > eventMargin {
		return false
	}
	if !in.End.IsZero() && e.At.Sub(in.End) > eventMargin {
		return false
	}
	// A fault that has been standing for long only has the events of its own brokers.
	isOwn := slices.ContainsFunc(e.Brokers, func(id int32) bool { return slices.Contains(in.Brokers, id) })
	return isOwn || e.At.Sub(in.Changed) <= maxStandstill
}

func (in *live) hasEvent(e Event) bool {
	return slices.ContainsFunc(in.Timeline, func(known Entry) bool { return known.At.Equal(e.At) && known.Text == shorten(e.Text) })
}

// limitEvents drops the oldest changes of topics and groups. For other events, it makes room at the cost of the busiest
// hour, or else of the oldest ones.
func (r *Record) limitEvents() {
	r.keepNewest(maxChanges, isScaling)
	r.keepNewest(maxChanges, isGroupChange)
	r.keepNewest(maxChanges, isTopicChange)
	for lists.Count(r.events, isNoChange) > maxEvents {
		hour := r.busiestHour()
		if len(hour) <= busyHour {
			break
		}
		r.summarizeOne(hour)
	}
	r.keepNewest(maxEvents, isNoChange)
}

func isScaling(e Event) bool     { return e.Change == cluster.ChangeScaled }
func isGroupChange(e Event) bool { return e.Change != "" && len(e.Groups) > 0 && !isScaling(e) }
func isTopicChange(e Event) bool { return e.Change != "" && len(e.Groups) == 0 }
func isNoChange(e Event) bool    { return e.Change == "" }

// keepNewest removes the oldest of some events until they are within a limit.
func (r *Record) keepNewest(limit int, matches func(Event) bool) {
	for range lists.Count(r.events, matches) - limit {
		i := slices.IndexFunc(r.events, matches)
		r.events = slices.Delete(r.events, i, i+1)
	}
}

// busiestHour returns the indexes of the events that may be summarized, for the hour that has most of them.
func (r *Record) busiestHour() (busiest []int) {
	byHour := map[time.Time][]int{}
	for i, e := range r.events {
		// A command would be added again, and changes have their own limit.
		if e.Kind == EventCommand || e.Change != "" || e.summarized > 0 {
			continue
		}
		byHour[e.hour()] = append(byHour[e.hour()], i)
		if len(byHour[e.hour()]) > len(busiest) {
			busiest = byHour[e.hour()]
		}
	}
	return busiest
}

func (e Event) hour() time.Time { return e.At.UTC().Truncate(time.Hour) }

// summarizeOne removes one event of an hour and counts it in the hour's summary. The first and last events stay,
// because they show the cause and the outcome. Of the others, the starts of problems stay longest.
func (r *Record) summarizeOne(hour []int) {
	middle := hour[busyHour/3 : len(hour)-busyHour/3]
	routine := slices.IndexFunc(middle, func(i int) bool { return !r.events[i].Bad })
	i := middle[max(routine, 0)]
	removed := r.events[i]
	r.events = slices.Delete(r.events, i, i+1)

	i = slices.IndexFunc(r.events, func(e Event) bool { return e.summarized > 0 && e.hour().Equal(removed.hour()) })
	if i < 0 {
		i = hour[0]
		r.events = slices.Insert(r.events, i, Event{At: r.events[i].At})
	}
	summary := &r.events[i]
	summary.summarized++
	summary.Bad = summary.Bad || removed.Bad
	summary.Text = fmt.Sprintf("%s more events in the hour from %s are not listed", humanize.Count(summary.summarized), humanize.InUTC(removed.hour()))
}

// isWithinDay is also false for what is far in the future, because the clock was set back.
func isWithinDay(at, now time.Time) bool { return now.Sub(at).Abs() < EventRetention }

// Recent is what has happened in the last 24 hours. Its lists are sorted newest first.
type Recent struct {
	Events    []Event
	Downtimes []Gap
	// FullSince is the time of the oldest event if older ones have been dropped for lack of room, and otherwise zero.
	FullSince time.Time
}

// Deletion returns when the latest deletion of a topic or group was detected, if the events have one.
func (r Recent) Deletion(subject cluster.ProblemSubject, name string) (at time.Time, found bool) {
	for _, e := range r.Events {
		if e.Change == cluster.ChangeDeleted && e.isAbout(subject, name) {
			return e.At, true
		}
	}
	return time.Time{}, false
}

// isAbout reports whether an event lists a topic or group.
func (e Event) isAbout(subject cluster.ProblemSubject, name string) bool {
	switch subject {
	case cluster.SubjectTopic:
		return slices.Contains(e.Topics, name)
	case cluster.SubjectGroup:
		return slices.Contains(e.Groups, name)
	default:
		return false
	}
}

// Recent returns the events and downtimes of the last 24 hours.
func (r *Record) Recent(now time.Time) Recent {
	r.mu.Lock()
	defer r.mu.Unlock()
	recent := Recent{
		Events:    slices.DeleteFunc(slices.Clone(r.events), func(e Event) bool { return !isWithinDay(e.At, now) }),
		Downtimes: slices.DeleteFunc(slices.Clone(r.Downtimes), func(g Gap) bool { return !isWithinDay(g.To, now) }),
	}
	slices.Reverse(recent.Events)
	slices.Reverse(recent.Downtimes)
	if lists.Count(r.events, isNoChange) >= maxEvents {
		recent.FullSince = r.events[slices.IndexFunc(r.events, isNoChange)].At
	}
	return recent
}

// SaveEvents returns the events, the oldest first. They belong into the state file, because they change too often for
// the record's large file.
func (r *Record) SaveEvents() []Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.events)
}

// Restore adds what the state file has. Releases up to 0.10.0 also kept downtimes there, and those before it had no record.
func (r *Record) Restore(events []Event, downtimes []Gap, lastPoll time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = slices.Clone(events)
	if r.LastPoll.IsZero() {
		r.LastPoll = lastPoll
	}
	for _, g := range downtimes {
		if !slices.ContainsFunc(r.Downtimes, func(known Gap) bool { return known.From.Before(g.To) && g.From.Before(known.To) }) {
			r.Downtimes = append(r.Downtimes, g)
			r.saveBy(g.To)
		}
	}
	slices.SortStableFunc(r.Downtimes, func(a, b Gap) int { return a.From.Compare(b.From) })
}
