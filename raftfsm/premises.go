package raftfsm

import (
	"errors"
	"fmt"

	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// ErrOutdated answers a command or question whose Premises do not hold. Nothing was done.
var ErrOutdated = errors.New("the command's preconditions no longer hold")

// Premises are what a node saw in its own state when it let a request in. They name nothing but
// the caller and what it acts on, so changes to others outdate no decision. The zero value says
// that access is open.
type Premises struct {
	Enforced  bool
	KeyID     string // that a user has signed with; empty for root and for nobody
	Revision  uint64 // of that user
	Resources []ResourcePremise
}

// ResourcePremise has the fingerprints of a resource (Resource.Premise).
type ResourcePremise struct {
	Key      ResourceKey
	Policy   uint64
	WithTags bool // the decision has read them
	Tags     uint64
}

// Guarded is a command or question that counts only if its premises still hold where it is
// applied or answered. It is passed by pointer.
type Guarded struct {
	Premises Premises
	Command  Command
}

// Unguard takes c apart; the premises are nil unless it is a *Guarded.
func Unguard(c Command) (Command, *Premises) {
	if g, ok := c.(*Guarded); ok {
		return g.Command, &g.Premises
	}
	return c, nil
}

// GuardVersion is the state version that has brought guards.
const GuardVersion = 3

// Sendable is c without its guard while a member may not know guards. Access is open until then.
func (m *Machine) Sendable(c Command) Command {
	if m.Version() < GuardVersion {
		c, _ = Unguard(c)
	}
	return c
}

// Holds reports whether premises hold in this replica now.
func (m *Machine) Holds(p *Premises) bool { return m.holds(p, m.Resource) }

// holdsLocked is Holds for who has the lock. Nil premises always hold.
func (m *Machine) holdsLocked(p *Premises) bool { return p == nil || m.holds(p, m.currentResource) }

func (m *Machine) holds(p *Premises, resource func(ResourceKey) *Resource) bool {
	if p.Enforced != (m.published.Load().Access == PoliciesEnforce) {
		return false
	}
	if p.KeyID != "" {
		if user, _ := m.Identities().Key(p.KeyID); user == nil || user.Revision != p.Revision {
			return false
		}
	}
	for _, seen := range p.Resources {
		if resource(seen.Key).Premise(seen.WithTags) != seen {
			return false
		}
	}
	return true
}

// applyGuarded applies a command if its premises hold.
func (m *Machine) applyGuarded(o *Outcome, p *Premises, c *command) {
	if !m.holdsLocked(p) {
		o.Err = ErrOutdated
		return
	}
	m.applyCommand(o, c)
}

// maxPremises is more resources than a request has: the most are the origins of a move task.
const maxPremises = 1 << 20

// readGuard reads into room the premises that may stand before a command; nil if there are none.
func (r *Registry) readGuard(f *fields.Walk, room *Premises) *Premises {
	if len(f.Data) == 0 || f.Data[0] != kindGuard {
		return nil
	}
	f.Byte(0)
	*room = Premises{Resources: room.Resources[:0]}
	r.premisesFields(f, room)
	return room
}

// skipGuard is readGuard for who has no use for the premises. It allocates nothing.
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
