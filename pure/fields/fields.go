// Package fields is the codec of commands, results and snapshots: one description of a
// value both writes and reads it.
package fields

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// The ways in which bytes can fail to be what they should be.
var (
	ErrShort    = errors.New("ends inside a field")
	ErrTrailing = errors.New("goes on after its last field")
	ErrVarint   = errors.New("integer too long")
	ErrBool     = errors.New("boolean neither 0 nor 1")
	ErrRange    = errors.New("number out of range")
	ErrCount    = errors.New("too many items")
)

// Walk is a walk over the fields of a value that either writes or reads
// them, so that one description serves both. Every method takes a field's
// value and returns it: when writing, what it was given; when reading, what it
// has read. After the first error reading yields zero values, writing goes on.
type Walk struct {
	Data    []byte // when writing, all that was written; when reading, what is left
	Reading bool
	Version uint32 // of the state that the bytes belong to; 0: the newest
	Err     error
	Names   Interner // of the strings read; may be nil

	write func(part []byte) // takes over what is in Data; nil: all stays there
}

// Interner makes strings that are likely to come again without allocating each anew.
type Interner interface{ Intern([]byte) string }

// Since reports whether the bytes are of that version or of a later one: a field that a
// version brings stands behind it.
func (f *Walk) Since(version uint32) bool { return f.Version == 0 || f.Version >= version }

// Fail notes the first error.
func (f *Walk) Fail(err error) {
	if f.Err == nil {
		f.Err = err
	}
	if f.Reading {
		f.Data = nil
	}
}

// End is the error of the walk; bytes left over are one.
func (f *Walk) End() error {
	if f.Reading && f.Err == nil && len(f.Data) > 0 {
		f.Fail(ErrTrailing)
	}
	return f.Err
}

// U64 is an unsigned varint.
func (f *Walk) U64(v uint64) uint64 {
	if !f.Reading {
		f.put(v)
		return v
	}
	v, n := binary.Uvarint(f.Data)
	if n <= 0 {
		f.Fail(varintError(n))
		return 0
	}
	f.Data = f.Data[n:]
	return v
}

// put is binary.AppendUvarint in place, which stores only the new length of Data.
func (f *Walk) put(v uint64) {
	for ; v >= 0x80; v >>= 7 {
		f.Data = append(f.Data, byte(v)|0x80)
	}
	f.Data = append(f.Data, byte(v))
}

// I64 is a signed varint (zigzag).
func (f *Walk) I64(v int64) int64 {
	if !f.Reading {
		f.put(uint64(v<<1 ^ v>>63))
		return v
	}
	v, n := binary.Varint(f.Data)
	if n <= 0 {
		f.Fail(varintError(n))
		return 0
	}
	f.Data = f.Data[n:]
	return v
}

func varintError(n int) error {
	if n == 0 {
		return ErrShort
	}
	return ErrVarint
}

// U32 is an unsigned varint of 32 bits.
func (f *Walk) U32(v uint32) uint32 {
	w := f.U64(uint64(v))
	if w != uint64(uint32(w)) {
		f.Fail(ErrVarint)
		return 0
	}
	return uint32(w)
}

// Int is a signed varint.
func (f *Walk) Int(v int) int { return int(f.I64(int64(v))) }

// Time is a signed varint of a type of its own.
func Time[T ~int64](f *Walk, v T) T { return T(f.I64(int64(v))) }

// Duration is a signed varint of nanoseconds.
func (f *Walk) Duration(v time.Duration) time.Duration { return time.Duration(f.I64(int64(v))) }

// Byte is one byte.
func (f *Walk) Byte(v byte) byte {
	if !f.Reading {
		f.Data = append(f.Data, v)
		return v
	}
	if len(f.Data) == 0 {
		f.Fail(ErrShort)
		return 0
	}
	v, f.Data = f.Data[0], f.Data[1:]
	return v
}

// Bool is one byte, 0 or 1.
func (f *Walk) Bool(v bool) bool {
	var b byte
	if v {
		b = 1
	}
	b = f.Byte(b)
	if b > 1 {
		f.Fail(ErrBool)
	}
	return b == 1
}

// Fixed is an array, given as a slice of it: no length is stored.
func (f *Walk) Fixed(v []byte) {
	if !f.Reading {
		f.Data = append(f.Data, v...)
		return
	}
	if len(f.Data) < len(v) {
		f.Fail(ErrShort)
		return
	}
	f.Data = f.Data[copy(v, f.Data):]
}

// Bytes is a length and as many bytes. What is read aliases the input.
func (f *Walk) Bytes(v []byte) []byte {
	n := f.U64(uint64(len(v)))
	if !f.Reading {
		f.Data = append(f.Data, v...)
		return v
	}
	if n > uint64(len(f.Data)) {
		f.Fail(ErrShort)
		return nil
	}
	v, f.Data = f.Data[:n:n], f.Data[n:]
	return v
}

// Text is a string; what is read is a copy.
func (f *Walk) Text(v string) string {
	if !f.Reading {
		f.Data = binary.AppendUvarint(f.Data, uint64(len(v)))
		f.Data = append(f.Data, v...)
		return v
	}
	return string(f.Bytes(nil))
}

// Name is a string that is likely to come again.
func (f *Walk) Name(v string) string {
	if !f.Reading || f.Names == nil {
		return f.Text(v)
	}
	return f.Names.Intern(f.Bytes(nil))
}

// Tag is a resource tag of any service.
func Tag[T ~struct{ Key, Value string }](f *Walk, v T) T {
	t := struct{ Key, Value string }(v)
	return T{Key: f.Text(t.Key), Value: f.Text(t.Value)}
}

// Count is the number of items in a list: at most limit, and never more than
// there are bytes left, so that a lie cannot ask for much memory.
func (f *Walk) Count(n, limit int) int {
	v := f.U64(uint64(n))
	if v > uint64(limit) {
		f.Fail(fmt.Errorf("%w: %d, at most %d", ErrCount, v, limit))
		return 0
	}
	if f.Reading && v > uint64(len(f.Data)) {
		f.Fail(ErrShort)
		return 0
	}
	return int(v)
}

// List is a list of at most limit items.
func List[T any](f *Walk, items []T, limit int, item func(*Walk, T) T) []T {
	n := f.Count(len(items), limit)
	if !f.Reading {
		for _, v := range items {
			item(f, v)
		}
		return items
	}
	if n == 0 {
		return nil
	}
	items = make([]T, n)
	for i := range items {
		items[i] = item(f, items[i])
	}
	return items
}

// Optional is a value that may be absent.
func Optional[T any](f *Walk, v *T, item func(*Walk, T) T) *T {
	if !f.Bool(v != nil) {
		return nil
	}
	if !f.Reading {
		item(f, *v)
		return v
	}
	v = new(T)
	*v = item(f, *v)
	return v
}
