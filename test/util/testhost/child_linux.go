package testhost

import "syscall"

// ChildAttributes makes the kernel kill a child process when this program ends.
func ChildAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
}
