package awsapi

import (
	"time"

	"holdfast.internal/httpapi/wire"
)

// Input extends wire.Input, which is a released interface and cannot gain methods. In the built-in formats, every
// structure of a request implements Input.
type Input interface {
	wire.Input
	// Has reports whether a member of any type is present.
	Has(name string) bool
	Bool(name string) (value, ok bool)
	// Float and Floats may return NaN and infinite values.
	Float(name string) (float64, bool)
	Floats(l wire.List) ([]float64, bool)
	// Time returns a timestamp in UTC, with whole milliseconds.
	Time(name string) (time.Time, bool)
	// Struct returns a member that is a structure.
	Struct(name string) (wire.Input, bool)
}

// Output extends wire.Output, which is a released interface and cannot gain methods.
type Output interface {
	wire.Output
	Float(name string, value float64)
	Time(name string, value time.Time)
	// FloatItem and TimeItem add to the open list.
	FloatItem(l wire.List, value float64)
	TimeItem(l wire.List, value time.Time)
}
