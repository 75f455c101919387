package lambda

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/internal/raftfsm/function"
	"holdfast.internal/sns"
)

var (
	kindMappings  = &usage.Kind{Name: "event source mappings", Class: usage.Definitions}
	kindFunctions = &usage.Kind{Name: "functions", Class: usage.Definitions}
)

// mappingOverhead is the estimated memory of a mapping in bytes, excluding its filters and tags.
const mappingOverhead = 1000

// Usage implements fsm.State.
func (s *State) Usage() *usage.Ledger { return &s.ledger }

// recount updates a mapping's ledger entry. Call it after creating or removing the mapping, or changing its filters,
// tags or writer. Compiled filters count on every replica, because any replica may become the leader and compile them.
func (s *State) recount(key Key) {
	s.ledger.Add(key.Account, kindMappings, s.charged[key].Times(-1))
	delete(s.charged, key)
	m := s.find(key)
	if m == nil {
		return
	}
	amount := usage.Amount{Count: 1, Memory: mappingOverhead + fsm.TagsMemory(m.Tags) + fsm.TagsMemory(m.Writer.Tags)}
	for _, filter := range m.Filters {
		amount.Memory += len(filter)
		if pattern, err := sns.ParseEventPattern(filter); err == nil {
			amount.Memory += pattern.Size()
		}
	}
	if s.charged == nil {
		s.charged = map[Key]usage.Amount{}
	}
	s.charged[key] = amount
	s.ledger.Add(key.Account, kindMappings, amount)
}

// chargeFunction adds a function to the ledger if sign is 1, and removes it if sign is -1.
func (s *State) chargeFunction(f *function.Function, sign int) {
	s.ledger.Add(f.Account, kindFunctions, usage.Amount{Count: 1, Memory: f.Memory()}.Times(sign))
}
