package raftfsm

import (
	"io"

	"holdfast.internal/sqs"
)

// AppendCommand encodes a built-in command.
//
// Deprecated: Use Registry.AppendCommand.
func AppendCommand(dst []byte, c Command, bodies [][]byte) ([]byte, error) {
	return builtin.AppendCommand(dst, c, bodies)
}

// DecodeCommand decodes a built-in command.
//
// Deprecated: Use Registry.DecodeCommand.
func DecodeCommand(b []byte) (Command, [][]byte, error) { return builtin.DecodeCommand(b) }

// DecodeGuarded decodes a built-in command with its guard.
//
// Deprecated: Use Registry.DecodeGuarded.
func DecodeGuarded(b []byte) (Command, error) { return builtin.DecodeGuarded(b) }

// AppendQuestion encodes a built-in command for Machine.Read.
//
// Deprecated: Use Registry.AppendRead.
func AppendQuestion(dst []byte, c Command) ([]byte, error) { return builtin.AppendRead(dst, c) }

// AppendOutcome encodes the outcome of a built-in command.
//
// Deprecated: Use Registry.AppendOutcome.
func AppendOutcome(dst []byte, version uint32, o *Outcome) []byte {
	return builtin.AppendOutcome(dst, version, o)
}

// DecodeOutcome decodes the outcome of a built-in command.
//
// Deprecated: Use Registry.DecodeOutcome.
func DecodeOutcome(b []byte) (Outcome, []byte, error) { return builtin.DecodeOutcome(b) }

// CommandName returns the name of a built-in command.
//
// Deprecated: Use Registry.CommandName.
func CommandName(c Command) string { return builtin.CommandName(c) }

// IsQuestion reports whether a built-in command is a read.
//
// Deprecated: Use Registry.IsRead.
func IsQuestion(c Command) bool { return builtin.IsRead(c) }

// ResourceOf returns the resource that a built-in command names.
//
// Deprecated: Use Registry.ResourceOf.
func ResourceOf(c Command) ResourceKey { return builtin.ResourceOf(c) }

// SnapshotHistory reads the History in a snapshot of the built-in services.
//
// Deprecated: Use Registry.SnapshotHistory.
func SnapshotHistory(r io.Reader) (History, error) { return builtin.SnapshotHistory(r) }

// Pulse is the former name of Tick.
//
// Deprecated: Use Tick.
type Pulse = Tick

// ThrottledPulse is the former name of ThrottledTick.
//
// Deprecated: Use ThrottledTick.
type ThrottledPulse = ThrottledTick

// NextPulse is the former name of NextTick.
//
// Deprecated: Use NextTick.
func (m *Machine) NextPulse() (next sqs.Time, ever bool) { return m.NextTick() }

// Refound is the former name of ForceNew.
//
// Deprecated: Use ForceNew.
type Refound = ForceNew
