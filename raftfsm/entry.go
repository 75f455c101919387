package raftfsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

const entryHeaderSize = 1 + 8 // version, time

// maxAcks is the number of ranges in an origin's Acks: a session has at most so
// many numbers open, so there cannot be more gaps between acknowledged ones.
const maxAcks = 16_384

// ErrFormat says that an entry or a snapshot is of a format, or of a behaviour
// (Settings.Version), that this program does not know. It is not damaged.
var ErrFormat = errors.New("unsupported format")

var errOrigin = errors.New("unknown kind of origin")

// Origin says who wants an operation, so that a repeated one is known as such.
// The zero value stands for an operation outside of any session.
type Origin struct {
	Session uint64        // 0: none
	Number  uint64        // of the operation in its session
	Acks    []NumberRange // numbers whose answers have arrived, ascending
}

// Operation is one command of an entry, still encoded, with its origin.
type Operation struct {
	Origin  Origin
	Command []byte
}

// AppendEntryHeader begins an entry of a version (Machine.Version) whose time is t.
func AppendEntryHeader(dst []byte, version uint32, t sqs.Time) []byte {
	return binary.BigEndian.AppendUint64(append(dst, byte(version)), uint64(t))
}

// AppendOperation adds an operation to an entry; command is from AppendCommand.
// An entry may have any number of operations. They are applied in their order,
// each on its own.
func AppendOperation(dst []byte, o Origin, command []byte) []byte {
	f := fields.Walk{Data: dst}
	originFields(&f, o, nil)
	f.Bytes(command)
	return f.Data
}

const (
	originNone    = 0
	originSession = 1
)

func originFields(f *fields.Walk, o Origin, room *[]NumberRange) Origin {
	var kind byte = originNone
	if o.Session != 0 {
		kind = originSession
	}
	switch f.Byte(kind) {
	case originNone:
		return Origin{}
	case originSession:
		o.Session = f.U64(o.Session)
		o.Number = f.U64(o.Number)
		o.Acks = acksFields(f, o.Acks, room)
	default:
		f.Fail(errOrigin)
	}
	return o
}

// acksFields is a list that is read into room, if there is any: most operations have one.
func acksFields(f *fields.Walk, acks []NumberRange, room *[]NumberRange) []NumberRange {
	if room == nil {
		return fields.List(f, acks, maxAcks, numberRangeFields)
	}
	n, first := f.Count(0, maxAcks), len(*room)
	if n == 0 {
		return nil
	}
	for range n {
		*room = append(*room, numberRangeFields(f, NumberRange{}))
	}
	return (*room)[first:len(*room):len(*room)]
}

func numberRangeFields(f *fields.Walk, r NumberRange) NumberRange {
	r.First = f.U64(r.First)
	r.Last = f.U64(r.Last)
	return r
}

// DecodeOperation reads what AppendOperation wrote, up to the end of b. The
// command aliases b.
func DecodeOperation(b []byte) (Operation, error) {
	f := fields.Walk{Data: b, Reading: true}
	o := Operation{Origin: originFields(&f, Origin{}, nil)}
	o.Command = f.Bytes(nil)
	if err := f.End(); err != nil {
		return Operation{}, fmt.Errorf("decode operation: %w", err)
	}
	return o, nil
}

// DecodeEntry reads an entry's time and operations. The commands alias b.
func DecodeEntry(b []byte) (sqs.Time, []Operation, error) {
	var r entryRoom
	t, err := r.decode(b)
	if err != nil {
		return 0, nil, err
	}
	return t, r.operations, nil
}

// entryRoom is where the operations of one entry after the other are decoded to.
type entryRoom struct {
	operations []Operation
	ranges     []NumberRange // of their acknowledgements
}

// decode is DecodeEntry in place of what was decoded before.
func (r *entryRoom) decode(b []byte) (sqs.Time, error) {
	if len(b) < entryHeaderSize {
		return 0, fmt.Errorf("decode entry: %w", fields.ErrShort)
	}
	if err := checkVersion(uint32(b[0])); err != nil {
		return 0, fmt.Errorf("decode entry: %w", err)
	}
	t := sqs.Time(binary.BigEndian.Uint64(b[1:]))
	f := fields.Walk{Data: b[entryHeaderSize:], Reading: true}
	r.operations, r.ranges = r.operations[:0], r.ranges[:0]
	for len(f.Data) > 0 {
		o := originFields(&f, Origin{}, &r.ranges)
		r.operations = append(r.operations, Operation{Origin: o, Command: f.Bytes(nil)})
	}
	if err := f.End(); err != nil {
		return 0, fmt.Errorf("decode entry: operation %d: %w", len(r.operations), err)
	}
	return t, nil
}
