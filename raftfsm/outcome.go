package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/iam"
	"holdfast.internal/pure/fields"
	"holdfast.internal/sns"
	"holdfast.internal/sqs"
)

// The first byte of an encoded outcome that is not the number of a result.
const (
	outcomeNothing      = 0
	outcomeIAMError     = 250
	outcomeOutdated     = 251
	outcomeTopicError   = 252
	outcomeSessionError = 253
	outcomeSettingError = 254
	outcomeError        = 255
)

var errOutcome = errors.New("not an outcome")

// AppendOutcome encodes an outcome, without its Bodies, for another node, in a version
// (Machine.Version).
func AppendOutcome(dst []byte, version uint32, o *Outcome) []byte {
	f := fields.Walk{Data: dst}
	versionFields(&f, version)
	f.U64(o.Index)
	outcomeFields(&f, o)
	return f.Data
}

// DecodeOutcome is the inverse of AppendOutcome. It also returns what follows
// the outcome in b.
func DecodeOutcome(b []byte) (Outcome, []byte, error) {
	f := fields.Walk{Data: b, Reading: true}
	versionFields(&f, 0)
	o := Outcome{Index: f.U64(0)}
	outcomeFields(&f, &o)
	if f.Err != nil {
		return Outcome{}, nil, fmt.Errorf("decode outcome: %w", f.Err)
	}
	return o, f.Data, nil
}

// outcomeFields are those of o's Result or Err: the one description of a result
// that digests, snapshots and other nodes see.
func outcomeFields(f *fields.Walk, o *Outcome) {
	if f.Reading {
		readOutcome(f, o)
		return
	}
	if o.Err != nil {
		writeOutcomeError(f, o.Err)
		return
	}
	if o.Result == nil {
		f.Byte(outcomeNothing)
		return
	}
	k := findKind(resultKinds[:], o.Result)
	f.Byte(k.number)
	k.write(f, o.Result)
}

func writeOutcomeError(f *fields.Walk, err error) {
	if errors.Is(err, ErrOutdated) {
		f.Byte(outcomeOutdated)
		return
	}
	if e, ok := errors.AsType[*sqs.Error](err); ok {
		f.Byte(outcomeError)
		errorFields(f, *e)
		return
	}
	if e, ok := errors.AsType[*sns.Error](err); ok {
		f.Byte(outcomeTopicError)
		topicErrorFields(f, *e)
		return
	}
	if e, ok := errors.AsType[*iam.Error](err); ok {
		f.Byte(outcomeIAMError)
		iamErrorFields(f, *e)
		return
	}
	if e, ok := errors.AsType[*SessionError](err); ok {
		f.Byte(outcomeSessionError)
		sessionErrorFields(f, *e)
		return
	}
	e, ok := errors.AsType[*SettingError](err)
	if !ok {
		panic(fmt.Sprintf("raftfsm: %T is not a response type", err)) // Outcome.Err lists all there are
	}
	f.Byte(outcomeSettingError)
	settingErrorFields(f, *e)
}

func readOutcome(f *fields.Walk, o *Outcome) {
	switch number := f.Byte(0); number {
	case outcomeNothing:
	case outcomeOutdated:
		o.Err = ErrOutdated
	case outcomeError:
		e := errorFields(f, sqs.Error{})
		o.Err = &e
	case outcomeTopicError:
		e := topicErrorFields(f, sns.Error{})
		o.Err = &e
	case outcomeIAMError:
		e := iamErrorFields(f, iam.Error{})
		o.Err = &e
	case outcomeSessionError:
		e := sessionErrorFields(f, SessionError{})
		o.Err = &e
	case outcomeSettingError:
		e := settingErrorFields(f, SettingError{})
		o.Err = &e
	default:
		k := findNumber(resultKinds[:], number)
		if k == nil {
			f.Fail(fmt.Errorf("%w: %w %d", errOutcome, errKind, number))
			return
		}
		o.Result = k.read(f)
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

// maxRefusalArgs is more arguments than any reason has.
const maxRefusalArgs = 8

// reasonFields say why something was refused. Format 1 has a sentence in their
// place, which is dropped: such a refusal only prevents a second execution.
func reasonFields[R ~string](f *fields.Walk, reason R, args []string) (R, []string) {
	if !f.Since(2) {
		f.Bytes(nil)
		return reason, args
	}
	return R(f.Text(string(reason))), fields.List(f, args, maxRefusalArgs, (*fields.Walk).Text)
}
