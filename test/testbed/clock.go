package testbed

import (
	"context"
	_ "embed"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"time"
)

//go:embed launcher/clock.c
var clockSource []byte

// preloaded returns the path of a compiled library for LD_PRELOAD.
func preloaded(ctx context.Context, name string, source []byte) (string, error) {
	if runtime.GOOS != "linux" {
		return "", fmt.Errorf("testbed: %w: Spec.MovableClocks and Spec.HangingDisks need Linux for LD_PRELOAD", errors.ErrUnsupported)
	}
	dir, err := cached(ctx, name, source, func(dir string) error {
		cc, err := exec.LookPath("cc")
		if err != nil {
			return fmt.Errorf("testbed: %w: Spec.MovableClocks and Spec.HangingDisks need a C compiler; on Debian and Ubuntu: apt-get install gcc libc6-dev", err)
		}
		file := filepath.Join(dir, name+".c")
		if err := os.WriteFile(file, source, 0o644); err != nil {
			return fmt.Errorf("testbed: compile %s.c: %w", name, err)
		}
		if err := run(ctx, cc, "-shared", "-fPIC", "-O2", "-o", filepath.Join(dir, name+".so"), file, "-ldl"); err != nil {
			return fmt.Errorf("testbed: compile %s.c: %w", name, err)
		}
		return nil
	})
	return filepath.Join(dir, name+".so"), err
}

// setClock makes a server's JVM apply the clock offset from a file, if requested by the spec.
func (c *Cluster) setClock(s *Server) error {
	if !c.spec.MovableClocks {
		return nil
	}
	s.clock = s.log + ".clock"
	s.env = []string{"LD_PRELOAD=" + c.clockLibrary, "EVENKEEL_CLOCK=" + s.clock}
	return writeClock(s.clock, 0)
}

// MoveClock sets a server's clock ahead by d, or back if d is negative; 0 resets it. The change is
// immediate and survives restarts. Only the time of day changes, not the monotonic clock. It
// requires Spec.MovableClocks. With Spec.OneJVM, all ZooKeeper servers share a clock.
func (s *Server) MoveClock(d time.Duration) error {
	if err := writeClock(s.clock, d); err != nil {
		return fmt.Errorf("testbed: move the clock of %s: %w", s.name, err)
	}
	return nil
}

// writeClock overwrites the file in place, because a JVM may have it mapped.
func writeClock(name string, d time.Duration) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	_, err = f.Write(binary.NativeEndian.AppendUint64(nil, uint64(d)))
	return errors.Join(err, f.Close())
}
