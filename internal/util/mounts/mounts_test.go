package mounts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/prometheus/procfs"
)

func TestEphemeral(t *testing.T) {
	type mounts = []*procfs.MountInfo
	mount := func(at, fsType string) *procfs.MountInfo {
		return &procfs.MountInfo{MountPoint: at, Root: "/", FSType: fsType}
	}
	const dir = "/evenkeel-test/state"
	host := mount("/", "ext4")
	image := mount("/", "overlay")
	hosts := mount("/etc/hosts", "ext4")
	volume := mount(dir, "ext4")
	emptyDir := &procfs.MountInfo{MountPoint: dir, Root: "/var/lib/kubelet/pods/1/volumes/kubernetes.io~empty-dir/state", FSType: "ext4"}
	link := filepath.Join(t.TempDir(), "link")
	target := resolve(t.TempDir())
	if err := os.Symlink(target, link); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		dir    string
		flag   string
		mounts mounts
		want   bool
	}{
		"host":                        {dir, "", mounts{host}, false},
		"tmpfs on a host":             {dir, "", mounts{host, mount("/evenkeel-test", "tmpfs")}, true},
		"macOS":                       {dir, "", nil, false},
		"macOS with the flag":         {dir, dir, nil, true},
		"container":                   {dir, "", mounts{image}, true},
		"container on btrfs":          {dir, "", mounts{mount("/", "btrfs"), hosts}, true},
		"volume":                      {dir, "", mounts{volume, image, hosts}, false},
		"volume with a space":         {"/my data", "", mounts{image, mount(`/my\040data`, "ext4")}, false},
		"volume elsewhere":            {dir, "", mounts{image, mount("/data", "ext4")}, true},
		"link to a volume":            {link, "", mounts{image, mount(target, "ext4")}, false},
		"flag":                        {dir, dir + "/", mounts{image, volume}, true},
		"flag for a similar name":     {dir, "/evenkeel-test/st", mounts{image, volume}, false},
		"emptyDir":                    {dir, "", mounts{image, emptyDir}, true},
		"anonymous volume":            {dir, "", mounts{image, {MountPoint: dir, Root: "/var/lib/docker/volumes/" + strings.Repeat("a1", 32) + "/_data"}}, true},
		"named volume":                {dir, "", mounts{image, {MountPoint: dir, Root: "/var/lib/docker/volumes/evenkeel/_data"}}, false},
		"emptyDir in memory":          {dir, "", mounts{image, mount(dir, "tmpfs")}, true},
		"directory in the chart's":    {dir + "/sub", dir, mounts{image, volume}, true},
		"volume inside the chart's":   {dir + "/sub", dir, mounts{image, emptyDir, mount(dir+"/sub", "xfs")}, false},
		"emptyDir inside of a volume": {dir, "", mounts{image, mount("/evenkeel-test", "xfs"), emptyDir}, true},
	} {
		if err := checkEphemeral(c.dir+"/state.json", c.flag, c.mounts); (err != nil) != c.want {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
