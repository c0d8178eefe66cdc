package state

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/evenkeel/evenkeel/internal/config"
	"github.com/evenkeel/evenkeel/internal/util/lazymap"
)

// defaultNames matches the names of default state files. Its group is the port.
var defaultNames = regexp.MustCompile(`^state(?:-(\d+)(?:-\d+)?)?\.json$`)

// DefaultFiles returns the default state files in the directory of a path, the one that was written last first. It
// includes a file that was removed if its lock is still there.
func DefaultFiles(path string) (paths []string) {
	if path == "" {
		return nil
	}
	dir := filepath.Dir(path)
	// A user who may not list the directory can still open a file in it.
	names := []string{defaultName}
	entries, _ := os.ReadDir(dir)
	for _, entry := range entries {
		names = append(names, strings.TrimSuffix(entry.Name(), lockSuffix))
	}
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		path := filepath.Join(dir, name)
		if defaultNames.MatchString(name) && slices.ContainsFunc([]string{path, path + lockSuffix, ControlSocket(path)}, exists) {
			paths = append(paths, path)
		}
	}
	slices.SortStableFunc(paths, func(a, b string) int { return lastWrite(b).Compare(lastWrite(a)) })
	return paths
}

func exists(path string) bool { return !lastWrite(path).IsZero() }

// lastWrite returns the zero time if there is no such file.
func lastWrite(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// candidate is a default state file that a server may use.
type candidate struct {
	path string
	// file is nil if err says why it cannot be read.
	file *File
	err  error
	// owner is the listen address of the last server that used the file. It is empty if that was release 0.10.0.
	owner   string
	isInUse bool
	// clusters contains the saved clusters that have an address.
	clusters map[string]Cluster
}

func readCandidate(path string, log *slog.Logger) candidate {
	c := candidate{path: path}
	c.owner, c.isInUse = readLock(path)
	c.file, c.err = Read(path, log)
	if c.err == nil {
		c.clusters = maps.Clone(c.file.clusters)
		maps.DeleteFunc(c.clusters, func(_ string, saved Cluster) bool { return len(saved.allAddresses()) == 0 })
	}
	return c
}

// chooseDefault returns the default state file of a server. A server adopts a file where it is, so that a rollback finds
// it there. It never chooses one with another server's cluster, which it would delete.
func chooseDefault(cfg *config.Config, log *slog.Logger) candidate {
	var all []candidate
	for _, path := range DefaultFiles(cfg.StateFile) {
		port := defaultNames.FindStringSubmatch(filepath.Base(path))[1]
		if port == "" || port == cfg.ListenPort() {
			all = append(all, readCandidate(path, log))
		}
	}
	for _, fits := range []func(candidate, *config.Config) bool{isOwn, isOwnWithoutClusters, isOfFormerAddress, isUnclaimed} {
		if i := slices.IndexFunc(all, func(c candidate) bool { return fits(c, cfg) }); i >= 0 {
			return all[i]
		}
	}
	return readCandidate(unusedPath(cfg), log)
}

// isOwn reports whether this server has written the file, perhaps with other names for its clusters.
func isOwn(c candidate, cfg *config.Config) bool {
	configured := 0
	for _, saved := range c.clusters {
		if slices.ContainsFunc(cfg.Clusters, saved.isOf) {
			configured++
		}
	}
	if configured == 0 {
		return false
	}
	// Without an owner, a cluster that is not configured may be another server's.
	if c.owner == "" {
		return configured == len(c.clusters) && !c.isInUse
	}
	return c.owner == cfg.ListenAddress()
}

// isOwnWithoutClusters reports whether the server's file is damaged, emptied or removed.
func isOwnWithoutClusters(c candidate, cfg *config.Config) bool {
	return len(c.clusters) == 0 && c.owner == cfg.ListenAddress()
}

// isOfFormerAddress reports whether this server has written the file while it had another listen address.
func isOfFormerAddress(c candidate, cfg *config.Config) bool {
	for name, saved := range c.clusters {
		if !saved.isConfiguredAs(name, cfg) {
			return false
		}
	}
	return len(c.clusters) > 0 && !c.isInUse
}

// isUnclaimed reports whether nothing shows whose file it is. If it is damaged, it may have had this server's pause.
func isUnclaimed(c candidate, cfg *config.Config) bool {
	if errors.Is(c.err, fs.ErrPermission) && cfg.ListenPort() != config.DefaultPort {
		return false
	}
	return len(c.clusters) == 0 && c.owner == "" && !c.isInUse
}

// keepLaterOrders takes over the pauses and exclusions in files that were written after a time, because the server may
// have had another port or other addresses since it last used its file. It returns the clusters for which only the name
// and the listen address match. Nothing shows whether such a cluster has moved, or is another one.
func (f *File) keepLaterOrders(cfg *config.Config, after time.Time) (unsure []config.Cluster) {
	for _, path := range DefaultFiles(cfg.StateFile) {
		if path == f.path || !lastWrite(path).After(after) {
			continue
		}
		other := readCandidate(path, f.log)
		if other.isInUse {
			continue
		}
		for _, c := range cfg.Clusters {
			saved := other.clusters[c.Name]
			switch {
			case !saved.hasOrders(), f.Cluster(c.Name).hasOrders():
			case saved.isOf(c):
				f.Update(c.Name, true, func(own *Cluster) { own.Rebalance.State = saved.Rebalance.State })
			case other.owner == "", other.owner == cfg.ListenAddress():
				unsure = append(unsure, c)
			}
		}
	}
	return unsure
}

// unusedPath returns the path for a new default state file.
func unusedPath(cfg *config.Config) string {
	used := DefaultFiles(cfg.StateFile)
	dir := filepath.Dir(cfg.StateFile)
	path := filepath.Join(dir, defaultName)
	if cfg.ListenPort() == config.DefaultPort && !slices.Contains(used, path) {
		return path
	}
	path = filepath.Join(dir, "state-"+cfg.ListenPort()+".json")
	for n := 2; slices.Contains(used, path); n++ {
		path = filepath.Join(dir, fmt.Sprintf("state-%s-%d.json", cfg.ListenPort(), n))
	}
	return path
}

// lockDirectory keeps servers that start together from choosing the same file. If the file system cannot lock a
// directory, the second server finds that file in use.
func lockDirectory(path string) (unlock func()) {
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return func() {}
	}
	_ = syscall.Flock(int(dir.Fd()), syscall.LOCK_EX)
	return func() { _ = dir.Close() }
}

