package awsshape

import (
	"time"

	"holdfast.internal/httpapi/wire"
	"holdfast.internal/internal/httpapi/awsapi"
)

// Output writes a response. Its lists are written even if they are empty.
type Output struct{ awsapi.Output }

// Write begins to write the response to a request.
func Write(r *awsapi.Request) Output { return Output{r.Out} }

// ListOf describes a list that is not flattened.
func ListOf(name string) wire.List { return wire.List{JSON: name, Query: name, Member: "member"} }

// OptionalText writes a string unless it is empty.
func (o Output) OptionalText(name, value string) {
	if value != "" {
		o.Text(name, value)
	}
}

// Texts writes a list of strings.
func (o Output) Texts(name string, values []string) { writeItems(o, name, values, o.Item) }

// Floats writes a list of doubles.
func (o Output) Floats(name string, values []float64) { writeItems(o, name, values, o.FloatItem) }

// Times writes a list of timestamps.
func (o Output) Times(name string, values []time.Time) { writeItems(o, name, values, o.TimeItem) }

// Structure writes a member that is a structure.
func (o Output) Structure(name string, writeMembers func()) {
	o.OpenMember(name)
	writeMembers()
	o.CloseMember(name)
}

// WriteList writes a list of structures.
func WriteList[T any](o Output, name string, values []T, writeMembers func(T)) {
	writeItems(o, name, values, func(l wire.List, value T) {
		o.OpenStruct(l)
		writeMembers(value)
		o.CloseStruct(l)
	})
}

func writeItems[T any](o Output, name string, values []T, write func(wire.List, T)) {
	l := ListOf(name)
	o.OpenList(l)
	for _, value := range values {
		write(l, value)
	}
	o.CloseList(l)
}
