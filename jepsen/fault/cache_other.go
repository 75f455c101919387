//go:build !linux

package fault

// DropCache does nothing on this platform, which has no way to evict files from the page cache.
func DropCache(string) error { return nil }
