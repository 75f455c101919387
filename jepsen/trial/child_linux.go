package main

import "syscall"

// childAttributes shields a node from the terminal's Ctrl-C, since the parent stops the nodes itself. It also makes the
// node exit when the parent dies, even if the parent is killed.
func childAttributes() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGTERM}
}
