package watch_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/evenkeel/evenkeel/alerts/alertstate"
	"github.com/evenkeel/evenkeel/collectors/analysis"
	"github.com/evenkeel/evenkeel/exporter/alerting"
	"github.com/evenkeel/evenkeel/exporter/state"
	"github.com/evenkeel/evenkeel/exporter/watch"
	"github.com/evenkeel/evenkeel/internal/cluster"
	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/metrics"
	"github.com/evenkeel/evenkeel/test/util/clustertest"
	"github.com/evenkeel/evenkeel/test/util/testhost"
)

const (
	brokers            = 9
	partitionsPerTopic = 6
	messagesPerPoll    = 1000
)

// instance does all that follows the reading of a cluster in which three groups share a topic.
type instance struct {
	watcher *watch.Watcher
	alerts  *alerting.Manager
	file    *state.File
	path    string
	// closeFile may be called twice.
	closeFile func()

	groups   int
	polls    int
	consumed int64
	// In an outage, a third of the brokers are down, and the groups consume a quarter of the new messages.
	isOutage bool
}

func newInstance(tb testing.TB, groups int, evaluates bool) *instance {
	must := func(err error) {
		if err != nil {
			tb.Fatal(err)
		}
	}
	log := slog.New(slog.DiscardHandler)
	cfg, err := config.Parse("test.yml", fmt.Appendf(nil, `{clusters: [{name: a, kafka: {brokers: ["k:9092"]}}], alerts: {evaluate: %t}}`, evaluates))
	must(err)
	in := &instance{groups: groups, path: filepath.Join(tb.TempDir(), "state.json")}
	in.file, err = state.Open(in.path, log)
	must(err)
	in.closeFile = sync.OnceFunc(func() { in.file.Close([]string{"a"}) })
	tb.Cleanup(in.closeFile)
	plan, err := alerting.NewPlan(cfg)
	must(err)
	in.alerts = alerting.NewManager(in.file, prometheus.NewRegistry(), func() error { return nil }, log)
	in.alerts.Apply(plan)
	in.watcher, err = watch.New(cfg.Clusters[0], in.file, metrics.NewEncoder(), in.alerts, log)
	must(err)
	return in
}

func (in *instance) isDown(broker int32) bool { return in.isOutage && broker%3 == 2 }

func (in *instance) topics() *cluster.TopicMetadata {
	metadata := clustertest.Metadata()
	for i := range int32(in.groups+2) / 3 {
		t := cluster.Topic{Name: fmt.Sprintf("shop.events-%05d", i), MinISR: 2}
		for j := range int32(partitionsPerTopic) {
			replicas := []int32{(i + j) % brokers, (i + j + 1) % brokers, (i + j + 2) % brokers}
			isr := slices.DeleteFunc(slices.Clone(replicas), in.isDown)
			p := clustertest.Part(j, replicas, isr[0], isr)
			p.Start = cluster.OffsetAt(0)
			p.End = cluster.OffsetAt(int64(in.polls) * messagesPerPoll)
			t.Partitions = append(t.Partitions, p)
		}
		metadata.Topics = append(metadata.Topics, t)
	}
	return metadata
}

func (in *instance) read(step time.Duration) *cluster.Snapshot {
	var all []cluster.Broker
	for id := range int32(brokers) {
		b := clustertest.Alive(id)
		if in.isDown(id) {
			b = clustertest.Down(id)
		}
		all = append(all, b)
	}
	metadata := in.topics()
	s := clustertest.NewSnapshot(time.Duration(in.polls)*step, metadata, all...)
	s.Cluster = "a"
	groups := &cluster.Groups{}
	for i := range in.groups {
		offsets := cluster.GroupOffsets{Topic: metadata.Topics[i/3].Name, Commits: make([]cluster.Commit, partitionsPerTopic)}
		for p := range offsets.Commits {
			offsets.Commits[p] = cluster.Commit{Partition: int32(p), Offset: cluster.OffsetAt(in.consumed)}
		}
		groups.Groups = append(groups.Groups, cluster.Group{
			Name:     fmt.Sprintf("shop-consumer-%05d", i),
			State:    cluster.GroupStable,
			Protocol: "consumer",
			Members:  3,
			MaxLag:   time.Minute,
			Topics:   []cluster.GroupOffsets{offsets},
		})
	}
	s.Groups = cluster.NewResult(groups)
	s.Outcomes[cluster.SourceOffsets] = cluster.Outcome{Started: s.Started, Finished: s.Finished}
	return s
}

