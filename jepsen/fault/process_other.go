//go:build !linux

package fault

import "syscall"

// ProcessAttributes leaves all as it is: only Linux can end a child with its
// parent.
func ProcessAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{} }

// awaitStopped does not wait: a child stops soon after it was asked to.
func awaitStopped(int) error { return nil }
