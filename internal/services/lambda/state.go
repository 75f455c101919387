package lambda

import (
	"cmp"
	"slices"

	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/pure/clustertime"
)

// State holds all functions and event source mappings. It implements fsm.State.
type State struct {
	functions        function.List // replaced, never modified
	functionRevision uint64        // the last Function.Revision

	mappings []Mapping // sorted by key
	// deadline is when the first transition times out, or 0. It is cached because the leader reads it after every
	// batch.
	deadline clustertime.Time

	ledger  usage.Ledger
	charged map[Key]usage.Amount // amount currently recorded in ledger for each mapping
}

func stateOf(v fsm.View) *State { return fsm.StateOf(v, Name, func() *State { return new(State) }) }

// Mappings returns a copy of all mappings, sorted by account and UUID, which stays valid after the view ends.
func Mappings(v fsm.View) []Mapping { return slices.Clone(stateOf(v).mappings) }

// Lookup returns the mapping with the given key, and whether it exists.
func Lookup(v fsm.View, key Key) (Mapping, bool) {
	if m := stateOf(v).find(key); m != nil {
		return *m, true
	}
	return Mapping{}, false
}

func (k Key) compare(other Key) int {
	return cmp.Or(cmp.Compare(k.Account, other.Account), cmp.Compare(k.UUID, other.UUID))
}

func (s *State) search(key Key) (int, bool) {
	return slices.BinarySearchFunc(s.mappings, key, func(m Mapping, key Key) int { return m.compare(key) })
}

func (s *State) find(key Key) *Mapping {
	if i, found := s.search(key); found {
		return &s.mappings[i]
	}
	return nil
}

// Apply implements fsm.State.
func (s *State) Apply(e fsm.Entry, command any, _ [][]byte) (any, error) {
	defer s.updateDeadline()
	switch c := command.(type) {
	case CreateMapping:
		defer s.recount(c.Key)
		return s.create(CreateMappingAs{CreateMapping: c}, e.Now(), e.Version())
	case CreateMappingAs:
		defer s.recount(c.Key)
		return s.create(c, e.Now(), e.Version())
	case UpdateMapping:
		defer s.recount(c.Key)
		return s.update(UpdateMappingAs{UpdateMapping: c}, e.Now())
	case UpdateMappingAs:
		defer s.recount(c.Key)
		return s.update(c, e.Now())
	case DeleteMapping:
		return s.delete(c, e.Now())
	case TagMapping:
		defer s.recount(c.Key)
		e.Invalidate(c.ResourceID())
		return nil, s.tag(c)
	case CompleteTransition:
		if m := s.find(c.Key); m != nil && m.Revision == c.Revision {
			s.complete(e, m)
		}
		return nil, nil
	case PutFunction:
		return s.putFunction(e, c.Function)
	case DeleteFunction:
		return nil, s.deleteFunction(e, c.Key)
	case ResumeMappings:
		s.resume()
		return nil, nil
	}
	return s.Read(e.Now(), command)
}

// complete ends a mapping's transition: it removes a Deleting mapping, and gives any other its final status.
func (s *State) complete(e fsm.Entry, m *Mapping) {
	switch {
	case m.Status == Deleting:
		e.Invalidate(m.ResourceID())
		key := m.Key
		i, _ := s.search(key)
		s.mappings = slices.Delete(s.mappings, i, i+1)
		s.recount(key)
	case m.Enabled:
		m.Status = Enabled
	default:
		m.Status = Disabled
	}
}

// Read implements fsm.State.
func (s *State) Read(_ clustertime.Time, command any) (any, error) {
	switch c := command.(type) {
	case GetMapping:
		if m := s.find(c.Key); m != nil {
			return *m, nil
		}
		return nil, &Error{Code: NotFound}
	case ListMappings:
		return s.list(c), nil
	}
	return nil, fsm.ErrNeedsLog
}

// Tick completes the transitions that have timed out.
func (s *State) Tick(e fsm.Entry) {
	if s.deadline == 0 || s.deadline > e.Now() {
		return
	}
	for i := len(s.mappings) - 1; i >= 0; i-- {
		if m := &s.mappings[i]; m.InTransition() && m.transitionDeadline() <= e.Now() {
			s.complete(e, m)
		}
	}
	s.updateDeadline()
}

// NextTick implements fsm.State.
func (s *State) NextTick() (clustertime.Time, bool) { return s.deadline, s.deadline != 0 }

func (s *State) updateDeadline() {
	s.deadline = 0
	for i := range s.mappings {
		if m := &s.mappings[i]; m.InTransition() && (s.deadline == 0 || m.transitionDeadline() < s.deadline) {
			s.deadline = m.transitionDeadline()
		}
	}
}

// Recover has nothing to quarantine after a panic, because a command modifies a mapping only in its last step.
func (*State) Recover(fsm.Entry, any, [][]byte) fsm.ResourceID { return fsm.ResourceID{} }

// SkipIdentifiers implements fsm.State. The UUIDs of mappings are random.
func (s *State) SkipIdentifiers(gap uint64) { s.functionRevision += gap }

// Resource implements fsm.State.
func (s *State) Resource(scope arns.Scope, id fsm.ResourceID) fsm.Resource {
	if id.Type == function.ResourceType {
		key := function.Key{Account: id.Account, Name: id.Name}
		r := fsm.Resource{ARN: key.ARN(scope)}
		if f := s.functions.Find(key); f != nil {
			r.Exists, r.Policy, r.Tags = true, f.Policy, f.Tags
		}
		return r
	}
	key := Key{id.Account, id.Name}
	r := fsm.Resource{ARN: key.ARN(scope)}
	if m := s.find(key); m != nil {
		r.Exists, r.Tags = true, m.Tags
	}
	return r
}
