package incidents

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/util/lists"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func (s *scene) changeTopics(detail string, topics ...string) {
	s.AddEvent(Event{At: s.now(), Kind: EventChange, Text: "Topics " + detail, Detail: detail, Topics: topics, Change: cluster.ChangePartitions})
}

// lagOnOrders returns the problem of a group that reads the orders topic.
func (s *scene) lagOnOrders() cluster.Problem {
	g := clustertest.LateGroup("g")
	g.Subscribed = []string{"orders"}
	s.groups = []cluster.Group{g}
	return s.problem(cluster.ProblemKey{Kind: cluster.KindGroup, Subject: "g"}, alert.Lagging, "Group g is lagging")
}

func TestChangesInTheIncidentOfAGroup(t *testing.T) {
	s := newScene(t)
	s.changeTopics("long before", "orders")
	s.polls(2 * time.Minute)
	s.changeTopics("before", "clicks", "orders")
	s.changeTopics("unrelated", "clicks")
	s.polls(14 * time.Minute)
	s.polls(10*time.Minute, s.lagOnOrders())
	for _, name := range []string{"g", "other"} {
		s.AddEvent(Event{At: s.now(), Kind: EventChange, Text: name, Detail: "during", Groups: []string{name}, Change: cluster.ChangeMembers})
	}
	s.AddEvent(Event{At: s.now(), Kind: EventChange, Text: "default", Change: cluster.ChangeDefault})
	s.groups = nil
	s.polls(5 * time.Minute)
	s.changeTopics("after", "orders")
	clustertest.Equal(t, "timeline", s.eventsOfNewest(), "Topic orders before, Group g during, default")
	clustertest.Equal(t, "page of the topic", len(s.Recent(s.now()).ChangesOf("", []string{"orders"})), 4)
	clustertest.Equal(t, "page of the group", len(s.Recent(s.now()).ChangesOf("g", nil)), 1)

	s.polls(time.Minute, s.down(1, alert.BrokerDown))
	clustertest.Equal(t, "timeline of a broker", s.eventsOfNewest(), "")
}

func TestOwnerSeesChangesOfTheTopicsThatItReads(t *testing.T) {
	in := &live{}
	in.Scope = ScopeCluster
	in.noteTopicsOf(&cluster.Group{Subscribed: []string{"orders"}}, "reader")
	in.addChange(Event{Text: "grew", Owner: "writer", Topics: []string{"orders"}, Change: cluster.ChangePartitions}, 1)
	for owner, want := range map[string]int{"": 1, "reader": 1, "writer": 1, "other": 0} {
		f := Filter{Owner: owner}
		clustertest.Equal(t, "entries for "+owner, len(f.narrowToOwner(&in.Incident).Timeline), want)
	}
}

func TestChangesPushOutNothingElse(t *testing.T) {
	s := newScene(t)
	for i := range maxEvents {
		s.addEvent(EventChange, fmt.Sprint(i), 1)
	}
	s.polls(time.Minute, s.lagOnOrders())
	for i := range 3 * maxChanges {
		s.changeTopics(fmt.Sprint(i), "orders")
	}
	clustertest.Equal(t, "events of the broker", lists.Count(s.events, isNoChange), maxEvents)
	clustertest.Equal(t, "changes", lists.Count(s.events, isTopicChange), maxChanges)
	clustertest.Equal(t, "changes in the timeline", s.live[0].countChanges(), maxTimelineChanges)
}

func TestChangeThatIsFoundAfterAnIncident(t *testing.T) {
	s := newScene(t)
	s.polls(10*time.Minute, s.lagOnOrders())
	end := s.now()
	s.groups = nil
	s.polls(20 * time.Minute)
	for detail, after := range map[string]time.Time{"may have ended it": end.Add(-time.Minute), "later": end.Add(5 * time.Minute)} {
		s.AddEvent(Event{At: s.now(), After: after, Text: detail, Detail: detail, Topics: []string{"orders"}, Change: cluster.ChangeConfig})
	}
	clustertest.Equal(t, "timeline", s.eventsOfNewest(), "Topic orders may have ended it")
	clustertest.Equal(t, "page of the topic", s.Recent(s.now()).ChangesOf("", []string{"orders"})[0].Text, "Topic orders later")
}

func TestScalingPushesOutNoDeployment(t *testing.T) {
	s := newScene(t)
	s.AddEvent(Event{At: s.now(), Groups: []string{"g"}, Change: cluster.ChangeMembers})
	for i := range 2 * maxChanges {
		s.AddEvent(Event{At: s.now(), Text: fmt.Sprint(i), Groups: []string{"g"}, Change: cluster.ChangeScaled})
	}
	clustertest.Equal(t, "events", len(s.events), maxChanges+1)
}
