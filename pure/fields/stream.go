package fields

import (
	"fmt"
	"iter"
	"math"
)

// partSize is the approximate number of bytes that Encode passes to each call of write.
const partSize = 64 << 10

// Encode runs describe and passes the output to write in parts, because the whole encoding of a large state would take
// as much memory as the state. Parts end at calls to Flush, and are valid only during the call to write.
func Encode(version uint32, write func(part []byte), describe func(*Walk)) {
	f := &Walk{Version: version, write: write}
	describe(f)
	write(f.Data)
}

// Flush passes the buffered output to Encode's write function once it has reached partSize. Outside Encode, it does
// nothing.
func (f *Walk) Flush() {
	if f.write != nil && len(f.Data) >= partSize {
		f.write(f.Data)
		f.Data = f.Data[:0]
	}
}

// Stream walks a list that need not be in memory all at once. Encoding takes n items from all, and flushes after each.
// Decoding passes each item to add, and stops at the first error.
func Stream[T any](f *Walk, n int, all iter.Seq[T], item func(T) T, add func(T)) {
	n = f.Count(n, math.MaxInt)
	if n > 0 && !f.Reading {
		for v := range all {
			item(v)
			f.Flush()
		}
		return
	}
	var zero T
	for ; n > 0 && f.Err == nil; n-- {
		if v := item(zero); f.Err == nil {
			add(v)
		}
	}
}

// Slice walks a list of any length. Unlike List, it flushes after each item, and allocates only as items are decoded.
func Slice[T any](f *Walk, items []T, item func(*Walk, T) T) []T {
	n := f.Count(len(items), math.MaxInt)
	if !f.Reading {
		for _, v := range items {
			item(f, v)
			f.Flush()
		}
		return items
	}
	var zero T
	for items = nil; n > 0 && f.Err == nil; n-- {
		items = append(items, item(f, zero))
	}
	return items
}

// Ascending is like Slice, but decoding rejects a list that is not in strictly ascending order.
func Ascending[T any](f *Walk, items []T, compare func(a, b T) int, item func(*Walk, T) T) []T {
	items = Slice(f, items, item)
	for i := 1; f.Reading && f.Err == nil && i < len(items); i++ {
		if compare(items[i-1], items[i]) >= 0 {
			f.Fail(fmt.Errorf("%T is not in order", items))
		}
	}
	return items
}
