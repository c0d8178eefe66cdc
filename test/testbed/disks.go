package testbed

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// disk is one directory of a broker's log.dirs.
type disk struct {
	path string
	// space is the root of the disk's own file system. It is empty if the disk shares the machine's.
	space string
}

// failedSuffix is the suffix that FailDisk adds to a directory.
const failedSuffix = ".failed"

// newDisks creates the broker's disks, unless the spec uses the default data directory.
func (c *Cluster) newDisks(dir string) ([]disk, error) {
	if !c.spec.hasCustomDisks() {
		return []disk{{path: filepath.Join(dir, "data")}}, nil
	}
	var disks []disk
	for i := range c.spec.LogDirs {
		d := disk{path: filepath.Join(dir, fmt.Sprintf("disk-%d", i))}
		if err := c.makeDisk(&d); err != nil {
			return nil, err
		}
		disks = append(disks, d)
	}
	return disks, nil
}

// hasCustomDisks reports whether the spec uses other disks than the default data directory.
func (s Spec) hasCustomDisks() bool { return s.LogDirs > 1 || s.LogDirBytes > 0 }

// makeDisk creates the directory of a disk. A disk with a size is mounted, because brokers only report the free space
// of a volume with a mount point. If this program is killed, the mount stays.
func (c *Cluster) makeDisk(d *disk) error {
	if c.spec.LogDirBytes == 0 {
		return os.Mkdir(d.path, 0o755)
	}
	volume := d.path + ".volume"
	if err := os.Mkdir(volume, 0o755); err != nil {
		return err
	}
	unmount, err := mountSpace(volume, c.spec.LogDirBytes)
	if err != nil {
		return fmt.Errorf("a file system of %d bytes for %s (Spec.LogDirBytes needs Linux and root): %w", c.spec.LogDirBytes, d.path, err)
	}
	d.space = volume
	c.cleanup(unmount)
	target := filepath.Join(volume, "logs")
	return errors.Join(os.Mkdir(target, 0o755), os.Symlink(target, d.path))
}

// addDisks adds the settings for a broker's disks.
func (c *Cluster) addDisks(p map[string]string, disks []disk) {
	if !c.spec.hasCustomDisks() {
		return
	}
	if c.release.kraft() {
		p["metadata.log.dir"] = p["log.dirs"]
	}
	var paths []string
	for _, d := range disks {
		paths = append(paths, d.path)
	}
	p["log.dirs"] = strings.Join(paths, ",")
	// Write checkpoints often, so that a broker detects a failed disk quickly even without
	// traffic.
	for _, key := range []string{
		"replica.high.watermark.checkpoint.interval.ms",
		"log.flush.offset.checkpoint.interval.ms",
		"log.flush.start.offset.checkpoint.interval.ms",
	} {
		if p[key] == "" {
			p[key] = "1000"
		}
	}
}

// FillDisk fills a broker's disk, given its index in log.dirs, so that writes fail with "No space
// left on device". A broker with partitions on the disk detects it with the next message or
// checkpoint, within about a second. From Kafka 1.0, it takes the disk offline and exits when no
// disk is left; older releases exit immediately. It requires Spec.LogDirBytes.
func (s *Server) FillDisk(dir int) error {
	if err := fill(s.disks[dir].space); err != nil {
		return fmt.Errorf("testbed: fill disk %d of %s: %w", dir, s.name, err)
	}
	return nil
}

// TakeSpace lets a file that is not in the log directory take more bytes of a disk. It requires Spec.LogDirBytes.
func (s *Server) TakeSpace(dir, bytes int) error {
	f, err := os.OpenFile(fillFile(s.disks[dir].space), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return fmt.Errorf("testbed: take space on disk %d of %s: %w", dir, s.name, err)
	}
	_, err = f.Write(make([]byte, bytes))
	return errors.Join(err, f.Close())
}

// FreeDisk undoes FillDisk and TakeSpace. A broker that has taken the disk offline uses it again after a
// restart.
func (s *Server) FreeDisk(dir int) error {
	if err := os.Remove(fillFile(s.disks[dir].space)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("testbed: free disk %d of %s: %w", dir, s.name, err)
	}
	return nil
}

// fillFile returns the path of the file that fills a disk. It is outside the log directory.
func fillFile(space string) string { return filepath.Join(space, "filling") }

// FailDisk makes a broker's disk fail, given its index in log.dirs: files cannot be opened,
// created, or renamed, while open files still work. A broker with partitions on the disk detects
// it with the next checkpoint or segment: within a second with Spec.LogDirs or Spec.LogDirBytes,
// otherwise within about five. From Kafka 1.0, it takes the disk offline and exits when no disk is
// left; older releases exit immediately and cannot start until RestoreDisk is called.
func (s *Server) FailDisk(dir int) error {
	s.undisturbed.Store(false)
	d := s.disks[dir]
	// Replace the directory with a dangling link. Otherwise a starting broker would create an
	// empty directory.
	err := errors.Join(os.Rename(d.path, d.path+failedSuffix), os.Symlink(filepath.Join(d.path+failedSuffix, "none", "none"), d.path))
	if err != nil {
		return fmt.Errorf("testbed: fail disk %d of %s: %w", dir, s.name, err)
	}
	return nil
}

// RestoreDisk undoes FailDisk and keeps all data. A broker that has taken the disk offline uses it
// again after a restart.
func (s *Server) RestoreDisk(dir int) error {
	d := s.disks[dir]
	// Rename cannot replace a link with a directory.
	if err := errors.Join(os.Remove(d.path), os.Rename(d.path+failedSuffix, d.path)); err != nil {
		return fmt.Errorf("testbed: restore disk %d of %s: %w", dir, s.name, err)
	}
	return nil
}

//go:embed launcher/disk.c
var diskSource []byte

// setDisk enables HangDisk, if requested by the spec.
func (c *Cluster) setDisk(s *Server) {
	if c.spec.HangingDisks {
		s.env = []string{"LD_PRELOAD=" + c.diskLibrary, "EVENKEEL_DISK=" + s.hangingFile()}
	}
}

func (s *Server) hangingFile() string { return s.log + ".hanging" }

// HangDisk makes all writes to the logs of topics wait until RecoverDisk is called. The broker still answers
// requests that write nothing. It requires Spec.HangingDisks.
func (s *Server) HangDisk() error { return os.WriteFile(s.hangingFile(), nil, 0o644) }

// HangFileSystem is like HangDisk, but also blocks DescribeLogDirs in Kafka 3.3 and later.
func (s *Server) HangFileSystem() error { return os.WriteFile(s.hangingFile(), []byte("all"), 0o644) }

// RecoverDisk undoes HangDisk and HangFileSystem.
func (s *Server) RecoverDisk() error { return os.Remove(s.hangingFile()) }

// LogDirs returns the directories in a broker's log.dirs.
func (s *Server) LogDirs() (paths []string) {
	for _, d := range s.disks {
		paths = append(paths, d.path)
	}
	return paths
}
