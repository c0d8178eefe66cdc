package exporter

import (
	"errors"
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/alerts/alert"
	"github.com/evenkeel/evenkeel/alerts/problems"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/snapshottest"
)

const laggingRunbook = "/runbooks/KafkaConsumerGroupLagging?cluster=a"

// showProblems publishes a complete poll with some problems. The incidents do not record it.
func showProblems(e *Exporter, found ...cluster.Problem) *cluster.Snapshot {
	w := e.watchers[0]
	publishPoll(w, &problems.Tracker{}, time.Now(), false, 1, 1, 2)
	p, _ := w.Current(time.Now())
	s := *p.Snapshot
	s.Problems = found
	s.Groups = cluster.NewResult(&cluster.Groups{})
	w.Publish(&watch.Published{Snapshot: &s})
	return &s
}

func TestRunbookNamesOnlyProblemOfLink(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	var found []cluster.Problem
	for i := range 12 {
		found = append(found, laggingGroup(fmt.Sprint("g", i)))
	}
	showProblems(e, append(found, firingProblem(cluster.BrokerKey(1), alert.BrokerDown.Name))...)
	expect(t, e, laggingRunbook, "--delete --group GROUP", "problem=group&#43;g9", `/groups?show=unhealthy">2 more`,
		"!--group g", "!g10", "!Trouble with broker", "!last poll did not")
	expect(t, e, laggingRunbook+"&problem=group+g11", "--delete --group g11", "!--group GROUP", "!Choose a problem", "!g0")
	expect(t, e, laggingRunbook+"&problem=group+other", "--delete --group GROUP", "did not find this problem", "Choose a problem")
	// Runbooks link to each other with the same problem.
	expect(t, e, laggingRunbook+"&problem=broker+1", "Trouble with broker 1", "--delete --group GROUP", "!did not find")
}

func TestFoldedProblemLinksToNoGroup(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	found := []cluster.Problem{laggingGroup("g0"), laggingGroup("g1")}
	outage := &cluster.SharedOutage{}
	for i := range found {
		found[i].Subject = found[i].Key.Subject
		found[i].Outage = outage
	}
	s := showProblems(e, found...)
	expect(t, e, "/", "stopped together", `KafkaConsumerGroupLagging?cluster=a"`, "!problem=")
	folded := problems.Fold(found)
	clustertest.Equal(t, "folded row", problems.DiagnoseRow(s, &folded[0], "http://e").RunbookURL, "http://e"+laggingRunbook)
	clustertest.Equal(t, "single row", problems.DiagnoseRow(s, &found[1], "http://e").RunbookURL, "http://e"+laggingRunbook+"&problem=group+g1")
}

func TestIncidentLinksToSubjectOfAlert(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newExporter(t, oneCluster, Options{})
		found := []cluster.Problem{laggingGroup("g0"), laggingGroup("g1")}
		found[0].Outage = &cluster.SharedOutage{}
		found[1].Outage = found[0].Outage
		_, page := fetch(t, e, http.MethodGet, playIncident(e, found...))
		rows := regexp.MustCompile(`\(group (\w+)\)</td>.*href="[./]*(/runbooks/[^"]+)"`).FindAllStringSubmatch(page, -1)
		clustertest.Equal(t, "alerts with a link", len(rows), 2)
		for _, row := range rows {
			expect(t, e, html.UnescapeString(row[2]), "--delete --group "+row[1], "All its incidents")
		}
	})
}

func TestRunbookTellsUncheckedFromAbsent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const absent = "The last poll did not find this problem"
		const unknown = "It is unknown whether this problem is over"
		e := newExporter(t, oneCluster, Options{})
		playIncident(e, laggingGroup("g"))
		group := laggingRunbook + "&problem=group+g"
		risk := laggingRunbook + "&problem=risk+r"
		s := showProblems(e)
		s.Risks = []cluster.Risk{{Kind: "r"}}
		expect(t, e, group, absent, "!"+unknown)
		expect(t, e, risk, absent, "!"+unknown)

		s.Risks[0].Unknown = "no sizes"
		expect(t, e, risk, unknown+": no sizes", "!"+absent)
		expect(t, e, group, absent)

		s.Groups = cluster.FailedResult[*cluster.Groups](errors.New("timeout"))
		expect(t, e, group, unknown, "!"+absent)
		expect(t, e, laggingRunbook+"&problem=broker+1", absent)

		s.Metadata = cluster.FailedResult[*cluster.TopicMetadata](errors.New("timeout"))
		expect(t, e, laggingRunbook+"&problem=broker+1", unknown, "!"+absent)
	})
}

