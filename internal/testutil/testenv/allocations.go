package testenv

import "runtime"

// AllocatedBytes returns how many bytes the process allocates during a call. Tests limit that
// instead of the call's duration, which depends on the machine.
func AllocatedBytes(call func()) uint64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	call()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}
