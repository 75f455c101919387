package raftfsm

import (
	"encoding/binary"
	"errors"
	"fmt"

	"holdfast.internal/pure/fields"
	"holdfast.internal/sqs"
)

const entryHeaderSize = 1 + 8 // 1 byte of version, 8 bytes of time

// maxAcks limits the ranges in Origin.Acks. A session has at most this many open operation numbers, so there cannot be
// more gaps between acknowledged ones.
const maxAcks = 16_384

// ErrFormat means that an entry or snapshot has a format or state version (Settings.Version) that this binary does not
// support. The data is not corrupt.
var ErrFormat = errors.New("unsupported format")

var errOrigin = errors.New("unknown kind of origin")

// Origin identifies an operation within a client session, so that retries can be recognized. The zero value is an
// operation outside any session.
type Origin struct {
	Session uint64        // session ID; 0 for none
	Number  uint64        // operation number within the session
	Acks    []NumberRange // operation numbers whose responses have arrived, in ascending order
}

// Operation is one command of an entry, still encoded, with its origin.
type Operation struct {
	Origin  Origin
	Command []byte
}

// AppendEntryHeader appends the header of a log entry with the given state version (Machine.Version) and time.
func AppendEntryHeader(dst []byte, version uint32, t sqs.Time) []byte {
	return binary.BigEndian.AppendUint64(append(dst, byte(version)), uint64(t))
}

// AppendOperation appends an operation to an entry. command is the output of AppendCommand. An entry may have any
// number of operations, which are applied in order and independently.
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

// acksFields walks Origin.Acks. If room is not nil, it decodes into room to avoid an allocation per operation.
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

// DecodeOperation decodes the output of AppendOperation, which must fill all of b. The command aliases b.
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

// entryRoom holds reusable buffers for decoding one entry after another.
type entryRoom struct {
	operations []Operation
	ranges     []NumberRange // backing storage for the operations' Acks
}

// decode is like DecodeEntry, but stores the operations in r, overwriting those of the previous entry.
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
