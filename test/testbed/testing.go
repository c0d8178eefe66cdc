package testbed

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"
)

// clusters maps the running clusters of StartT to the names of their tests.
var clusters sync.Map

// StartT starts a cluster and stops it at the end of the test. If the cluster does not start, the
// test fails immediately. If the test fails, the logs of all processes are kept; see [LogDir]. If a server has
// failed by itself, the test's output says so. If the spec needs Linux or root, the test is skipped without them.
// If TESTBED_JVMS is set, StartT first waits until the cluster fits below that limit.
func StartT(t testing.TB, spec Spec) *Cluster {
	t.Helper()
	// A test that waited while it has a cluster could be waiting for itself.
	if len(clustersOf(t)) == 0 {
		arrived := time.Now()
		a, err := admit(t.Context(), spec)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(a.release)
		defer a.endTurn()
		if waited := time.Since(arrived); waited > time.Second {
			t.Logf("waited %s for other clusters", waited.Round(time.Second))
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	c, err := Start(ctx, spec)
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
	clusters.Store(c, t.Name())
	t.Cleanup(func() {
		clusters.Delete(c)
		if t.Failed() {
			if err := c.findFailure(); err != nil {
				t.Error(err)
			}
			c.keepLogs(t)
		}
		if err := c.Stop(); err != nil {
			t.Errorf("stop the cluster: %v", err)
		}
	})
	return c
}

// Failure returns the [Cluster.Failure] of the clusters that a test or its parents have started with StartT. A test
// that waits for something should give up when it is not nil.
func Failure(t testing.TB) error {
	var errs []error
	for _, c := range clustersOf(t) {
		errs = append(errs, c.Failure())
	}
	return errors.Join(errs...)
}

// clustersOf returns the running clusters that a test or its parents have started with StartT.
func clustersOf(t testing.TB) []*Cluster {
	var own []*Cluster
	for c, owner := range clusters.Range {
		if strings.HasPrefix(t.Name()+"/", owner.(string)+"/") {
			own = append(own, c.(*Cluster))
		}
	}
	return own
}

// keepLogs copies the log of every process to the test's artifact directory.
func (c *Cluster) keepLogs(t testing.TB) {
	c.mu.Lock()
	defer c.mu.Unlock()
	dir := LogDir(t)
	for _, p := range c.processes {
		data, err := os.ReadFile(p.log)
		if err != nil {
			continue // never started
		}
		if err := os.WriteFile(filepath.Join(dir, filepath.Base(p.log)), data, 0o644); err != nil {
			t.Errorf("keep the log of %s: %v", p.name, err)
		}
	}
	t.Logf("logs of ZooKeeper and Kafka: %s", dir)
}

// LogDir returns a new directory for the logs of a failed test. It is not removed.
func LogDir(t testing.TB) string {
	dir, err := os.MkdirTemp("", "evenkeel-logs-")
	if err != nil {
		t.Fatal(err)
	}
	return dir
}
