// Package cmdutil holds the code shared by all commands: standard streams, exit codes, signals, flag values and output.
package cmdutil
