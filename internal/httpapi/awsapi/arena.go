package awsapi

import "holdfast.internal/internal/lib/bufpool"

// arena is a per-request allocator for temporary data: the encoded message records, which the broker copies. The zero
// value is ready to use.
type arena struct {
	block    []byte   // kept for the next request
	borrowed [][]byte // full blocks and large records, which reset recycles
}

// take returns an empty slice with capacity n, valid until reset.
func (a *arena) take(n int) []byte {
	if n > keptBuffer {
		buf := bufpool.Get(n)
		a.borrowed = append(a.borrowed, buf)
		return buf[:0:n]
	}
	if len(a.block)+n > cap(a.block) {
		a.borrowed = append(a.borrowed, a.block)
		a.block = bufpool.Get(min(2*cap(a.block)+n, keptBuffer))
	}
	from := len(a.block)
	a.block = a.block[:from+n]
	return a.block[from : from : from+n]
}

// reset makes the arena's memory reusable, which invalidates all slices returned by take.
func (a *arena) reset() {
	for _, buf := range a.borrowed {
		bufpool.Put(buf)
	}
	clear(a.borrowed)
	a.block, a.borrowed = a.block[:0], a.borrowed[:0]
}
