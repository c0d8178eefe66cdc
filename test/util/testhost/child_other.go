//go:build !linux

package testhost

import "syscall"

// ChildAttributes returns the defaults, because only Linux can kill a child process when this program ends.
func ChildAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{}
}
