// Package cli is the holdfast command line: the command tree, help, completion and man pages.
//
// The commands are in the subpackages whose names end in cmd, which share cmdutil and adminclient. Tests that run
// whole command lines are in this package.
package cli
