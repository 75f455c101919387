package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/iam"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// ErrOutdated is returned for a command or read whose preconditions (Premises) no longer hold. Nothing was changed.
var ErrOutdated = errors.New("the command's preconditions no longer hold")

// Premises are a request's authorization preconditions: what a node saw in its own replica when it authorized the
// request. They cover only the caller and the resources involved, so unrelated changes do not invalidate them. The zero
// value asserts that access control is off.
type Premises struct {
	Enforced  bool
	KeyID     string // access key that signed the request, or the session key of its role; empty for root and anonymous callers
	Revision  uint64 // revision of the user or role that owns KeyID
	Resources []ResourcePremise
}

// ResourcePremise holds the fingerprints of a resource's policy and tags. See Resource.Premise.
type ResourcePremise struct {
	Key      ResourceKey
	Policy   uint64
	WithTags bool // the authorization decision depended on the tags
	Tags     uint64
}

// Guarded wraps a command or read that is executed only if its preconditions still hold. It is passed by pointer.
type Guarded struct {
	Premises Premises
	Command  Command
}

// Unguard returns the command and preconditions in a *Guarded. For any other command it returns c and nil.
func Unguard(c Command) (Command, *Premises) {
	if g, ok := c.(*Guarded); ok {
		return g.Command, &g.Premises
	}
	return c, nil
}

// GuardVersion is the state version that introduced Guarded.
const GuardVersion = 3

// Sendable strips c's preconditions before GuardVersion, when some members may not understand them. Access control
// cannot be enforced before that version.
func (m *Machine) Sendable(c Command) Command {
	if m.Version() < GuardVersion {
		c, _ = Unguard(c)
	}
	return c
}

// Holds reports whether the preconditions currently hold on this replica.
func (m *Machine) Holds(p *Premises) bool { return m.holds(p, m.Resource) }

// holdsLocked is like Holds, for callers that hold mu. Nil preconditions always hold.
func (m *Machine) holdsLocked(p *Premises) bool { return p == nil || m.holds(p, m.currentResource) }

func (m *Machine) holds(p *Premises, resource func(ResourceKey) *Resource) bool {
	if p.Enforced != (m.published.Load().Access == PoliciesEnforce) {
		return false
	}
	if p.KeyID != "" && !ownerHasRevision(m.Identities(), p.KeyID, p.Revision) {
		return false
	}
	for _, seen := range p.Resources {
		if resource(seen.Key).Premise(seen.WithTags) != seen {
			return false
		}
	}
	return true
}

func ownerHasRevision(identities *iam.State, keyID string, revision uint64) bool {
	if user, _ := identities.Key(keyID); user != nil {
		return user.Revision == revision
	}
	role := identities.Signer(keyID)
	return role != nil && role.Revision == revision
}

// applyGuarded applies a command if its preconditions hold, and fails it with ErrOutdated otherwise.
func (m *Machine) applyGuarded(o *Outcome, p *Premises, c *command) {
	if !m.holdsLocked(p) {
		o.Err = ErrOutdated
		return
	}
	m.applyCommand(o, c)
}

// maxPremises limits the resources in Premises. The longest real list is that of a move task's source queues.
const maxPremises = 1 << 20

// readGuard decodes the preconditions in front of a command into room, and returns room, or nil if there are none.
func (r *Registry) readGuard(f *fields.Walk, room *Premises) *Premises {
	if len(f.Data) == 0 || f.Data[0] != kindGuard {
		return nil
	}
	f.Byte(0)
	*room = Premises{Resources: room.Resources[:0]}
	r.premisesFields(f, room)
	return room
}

// skipGuard skips any preconditions in front of a command, without allocating.
func skipGuard(f *fields.Walk) {
	if len(f.Data) == 0 || f.Data[0] != kindGuard {
		return
	}
	f.Byte(0)
	if !f.Bool(false) {
		return
	}
	names := f.Names
	f.Names = noNames{}
	f.Name("")
	f.U64(0)
	for range f.Count(0, maxPremises) {
		resourcePremiseFields(f, ResourcePremise{})
	}
	f.Names = names
}

type noNames struct{}

func (noNames) Intern([]byte) string { return "" }

func (r *Registry) premisesFields(f *fields.Walk, p *Premises) {
	if p.Enforced = f.Bool(p.Enforced); !p.Enforced {
		return
	}
	p.KeyID = f.Name(p.KeyID)
	p.Revision = f.U64(p.Revision)
	for i := range f.Count(len(p.Resources), maxPremises) {
		if f.Reading {
			p.Resources = append(p.Resources, resourcePremiseFields(f, ResourcePremise{}))
		} else {
			resourcePremiseFields(f, p.Resources[i])
		}
		if t := p.Resources[i].Key.ID().Type; r.orBuiltin().owners[t] == nil {
			f.Fail(fmt.Errorf("%w of resource: %d", errKind, t))
		}
	}
}

func resourcePremiseFields(f *fields.Walk, r ResourcePremise) ResourcePremise {
	id := r.Key.ID()
	id.Account = f.Name(id.Account)
	id.Name = f.Name(id.Name)
	id.Type = fsm.ResourceType(f.Byte(byte(id.Type)))
	r.Key = KeyOf(id)
	r.Policy = f.U64(r.Policy)
	r.WithTags = f.Bool(r.WithTags)
	r.Tags = f.U64(r.Tags)
	return r
}

// DecodeGuarded is DecodeCommand that keeps the guard, if there is one, and drops the bodies.
func (r *Registry) DecodeGuarded(b []byte) (Command, error) {
	g := new(Guarded)
	c, premises, err := r.decodeCommand(nil, b, nil, &g.Premises)
	if premises == nil {
		return c.value, err
	}
	g.Command = c.value
	return g, nil
}
