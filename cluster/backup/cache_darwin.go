package backup

import "os"

// dropPages leaves eviction to the kernel: macOS has no posix_fadvise.
func dropPages(*os.File) {}
