package poll_test

import (
	"cmp"
	"errors"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"go.yaml.in/yaml/v3"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/simulation"
)

// weekCase is a file in testdata/weeks or testdata/months. The README there describes the format.
type weekCase struct {
	Release string // "0.9", or the newest one

	OffsetsRetention model.Duration `yaml:"offsets_retention"`
	Disk             config.Bytes   // of each broker

	Interval model.Duration
	Topics   map[string]struct {
		Rate      float64
		Retention model.Duration
	}
	Groups map[string]struct {
		Topics   []string
		Protocol string
		Members  int
	}
	Steps    []map[string]string
	Restarts model.Duration
	Alerts   []struct {
		Alert string
		From  string
		To    string
	}
	Learning struct {
		Until  string
		Alerts int
	}
}

// tolerance is how much earlier or later than in the case an alert may start or end.
const tolerance = 15 * time.Minute

// TestWeeks plays short cases, with restarts of evenkeel at random times.
func TestWeeks(t *testing.T) { playCases(t, "testdata/weeks/*.yaml") }

func playCases(t *testing.T, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil || len(files) == 0 {
		t.Fatalf("%d cases, %v", len(files), err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".yaml"), func(t *testing.T) {
			t.Parallel()
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			var c weekCase
			if err := yaml.Unmarshal(data, &c); err != nil {
				t.Fatal(err)
			}
			playWeek(t, cmp.Or(c.Release, "4.4"), max(time.Duration(c.Interval), time.Minute), c.play)
		})
	}
}

// create creates the disks, topics and groups of the case.
func (c *weekCase) create(w *week) {
	w.OffsetsRetention = cmp.Or(time.Duration(c.OffsetsRetention), 365*day)
	w.Identity.LogDirs = c.Disk > 0
	for _, b := range w.Brokers {
		b.Disks = []*simulation.Disk{{Size: int64(c.Disk)}}
	}
	for name, topic := range c.Topics {
		w.addTopic(name, topic.Rate, time.Duration(topic.Retention))
	}
	for name, group := range c.Groups {
		g := w.AddGroup(name, group.Topics...)
		g.Protocol = cmp.Or(group.Protocol, g.Protocol)
		g.Run(max(group.Members, 1), 0)
		w.commitAll(g, 0)
	}
}

func (c *weekCase) play(w *week) {
	c.create(w)
	random := rand.New(rand.NewPCG(1, 2))
	restart := time.Duration(math.MaxInt64)
	if c.Restarts > 0 {
		restart = time.Duration(random.Int64N(int64(2 * c.Restarts)))
	}
	for _, step := range c.Steps {
		lasts := parseDay(w.t, step["for"])
		w.begin(step)
		if step["evenkeel"] == "down" {
			saved := w.save()
			w.poller = nil
			w.run(lasts)
			w.restart(saved)
			continue
		}
		for end := w.now() + lasts; w.now() < end; {
			if w.now() < restart {
				w.run(w.cfg.Poll.Interval)
				continue
			}
			// evenkeel is killed one poll after it has written its state.
			saved := w.save()
			w.run(w.cfg.Poll.Interval)
			w.restart(saved)
			restart = w.now() + time.Duration(random.Int64N(int64(2*c.Restarts)))
		}
	}
	c.check(w)
}

// begin makes the changes of a step.
func (w *week) begin(step map[string]string) {
	for name, does := range step {
		if t := w.Topics[name]; t != nil {
			w.setTopic(t, does)
		}
		if g := w.Groups[name]; g != nil {
			w.setGroup(g, does)
		}
	}
	clear(w.Failures)
	if step["consumers"] == "unreadable" {
		w.Failures[simulation.ConsumerZnodes] = simulation.Failure{Err: errors.New("timeout")}
	}
}

// check compares the alerts that have fired with the expected ones.
func (c *weekCase) check(w *week) {
	fired := w.alerts()
	slices.SortFunc(fired, func(a, b firing) int { return int(a.from - b.from) })
	left := slices.Clone(fired)
	for _, want := range c.Alerts {
		from := parseDay(w.t, want.From)
		to := w.now()
		if want.To != "end" {
			to = parseDay(w.t, want.To)
		}
		i := slices.IndexFunc(left, func(f firing) bool {
			return f.alert == want.Alert && (f.from-from).Abs() <= tolerance && (f.seen-to).Abs() <= tolerance
		})
		if i < 0 {
			w.t.Errorf("%s does not fire from %s to %s: %v", want.Alert, want.From, want.To, fired[:min(len(fired), 9)])
			continue
		}
		left = slices.Delete(left, i, i+1)
	}
	learned := time.Duration(0)
	if c.Learning.Until != "" {
		learned = parseDay(w.t, c.Learning.Until)
	}
	if n := len(left); n > c.Learning.Alerts || n > 0 && left[n-1].from > learned {
		w.t.Errorf("%d other alerts fire, want %d, until %s: %v", n, c.Learning.Alerts, c.Learning.Until, left[:min(len(left), 9)])
	}
}

// parseDay parses a time since the start, such as 3d12h.
func parseDay(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := model.ParseDuration(text)
	if err != nil {
		t.Fatalf("%q: %v", text, err)
	}
	return time.Duration(d)
}
