//go:build !linux

package wal

// dropFromCache does nothing: only Linux has a call for it.
func dropFromCache(string) {}
