package raftfsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// Command is what an operation asks for: a command of a service, such as a sqs.Command, or one of
// this package's own, such as Form or Pulse.
type Command any

// Result is what a command of a service gives back, such as a sqs.Result.
type Result any

type (
	// Form is the first command of a cluster: it seeds the settings, handle
	// keys included. Once there is a cluster, a Form with another ClusterID is
	// refused with a *SettingError, and one with the same does nothing.
	Form struct {
		ClusterID string
		Settings  Settings
	}
	// Tick is a tick: each service does a bounded amount of the work that is due by now,
	// such as expiring messages or publishing to many subscriptions.
	Tick struct{}
	// ThrottledTick is a Pulse under backpressure. It does not continue unfinished fan-outs, except
	// those of SNS topics before state version 6.
	ThrottledTick struct{}
	// SetSetting changes one replicated setting (Settings.List has the names),
	// or is refused with a *SettingError.
	SetSetting struct{ Name, Value string }
)

const (
	kindGuard     = 120 // not a command: Premises and a command follow it
	kindConfirmed = 144
)

// machineKinds are the commands and errors of the machine itself.
var machineKinds = &fsm.Service{
	Name: "machine",
	Commands: []fsm.Kind{
		fsm.KindOf(5, "Pulse", tickFields[Tick]),
		fsm.KindOf(22, "OpenSession", openSessionFields),
		fsm.KindOf(60, "AddSigningKey", addSigningKeyFields),
		fsm.KindOf(95, "Refound", forceNewFields).Since(3),
		fsm.KindOf(96, "NoteLag", noteLagFields).Since(3),
		fsm.KindOf(97, "ThrottledPulse", tickFields[ThrottledTick]).Since(5),
		fsm.KindOf(128, "Form", formFields),
		fsm.KindOf(129, "SetSetting", setSettingFields),
		fsm.KindOf(130, "SetVersion", setVersionFields).Since(2),
		fsm.KindOf(kindConfirmed, "Confirmed", confirmedFields).Since(ConfirmedVersion),
	},
	Errors: []fsm.Kind{
		fsm.ErrorKindOf(253, "SessionError", sessionErrorFields),
		fsm.ErrorKindOf(254, "SettingError", settingErrorFields),
	},
}

var (
	errKind       = errors.New("unknown kind")
	errNotCommand = errors.New("not a command")
	errBodies     = errors.New("the number of bodies differs from the number of entries to send")
)

// command is a Command without a guard, and what the registry knows about it.
type command struct {
	fsm.CommandInfo
	value  Command
	kind   *kind // nil if value is not a command
	bodies [][]byte
}

// describe looks c up.
func (r *Registry) describe(c Command) command { return r.describeAs(r.orBuiltin().commands.of(c), c) }

func (r *Registry) describeAs(k *kind, c Command) command {
	d := command{value: c, kind: k}
	if confirmed, ok := c.(Confirmed); ok {
		inner := r.describe(confirmed.Command)
		d.Bodies, d.Grows, d.Defines, d.Defers = inner.Bodies, inner.Grows, inner.Defines, inner.Defers
		if inner.kind != nil {
			d.Since = inner.kind.Version
		}
	} else if k != nil && k.service != machineKinds {
		d.CommandInfo = k.service.Describe(c)
	}
	return d
}

// AppendCommand encodes a command. A SendMessageBatch needs one body for each
// entry (sqs.AppendContent), and so does a PublishBatch (sns.AppendMessage); the other
// built-in commands have none. It fails for what is
// not a command and for lists that are longer than any valid request's.
func (r *Registry) AppendCommand(dst []byte, c Command, bodies [][]byte) ([]byte, error) {
	c, premises := Unguard(c)
	d := r.describe(c)
	k := d.kind
	if k == nil {
		return dst, fmt.Errorf("encode %T: %w", c, errNotCommand)
	}
	if len(bodies) != d.Bodies {
		return dst, fmt.Errorf("encode %s: %w: %d bodies", k.Name, errBodies, len(bodies))
	}
	f := fields.Walk{Data: dst}
	if premises != nil {
		f.Byte(kindGuard)
		r.premisesFields(&f, premises)
	}
	f.Byte(k.Number)
	k.Write(&f, c)
	size := 0
	for _, b := range bodies {
		size += binary.MaxVarintLen32 + len(b)
	}
	f.Data = slices.Grow(f.Data, size)
	for _, b := range bodies {
		f.Bytes(b)
	}
	if err := f.End(); err != nil {
		return dst, fmt.Errorf("encode %s: %w", k.Name, err)
	}
	return f.Data, nil
}

// DecodeCommand is the inverse of AppendCommand. The bodies alias b, which must
// not change afterwards. A guard is dropped.
func (r *Registry) DecodeCommand(b []byte) (Command, [][]byte, error) {
	c, _, err := r.decodeCommand(nil, b, nil, new(Premises))
	return c.value, c.bodies, err
}

// decodeCommand is DecodeCommand with the bodies in the spare room of dst, names out of
// an interner, and the premises, if there are any, in room.
func (r *Registry) decodeCommand(dst [][]byte, b []byte, names *interner, room *Premises) (command, *Premises, error) {
	f := fields.Walk{Data: b, Reading: true, Names: names}
	premises := r.readGuard(&f, room)
	number := f.Byte(0)
	k := r.orBuiltin().commands.byNumber[number]
	if k == nil { // an empty command has number 0, which no kind has
		return command{}, nil, fmt.Errorf("decode command: %w %d", errKind, number)
	}
	c := r.describeAs(k, k.Read(&f))
	for range c.Bodies {
		dst = append(dst, f.Bytes(nil))
	}
	if err := f.End(); err != nil {
		return command{}, nil, fmt.Errorf("decode %s: %w", k.Name, err)
	}
	c.bodies = dst
	return c, premises, nil
}

// CommandName is the name of a command as the log's readers print it: the AWS
// action for those of sqs and sns. It is empty for what is not a command.
func (r *Registry) CommandName(c Command) string {
	if k := r.orBuiltin().commands.of(c); k != nil {
		return k.Name
	}
	return ""
}

// Grows reports whether a command makes the state larger, so that backpressure applies to it.
// Creating a resource that exists does not, because many consumers begin with that.
func (m *Machine) Grows(c Command) bool { return m.Describe(c).Grows }

// Describe returns what a command's service says about it, with Creates resolved against the state.
func (m *Machine) Describe(c Command) fsm.CommandInfo {
	c, _ = Unguard(c)
	info := m.services.describe(c).CommandInfo
	if info.Creates && !m.Resource(KeyOf(info.Resource)).Exists {
		info.Grows, info.Defines = true, info.Resource.Account
	}
	return info
}
