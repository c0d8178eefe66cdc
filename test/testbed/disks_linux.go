package testbed

import (
	"errors"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

// mountSpace mounts an in-memory file system of a size.
func mountSpace(dir string, bytes int64) (unmount func() error, err error) {
	if os.Geteuid() != 0 {
		return nil, errors.ErrUnsupported
	}
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprint("size=", bytes)); err != nil {
		return nil, os.NewSyscallError("mount", err)
	}
	return func() error { return os.NewSyscallError("umount", unix.Unmount(dir, unix.MNT_DETACH)) }, nil
}

// fill allocates all free space of a file system, including space freed meanwhile.
func fill(space string) error {
	if space == "" {
		return errors.New("it has no size")
	}
	f, err := os.OpenFile(fillFile(space), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	return errors.Join(fillWith(f), f.Close())
}

func fillWith(f *os.File) error {
	for {
		info, err := f.Stat()
		if err != nil {
			return err
		}
		var stat unix.Statfs_t
		if err := unix.Fstatfs(int(f.Fd()), &stat); err != nil {
			return os.NewSyscallError("fstatfs", err)
		}
		if stat.Bavail == 0 {
			return nil
		}
		err = unix.Fallocate(int(f.Fd()), 0, info.Size(), int64(stat.Bavail)*stat.Bsize)
		if err != nil && !errors.Is(err, unix.ENOSPC) && !errors.Is(err, unix.EINTR) {
			return os.NewSyscallError("fallocate", err)
		}
	}
}
