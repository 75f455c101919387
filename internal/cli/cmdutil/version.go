package cmdutil

import "runtime/debug"

// Version is the version that was set in package main at link time, if any.
var Version string

// BuildVersion returns the version set by the Makefile, or else the module version recorded by `go install`.
func BuildVersion() string {
	if Version != "" {
		return Version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return "unversioned"
}
