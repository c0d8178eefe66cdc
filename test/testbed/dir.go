package testbed

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

const (
	folderPrefix = "evenkeel-testbed-"
	lockName     = "lock" // locked while the cluster exists
)

// makeDir creates the cluster's directory and the files that all processes share.
func (c *Cluster) makeDir() error {
	removeStale(os.TempDir())
	var err error
	c.dir, c.lock, err = makeTemporary()
	if err != nil {
		return fmt.Errorf("testbed: %w", err)
	}
	if err := os.Mkdir(c.ShellDir(), 0o755); err != nil {
		return fmt.Errorf("testbed: %w", err)
	}
	c.log4j = filepath.Join(c.dir, "log4j.properties")
	if err := os.WriteFile(c.log4j, log4jProperties, 0o644); err != nil {
		return fmt.Errorf("testbed: %w", err)
	}
	return nil
}

// makeTemporary creates and locks a temporary directory. The lock gets its name only when it is
// held, so that removeStale does not remove the directory.
func makeTemporary() (string, *os.File, error) {
	dir, err := os.MkdirTemp("", folderPrefix)
	if err != nil {
		return "", nil, err
	}
	unlocked := filepath.Join(dir, "unlocked")
	lock, err := os.Create(unlocked)
	if err != nil {
		return "", nil, err
	}
	if !tryLock(lock) {
		return "", nil, fmt.Errorf("the new %s is locked", unlocked)
	}
	return dir, lock, os.Rename(unlocked, filepath.Join(dir, lockName))
}

// removeStale removes directories of clusters whose program was killed. The lock is released when
// the program ends.
func removeStale(parent string) {
	locks, err := filepath.Glob(filepath.Join(parent, folderPrefix+"*", lockName))
	if err != nil {
		return // invalid pattern
	}
	for _, name := range locks {
		f, err := os.Open(name)
		if err != nil {
			continue // owned by another user, or just removed
		}
		if tryLock(f) {
			// Ignore errors: the next run tries again.
			_ = os.RemoveAll(filepath.Dir(name))
		}
		_ = f.Close()
	}
}

// tryLock acquires the exclusive lock of a file. It returns false if another process holds it. The
// lock is released when the file is closed or the process ends.
func tryLock(f *os.File) bool {
	return syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil
}
