// Package host tells what the machine, or the container, gives this process: how
// much memory, and which file systems. docs/install.md says what a node makes of it.
package host
