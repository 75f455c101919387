//go:build !linux

package wal

// dropFromCache does nothing: evicting a file from the page cache is supported only on Linux.
func dropFromCache(string) {}
