// Package cmdutil is what all commands share: standard streams, exit codes, signals, flag values and output.
package cmdutil
