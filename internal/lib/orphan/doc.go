// Package orphan terminates a child process whose parent has died without cleaning up, on systems that lack Linux's
// parent-death signal.
package orphan
