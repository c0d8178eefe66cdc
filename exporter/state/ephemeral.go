package state

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/prometheus/procfs"
)

// Ephemeral returns why the file will be deleted with the pod or container, or nil.
func (f *File) Ephemeral() error { return f.ephemeral }

// checkEphemeral returns an error if a state file is deleted with the pod or container. The mounts reveal the usual
// cases for deployments that do not set ephemeralDir.
func checkEphemeral(path, ephemeralDir string, mounts []*procfs.MountInfo) error {
	if ephemeralDir != "" && isBelow(path, ephemeralDir) {
		return fmt.Errorf("%s is in the directory that --state.ephemeral-dir or EVENKEEL_STATE_EPHEMERAL_DIR marks as ephemeral", path)
	}
	mount := &procfs.MountInfo{}
	for _, m := range mounts {
		if isBelow(path, m.MountPoint) && len(m.MountPoint) >= len(mount.MountPoint) {
			mount = m
		}
	}
	if strings.Contains(mount.Root, "kubernetes.io~empty-dir") {
		return fmt.Errorf("%s is in an emptyDir", path)
	}
	isVolume := mount.FSType != "overlay" && mount.FSType != "tmpfs"
	if !isVolume && isBelow(path, systemDirectory) {
		return fmt.Errorf("no persistent volume is mounted at %s", systemDirectory)
	}
	return nil
}

func isBelow(path, dir string) bool {
	path, _ = filepath.Abs(path)
	dir, _ = filepath.Abs(dir)
	relative, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(relative)
}
