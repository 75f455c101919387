package raftfsm

import (
	"io"
	"iter"
)

// union merges two sequences of ascending, disjoint ranges (first, count) into one such sequence.
func union(a, b iter.Seq2[uint64, uint64]) iter.Seq2[uint64, uint64] {
	return func(yield func(first, count uint64) bool) {
		next, stop := iter.Pull2(b)
		defer stop()
		first, count, more := next()
		for f, n := range a {
			for more && first < f {
				end := min(first+count, f)
				if !yield(first, end-first) {
					return
				}
				if count -= end - first; count > 0 {
					first = end
					break
				}
				first, count, more = next()
			}
			for more && first < f+n { // skip the part of b that overlaps this range of a
				skip := min(count, f+n-first)
				if count -= skip; count > 0 {
					first += skip
					break
				}
				first, count, more = next()
			}
			if !yield(f, n) {
				return
			}
		}
		for ; more; first, count, more = next() {
			if !yield(first, count) {
				return
			}
		}
	}
}

// Bodies stores message contents by body number. It uses only standard types, so an implementation need not import this
// package. Pin, WriteLive and Pending may be called concurrently with other methods. The rest are called from one
// goroutine, and all but OpenGeneration under the Machine's lock.
type Bodies interface {
	// Append stores record under number, which is one more than in the previous call. record is never modified, so it
	// may be retained without copying, but it shares memory with a whole log entry.
	Append(number uint64, record []byte)

	// Pin returns a function that reads the body at any later time and from any goroutine, even if the body is deleted
	// in the meantime. It returns false if there is no such body. For a body that is no longer live it may return true,
	// and the read then fails. Pin does not wait for the disk.
	Pin(number uint64) (func() ([]byte, error), bool)

	// CloseChunk marks the point of a snapshot. The next WriteLive covers the bodies appended before this call.
	CloseChunk()

	// WriteLive writes the live bodies, given as ascending ranges (first, count), to w. It may discard all other bodies
	// appended before CloseChunk.
	WriteLive(w io.Writer, live iter.Seq2[uint64, uint64]) error

	// OpenGeneration reads the output of WriteLive from r, to its end. If r is the StateReader of one of this node's
	// snapshots, the bodies are still where WriteLive put them. Pin is unaffected until commit is called, which
	// replaces the old bodies and makes next the next number to append. Without commit, the new bodies are dropped.
	OpenGeneration(r io.Reader, next uint64) (commit func(), err error)

	// Pending returns the size in bytes of the bodies that are in memory and not yet in a snapshot.
	Pending() int64
}
