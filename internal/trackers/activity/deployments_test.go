package activity

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
)

// groupWith returns a group whose members have one letter each. A capital letter is the same client with another ID.
func groupWith(members string) cluster.Group {
	g := cluster.Group{Name: "g", Members: len(members)}
	for id := range strings.SplitSeq(members, "") {
		g.Clients = append(g.Clients, cluster.GroupClient{MemberID: id, ID: strings.ToLower(id)})
	}
	return g
}

func TestDeployments(t *testing.T) {
	// Each word is a poll, a minute after the last. With "-" the group is empty, with "?" unread, and ">" moves it.
	for name, c := range map[string]struct {
		polls string
		want  int
	}{
		"at once":                 {"ab cd cd", 1},
		"static members":          {"ab Ab AB", 1},
		"rolling":                 {"abc abcd bcd bcde cde cde def def", 1},
		"slowly":                  {"abc " + strings.Repeat("bcd ", 12) + strings.Repeat("cde ", 12) + "def", 1},
		"stopped first":           {"ab - - c cd", 1},
		"rollback":                {"ab cd ef", 2},
		"scaled":                  {"ab abcd a ae", 0},
		"stopped":                 {"ab - -", 0},
		"hourly job":              {"a " + strings.Repeat("- ", 20) + "b", 0},
		"single restarts":         {"ab " + strings.Repeat("bc ", 20) + "cd", 0},
		"one member crashes":      {"abx " + strings.Repeat("cby cbz ", 10) + "cdy", 0},
		"crash loop":              {strings.Repeat("a - b c ", 30), 3},
		"after a crash loop":      {"a b c d e " + strings.Repeat("e ", 31) + "f", 4},
		"rejoined after outage":   {"ab ? ? ab A AB", 0},
		"rejoined after move":     {"ab > ab AB", 0},
		"deployed during outage":  {"ab ? cd", 1},
		"restarted long after it": {"ab ? ab ab ab ab AB", 1},
	} {
		var deployments Deployments
		var coordinator int32
		var got []cluster.Event
		first, _, _ := strings.Cut(c.polls, " ")
		for i, poll := range strings.Fields(strings.Repeat(first+" ", 4) + c.polls) {
			g := groupWith(strings.Trim(poll, "-"))
			switch poll {
			case ">":
				coordinator++
				g = groupWith(first)
			case "?":
				g = cluster.Group{Name: "g", Members: cluster.UnknownMembers}
			}
			g.Coordinator = coordinator
			s := &cluster.Snapshot{Finished: clustertest.T0.Add(time.Duration(i) * time.Minute)}
			s.Groups = cluster.NewResult(&cluster.Groups{Groups: []cluster.Group{g}})
			got = append(got, deployments.Update(&s.Observed, s.LostMetadata, nil)...)
		}
		clustertest.Equal(t, name+": "+eventTexts(got), len(got), c.want)
	}
}

func BenchmarkChanges(b *testing.B) {
	var topics []cluster.Topic
	var groups []cluster.Group
	for i := range 10_000 {
		topics = append(topics, topicWith(fmt.Sprint("topic", i), 2))
		groups = append(groups, groupWith("abc"))
		groups[i].Name = fmt.Sprint("group", i)
	}
	s := clustertest.NewSnapshot(0, clustertest.Metadata(topics...), clustertest.Brokers("up")...)
	s.Groups = cluster.NewResult(&cluster.Groups{Groups: groups})
	var changes TopicChanges
	var deployments Deployments
	for b.Loop() {
		changes.Update(&s.Observed, s.LostMetadata, nil)
		deployments.Update(&s.Observed, s.LostMetadata, nil)
	}
}