func TestUnknownAddressesGetPage(t *testing.T) {
	e := newExporter(t, twoClusters, Options{})
	for path, root := range map[string]string{
		"/clusters":            "",
		"/clusters/c":          "../",
		"/clusters/c/topics/t": "../../../",
		"/clusters/a/other":    "../../",
		"/runbooks/Other":      "../",
		"/runbooks/a/b":        "../../",
	} {
		res, text := fetch(t, e, http.MethodGet, path)
		clustertest.Equal(t, path, res.StatusCode, http.StatusNotFound)
		snapshottest.Contains(t, text, `href="`+root+`assets/page.css"`, "Go to the status page")
	}
}

func TestTrailingSlashKeepsPrefixOfProxy(t *testing.T) {
	e := newExporter(t, twoClusters, Options{})
	for path, want := range map[string]string{
		"/clusters/a/?owner=x":       "/clusters/a?owner=x",
		"/clusters/a/topics/":        "/clusters/a/topics",
		"/clusters/a/groups/":        "/clusters/a/groups",
		"/clusters/a/groups/a%2Fb/":  "/clusters/a/groups/a%2Fb",
		"/runbooks/KafkaBrokerDown/": "/runbooks/KafkaBrokerDown",
	} {
		res, _ := fetch(t, e, http.MethodGet, path)
		seen, _ := url.Parse("/prefix" + path)
		target, err := seen.Parse(res.Header.Get("Location"))
		if err != nil {
			t.Fatal(err)
		}
		clustertest.Equal(t, path, target.String(), "/prefix"+want)
	}
}

func TestRunbookOmitsProblemOfOtherOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const owners = `{clusters: [{name: a, zookeeper: {servers: ["127.0.0.1:1"]},
			owners: [{name: payments, groups: mine}, {name: search, groups: indexer}]}]}`
		e := newExporter(t, owners, Options{})
		playIncident(e, laggingGroup("mine"))
		showProblems(e)
		link := laggingRunbook + "&problem=group+mine"
		expect(t, e, link+"&owner=payments", "--delete --group mine", "Latest incident")
		expect(t, e, link+"&owner=search", "--delete --group GROUP", "did not find this problem for owner search", "!Latest incident")
	})
}

func TestRunbookOmitsTopicOfOtherOwner(t *testing.T) {
	const owners = `{clusters: [{name: a, zookeeper: {servers: ["127.0.0.1:1"]},
		owners: [{name: payments, topics: ^t$}, {name: search, topics: docs}]}]}`
	e := newExporter(t, owners, Options{})
	down := firingProblem(cluster.BrokerKey(1), alert.Offline.Name)
	down.Effects = []cluster.Effect{{Text: "1 partition is offline", Names: []string{"t-0"}}}
	showProblems(e, down)
	const link = "/runbooks/KafkaOfflinePartitions?cluster=a&problem=broker+1"
	expect(t, e, link, "--topic t ", "!--topic TOPIC")
	expect(t, e, link+"&owner=payments", "--topic t ", "!--topic TOPIC")
	expect(t, e, link+"&owner=search", "Trouble with broker 1", "--topic TOPIC", "!--topic t ")
}

func TestRunbookGivesRiskNoSeverity(t *testing.T) {
	e := newExporter(t, oneCluster, Options{})
	finding := firingProblem(cluster.ProblemKey{Kind: cluster.KindRisk, Subject: "r"}, "KafkaBrokerLossRisk")
	showProblems(e, laggingGroup("g")).Risks = []cluster.Risk{{Kind: "r", Finding: &finding}}
	expect(t, e, laggingRunbook+"&problem=risk+r", finding.Text, `!class="severity`)
	expect(t, e, laggingRunbook+"&problem=group+g", `class="severity`)
}