// copyFromOthers gives each cluster without state a copy of what the other default files know. So a cluster keeps its
// pause and incidents when it moves to another server, and a command finds them wherever they are.
func (f *File) copyFromOthers(cfg *config.Config) {
	missing := slices.DeleteFunc(slices.Clone(cfg.Clusters), func(c config.Cluster) bool { return f.Cluster(c.Name).isOf(c) })
	for _, path := range DefaultFiles(cfg.StateFile) {
		if len(missing) == 0 || path == f.path {
			continue
		}
		other, err := Read(path, f.log)
		if err != nil {
			f.log.Warn("Ignoring state file", "err", err)
			continue
		}
		missing = slices.DeleteFunc(missing, func(c config.Cluster) bool { return f.copyFrom(other, c) })
	}
}

// copyFrom reports whether the other file has a cluster under its name. Under another name, the cluster may be
// monitored with other filters or credentials, so only its pause and exclusions apply.
func (f *File) copyFrom(other *File, c config.Cluster) bool {
	if saved := other.clusters[c.Name]; saved.isOf(c) {
		// Each server has its own alerts, and its own membership in the group.
		saved.Alerts = f.Cluster(c.Name).Alerts
		saved.Rebalance.WasOnlyMember = false
		f.Update(c.Name, true, func(own *Cluster) { *own = saved })
		f.records.copiedFrom = lazymap.Put(f.records.copiedFrom, c.Name, other.path)
		return true
	}
	for _, saved := range other.clusters {
		if saved.isOf(c) && saved.Rebalance.State.Revision > f.Cluster(c.Name).Rebalance.State.Revision {
			f.Update(c.Name, true, func(own *Cluster) { own.Rebalance.State = saved.Rebalance.State })
		}
	}
	return false
}
