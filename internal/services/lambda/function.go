package lambda

import (
	"slices"

	"holdfast.internal/internal/pure/share"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/pure/fields"
)

// MaxFunctions is the maximum number of functions per account. It is enforced as a share.Limit.
const MaxFunctions = 5000

type (
	// PutFunction stores a function, and returns it with its new revision. It fails with Stale unless the stored
	// function has the given Revision, which must be 0 to create one.
	PutFunction struct {
		function.Function
		Grows bool // the function is new or has become larger, so the command waits under backpressure
	}
	// DeleteFunction deletes a function. Its mappings, subscriptions and targets remain.
	DeleteFunction struct{ function.Key }
)

// Functions implements function.Owner.
func (s *State) Functions() function.List { return s.functions }

func (s *State) putFunction(e fsm.Entry, f function.Function) (any, error) {
	i, found := s.functions.Search(f.Key)
	switch {
	case found && f.Revision == 0:
		return nil, &Error{Code: FunctionExists}
	case f.Revision != 0 && (!found || s.functions[i].Revision != f.Revision):
		return nil, &Error{Code: Stale}
	case len(f.Tags) > MaxTags:
		return nil, &Error{Code: TooManyTags}
	case !found && len(s.functions) >= MaxFunctions && share.Limit(MaxFunctions).Free(e.Version(), s.functions.Usage(), f.Account) == 0:
		return nil, &Error{Code: TooManyFunctions}
	}
	e.Invalidate(f.ResourceID())
	s.functionRevision++
	f.Revision = s.functionRevision
	rest := i
	if found {
		s.chargeFunction(s.functions[i], -1)
		rest++
	}
	s.chargeFunction(&f, 1)
	s.functions = slices.Concat(s.functions[:i], function.List{&f}, s.functions[rest:])
	return f, nil
}

func (s *State) deleteFunction(e fsm.Entry, key function.Key) error {
	f := s.functions.Find(key)
	if f == nil {
		return &Error{Code: NotFound}
	}
	e.Invalidate(key.ResourceID())
	s.chargeFunction(f, -1)
	i, _ := s.functions.Search(key)
	s.functions = slices.Concat(s.functions[:i], s.functions[i+1:])
	return nil
}

func putFunctionFields(f *fields.Walk, c PutFunction) PutFunction {
	return PutFunction{function.Fields(f, c.Function), f.Bool(c.Grows)}
}

func deleteFunctionFields(f *fields.Walk, c DeleteFunction) DeleteFunction {
	return DeleteFunction{function.KeyFields(f, c.Key)}
}
