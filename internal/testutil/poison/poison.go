// Package poison exposes buffers that are used after they were returned to bufpool.
package poison

import (
	"bytes"
	"runtime"
	"testing"

	"holdfast.internal/internal/lib/bufpool"
)

// MaxSize is the capacity of the largest buffers that are overwritten, in bytes.
const MaxSize = 256 << 10

// depth is how many buffers of each size are overwritten, beginning with the most recently returned.
const depth = 4

// Start returns a function that overwrites the idle buffers of the pool, as other requests would. It limits the test to
// one thread, because a sync.Pool hides some items from other threads, so the test must not be parallel.
func Start(t testing.TB) (overwrite func()) {
	threads := runtime.GOMAXPROCS(1)
	t.Cleanup(func() { runtime.GOMAXPROCS(threads) })
	pattern := bytes.Repeat([]byte{'#'}, MaxSize)
	return func() {
		for size := 1; size <= MaxSize; size = bufpool.Capacity(size + 1) {
			var taken [depth][]byte
			for i := range taken {
				taken[i] = append(bufpool.Get(size), pattern[:size]...)
			}
			for _, buf := range taken {
				bufpool.Put(buf)
			}
		}
	}
}
