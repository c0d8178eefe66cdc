//go:build simulation || race

package pictures

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/exporter/api"
	"github.com/evenkeel/evenkeel/internal/config"
)

const (
	failingGroup = "shop-audit-indexer"
	// movedGroup has offsets in a topic that it no longer reads.
	movedGroup = "shop-events-indexer"
)

// answer is what the API said at the time of a scrape.
type answer struct {
	at      time.Time
	cluster api.Cluster
	groups  []api.GroupLag
}

// TestFirstDay compares the panels with the API in a real Prometheus, which scrapes at its default interval. The cluster
// has retired groups and old offsets, a group fails, and an instance without state replaces the first one.
func TestFirstDay(t *testing.T) {
	for _, release := range []string{"3.9", "4.4"} {
		t.Run(release, func(t *testing.T) {
			recording := t.TempDir()
			var answers []answer
			synctest.Test(t, func(t *testing.T) { answers = recordFirstDay(t, recording, release) })
			p := startPrometheus(t, recording, time.Minute)
			boards := map[string]map[string]panel{"cluster": visiblePanels(t, "cluster"), "groups": visiblePanels(t, "groups")}
			for _, a := range answers {
				comparePanels(t, p, boards, a)
			}
			end := view{cluster: "prod", at: answers[len(answers)-1].at.Add(time.Second)}
			for _, panels := range boards {
				for title, shown := range panels {
					if isNeverEmpty(title, shown) && p.show(t, shown, end) == "" {
						t.Errorf("%s is empty", title)
					}
				}
			}
			starts := p.show(t, boards["cluster"]["annotation Broker started"], view{cluster: "prod", at: end.at, legend: "{{broker}}"})
			// The brokers have been running for three days, except for one.
			if today := fmt.Sprintf("%.6g", float64(end.at.UnixMilli()))[:6]; strings.Count(starts, today) != 1 {
				t.Errorf("got the starts %q, want that of broker 2", starts)
			}

			// In a graph of 30 days, a step is an hour long. Everything has recovered at its end.
			end.step = time.Hour
			for title, want := range map[string]string{"Highest lag": failingGroup + " = 1", "Broker liveness": "broker 2 = down", "Leader imbalance": "broker 2 = 1"} {
				if got := p.show(t, boards["cluster"][title], end); !strings.Contains(got, want) {
					t.Errorf("%s: want %q within the hour, got:\n%s", title, want, got)
				}
			}
		})
	}
}

func recordFirstDay(t *testing.T, directory, release string) (answers []answer) {
	t.Helper()
	time.Sleep(time.Until(time.Date(2026, 1, 2, 8, 0, 0, 0, time.UTC)))
	s := newSite("prod", release, 3, "shop")
	s.addLeftovers(movedGroup)
	r := newRecorder(t, directory, s)
	r.interval = time.Minute
	// The first scrape comes after a single poll.
	time.Sleep(55 * time.Second)
	i := r.watch(s, config.Shard{}, "")
	for minute := 1; minute <= 55; minute++ {
		r.runUntil(fmt.Sprintf("08:%02d", minute))
		answers = append(answers, r.ask(i, s))
		switch minute {
		case 6:
			s.change(func() { s.Groups[failingGroup].Run(0, 0) })
		case 28:
			time.Sleep(50 * time.Second)
			i.stop()
			i = r.watch(s, config.Shard{}, "")
		case 35:
			s.change(func() { s.Groups[failingGroup].Run(3, 1e6) })
		case 37:
			s.change(func() { s.Kill(s.Brokers[2]) })
		case 39:
			s.change(func() { s.Start(s.Brokers[2]) })
		}
	}
	r.finish()
	return answers
}

func (r *recorder) ask(i *instance, s *site) answer {
	a := answer{at: time.Now()}
	r.must(json.Unmarshal([]byte(r.get(i, "/api/v1/clusters/"+s.name)), &a.cluster))
	for name, g := range a.cluster.Groups {
		// A group without a coordinator has no lag to show.
		if g.Coordinator < 0 {
			delete(a.cluster.Groups, name)
			continue
		}
		var lag api.GroupLag
		r.must(json.Unmarshal([]byte(r.get(i, "/api/v1/clusters/"+s.name+"/groups/"+name)), &lag))
		a.groups = append(a.groups, lag)
	}
	return a
}

func comparePanels(t *testing.T, p prometheus, boards map[string]map[string]panel, a answer) {
	t.Helper()
	compare := func(shown panel, legend string, hasValues bool, want []string) {
		t.Helper()
		var got []string
		for line := range strings.Lines(p.show(t, shown, view{cluster: "prod", at: a.at.Add(time.Second), legend: legend})) {
			name, _, _ := strings.Cut(line, " = ")
			if hasValues {
				name = strings.TrimSuffix(line, "\n")
			}
			got = append(got, name)
		}
		slices.Sort(want)
		if !slices.Equal(got, want) {
			t.Errorf("%s at %s: got %q, but the API has %q", shown.Title, a.at.UTC().Format("15:04"), got, want)
		}
	}
	compare(boards["cluster"]["State"], "", true, []string{" = " + a.cluster.Verdict})

	var rows []string
	for _, problem := range a.cluster.Troubles {
		rows = append(rows, problem.Severity+" "+problem.Title)
	}
	if rows == nil {
		rows = []string{" No problems"}
	}
	compare(boards["cluster"]["Problems"], "{{severity}} {{problem}}", false, rows)

	var seconds, messages, unused []string
	for _, g := range a.groups {
		if g.Unused {
			unused = append(unused, g.Group)
			continue
		}
		if g.Lag != nil {
			messages = append(messages, fmt.Sprintf("%s = %.6g", g.Group, float64(*g.Lag)))
		}
		// The retired group must not appear, even before evenkeel has found it unused.
		if strings.HasPrefix(g.Group, "shop-") && g.MaxLagSeconds != nil {
			seconds = append(seconds, fmt.Sprintf("%s = %.6g", g.Group, *g.MaxLagSeconds))
		}
	}
	compare(boards["cluster"]["Highest lag"], "", true, seconds)
	compare(column(boards["groups"]["Groups"], 3), "{{consumergroup}}", true, messages)

	lagging := 0
	for _, problem := range a.cluster.Troubles {
		if problem.Alert == "KafkaConsumerGroupLagging" && len(problem.Alerts) > 0 {
			lagging++
		}
	}
	if lagging > 0 {
		compare(boards["groups"]["Lagging"], "", true, []string{fmt.Sprint(" = ", lagging)})
	}

	// Groups are missing while their coordinator moves.
	_, isRead := a.cluster.Groups[movedGroup]
	graph := p.show(t, boards["groups"]["Lag in messages"], view{cluster: "prod", at: a.at.Add(time.Second)})
	if strings.Contains(graph, "orders.v1") || strings.Contains(graph, movedGroup) != isRead {
		t.Errorf("Lag in messages at %s: want only the lag that counts, got:\n%s", a.at.UTC().Format("15:04"), graph)
	}
	ignored := p.show(t, boards["groups"]["Unused groups, and other lag that does not count"], view{cluster: "prod", at: a.at, legend: "{{reason}} {{consumergroup}}"})
	if strings.Count(ignored, "unused ") != len(unused) || strings.Contains(ignored, "old_topic "+movedGroup) != isRead {
		t.Errorf("at %s: the API has the unused groups %q, but the table has:\n%s", a.at.UTC().Format("15:04"), unused, ignored)
	}
}

// column returns a table with only one of its queries.
func column(table panel, index int) panel {
	table.Targets = table.Targets[index : index+1]
	return table
}
