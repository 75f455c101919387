package awsapi

// arena is a per-request allocator for temporary data: the encoded message records, which the broker copies. The zero
// value is ready to use.
type arena struct{ block []byte }

// take returns an empty slice with capacity n, valid until reset.
func (a *arena) take(n int) []byte {
	if n > keptBuffer {
		return make([]byte, 0, n)
	}
	if len(a.block)+n > cap(a.block) {
		a.block = make([]byte, 0, min(2*cap(a.block)+n, keptBuffer)) // earlier slices keep the old block alive
	}
	from := len(a.block)
	a.block = a.block[:from+n]
	return a.block[from : from : from+n]
}

// reset makes the arena's memory reusable, which invalidates all slices returned by take.
func (a *arena) reset() { a.block = a.block[:0] }
