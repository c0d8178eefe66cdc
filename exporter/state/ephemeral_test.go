package state

import (
	"testing"

	"github.com/prometheus/procfs"
)

func TestEphemeral(t *testing.T) {
	const path = systemDirectory + "/state.json"
	const volumes = "/var/lib/kubelet/pods/1/volumes/"
	image := &procfs.MountInfo{MountPoint: "/", Root: "/", FSType: "overlay"}
	disk := procfs.MountInfo{MountPoint: systemDirectory, Root: "/", FSType: "ext4"}
	for name, c := range map[string]struct {
		flag  string
		mount procfs.MountInfo
		want  bool
	}{
		"volume":                  {mount: disk},
		"flag":                    {flag: systemDirectory + "/", mount: disk, want: true},
		"flag for a similar name": {flag: "/var/lib/even", mount: disk},
		"emptyDir":                {mount: procfs.MountInfo{MountPoint: "/var", Root: volumes + "kubernetes.io~empty-dir/state"}, want: true},
		"emptyDir in memory":      {mount: procfs.MountInfo{MountPoint: systemDirectory, FSType: "tmpfs"}, want: true},
		"volume elsewhere":        {mount: procfs.MountInfo{MountPoint: "/data", FSType: "ext4"}, want: true},
	} {
		if err := checkEphemeral(path, c.flag, []*procfs.MountInfo{&c.mount, image}); (err != nil) != c.want {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
