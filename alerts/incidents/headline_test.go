package incidents

import (
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestUnlistedGroupsKeepACrowdGoing(t *testing.T) {
	s := newScene(t)
	all := s.lagging(maxListed + 1)
	s.polls(time.Minute, all...)
	s.polls(time.Minute, all[maxListed:]...)
	s.want(Filter{}, "101 consumer groups stopped or fell behind together (1 has not recovered), 60 s so far: no alert yet")
}

func TestUnlistedGroupsKeepAnOutageGoing(t *testing.T) {
	s := newScene(t)
	all := s.lagging(maxListed + 1)
	outage := s.down(1, alert.Offline)
	for _, p := range all {
		s.groups = append(s.groups, cluster.Group{Name: p.Key.Subject})
		outage.WaitingGroups = append(outage.WaitingGroups, p.Key.Subject)
	}
	s.polls(2*time.Minute, append(all, outage)...)
	s.polls(time.Minute, all[maxListed])
	s.want(Filter{}, "Broker 1 is down (recovery not complete), 2 min: KafkaOfflinePartitions fired")
}

func TestGroupsWithUnknownStartsHaveNotFailedTogether(t *testing.T) {
	s := newScene(t)
	all := s.lagging(minUnrelatedCrowd)
	for i := range all {
		all[i].OrEarlier = true
	}
	s.polls(time.Minute, all...)
	clustertest.Equal(t, "title", s.newest().Title, "10 consumer groups stopped or fell behind")
}

func TestFaultThatCannotBeCheckedIsNotPlanned(t *testing.T) {
	s := newScene(t)
	p := s.down(1, alert.BrokerDown)
	p.Observed = false
	s.polls(2*time.Minute, p)
	clustertest.Equal(t, "is planned", s.newest().IsPlanned, false)
}

func TestIncidentHasAlertedIfItsAlertWasStillFiring(t *testing.T) {
	s := newScene(t)
	s.polls(3*time.Minute, s.down(1, alert.Offline))
	s.polls(time.Minute)
	s.polls(3*time.Minute, s.down(2, alert.Offline))
	s.polls(time.Hour)
	s.want(Filter{HasAlerted: true},
		"Broker 2 is down, 3 min: KafkaOfflinePartitions fired",
		"Broker 1 is down, 3 min: KafkaOfflinePartitions fired")
}

// 0.10.0 has no count of the members, and says only of the whole incident that it may be older. After a rollback, it also
// leaves all stages of a problem but the first open.
func TestIncidentsOfOldReleaseAreCompleted(t *testing.T) {
	const (
		start    = `"start":"2026-01-01T00:00:00Z"`
		problems = `"problems":[{"key":{"kind":"group","subject":"a"},"title":"a is lagging","decision":"no alert",` + start + `}]`
		shared   = `"scope":"groups","or_earlier":true,` + start + `,` + problems
	)
	lines := []string{
		`{"version":1,"last_poll":"2026-01-01T00:10:00Z","archived":1,"live":[{"id":"3",` + shared + `},` +
			`{"id":"2","groups":{"names":["a","b","c"]},` + shared + `}]}`,
		`{"id":"1","end":"2026-01-01T00:05:00Z",` + shared + `}`,
	}
	r, err := Decode([]byte(strings.Join(lines, "\n")), time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	list := r.List(Filter{})
	clustertest.Equal(t, "open", list.Incidents[0].Headline.Duration(list.LastPoll), "at least 10 min so far")
	clustertest.Equal(t, "crowd", list.Incidents[1].Title, "3 consumer groups stopped or fell behind")
	clustertest.Equal(t, "archived", list.Incidents[2].Headline.Duration(list.LastPoll), "at least 5 min")
}

func TestRecurringProblemHasEndedWhileItIsAbsent(t *testing.T) {
	s := newScene(t)
	present := s.down(1, alert.Offline)
	present.WaitingGroups = []string{"g"}
	absent := present
	absent.Recurrence = &cluster.Recurrence{IsAbsent: true}
	s.polls(2*time.Minute, present)
	s.polls(2*time.Minute, absent)
	s.want(Filter{}, "Broker 1 is down (recovery not complete), 2 min: KafkaOfflinePartitions fired")
	s.restart(0)
	s.polls(2*time.Minute, present)
	s.want(Filter{}, "Broker 1 is down (2 times), 5 min so far with breaks: KafkaOfflinePartitions fired")
	s.polls(5*time.Minute, absent)
	s.polls(time.Minute)
	s.want(Filter{}, "Broker 1 is down (2 times), 6 min with breaks: KafkaOfflinePartitions fired")
	clustertest.Equal(t, "the group has waited", s.List(Filter{Group: "g"}).Incidents[0].Headline.Duration(s.now()), "6 min with breaks")
}
