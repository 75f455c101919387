package awsapi

// arena is memory for what a request encodes and nobody keeps: the records of its
// messages, which the broker copies. The zero value is ready to use.
type arena struct{ block []byte }

// take returns an empty slice with room for n bytes, valid until reset.
func (a *arena) take(n int) []byte {
	if n > keptBuffer {
		return make([]byte, 0, n)
	}
	if len(a.block)+n > cap(a.block) {
		a.block = make([]byte, 0, min(2*cap(a.block)+n, keptBuffer)) // what was taken stays in the old one
	}
	from := len(a.block)
	a.block = a.block[:from+n]
	return a.block[from : from : from+n]
}

// reset takes back all that was taken.
func (a *arena) reset() { a.block = a.block[:0] }
