package testbed

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// jvmLimitEnv limits the server JVMs of all tests that share a cache directory.
const jvmLimitEnv = "TESTBED_JVMS"

// admission is the permission to start a cluster. It consists of file locks, so it applies across processes and ends
// with a process that is killed. The zero value holds nothing.
type admission struct {
	// turn is held until the cluster has started. Starting takes most of a cluster's CPU time, so only one starts at once.
	turn *os.File
	// slots has a lock for each JVM.
	slots []*os.File
}

// admit waits until the limit in the environment, if there is one, leaves room for a cluster.
func admit(ctx context.Context, spec Spec) (*admission, error) {
	text := os.Getenv(jvmLimitEnv)
	if text == "" {
		return &admission{}, nil
	}
	limit, err := strconv.Atoi(text)
	if err != nil || limit < 1 {
		return nil, fmt.Errorf("testbed: %s is %q: use a positive number", jvmLimitEnv, text)
	}
	spec, _, err = spec.withDefaults()
	if err != nil {
		return nil, err
	}
	dir, err := cacheDir()
	if err != nil {
		return nil, err
	}
	a := &admission{}
	// A cluster that exceeds the limit runs alone.
	if err := a.acquire(ctx, filepath.Join(dir, "jvms"), min(spec.jvms(), limit), limit); err != nil {
		a.release()
		return nil, fmt.Errorf("testbed: wait for room below %s: %w", jvmLimitEnv, err)
	}
	return a, nil
}

// acquire waits for its turn, and then for enough slots. Only the holder of the turn takes slots, so small clusters
// cannot starve a large one, and two clusters cannot wait for each other's slots.
func (a *admission) acquire(ctx context.Context, dir string, jvms, limit int) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var err error
	a.turn, err = os.Create(filepath.Join(dir, "turn"))
	if err != nil {
		return err
	}
	// A blocking lock, unlike polling, serves the tests in about the order of their arrival.
	if err := syscall.Flock(int(a.turn.Fd()), syscall.LOCK_EX); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Hour)
	defer cancel()
	return waitFor(ctx, "find free slots", func() error {
		for i := 0; i < limit && len(a.slots) < jvms; i++ {
			slot, err := os.Create(filepath.Join(dir, strconv.Itoa(i)))
			if err != nil {
				return permanent{err}
			}
			if tryLock(slot) {
				a.slots = append(a.slots, slot)
			} else {
				_ = slot.Close()
			}
		}
		if len(a.slots) < jvms {
			return fmt.Errorf("%d of %d are free", len(a.slots), jvms)
		}
		return nil
	})
}

// endTurn lets the next cluster start.
func (a *admission) endTurn() {
	if a.turn != nil {
		_ = a.turn.Close()
		a.turn = nil
	}
}

func (a *admission) release() {
	a.endTurn()
	for _, slot := range a.slots {
		_ = slot.Close()
	}
}

// jvms returns the number of server JVMs of a spec that has its defaults.
func (s Spec) jvms() int {
	zookeepers := s.ZooKeepers + s.Observers
	if s.OneJVM {
		zookeepers = min(zookeepers, 1)
	}
	return zookeepers + s.Controllers + s.Brokers
}
