//go:build simulation || race

package pictures

import (
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql/parser"

	"github.com/evenkeel/evenkeel/alerts"
	"github.com/evenkeel/evenkeel/alerts/evaluate"
	"github.com/evenkeel/evenkeel/internal/config"
)

// overrides are in the configuration of the instances. Only the long rules are generated with them.
const overrides = `alerts:
  labels: {env: production}
  overrides:
    KafkaBrokerDown: {for: 4m, severity: critical, labels: {squad: storage}}
    KafkaConsumerGroupLagging: {for: 1m}
    KafkaLeadershipImbalanced: {enabled: false}`

// ruleScenes begin at 08:00, and name the alerts that must fire.
var ruleScenes = map[string]struct {
	play func(r *recorder, s *site)
	want []string
}{
	"replicas, owners and a restart": {want: []string{"KafkaBrokerDown", "KafkaConsumerGroupLagging"}, play: func(r *recorder, s *site) {
		state := filepath.Join(r.t.TempDir(), "state.json")
		first := r.watchWithState(s, config.Shard{}, overrides, state)
		second := r.watch(s, config.Shard{}, overrides)
		r.runUntil("08:03")
		s.change(func() { s.Groups["billing"].Run(0, 0) })
		s.change(func() { s.Kill(s.Brokers[2]) })
		r.runUntil("08:09")
		first.stop()
		second.stop()
		r.runUntil("08:10")
		r.watchWithState(s, config.Shard{}, overrides, state)
		r.runUntil("08:21")
		s.change(func() { s.Groups["billing"].Run(1, 1e6) })
		s.change(func() { s.Start(s.Brokers[2]) })
		r.runUntil("08:29")
	}},
	"shards and a second failure": {want: []string{"KafkaNewFailure", "KafkaUnderMinISR"}, play: func(r *recorder, s *site) {
		s.AddBroker()
		for name, replicas := range map[string][]int32{"first": {0, 3}, "second": {0, 1}} {
			s.addTopic(name, 0, 2).MinISR = 2
			s.AddPartitionOn(s.Topics[name], replicas)
		}
		r.watch(s, config.Shard{Index: 0, Of: 2}, overrides)
		r.watch(s, config.Shard{Index: 1, Of: 2}, overrides)
		r.runUntil("08:02")
		s.change(func() { s.Kill(s.Brokers[3]) })
		r.runUntil("08:06")
		s.change(func() { s.Kill(s.Brokers[1]) })
		r.runUntil("08:10")
	}},
	"one replica is cut off, and then both": {want: []string{"KafkaClusterUnreachable"}, play: func(r *recorder, s *site) {
		// The second instance has its own copy of the cluster, because the simulation has only one network.
		twin := newOrdersSite()
		r.sites = append(r.sites, twin)
		r.watch(s, config.Shard{}, overrides)
		r.watch(twin, config.Shard{}, overrides)
		r.runUntil("08:03")
		twin.change(twin.cutOff)
		r.runUntil("08:09")
		s.change(s.cutOff)
		r.runUntil("08:14")
	}},
}

func (s *site) cutOff() {
	for _, b := range s.Brokers {
		b.IsCutOff = true
	}
}

func newOrdersSite() *site {
	s := newSite("prod", "4.4", 3)
	s.addTopic("orders", 3, 3)
	s.AddGroup("billing", "orders")
	s.settings = ", owners: [{name: payments, groups: billing}]"
	return s
}

