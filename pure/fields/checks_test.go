package fields_test

import (
	"cmp"
	"testing"

	"holdfast.internal/pure/fields"
)

// Any value can be written, but reading accepts only values within the field's bounds.
func TestBounds(t *testing.T) {
	for name, test := range map[string]struct {
		walk        func(f *fields.Walk, v int64) int64
		least, most int64
	}{
		"UpTo":              {func(f *fields.Walk, v int64) int64 { return fields.UpTo(f, v, 7) }, 0, 7},
		"Rise":              {func(f *fields.Walk, v int64) int64 { return fields.Rise(f, v, 3, 7) }, 3, 7},
		"Rise without room": {func(f *fields.Walk, v int64) int64 { return fields.Rise(f, v, 8, 7) }, 8, 7},
		"Delta":             {func(f *fields.Walk, v int64) int64 { return fields.Delta(f, v, 3, 7) }, 0, 7},
		"Ascending": {func(f *fields.Walk, v int64) int64 {
			return fields.Ascending(f, []int64{2, v, 8}, cmp.Compare[int64], (*fields.Walk).I64)[1]
		}, 3, 7},
	} {
		for v := int64(-2); v < 10; v++ {
			var w fields.Walk
			if test.walk(&w, v) != v || w.Err != nil {
				t.Fatalf("%s: %d is not written: %v", name, v, w.Err)
			}
			r := fields.Walk{Data: w.Data, Reading: true}
			got, within := test.walk(&r, 0), test.least <= v && v <= test.most
			if err := r.End(); within != (err == nil) || within && got != v {
				t.Errorf("%s: %d is read as %d, %v", name, v, got, err)
			}
		}
	}
}
