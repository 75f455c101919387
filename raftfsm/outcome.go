package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/pure/fields"
)

// Special values for the first byte of an encoded outcome, which is otherwise the kind of a result or error.
const (
	outcomeNothing  = 0
	outcomeOutdated = 251
)

var errOutcome = errors.New("not an outcome")

// AppendOutcome encodes an outcome for another node, in the given state version (Machine.Version), without its Bodies.
func (r *Registry) AppendOutcome(dst []byte, version uint32, o *Outcome) []byte {
	f := fields.Walk{Data: dst}
	versionFields(&f, version)
	f.U64(o.Index)
	r.outcomeFields(&f, o)
	return f.Data
}

// DecodeOutcome is the inverse of AppendOutcome. It also returns what follows
// the outcome in b.
func (r *Registry) DecodeOutcome(b []byte) (Outcome, []byte, error) {
	f := fields.Walk{Data: b, Reading: true}
	versionFields(&f, 0)
	o := Outcome{Index: f.U64(0)}
	r.outcomeFields(&f, &o)
	if f.Err != nil {
		return Outcome{}, nil, fmt.Errorf("decode outcome: %w", f.Err)
	}
	return o, f.Data, nil
}

// outcomeFields walks o's Result or Err. Digests, snapshots and forwarded responses all use this encoding.
func (r *Registry) outcomeFields(f *fields.Walk, o *Outcome) {
	kinds := &r.orBuiltin().outcomes
	switch {
	case f.Reading:
		readOutcome(f, kinds, o)
	case o.Err == nil && o.Result == nil:
		f.Byte(outcomeNothing)
	case o.Err == nil:
		writeOutcome(f, kinds, o.Result)
	case errors.Is(o.Err, ErrOutdated):
		f.Byte(outcomeOutdated)
	default:
		writeOutcome(f, kinds, o.Err)
	}
}

func writeOutcome(f *fields.Walk, kinds *kindTable, v any) {
	if k := kinds.of(v); k != nil {
		f.Byte(k.Number)
		k.Write(f, v)
	} else if wrapper, ok := v.(interface{ Unwrap() error }); ok {
		writeOutcome(f, kinds, wrapper.Unwrap())
	} else {
		panic(fmt.Sprintf("raftfsm: %T is not a response type", v))
	}
}

func readOutcome(f *fields.Walk, kinds *kindTable, o *Outcome) {
	switch number := f.Byte(0); {
	case number == outcomeNothing:
	case number == outcomeOutdated:
		o.Err = ErrOutdated
	case kinds.byNumber[number] == nil:
		f.Fail(fmt.Errorf("%w: %w %d", errOutcome, errKind, number))
	default:
		v := kinds.byNumber[number].Read(f)
		if o.Err, _ = v.(error); o.Err == nil {
			o.Result = v
		}
	}
}

func sessionErrorFields(f *fields.Walk, e SessionError) SessionError {
	e.Session = f.U64(e.Session)
	e.Number = f.U64(e.Number)
	e.Reason = SessionReason(f.Byte(byte(e.Reason)))
	return e
}

func settingErrorFields(f *fields.Walk, e SettingError) SettingError {
	e.Name = f.Text(e.Name)
	e.Value = f.Text(e.Value)
	e.Reason, e.Args = reasonFields(f, e.Reason, e.Args)
	return e
}

// maxRefusalArgs limits the arguments of an encoded error. No error reason has this many.
const maxRefusalArgs = 8

// reasonFields walks an error's reason code and arguments. State version 1 stored a message text instead, which is
// dropped. An error cached in that version only serves to prevent a second execution.
func reasonFields[R ~string](f *fields.Walk, reason R, args []string) (R, []string) {
	if !f.Since(2) {
		f.Bytes(nil)
		return reason, args
	}
	return R(f.Text(string(reason))), fields.List(f, args, maxRefusalArgs, (*fields.Walk).Text)
}
