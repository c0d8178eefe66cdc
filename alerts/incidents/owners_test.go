package incidents

import (
	"testing"
	"time"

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
