// Package bufpool recycles byte buffers. It is safe for concurrent use.
//
// Buffers are not cleared, so a buffer that is used after Put exposes one request's data to another. If in doubt, leave
// a buffer to the garbage collector: Put is optional.
//
// The pool refers to idle buffers over 64 KiB only weakly, so the next garbage collection frees them. They never count
// as live heap, and a memory budget needs to cover only the buffers in use.
package bufpool

import (
	"math/bits"
	"sync"
	"weak"
)

// Capacities up to maxSmall are powers of two. Above it, each doubling is divided into classesPerDoubling equal steps,
// so that rounding up adds less than an eighth. Buffers above maxPooled are neither rounded up nor pooled.
const (
	smallBits, pooledBits, stepBits = 16, 21, 3

	maxSmall           = 1 << smallBits
	maxPooled          = 1 << pooledBits
	classesPerDoubling = 1 << stepBits
)

// pools has one pool per size class. They hold *[]byte up to maxSmall, and *weak.Pointer[[]byte] above it.
var pools [smallBits + 1 + (pooledBits-smallBits)*classesPerDoubling]sync.Pool

// classOf returns the pool and the capacity of buffers for size bytes. The pool is nil if they are not pooled.
func classOf(size int) (pool *sync.Pool, capacity int) {
	if size <= 0 || size > maxPooled {
		return nil, size
	}
	log := bits.Len(uint(size - 1)) // rounded up
	if size <= maxSmall {
		return &pools[log], 1 << log
	}
	base := 1 << (log - 1)
	step := base / classesPerDoubling
	steps := (size - base + step - 1) / step
	return &pools[smallBits+(log-1-smallBits)*classesPerDoubling+steps], base + steps*step
}

// Capacity returns the capacity of the buffer that Get returns for size bytes.
func Capacity(size int) int {
	_, capacity := classOf(size)
	return capacity
}

// Get returns an empty buffer with space for at least size bytes.
func Get(size int) []byte {
	pool, capacity := classOf(size)
	for pool != nil {
		switch idle := pool.Get().(type) {
		case *[]byte:
			return *idle
		case *weak.Pointer[[]byte]:
			if buf := idle.Value(); buf != nil {
				return *buf
			}
		default:
			pool = nil // it is empty
		}
	}
	return make([]byte, 0, capacity)
}

// Put recycles buf, which may be nil and need not come from Get. Nothing may refer to any part of its capacity afterwards.
func Put(buf []byte) {
	switch pool, capacity := classOf(cap(buf)); {
	case pool == nil || capacity != cap(buf):
	case capacity <= maxSmall:
		pool.Put(new(buf[:0]))
	default:
		pool.Put(new(weak.Make(new(buf[:0]))))
	}
}
