package awsapi

import (
	"math/bits"
	"sync"
)

// maxPooledBits is the base 2 logarithm of the largest pooled buffer's capacity.
const maxPooledBits = 16

// bufferPools recycle request and response body buffers, so that idle connections hold none. The pool at index i holds
// buffers with a capacity of 1<<i.
var bufferPools [maxPooledBits + 1]sync.Pool // each pool holds *[]byte

// bufferSize returns the capacity of a buffer for size bytes.
func bufferSize(size int) int {
	if size > 1<<maxPooledBits {
		return size
	}
	return 1 << bits.Len(uint(size-1))
}

// getBuffer returns an empty buffer with a capacity of bufferSize(size). size must be positive.
func getBuffer(size int) []byte {
	size = bufferSize(size)
	if pool := poolOf(size); pool != nil {
		if buf, ok := pool.Get().(*[]byte); ok {
			return *buf
		}
	}
	return make([]byte, 0, size)
}

// PutBuffer returns buf, which may be nil, to its pool. No references to buf may remain.
func PutBuffer(buf []byte) {
	if pool := poolOf(cap(buf)); pool != nil {
		pool.Put(new(buf[:0]))
	}
}

// poolOf returns the pool of buffers with that capacity, or nil.
func poolOf(capacity int) *sync.Pool {
	if capacity > 1<<maxPooledBits || bits.OnesCount(uint(capacity)) != 1 {
		return nil
	}
	return &bufferPools[bits.TrailingZeros(uint(capacity))]
}
