//go:build cluster && verify

package acceptance

import (
	"os"

	"golang.org/x/sys/unix"
)

// newDisk creates a small in-memory file system that exists until it is closed. It
// requires root.
func newDisk(s *faultTest) *os.File {
	fd, err := unix.Fsopen("tmpfs", unix.FSOPEN_CLOEXEC)
	if err != nil {
		s.t.Skipf("a file system of its own: %v", err)
	}
	defer unix.Close(fd)
	must(s.t, unix.FsconfigSetString(fd, "size", "256k"))
	must(s.t, unix.FsconfigCreate(fd))
	root, err := unix.Fsmount(fd, unix.FSMOUNT_CLOEXEC, 0)
	must(s.t, err)
	return os.NewFile(uintptr(root), "tmpfs")
}
