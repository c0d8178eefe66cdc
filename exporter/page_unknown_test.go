package exporter

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

// blindPoll returns a poll in which no broker has responded.
func blindPoll(carried ...cluster.Problem) analysis.Result {
	err := errors.New("no broker answers")
	return analysis.Result{Snapshot: &cluster.Snapshot{
		Cluster:       "a",
		Finished:      time.Now(),
		Registrations: cluster.FailedResult[map[int32]*cluster.Registration](err),
		Metadata:      cluster.FailedResult[*cluster.TopicMetadata](err),
		Groups:        cluster.FailedResult[*cluster.Groups](err),
		Outcomes:      map[cluster.Source]cluster.Outcome{cluster.SourcePartitions: {Err: err}, cluster.SourceGroups: {Err: err}},
		Problems:      carried,
		Risks:         []cluster.Risk{{Title: "a check by cached configs"}},
	}}
}

func TestPageCallsNothingAbsentThatIsUnknown(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	expectUnknown := func(paths ...string) {
		t.Helper()
		for _, path := range paths {
			expect(t, e, "/clusters/a/"+path, "Unknown: no broker answers.", "!Nothing found", "!There is no")
		}
	}
	e.watchers[0].Handle(blindPoll())
	expectUnknown("brokers", "brokers/7", "topics", "topics/new", "groups", "groups/new")
	expect(t, e, "/", "Risks unknown", "!No lasting risks", "!all 0")
	expect(t, e, "/clusters/a/risks", "no broker has responded", "!not found")

	s := clustertest.OnePartition(time.Since(clustertest.T0), "up up up")
	s.Groups = cluster.NewResult(&cluster.Groups{})
	s.Risks = blindPoll().Snapshot.Risks
	e.watchers[0].Handle(analysis.Result{Snapshot: s})
	for _, path := range []string{"brokers/7", "topics/new", "groups/new"} {
		expect(t, e, "/clusters/a/"+path, "There is no")
	}
	expect(t, e, "/clusters/a/groups", "Nothing found")
	expect(t, e, "/", "No lasting risks found")

	// The last known values do not show what has been created since.
	e.watchers[0].Handle(blindPoll())
	expectUnknown("topics/new", "groups/new")
}

func TestPageOfUnreadGroup(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	stopped := snapshottest.Group("stopped", cluster.StatusStopped, snapshottest.Committed(1))
	stopped.Members = 0
	undescribed := snapshottest.Group("undescribed", cluster.StatusOK, snapshottest.Committed(1))
	undescribed.Members = cluster.UnknownMembers
	s := snapshottest.Groups(cluster.Group{Name: "empty"}, stopped, undescribed, cluster.Group{Name: "unread", OffsetsUnknown: true})
	e.watchers[0].Handle(analysis.Result{Snapshot: s})
	expect(t, e, "/clusters/a/groups/empty", "Nothing found")
	expect(t, e, "/clusters/a/groups/unread", "offsets could not be read", "!Nothing found")
	expect(t, e, "/clusters/a/groups/stopped", ">none<")
	expect(t, e, "/clusters/a/groups/undescribed", "!>none<")
}

func TestPageMarksWhatIsCarriedOver(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	e.watchers[0].Handle(analysis.Result{Snapshot: snapshottest.Groups(snapshottest.Group("g", cluster.StatusOK, snapshottest.Committed(1)))})
	const readers = `aria-label="Table of consumer groups"><table class="old">`
	expect(t, e, "/clusters/a/topics/t", "groups/g", "!"+readers)
	e.watchers[0].Handle(blindPoll(
		cluster.Problem{Key: cluster.BrokerKey(1), Severity: cluster.SeverityWarning, Text: "An old fault"},
		cluster.Problem{Key: cluster.KeyReassignment, Severity: cluster.SeverityInfo, Text: "A move"},
	))
	expect(t, e, "/", `A move <span class="dim">(not checked in the last poll)`)
	expect(t, e, "/clusters/a/topics/t", readers, "UTC: no broker answers.", "!UTC: An old fault")
}

// The page may have older configs than check --restart, so it must not approve what the command could refuse.
func TestPageApprovesNoRestart(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	publishPoll(e.watchers[0], &problems.Tracker{}, time.Now(), false, 1, 1, 2)
	for path, broker := range map[string]string{"/": "ID", "/clusters/a/brokers": "ID", "/clusters/a/brokers/1": "1"} {
		expect(t, e, path, `<span class="">no known obstacle<`, "evenkeel check --restart "+broker+"<", "!>yes")
	}
	for _, path := range []string{"/", "/clusters/a/risks"} {
		expect(t, e, path, `<b class="">no topic is known to be affected<`, "!keep working")
	}
	outdated := new(*e.watchers[0].LastComplete())
	outdated.ConfigAge.IsOutdated = true
	e.watchers[0].Handle(analysis.Result{Snapshot: outdated})
	expect(t, e, "/clusters/a/brokers", "could not be read again", "!no known obstacle")
}

func TestPageDeniesNoGroupIfSomeWereSkipped(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	for _, groups := range []*cluster.Groups{{OldUnknown: true}, {OldLimited: true}, {Limited: true}} {
		s := clustertest.OnePartition(time.Since(clustertest.T0), "up up up")
		s.Groups = cluster.NewResult(groups)
		e.watchers[0].Handle(analysis.Result{Snapshot: s})
		expect(t, e, "/clusters/a/groups/other", "not all groups could be read", "!There is no")
	}
}

func TestPageCountsNoTimeFromOldValues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExporter(t, oneCluster, Options{})
		g := snapshottest.Group("g", cluster.StatusOK, snapshottest.Committed(1))
		g.CommitsChanged = time.Now().Add(-5 * time.Second)
		g.ExpectedCatchUp = time.Now().Add(time.Minute)
		g.ExpectedLoss = map[string]time.Time{"t": time.Now().Add(time.Minute)}
		e.watchers[0].Handle(analysis.Result{Snapshot: snapshottest.Groups(g)})
		expect(t, e, "/clusters/a/groups/g", "<dd>5 s ago", "Catches up", "Loses messages")
		time.Sleep(time.Hour)
		e.watchers[0].Handle(blindPoll())
		expect(t, e, "/clusters/a/groups/g", "<dd>5 s before that poll", "!Catches up", "!Loses messages")
	})
}

func TestLostQuorumResolvesNoController(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	missing := []cluster.Problem{{Key: cluster.KeyVoters, Severity: cluster.SeverityWarning, Text: "Controller 3 is missing", OrEarlier: true}}
	lost := blindPoll()
	lost.Resolved = missing
	e.watchers[0].Handle(lost)
	expect(t, e, "/", "no longer checked: Controller 3", "!resolved")

	back := blindPoll()
	back.Snapshot.Quorum = cluster.NewResult(&cluster.Quorum{})
	back.Resolved = missing
	e.watchers[0].Handle(back)
	expect(t, e, "/", "resolved: Controller 3")
}
