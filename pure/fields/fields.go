// Package fields is the binary codec for commands, results and snapshots. Each type has one function that lists its
// fields, and that function serves for both encoding and decoding.
package fields

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"
)

// Errors for malformed encodings.
var (
	ErrShort    = errors.New("ends inside a field")
	ErrTrailing = errors.New("goes on after its last field")
	ErrVarint   = errors.New("integer too long")
	ErrBool     = errors.New("boolean neither 0 nor 1")
	ErrRange    = errors.New("number out of range")
	ErrCount    = errors.New("too many items")
)

// Walk either encodes or decodes the fields of a value, depending on Reading, so that one function can describe both
// directions. To "walk" a field is to pass it through a method, which returns its argument when encoding and the
// decoded value when decoding. After the first error, decoding returns zero values, while encoding continues.
type Walk struct {
	Data    []byte // the output so far when encoding; the remaining input when decoding
	Reading bool
	Version uint32 // state version of the encoding; 0 means the latest
	Err     error
	Names   Interner // interns the strings decoded by Name; may be nil

	write func(part []byte) // receives Data at each flush; if nil, all output stays in Data
}

// Interner converts bytes to a string, reusing earlier strings to avoid allocations.
type Interner interface{ Intern([]byte) string }

// Since reports whether the encoding has at least the given state version. Use it to guard fields that the version
// added.
func (f *Walk) Since(version uint32) bool { return f.Version == 0 || f.Version >= version }

// Fail records err unless there is an earlier error. When decoding, it also discards the remaining input.
func (f *Walk) Fail(err error) {
	if f.Err == nil {
		f.Err = err
	}
	if f.Reading {
		f.Data = nil
	}
}

// End returns the walk's first error. When decoding, unread input is an error too.
func (f *Walk) End() error {
	if f.Reading && f.Err == nil && len(f.Data) > 0 {
		f.Fail(ErrTrailing)
	}
	return f.Err
}

// U64 walks an unsigned varint.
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

// put is an in-place binary.AppendUvarint. Appending directly to f.Data updates only the slice's length.
func (f *Walk) put(v uint64) {
	for ; v >= 0x80; v >>= 7 {
		f.Data = append(f.Data, byte(v)|0x80)
	}
	f.Data = append(f.Data, byte(v))
}

// I64 walks a signed (zigzag) varint.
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

// U32 walks an unsigned varint that must fit in 32 bits.
func (f *Walk) U32(v uint32) uint32 {
	w := f.U64(uint64(v))
	if w != uint64(uint32(w)) {
		f.Fail(ErrVarint)
		return 0
	}
	return uint32(w)
}

// Int walks an int as a signed varint.
func (f *Walk) Int(v int) int { return int(f.I64(int64(v))) }

// Time walks a value of an int64-based type, such as a timestamp, as a signed varint.
func Time[T ~int64](f *Walk, v T) T { return T(f.I64(int64(v))) }

// Duration walks a duration as a signed varint of nanoseconds.
func (f *Walk) Duration(v time.Duration) time.Duration { return time.Duration(f.I64(int64(v))) }

// Byte walks a single byte.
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

// Bool walks a boolean as one byte, 0 or 1.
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

// Fixed walks a fixed-size array, passed as a slice, without a length prefix. Decoding fills v in place.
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

// Bytes walks a length-prefixed byte slice. A decoded slice aliases the input.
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

// Text walks a length-prefixed string. A decoded string is a copy of the input.
func (f *Walk) Text(v string) string {
	if !f.Reading {
		f.Data = binary.AppendUvarint(f.Data, uint64(len(v)))
		f.Data = append(f.Data, v...)
		return v
	}
	return string(f.Bytes(nil))
}

// Name is like Text, but interns the decoded string. Use it for strings that recur, such as queue names.
func (f *Walk) Name(v string) string {
	if !f.Reading || f.Names == nil {
		return f.Text(v)
	}
	return f.Names.Intern(f.Bytes(nil))
}

// Tag walks a resource tag of any service.
func Tag[T ~struct{ Key, Value string }](f *Walk, v T) T {
	t := struct{ Key, Value string }(v)
	return T{Key: f.Text(t.Key), Value: f.Text(t.Value)}
}

// Count walks the length of a list, which must not exceed limit. When decoding, it must not exceed the number of
// remaining bytes either, so that corrupt input cannot cause a large allocation.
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

// List walks a list of at most limit items.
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

// Optional walks a presence flag, followed by the value if v is not nil.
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
