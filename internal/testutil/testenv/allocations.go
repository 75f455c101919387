package testenv

import "runtime"

// AllocatedBytes returns how many bytes the process allocates during call. Tests assert on allocations rather than on
// duration, which depends on the machine.
func AllocatedBytes(call func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	call()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}
