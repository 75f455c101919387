// Package host reports the memory and file systems that the machine or container gives this process, and tunes the
// kernel's timers for small machines. docs/sizing.md explains how a node uses this information.
package host
