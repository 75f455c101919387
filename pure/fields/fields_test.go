package fields_test

import (
	"bytes"
	"errors"
	"testing"

	"holdfast.internal/pure/fields"
)

// TestFieldsRefuse checks that reading rejects encodings that no writer produces.
func TestFieldsRefuse(t *testing.T) {
	long := bytes.Repeat([]byte{0xff}, 11)
	cases := []struct {
		name string
		data []byte
		read func(*fields.Walk)
		want error
	}{
		{"bool of 2", []byte{2}, func(f *fields.Walk) { f.Bool(false) }, fields.ErrBool},
		{"u32 of 33 bits", []byte{0x80, 0x80, 0x80, 0x80, 0x10}, func(f *fields.Walk) { f.U32(0) }, fields.ErrVarint},
		{"u64 of 77 bits", long, func(f *fields.Walk) { f.U64(0) }, fields.ErrVarint},
		{"i64 of 77 bits", long, func(f *fields.Walk) { f.I64(0) }, fields.ErrVarint},
		{"no u64", nil, func(f *fields.Walk) { f.U64(0) }, fields.ErrShort},
		{"no byte", nil, func(f *fields.Walk) { f.Byte(0) }, fields.ErrShort},
		{"short array", []byte{1, 2, 3}, func(f *fields.Walk) { f.Fixed(make([]byte, 4)) }, fields.ErrShort},
		{"short string", []byte{4, 1, 2, 3}, func(f *fields.Walk) { f.Text("") }, fields.ErrShort},
		{"more items than bytes", []byte{4, 1, 2, 3}, func(f *fields.Walk) { f.Count(0, 10) }, fields.ErrShort},
		{"more items than allowed", []byte{4, 1, 2, 3, 4}, func(f *fields.Walk) { f.Count(0, 3) }, fields.ErrCount},
		{"too much", []byte{1, 2}, func(f *fields.Walk) { f.Byte(0) }, fields.ErrTrailing},
	}
	for _, c := range cases {
		f := fields.Walk{Data: c.data, Reading: true}
		c.read(&f)
		if err := f.End(); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", c.name, err, c.want)
		}
	}
}
