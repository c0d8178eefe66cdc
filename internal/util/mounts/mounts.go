// Package mounts finds out whether a file outlives the pod or container.
package mounts

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
)

// ignoreVariable is how tests pass IgnoreInTests on to the binary.
const ignoreVariable = "TEST_EVENKEEL_IGNORES_MOUNTS"

// anonymousVolume matches what Docker, Podman and containerd create for the image's VOLUME if nothing is mounted there.
var anonymousVolume = regexp.MustCompile(`/volumes/[0-9a-f]{64}(/_data)?$`)

// IgnoreInTests makes all mounts count as persistent in this process and its children. The temporary files of tests may
// be in memory or in a container.
func IgnoreInTests() { _ = os.Setenv(ignoreVariable, "1") }

// Ephemeral returns an error if the mount that holds a file does not outlive the pod or container. EphemeralDir marks
// storage that looks like any volume. It is all that counts if the mounts are unknown.
func Ephemeral(path, ephemeralDir string) error {
	var mounts []*procfs.MountInfo
	if os.Getenv(ignoreVariable) == "" {
		// Only Linux lists its mounts.
		mounts, _ = procfs.GetMounts()
	}
	return checkEphemeral(path, ephemeralDir, mounts)
}

func checkEphemeral(path, ephemeralDir string, mounts []*procfs.MountInfo) error {
	dir := resolve(filepath.Dir(path))
	mount := mountOf(dir, mounts)
	if ephemeralDir != "" {
		marked := resolve(ephemeralDir)
		// A volume that is mounted inside the marked directory is not part of it.
		if isBelow(dir, marked) && mountOf(marked, mounts) == mount {
			return fmt.Errorf("%s is in the directory that --state.ephemeral-dir or EVENKEEL_STATE_EPHEMERAL_DIR marks as ephemeral", path)
		}
	}
	switch {
	case mount == nil:
		return nil
	case strings.Contains(mount.Root, "kubernetes.io~empty-dir"):
		return fmt.Errorf("%s is in an emptyDir", path)
	case anonymousVolume.MatchString(mount.Root):
		return fmt.Errorf("%s is in an anonymous volume, which a new container does not get", path)
	case mount.FSType == "tmpfs", mount.FSType == "ramfs":
		return fmt.Errorf("%s is in memory (%s)", path, mount.FSType)
	case isContainerLayer(mount, mounts):
		return fmt.Errorf("%s is in the container's own file system: no volume is mounted there", path)
	default:
		return nil
	}
}

// isContainerLayer reports whether a mount is the root file system of a container. Some storage drivers use btrfs or
// ZFS as hosts do, but Docker, Podman and Kubernetes all mount /etc/hosts.
func isContainerLayer(mount *procfs.MountInfo, mounts []*procfs.MountInfo) bool {
	if mount.MountPoint != "/" {
		return false
	}
	isHostsFile := func(m *procfs.MountInfo) bool { return m.MountPoint == "/etc/hosts" }
	return mount.FSType == "overlay" || slices.ContainsFunc(mounts, isHostsFile)
}

// mountOf returns the mount that holds a directory, or nil. A later mount hides an earlier one at the same place.
func mountOf(dir string, mounts []*procfs.MountInfo) (holder *procfs.MountInfo) {
	for _, m := range mounts {
		// The kernel escapes spaces.
		if !isBelow(dir, strings.ReplaceAll(m.MountPoint, `\040`, " ")) {
			continue
		}
		if holder == nil || len(m.MountPoint) >= len(holder.MountPoint) {
			holder = m
		}
	}
	return holder
}

// resolve returns an absolute path without symbolic links, as far as the path exists.
func resolve(path string) string {
	path, _ = filepath.Abs(path)
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolve(parent), filepath.Base(path))
	}
	return path
}

func isBelow(path, dir string) bool {
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}
