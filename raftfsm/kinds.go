package raftfsm

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/standby"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// Command is a service's command, such as a sqs.Command, or one of the machine's own, such as Form or Tick.
type Command any

// Result is the result of a service's command, such as a sqs.Result.
type Result any

type (
	// Form bootstraps a cluster by storing its initial settings, including the receipt handle keys. After that, a Form
	// with the same ClusterID does nothing, and one with another is rejected with a *SettingError.
	Form struct {
		ClusterID string
		Settings  Settings
	}
	// Tick makes each service do a bounded amount of the work that is due, such as expiring messages or continuing a
	// fan-out to many subscriptions.
	Tick struct{}
	// ThrottledTick is a Tick under backpressure. It does not continue unfinished fan-outs, except those of SNS topics
	// before state version 6.
	ThrottledTick struct{}
	// SetSetting changes one replicated setting (see Settings.List for the names), or fails with a *SettingError.
	SetSetting struct{ Name, Value string }
)

const (
	kindGuard     = 120 // not a command, but a prefix: Premises and a command follow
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
		fsm.KindOf(98, "ChangeFunctionURL", binding.ChangeFields).Since(binding.Version),
		fsm.KindOf(99, "ChangeStandby", standby.ChangeFields).Since(standby.Version),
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

// command is an unguarded Command together with its kind, description and message bodies.
type command struct {
	fsm.CommandInfo
	value  Command
	kind   *kind // nil if value is not a command
	bodies [][]byte
}

// describe looks up the kind and CommandInfo of c.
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

// AppendCommand encodes a command. SendMessageBatch needs one body per entry (sqs.AppendContent), as does PublishBatch
// (sns.AppendMessage); in general the number is fsm.CommandInfo.Bodies. It fails if c is not a known command, or has a
// list longer than any valid request's.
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

// DecodeCommand is the inverse of AppendCommand, except that it drops any preconditions (see Guarded). The bodies alias
// b, which must not change afterwards.
func (r *Registry) DecodeCommand(b []byte) (Command, [][]byte, error) {
	c, _, err := r.decodeCommand(nil, b, nil, new(Premises))
	return c.value, c.bodies, err
}

// decodeCommand is like DecodeCommand, but reuses memory. It appends the bodies to dst, interns strings with names, and
// decodes any preconditions into room.
func (r *Registry) decodeCommand(dst [][]byte, b []byte, names *interner, room *Premises) (command, *Premises, error) {
	f := fields.Walk{Data: b, Reading: true, Names: names}
	premises := r.readGuard(&f, room)
	number := f.Byte(0)
	k := r.orBuiltin().commands.byNumber[number]
	if k == nil { // also covers empty input, which reads as the unused number 0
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

// CommandName returns a command's name for tools that print the log, or "" if c is not a command. For SQS and SNS
// commands it is the AWS action.
func (r *Registry) CommandName(c Command) string {
	if k := r.orBuiltin().commands.of(c); k != nil {
		return k.Name
	}
	return ""
}

// Grows reports whether a command makes the state larger, and so is subject to backpressure. Creating a resource that
// already exists does not count, because many consumers do that at startup.
func (m *Machine) Grows(c Command) bool { return m.Describe(c).Grows }

// Describe returns a command's CommandInfo. A create counts as growth only if its resource does not exist yet, and a
// change of a role's policies only if it enlarges them.
func (m *Machine) Describe(c Command) fsm.CommandInfo {
	c, _ = Unguard(c)
	info := m.services.describe(c).CommandInfo
	if info.Creates && !m.Resource(KeyOf(info.Resource)).Exists {
		info.Grows, info.Defines = true, info.Resource.Account
	}
	if u, ok := c.(iam.Update); ok && info.Grows && m.Identities().NarrowsRoles(u) {
		info.Grows, info.Defines = false, ""
	}
	return info
}
