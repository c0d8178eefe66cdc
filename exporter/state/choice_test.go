package state

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/sharedstate"
)

// serverConfig returns a configuration with a default state file. Its text is a listen address and clusters, as in
// ":9308 name=broker".
func serverConfig(dir, text string) *config.Config {
	fields := strings.Fields(text)
	cfg := &config.Config{StateFile: filepath.Join(dir, defaultName), DefaultStateFile: true}
	cfg.Listeners.Addresses = fields[:1]
	for _, c := range fields[1:] {
		name, broker, _ := strings.Cut(c, "=")
		cfg.Clusters = append(cfg.Clusters, config.Cluster{Name: name, Kafka: config.Kafka{Brokers: []string{broker}}})
	}
	return cfg
}

type server struct {
	*File
	cfg *config.Config
}

func startServer(t *testing.T, dir, text string) server {
	t.Helper()
	cfg := serverConfig(dir, text)
	f, err := OpenFor(cfg, slog.New(slog.DiscardHandler))
	must(t, err)
	return server{f, cfg}
}

func (s server) stop() {
	var names []string
	for _, c := range s.cfg.Clusters {
		names = append(names, c.Name)
	}
	s.Close(names)
}

// mark gives each cluster a pause, a note in its incidents and samples, all with the address of its broker.
func (s server) mark() server {
	samples := map[string][]byte{}
	for _, c := range s.cfg.Clusters {
		broker := c.Kafka.Brokers[0]
		s.Update(c.Name, true, func(saved *Cluster) {
			saved.Addresses = c.Addresses()
			saved.Rebalance.State = sharedstate.State{Paused: &sharedstate.Entry{Reason: broker}, Revision: 2}
		})
		s.Incidents(c.Name).AddNote(time.Now(), broker)
		samples[c.Name] = []byte(broker)
	}
	s.SetSamples(samples)
	return s
}

// marks returns the pause and the first note of a cluster.
func (f *File) marks(name string) (pause, note string) {
	if paused := f.Cluster(name).Rebalance.State.Paused; paused != nil {
		pause = paused.Reason
		if paused.StateLost {
			pause = "lost"
		}
	}
	if notes := f.Incidents(name).Notes; len(notes) > 0 {
		note = notes[0].Text
	}
	return pause, note
}

// checkMarks checks that the server has the marks of its own clusters, and no other cluster.
func (s server) checkMarks(t *testing.T) {
	t.Helper()
	for _, c := range s.cfg.Clusters {
		if pause, note := s.marks(c.Name); pause != c.Kafka.Brokers[0] || note != pause {
			t.Errorf("cluster %s at %s in %s: got pause %q, note %q", c.Name, c.Kafka.Brokers[0], s.Path(), pause, note)
		}
	}
	if names := s.ClusterNames(); len(names) != len(s.cfg.Clusters) {
		t.Errorf("%s has the clusters %q", s.Path(), names)
	}
}

// forgetOwner makes state.json look as release 0.10.0 has left it.
func forgetOwner(t *testing.T, dir string) {
	must(t, os.Truncate(filepath.Join(dir, defaultName+lockSuffix), 0))
}

func TestEachServerKeepsItsState(t *testing.T) {
	for _, c := range []struct{ first, second, files string }{
		{":9308 a=k1", ":9309 b=k2", "state.json state-9309.json"},
		{":9309 default=k1", ":9308 default=k2", "state-9309.json state.json"},
		{":9308 a=k1", ":9308 b=k2", "state.json state-9308.json"},
		{":9308 default=k1", ":9308 default=k2", "state.json state-9308.json"},
		{"10.0.0.1:9309 default=k1", "10.0.0.2:9309 default=k2", "state-9309.json state-9309-2.json"},
		{":9308 a=k1 b=k2", ":9309 b=k2", "state.json state-9309.json"},
		{":9308 tenant1=k1", ":9309 tenant2=k1", "state.json state-9309.json"},
	} {
		dir := t.TempDir()
		servers := []string{c.first, c.second}
		for _, text := range servers {
			startServer(t, dir, text).mark().stop()
		}
		for _, i := range []int{1, 0, 0, 1} {
			s := startServer(t, dir, servers[i])
			if want := strings.Fields(c.files)[i]; filepath.Base(s.Path()) != want {
				t.Errorf("%+v: %s uses %s, want %s", c, servers[i], s.Path(), want)
			}
			s.checkMarks(t)
			s.stop()
		}
	}
}

func TestServersThatStartTogether(t *testing.T) {
	dir := t.TempDir()
	var starts sync.WaitGroup
	for i := range 8 {
		starts.Go(func() {
			s := startServer(t, dir, fmt.Sprintf("10.0.0.%d:9308 default=k1", i))
			t.Cleanup(s.stop)
			if s.Path() == "" {
				t.Errorf("server %d has no file: %v", i, s.Missing())
			}
		})
	}
	starts.Wait()
}

