package cmdutil

import "runtime/debug"

// Version is the version that the linker gave to package main, if any.
var Version string

// BuildVersion names this build: as the Makefile says, or the module version
// that `go install` recorded.
func BuildVersion() string {
	if Version != "" {
		return Version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return "unversioned"
}
