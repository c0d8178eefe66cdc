//go:build simulation || race

package pictures

import (
	"regexp"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
)

// change is what a panel shows before and after a fault, as patterns that exactly one line of prometheus.show matches.
type change struct{ board, panel, before, after string }

const aboveZero = `[0-9.]*[1-9][0-9.]*`

// faults happen one after the other, each until a time of the day.
var faults = []struct {
	name, until string
	// isAnnounced starts maintenance for broker 2 first.
	isAnnounced bool
	play        func(s *site)
	changes     []change
}{
	{name: "a consumer stops", until: "08:10", play: func(s *site) { s.Groups["billing"].Run(0, 0) }, changes: []change{
		{"cluster", "Highest lag", "billing = 0", `billing = 3\d\d.*`},
		{"groups", "Lag in seconds", "billing / orders = 0", `billing / orders = 3\d\d.*`},
		{"groups", "Lag in messages", "billing / orders = 0", `billing / orders = 10\d{3}`},
		{"groups", "Messages consumed per second", "billing / orders = 30", "billing / orders = 0"},
		{"groups", "Messages produced per second", "orders = 30", "orders = 30"},
		{"cluster", "Problems", "No problems; ; ;  = NaN", `Consumer group billing .*KafkaConsumerGroupLagging is expected at .* = [\d.]+`},
	}},
	{name: "it catches up", until: "08:12", play: func(s *site) { s.Groups["billing"].Run(1, 1e6) }},
	{name: "a broker stops for maintenance", until: "08:13", isAnnounced: true, play: func(s *site) { s.Stop(s.Brokers[2]) }, changes: []change{
		{"cluster", "State", " = healthy", " = healthy"},
		{"cluster", "Broker liveness", "broker 2 = alive", "broker 2 = maintenance"},
		{"cluster", "Problems", "No problems.*", `Maintenance of broker 2 until .*new disk.*`},
		{"cluster", "Leader imbalance", "broker 2 = 0", "broker 2 = 1"},
		{"cluster", "Elections", "leader changes = 0", "leader changes = " + aboveZero},
	}},
	{name: "it returns", until: "08:15", play: func(s *site) { s.Start(s.Brokers[2]) }},
	{name: "evenkeel elects it", until: "08:27", play: func(*site) {}, changes: []change{
		{"cluster", "Leader imbalance", "broker 2 = 1", "broker 2 = 0"},
		{"cluster", "Elections", "unclean = 0", "by evenkeel: restored = .*"},
	}},
	{name: "a follower stalls", until: "08:28", play: func(s *site) { s.Stall([]cluster.Link{{Leader: 0, Follower: 1}}) }, changes: []change{
		{"cluster", "Replication stalls", "stalls = 0", "stalls of broker 1 = " + aboveZero},
	}},
	// One event in four minutes is 0.25 per minute, or a little more after extrapolation.
	{name: "it leaves the ISR", until: "08:29", play: func(s *site) { s.DropStalled() }, changes: []change{
		{"cluster", "ISR shrinks and expansions", "shrinks = 0", `shrinks = 0\.2[5-9].*`},
		{"cluster", "ISR shrinks and expansions", "shrinks = 0", `shrinks on broker 1 = 0\.2[5-9].*`},
	}},
	{name: "it joins again", until: "08:30", play: func(s *site) { s.EndStall() }, changes: []change{
		{"cluster", "ISR shrinks and expansions", "expansions = 0", `expansions = 0\.2[5-9].*`},
	}},
	{name: "a voter stops", until: "08:32", play: stopVoter, changes: []change{
		{"cluster", "ZooKeeper or KRaft quorum", ".* = leader", ".* = (unreachable|not following)"},
	}},
	{name: "a broker dies", until: "08:34", play: func(s *site) { s.Kill(s.Brokers[1]) }, changes: []change{
		{"cluster", "Broker liveness", "broker 1 = alive", "broker 1 = down"},
		{"cluster", "Brokers not alive", "brokers eu-1b = 0", "brokers eu-1b = 1"},
		{"cluster", "State", " = (healthy|warning)", " = warning"},
		{"cluster", "Brokers down", " = 0", " = 1"},
	}},
}

func stopVoter(s *site) {
	if s.UsesZooKeeper() {
		s.StopVoter(s.ZooKeeper.Voters[0])
	} else {
		s.StopVoter(s.Controllers.Voters[0])
	}
}

// setups are the clusters by name. Each has two instances of evenkeel.
var setups = map[string]struct {
	release string
	shards  int
}{
	"zookeeper-replicas": {"3.9", 1},
	"zookeeper-shards":   {"3.9", 2},
	"kraft-replicas":     {"4.4", 1},
	"kraft-shards":       {"4.4", 2},
}

// TestSignals checks in a real Prometheus that each fault changes a panel that is visible without expanding a row.
func TestSignals(t *testing.T) {
	recording := t.TempDir()
	var times []time.Time
	synctest.Test(t, func(t *testing.T) { times = recordFaults(t, recording) })
	p := startPrometheus(t, recording, 30*time.Second)
	boards := map[string]map[string]panel{"cluster": visiblePanels(t, "cluster"), "groups": visiblePanels(t, "groups")}
	for name := range setups {
		for i, f := range faults {
			for _, c := range f.changes {
				for j, want := range []string{c.before, c.after} {
					got := p.show(t, boards[c.board][c.panel], view{cluster: name, at: times[i+j]})
					if len(regexp.MustCompile("(?m)^"+want+"$").FindAllString(got, -1)) != 1 {
						t.Errorf("%s: %s: %s at %s: want one line %q, got:\n%s", name, f.name, c.panel, times[i+j].UTC().Format("15:04"), want, got)
					}
				}
			}
		}
		for _, panels := range boards {
			for title, shown := range panels {
				if isNeverEmpty(title, shown) && p.show(t, shown, view{cluster: name, at: times[0]}) == "" {
					t.Errorf("%s: %s is empty while the cluster is healthy", name, title)
				}
			}
		}
	}
}

// isNeverEmpty is false for rows, and for what only shows events or exceptions.
func isNeverEmpty(title string, p panel) bool {
	return len(p.Targets) > 0 && !strings.HasPrefix(title, "annotation ") && !strings.Contains(title, "not count")
}

// recordFaults returns the time before each fault, and the time after the last.
func recordFaults(t *testing.T, directory string) (times []time.Time) {
	t.Helper()
	time.Sleep(time.Until(time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC)))
	r := newRecorder(t, directory)
	firstShards := map[*instance]*site{}
	for name, setup := range setups {
		s := newSite(name, setup.release, 3)
		s.CreateTopic("orders", 3, 3).Rate = 10
		s.AddGroup("billing", "orders")
		r.sites = append(r.sites, s)
		for n := range 2 {
			shard := config.Shard{Index: n % setup.shards, Of: setup.shards}
			i := r.watch(s, shard, `web: {external_url: "https://evenkeel.test"}`)
			if shard.First() {
				firstShards[i] = s
			}
		}
	}
	r.runUntil("08:04")
	for _, f := range faults {
		times = append(times, time.Now())
		if f.isAnnounced {
			for i, s := range firstShards {
				r.announce(i, s, 2)
			}
		}
		for _, s := range r.sites {
			s.change(func() { f.play(s) })
		}
		r.runUntil(f.until)
	}
	r.finish()
	return append(times, time.Now())
}
