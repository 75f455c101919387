//go:build !linux

package wal

import "os"

// syncData makes a file durable.
func syncData(f *os.File) error { return f.Sync() }

// dropPages does nothing on this platform, so reads after a failed disk write may come from the page cache.
func dropPages(*os.File) {}