func (in *instance) poll() {
	in.polls++
	if in.isOutage {
		in.consumed += messagesPerPoll / 4
	} else {
		in.consumed = int64(in.polls) * messagesPerPoll
	}
	in.watcher.Process(analysis.Reading{Snapshot: in.read(time.Minute)})
	in.alerts.Wait()
}

// settle polls until the alerts of all groups are firing, or would be in an outage.
func (in *instance) settle(tb testing.TB, isOutage bool) {
	in.poll()
	in.poll()
	in.isOutage = isOutage
	for range 10 {
		in.poll()
	}
	published, _ := in.watcher.Current(time.Now())
	if firing := len(published.Snapshot.Alerts); isOutage != (firing > in.groups) {
		tb.Fatalf("%d alerts are firing for %d groups", firing, in.groups)
	}
}

func liveHeap() float64 {
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return float64(memory.HeapAlloc)
}

// BenchmarkPoll measures four polls and one write of the state file, which is the work of a minute.
func BenchmarkPoll(b *testing.B) {
	for _, name := range []string{"healthy", "outage"} {
		for _, evaluates := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/evaluate=%t", name, evaluates), func(b *testing.B) {
				before := liveHeap()
				in := newInstance(b, 10_000, evaluates)
				in.settle(b, name == "outage")
				b.ReportAllocs()
				for b.Loop() {
					for range 4 {
						in.poll()
					}
					if err := in.file.Flush(); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric((liveHeap()-before)/1e6, "heap-MB")
				if info, err := os.Stat(in.path); err == nil {
					b.ReportMetric(float64(info.Size())/1e6, "file-MB")
				}
			})
		}
	}
}

// TestOutageSurvivesStateFile checks the lists that the file writes one by one.
func TestOutageSurvivesStateFile(t *testing.T) {
	in := newInstance(t, 3, true)
	in.settle(t, true)
	if err := in.file.Flush(); err != nil {
		t.Fatal(err)
	}
	file, err := state.Read(in.path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	restoredJSON := func(c state.Cluster) string {
		var tracker alertstate.Tracker
		tracker.Restore(c.Problems, c.Problems.At, func(*cluster.Problem) {})
		data, err := json.Marshal([]any{tracker.Problems(), c.Problems.Failures, c.Problems.Fired, c.Problems.BuiltIn, c.Alerts})
		if err != nil {
			t.Fatal(err)
		}
		return string(data)
	}
	clustertest.Equal(t, "restored state", restoredJSON(file.Cluster("a")), restoredJSON(in.file.Cluster("a")))
}

// TestOutageAllocatesLittle fails if a poll rebuilds the alerts for each metric, or parses a template for each alert.
func TestOutageAllocatesLittle(t *testing.T) {
	if testhost.HasRaceDetector() {
		t.Skip("the race detector adds allocations")
	}
	const groups = 300
	const maxBytesPerGroup = 45_000
	in := newInstance(t, groups, true)
	in.settle(t, true)
	// The file is written in the background, and would be counted.
	in.closeFile()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	in.poll()
	runtime.ReadMemStats(&after)
	if perGroup := (after.TotalAlloc - before.TotalAlloc) / groups; perGroup > maxBytesPerGroup {
		t.Errorf("a poll allocates %d bytes per lagging group, want at most %d", perGroup, maxBytesPerGroup)
	}
}
