package raftfsm

import (
	"iter"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/binding"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/pure/fields"
)

// IAM is the built-in identity service, for NewRegistry.
var IAM = &fsm.Service{
	Name:       "iam",
	Since:      3,
	Commands:   []fsm.Kind{fsm.KindOf(100, "UpdateIdentities", iam.UpdateFields)},
	Results:    []fsm.Kind{fsm.KindOf(100, "IdentitiesUpdated", iam.UpdatedFields)},
	Errors:     []fsm.Kind{fsm.ErrorKindOf(250, "IdentityError", iamErrorFields)},
	PanicError: &iam.Error{Code: iam.ServiceFailure, Reason: iam.ReasonPanicked},
	Describe: func(c any) fsm.CommandInfo {
		u := c.(iam.Update)
		return fsm.CommandInfo{Since: u.Version(), Grows: u.Grows(), Defines: u.Defines()}
	},
	New: func() fsm.State { return &identityState{State: iam.New()} },
	Restore: func(section []byte, version uint32) (fsm.State, error) {
		f := fields.Walk{Data: section, Reading: true, Version: version}
		s := iam.StateFields(&f, iam.New())
		return newIdentityState(s), f.End()
	},
}

// Identities returns the current accounts, users, policies and tokens. It takes no lock.
func (m *Machine) Identities() *iam.State { return m.identities.Load() }

// Identities returns the IAM state. It is immutable, so it may be kept after the view ends.
func (v View) Identities() *iam.State { return v.state.identities.State }

// identityState adapts iam.State to fsm.State. An iam.State is immutable, so an update that
// panics has changed nothing, and a copy of the pointer is a snapshot.
type identityState struct {
	*iam.State
	usage usage.Ledger
}

func newIdentityState(s *iam.State) *identityState { return &identityState{s, s.Usage()} }

func (s *identityState) Usage() *usage.Ledger { return &s.usage }

func (s *identityState) Apply(e fsm.Entry, c any, _ [][]byte) (any, error) {
	m := machineOf(e)
	at := iam.Moment{Now: e.Now(), Version: e.Version(), DefaultAccount: m.state.settings.Account, HasResources: m.state.hasResources}
	if d := &m.state.settings.Delivery; e.Version() >= binding.Version {
		at.FunctionSettings = []string{d.Functions, d.FunctionTimeout, d.FunctionConcurrency}
	}
	next, result, err := s.State.Apply(at, c.(iam.Update))
	if err != nil {
		return nil, err
	}
	*s = *newIdentityState(next)
	m.identities.Store(next)
	m.state.cleanDeletedAccounts(e, c.(iam.Update))
	return result, nil
}

func (*identityState) Read(iam.Time, any) (any, error)                  { return nil, ErrNeedsLog }
func (*identityState) Tick(fsm.Entry)                                   {}
func (*identityState) NextTick() (iam.Time, bool)                       { return 0, false }
func (*identityState) Recover(fsm.Entry, any, [][]byte) fsm.ResourceID  { return fsm.ResourceID{} }
func (*identityState) Resource(arns.Scope, fsm.ResourceID) fsm.Resource { return fsm.Resource{} }

func (s *identityState) SkipIdentifiers(gap uint64) { s.State = s.State.SkipIdentifiers(gap) }

func (s *identityState) Snapshot() fsm.Snapshot { return &identityState{State: s.State} }

func (*identityState) Bodies() iter.Seq2[uint64, uint64] { return fsm.NoBodies }

func (s *identityState) Encode(version uint32, write func(part []byte)) {
	fields.Encode(version, write, func(f *fields.Walk) { iam.StateFields(f, s.State) })
}

func iamErrorFields(f *fields.Walk, e iam.Error) iam.Error {
	e.Code = iam.Code(f.Text(string(e.Code)))
	e.Reason, e.Args = reasonFields(f, e.Reason, e.Args)
	return e
}
