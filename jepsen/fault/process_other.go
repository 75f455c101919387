//go:build !linux

package fault

import "syscall"

// ProcessAttributes returns default attributes: only Linux can make a child die with its parent.
func ProcessAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

// awaitStopped does not wait on this platform. It relies on the child stopping soon after SIGSTOP.
func awaitStopped(int) error { return nil }
