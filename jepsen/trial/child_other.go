//go:build !linux

package main

import "syscall"

// childAttributes shields a node from the terminal's Ctrl-C, since the parent stops the nodes itself.
func childAttributes() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }
