package fsm

import "holdfast.internal/pure/fields"

// Kind is the number and codec of one type of command, result or error. A number is never
// reused, and its fields never change, because old logs and older replicas still read them.
type Kind struct {
	Number  byte
	Name    string
	Version uint32 // state version that introduced the kind, if later than Service.Since
	Zero    any    // a value of the type
	Write   func(*fields.Walk, any)
	Read    func(*fields.Walk) any
}

// KindOf returns the Kind of T. walk encodes and decodes the fields of T.
func KindOf[T any](number byte, name string, walk func(*fields.Walk, T) T) Kind {
	var zero T
	return Kind{
		Number: number, Name: name, Zero: zero,
		Write: func(f *fields.Walk, v any) { walk(f, v.(T)) },
		Read:  func(f *fields.Walk) any { return walk(f, zero) },
	}
}

// ErrorKindOf returns the kind of the error type *T.
func ErrorKindOf[T any](number byte, name string, walk func(*fields.Walk, T) T) Kind {
	var zero T
	return Kind{
		Number: number, Name: name, Zero: &zero,
		Write: func(f *fields.Walk, v any) { walk(f, *v.(*T)) },
		Read:  func(f *fields.Walk) any { return new(walk(f, zero)) },
	}
}

// Since returns k with the state version that introduced it.
func (k Kind) Since(version uint32) Kind {
	k.Version = version
	return k
}
