package incidents

import (
	"fmt"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

func TestPlannedWorkEndsWithProblemsOfOwner(t *testing.T) {
	end := clustertest.T0.Add(time.Minute)
	in := &Incident{Scope: ScopeCluster, Title: "Restart of broker 1", Start: clustertest.T0}
	in.Headline = in.Whole()
	in.Problems = []*Problem{
		{Key: cluster.BrokerKey(1), Start: in.Start, End: end},
		{Key: cluster.GroupKey("g"), Start: in.Start, Owner: "slow"},
	}
	for owner, want := range map[string]time.Time{"slow": {}, "other": end} {
		got := (&Filter{Owner: owner}).narrow(in)
		clustertest.Equal(t, "end for "+owner, got.Headline.End, want)
		clustertest.Equal(t, "title for "+owner, got.Title, in.Title)
	}
}

type oneOwner string

func (o oneOwner) OwnerOf(cluster.ProblemSubject, string) string { return string(o) }

// 0.10.0 has not recorded the owners of problems.
func TestProblemWithoutRecordedOwner(t *testing.T) {
	in := &Incident{Scope: ScopeGroups, Problems: []*Problem{{Key: cluster.GroupKey("g")}}}
	for owner, want := range map[string]int{"a": 1, "b": 0} {
		got := (&Filter{Owner: owner, Ownership: oneOwner("a")}).narrow(in)
		clustertest.Equal(t, "problems of "+owner, len(got.Problems), want)
	}
}

// lagOf archives an incident of a group that belongs to an owner.
func (s *scene) lagOf(owner string) {
	snapshot := s.snapshot([]cluster.Problem{s.problem(cluster.GroupKey("g"), alert.Lagging, "g is lagging")})
	snapshot.Owners.Groups = map[string]string{"g": owner}
	s.observe(snapshot)
	s.at += time.Minute
	s.polls(time.Minute)
	s.at += maxPause
	s.polls(time.Minute)
}

func TestListDecodesNoIncidentOfOtherOwners(t *testing.T) {
	s := newScene(t)
	s.polls(time.Minute, s.down(1, alert.BrokerDown))
	s.lagOf("payments")
	s.lagOf("search")
	for _, when := range []string{"as archived", "as restored"} {
		f := Filter{Owner: "payments"}
		var decoded []bool
		for i := range s.archive.all {
			decoded = append(decoded, f.mayMatch(&s.archive.all[i]))
		}
		clustertest.Equal(t, "decoded "+when, fmt.Sprint(decoded), "[true true false]")
		clustertest.Equal(t, "listed "+when, len(s.List(f).Incidents), 2)
		s.restart(0)
	}
}

// BenchmarkListOfOwner lists the history of one team out of 50.
func BenchmarkListOfOwner(b *testing.B) {
	s := newScene(b)
	for i := range 1000 {
		s.lagOf(fmt.Sprint("team ", i%50))
	}
	for b.Loop() {
		s.List(Filter{Owner: "team 7"})
	}
}
