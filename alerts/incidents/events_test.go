package incidents

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/humanize"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func (s *scene) addEvent(kind EventKind, text string, brokers ...int32) {
	s.AddEvent(Event{At: s.now(), Kind: kind, Text: text, Brokers: brokers})
}

func (s *scene) eventsOfNewest() string {
	var texts []string
	for _, e := range s.newest().Timeline {
		if e.Kind == EntryEvent {
			texts = append(texts, e.Text)
		}
	}
	return strings.Join(texts, ", ")
}

func TestEventsAreRelated(t *testing.T) {
	s := newScene(t)
	s.addEvent(EventCommand, "long before")
	s.polls(20 * time.Minute)
	s.addEvent(EventCommand, "announced")
	s.addEvent("", "a problem has started")
	events := s.SaveEvents()
	s.restart(time.Minute)
	s.Restore(events, nil, time.Time{})
	s.polls(2*time.Hour, s.down(1, alert.BrokerDown))
	s.addEvent(EventChange, "of another broker", 2)
	s.addEvent(EventChange, "of its broker", 1)
	s.addEvent(EventChange, "of its broker", 1)
	clustertest.Equal(t, "timeline", s.eventsOfNewest(), "announced, of its broker")
	clustertest.Equal(t, "events", len(s.Recent(s.now()).Events), 5)
}

func TestOnlyACommandIsInTwoIncidents(t *testing.T) {
	s := newScene(t)
	s.polls(time.Minute, s.down(1, alert.BrokerDown))
	s.polls(7 * time.Minute)
	s.addEvent(EventChange, "joined", 1)
	s.addEvent(EventCommand, "paused")
	clustertest.Equal(t, "first", s.eventsOfNewest(), "joined, paused")
	s.polls(time.Minute, s.down(2, alert.BrokerDown))
	clustertest.Equal(t, "second", s.eventsOfNewest(), "paused")
}

func TestEventsAreSortedShortenedAndExpire(t *testing.T) {
	s := newScene(t)
	s.polls(clockTrial)
	s.addEvent("", strings.Repeat("x", 10_000))
	s.AddEvent(Event{At: s.now().Add(-time.Hour), Kind: EventCommand, Text: "earlier"})
	events := s.Recent(s.now()).Events
	clustertest.Equal(t, "length", len(events[0].Text), maxEventBytes+len("…"))
	clustertest.Equal(t, "oldest", events[1].Text, "earlier")
	clustertest.Equal(t, "listed a day later", len(s.Recent(s.now().Add(day)).Events), 0)
	s.polls(2 * day)
	clustertest.Equal(t, "saved two days later", len(s.SaveEvents()), 0)
}

func TestDowntimesOfTheStateFileAreKeptOnce(t *testing.T) {
	at := func(minute int) time.Time { return clustertest.T0.Add(time.Duration(minute) * time.Minute) }
	stored := []Gap{{From: at(-20), To: at(-10)}}
	s := newScene(t)
	s.Restore(nil, stored, at(-5))
	s.polls(time.Minute)
	s.restart(0)
	s.Restore(nil, append(stored, Gap{From: at(-5), To: at(-1)}), at(0))
	clustertest.Equal(t, "downtimes", fmt.Sprint(s.Recent(s.now()).Downtimes), fmt.Sprint([]Gap{{From: at(-5), To: at(0)}, stored[0]}))
}

func eventTexts(r *Record) (texts []string) {
	for _, e := range slices.Backward(r.Recent(clustertest.T0).Events) {
		texts = append(texts, e.Text)
	}
	return texts
}

func TestBusyHourIsSummarized(t *testing.T) {
	r := &Record{}
	r.AddEvent(Event{At: clustertest.T0.Add(-5 * time.Hour), Text: "earlier"})
	for i := range 1000 {
		at := clustertest.T0.Add(time.Duration(i) * time.Second)
		r.AddEvent(Event{At: at, Text: fmt.Sprint("event ", i), Bad: i == 500})
		if i >= 20 {
			r.AddEvent(Event{At: clustertest.T0.Add(20 * time.Second), Kind: EventCommand, Text: "repeated command"})
		}
		if i == 300 {
			r.AddEvent(Event{At: at, Kind: EventCommand, Text: "command"})
		}
	}
	texts := eventTexts(r)
	for _, want := range []string{
		"earlier", "event 0", "event 9", "repeated command", "command", "event 500", "event 999",
		"804 more events in the hour from " + humanize.InUTC(clustertest.T0.Truncate(time.Hour)) + " are not listed",
	} {
		if !slices.Contains(texts, want) {
			t.Errorf("%q is missing from %q", want, texts)
		}
	}
	if len(texts) != maxEvents || slices.ContainsFunc(r.events, func(e Event) bool { return e.summarized > 0 && e.Bad }) {
		t.Errorf("got %d events: %v", len(texts), r.events)
	}
}

func TestManyProblemsAreSummarized(t *testing.T) {
	r := &Record{}
	for i := range 300 {
		r.AddEvent(Event{At: clustertest.T0, Text: fmt.Sprint("problem ", i), Bad: true})
	}
	r.AddEvent(Event{At: clustertest.T0, Text: "resolved"})
	if texts := eventTexts(r); !r.events[0].Bad || r.events[0].summarized != 102 || texts[len(texts)-1] != "resolved" {
		t.Errorf("got %v", r.events)
	}
}

func TestQuietHoursStayComplete(t *testing.T) {
	r := &Record{}
	for i := range 300 {
		r.AddEvent(Event{At: clustertest.T0.Add(time.Duration(i) * time.Hour / busyHour), Text: fmt.Sprint("event ", i)})
	}
	if texts := eventTexts(r); len(texts) != maxEvents || texts[0] != "event 100" {
		t.Errorf("got %q", texts)
	}
}

func TestDeletionsDoNotPushOutOtherEvents(t *testing.T) {
	r := &Record{}
	now := clustertest.T0
	r.AddEvent(Event{At: now, Text: "Broker 1 restarted"})
	r.AddEvent(Event{At: now, Text: "topics", Change: cluster.ChangeDeleted, Topics: slices.Repeat([]string{"orders"}, 2*maxEventNames)})
	for i := range 2 * maxEvents {
		now = now.Add(3 * time.Minute)
		r.AddEvent(Event{At: now, Text: "group", Change: cluster.ChangeDeleted, Groups: []string{fmt.Sprint(i)}})
	}
	recent := r.Recent(now)
	clustertest.Equal(t, "oldest event", recent.Events[maxChanges+1].Text, "Broker 1 restarted")
	clustertest.Equal(t, "names", len(recent.Events[maxChanges].Topics), maxEventNames)
	at, _ := recent.Deletion(cluster.SubjectTopic, "orders")
	clustertest.Equal(t, "deletion of the topic", at, clustertest.T0)
	_, found := recent.Deletion(cluster.SubjectGroup, "orders")
	clustertest.Equal(t, "deletion of a group with its name", found, false)
}