// TestRuleForms checks that the short and the long rules fire the same alerts, with the same labels, at the same time.
func TestRuleForms(t *testing.T) {
	file := filepath.Join(t.TempDir(), "alerts.yml")
	newRecorder(t, filepath.Dir(file)).write("alerts.yml", []byte(overrides))
	cfg, err := config.LoadAlerts(file)
	must(t, err)
	long, err := alerts.ForPrometheus(cfg.Alerts)
	must(t, err)
	short, err := alerts.Short(config.Alerts{})
	must(t, err)
	for name, scene := range ruleScenes {
		t.Run(name, func(t *testing.T) {
			var recording string
			synctest.Test(t, func(t *testing.T) {
				time.Sleep(time.Until(time.Date(2026, 1, 5, 8, 0, 0, 0, time.UTC)))
				s := newOrdersSite()
				r := newRecorder(t, "", s)
				scene.play(r, s)
				recording = r.metrics.String()
			})
			want := replay(t, recording, long...)
			got := replay(t, recording, short)
			if !slices.Equal(slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(want))) {
				t.Fatalf("got %v, want %v", got, want)
			}
			var names []string
			for alert, p := range got {
				names = append(names, p.name)
				if other := want[alert]; p.from.Sub(other.from).Abs() > 30*time.Second || p.until.Sub(other.until).Abs() > 30*time.Second {
					t.Errorf("%s fired from %s until %s, want from %s until %s", alert, p.from, p.until, other.from, other.until)
				}
			}
			slices.Sort(names)
			if !slices.Equal(names, scene.want) {
				t.Errorf("got %v, want %q", got, scene.want)
			}
		})
	}
}

// period is when an alert fired.
type period struct {
	name        string
	from, until time.Time
}

// replay evaluates rules at each scrape of a recording. It returns the alerts by the labels that both forms have.
func replay(t *testing.T, recording string, files ...alerts.File) map[string]period {
	t.Helper()
	var rules []*evaluate.Rule
	isRead := map[string]bool{}
	for _, f := range files {
		parsed, err := evaluate.Parse(f.Name, f.Content)
		must(t, err)
		rules = append(rules, parsed...)
	}
	for _, r := range rules {
		for _, metric := range r.Reads() {
			isRead[metric] = true
		}
	}
	scrapes := parseRecording(t, recording, isRead)
	times := slices.Sorted(maps.Keys(scrapes))
	e := evaluate.New(evaluate.Options{Rules: rules, MaxGap: time.Hour, IsReachability: func(string) bool { return true }, Logger: slog.New(slog.DiscardHandler)})
	periods := map[string]period{}
	for at := times[0]; at <= times[len(times)-1]; at += 30 {
		now := time.Unix(at, 0).UTC()
		e.Observe(t.Context(), evaluate.Poll{At: now, Samples: slices.Values(scrapes[at])})
		for _, a := range e.Alerts() {
			if a.State != evaluate.Firing {
				continue
			}
			key := a.Labels.MatchLabels(false, "job", "alert").String()
			p, exists := periods[key]
			if !exists {
				p = period{name: a.Name, from: now}
			} else if now.Sub(p.until) > 30*time.Second {
				t.Errorf("%s fired again at %s", key, now)
			}
			p.until = now
			periods[key] = p
		}
	}
	return periods
}

// parseRecording returns the samples of some metrics by Unix time.
func parseRecording(t *testing.T, recording string, isWanted map[string]bool) map[int64][]evaluate.Sample {
	t.Helper()
	scrapes := map[int64][]evaluate.Sample{}
	for line := range strings.Lines(recording) {
		name, _, _ := strings.Cut(line, "{")
		if !isWanted[name] {
			continue
		}
		end := strings.LastIndex(line, "}") + 1
		series, err := parser.NewParser(parser.Options{}).ParseMetric(line[:end])
		must(t, err)
		fields := strings.Fields(line[end:])
		s := evaluate.Sample{Metric: name}
		s.Value, err = strconv.ParseFloat(fields[0], 64)
		must(t, err)
		at, err := strconv.ParseInt(fields[1], 10, 64)
		must(t, err)
		series.MatchLabels(false).Range(func(l labels.Label) {
			s.Names = append(s.Names, l.Name)
			s.Values = append(s.Values, l.Value)
		})
		scrapes[at] = append(scrapes[at], s)
	}
	return scrapes
}