func TestAdoption(t *testing.T) {
	for name, c := range map[string]struct {
		server    string
		hasOwner  bool
		isRunning bool
		file      string
		pause     string
		note      string
	}{
		"upgrade on another port":    {server: ":9309 a=k1", file: defaultName, pause: "k1", note: "k1"},
		"upgrade with a rename":      {server: ":9309 b=k1", file: defaultName, pause: "k1", note: "k1"},
		"upgrade with new addresses": {server: ":9309 a=k2", file: "state-9309.json", pause: "lost"},
		"upgrade of another":         {server: ":9309 b=k2", file: "state-9309.json"},
		"new port":                   {server: ":9309 a=k1", hasOwner: true, file: defaultName, pause: "k1", note: "k1"},
		"new port and name":          {server: ":9309 b=k1", hasOwner: true, file: "state-9309.json", pause: "k1"},
		"replica":                    {server: ":9309 a=k1", hasOwner: true, isRunning: true, file: "state-9309.json", pause: "k1"},
		"replica of the old release": {server: ":9309 a=k1", isRunning: true, file: "state-9309.json", pause: "k1"},
		"second start":               {server: ":9308 a=k1", hasOwner: true, isRunning: true, file: ".", pause: "k1"},
		"all addresses changed":      {server: ":9308 a=k2", hasOwner: true, file: "state-9308.json", pause: "lost"},
		"another cluster":            {server: ":9308 b=k2", hasOwner: true, file: "state-9308.json"},
	} {
		dir := t.TempDir()
		first := startServer(t, dir, ":9308 a=k1").mark()
		must(t, first.Flush())
		if c.isRunning {
			t.Cleanup(first.stop)
		} else {
			first.stop()
		}
		if !c.hasOwner {
			forgetOwner(t, dir)
		}
		s := startServer(t, dir, c.server)
		cluster := s.cfg.Clusters[0].Name
		if pause, note := s.marks(cluster); filepath.Base(s.Path()) != c.file || pause != c.pause || note != c.note {
			t.Errorf("%s: got file %q, pause %q, note %q", name, s.Path(), pause, note)
		}
		if hasSamples := s.TakeSamples(cluster) != nil; hasSamples != (c.file == defaultName && cluster == "a") {
			t.Errorf("%s: has samples: %t", name, hasSamples)
		}
		s.stop()
	}
}

// Release 0.10.0 leaves the clusters of several servers in one file if it is killed.
func TestSharedFileOfEarlierReleaseIsCopied(t *testing.T) {
	dir := t.TempDir()
	startServer(t, dir, ":9308 a=k1 b=k2").mark().stop()
	forgetOwner(t, dir)
	for _, text := range slices.Repeat([]string{":9308 a=k1", ":9309 b=k2"}, 2) {
		s := startServer(t, dir, text)
		s.checkMarks(t)
		s.stop()
	}
}

func TestLossOfOwnFilePauses(t *testing.T) {
	for name, damage := range map[string]func(path string) error{
		"removed": os.Remove,
		"emptied": func(path string) error { return os.Truncate(path, 0) },
		"corrupt": func(path string) error { return os.Truncate(path, 10) },
	} {
		dir := t.TempDir()
		startServer(t, dir, ":9308 a=k1").stop()
		// This server adopts state.json.
		startServer(t, dir, ":9309 a=k1").stop()
		must(t, damage(filepath.Join(dir, defaultName)))
		for text, want := range map[string]string{":9309 a=k1": "lost", ":9310 a=k2": ""} {
			s := startServer(t, dir, text)
			if pause, _ := s.marks("a"); pause != want {
				t.Errorf("%s: %s has pause %q, want %q", name, text, pause, want)
			}
			s.stop()
		}
	}
}

func TestCommandReadsTheFileOfItsCluster(t *testing.T) {
	dir := t.TempDir()
	startServer(t, dir, ":9309 default=k1").mark().stop()
	startServer(t, dir, ":9310 default=k2").mark().stop()
	for broker, want := range map[string]string{"k1": "k1", "k2": "k2", "k3": ""} {
		f, err := ReadFor(serverConfig(dir, ":9308 default="+broker), slog.New(slog.DiscardHandler))
		must(t, err)
		if pause, note := f.marks("default"); pause != want || note != want {
			t.Errorf("%s: got pause %q, note %q", broker, pause, note)
		}
	}
}

func TestPauseSurvivesChangeThatIsUndone(t *testing.T) {
	for between, want := range map[string]string{":9310 a=k1": "k1", ":9309 a=k2": "lost", ":9310 a=k2": ""} {
		dir := t.TempDir()
		startServer(t, dir, ":9309 a=k1").stop()
		if err := os.Chtimes(filepath.Join(dir, "state-9309.json"), time.Time{}, time.Now().Add(-time.Hour)); err != nil {
			t.Fatal(err)
		}
		startServer(t, dir, between).mark().stop()
		s := startServer(t, dir, ":9309 a=k1")
		if pause, _ := s.marks("a"); pause != want {
			t.Errorf("after %s: got pause %q, want %q", between, pause, want)
		}
		s.Update("a", true, func(c *Cluster) { c.Rebalance.State.Paused = nil })
		s.stop()
		s = startServer(t, dir, ":9309 a=k1")
		if pause, _ := s.marks("a"); pause != "" {
			t.Errorf("after %s: the pause %q is back after a resume", between, pause)
		}
		s.stop()
	}
}

// A server that has stopped may have been this one with another port. One that is running keeps its pause to itself.
func TestLaterPauseIsOnlyTakenFromStoppedServer(t *testing.T) {
	for isRunning, want := range map[bool]string{false: "k1", true: ""} {
		dir := t.TempDir()
		startServer(t, dir, ":9308 a=k1").stop()
		yesterday := time.Now().Add(-24 * time.Hour)
		must(t, os.Chtimes(filepath.Join(dir, defaultName), yesterday, yesterday))
		// While the first server is running, the second one needs a file of its own.
		lock, err := lockFile(filepath.Join(dir, defaultName))
		must(t, err)
		other := startServer(t, dir, ":9309 a=k1").mark()
		must(t, other.Flush())
		must(t, lock.Close())
		if isRunning {
			defer other.stop()
		} else {
			other.stop()
		}
		s := startServer(t, dir, ":9308 a=k1")
		if pause, _ := s.marks("a"); pause != want {
			t.Errorf("the other server is running: %t; got the pause %q, want %q", isRunning, pause, want)
		}
		s.stop()
	}
}
