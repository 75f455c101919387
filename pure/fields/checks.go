package fields

import "errors"

// Check fails decoding with the error text problem if ok is false. It does nothing when encoding, because a state is
// always written as it is.
func (f *Walk) Check(ok bool, problem string) {
	if !ok && f.Reading && f.Err == nil {
		f.Fail(errors.New(problem))
	}
}

type integer interface {
	~int | ~int32 | ~int64 | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// UpTo walks v as an unsigned varint. Decoding rejects a value above most.
func UpTo[T integer](f *Walk, v, most T) T { return Rise(f, v, 0, most) }

// Rise walks v as the unsigned varint v-before. Decoding rejects a value outside [before, most].
func Rise[T integer](f *Walk, v, before, most T) T {
	if !f.Reading {
		f.put(uint64(v - before))
		return v
	}
	rise := f.U64(0)
	if before > most || rise > uint64(most-before) {
		f.Fail(ErrRange)
		return 0
	}
	return before + T(rise)
}

// Delta walks v as the signed varint v-before. Decoding rejects a value outside [0, most].
func Delta[T ~int64 | ~uint64](f *Walk, v, before, most T) T {
	v = before + T(f.I64(int64(v-before)))
	if f.Reading && (v < 0 || v > most) {
		f.Fail(ErrRange)
		return 0
	}
	return v
}
