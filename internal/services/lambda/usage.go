package lambda

import (
	"holdfast.internal/internal/pure/usage"
	"holdfast.internal/internal/raftfsm/fsm"
	"holdfast.internal/sns"
)

var kindMappings = &usage.Kind{Name: "event source mappings", Class: usage.Definitions}

// mappingOverhead is the estimated bytes of a mapping besides its filters and tags.
const mappingOverhead = 1000

// Usage implements fsm.State.
func (s *State) Usage() *usage.Ledger { return &s.ledger }

// recount must follow the creation or removal of a mapping, and every change of its filters, tags or writer.
// Only the leader compiles the filters, but any replica must have the memory to lead.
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
