//go:build !unix

package bench

import "time"

// ownCPU returns 0, because the CPU time of this process is not available on this platform.
func ownCPU() time.Duration { return 0 }
