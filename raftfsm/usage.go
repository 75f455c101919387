package raftfsm

import (
	"iter"
	"sync"

	"holdfast.internal/internal/pure/usage"
)

// Usage yields what each account holds, service by service.
func (v View) Usage() iter.Seq[usage.Item] {
	return func(yield func(usage.Item) bool) {
		for _, s := range v.state.services {
			for item := range s.Usage().Items() {
				if !yield(item) {
					return
				}
			}
		}
	}
}

// UsageOf returns what an account holds of a class in all services.
func (v View) UsageOf(account string, class usage.Class) usage.Amount {
	return v.state.usageOf(account, class)
}

func (s *state) usageOf(account string, class usage.Class) (sum usage.Amount) {
	for _, service := range s.services {
		sum = sum.Plus(service.Usage().OfClass(account, class))
	}
	return sum
}

// totalUsage is the sum of all ledgers between batches, which can be read while a batch is applied.
type totalUsage struct {
	mu     sync.Mutex
	totals usage.Totals
}

// Usage returns what all accounts hold. It does not wait for apply.
func (m *Machine) Usage() usage.Totals {
	m.usage.mu.Lock()
	defer m.usage.mu.Unlock()
	return m.usage.totals
}

// publishUsage updates what Usage returns. The caller holds the lock or is alone.
func (m *Machine) publishUsage() {
	var totals usage.Totals
	for _, s := range m.state.services {
		totals = totals.Plus(s.Usage().Total())
	}
	m.usage.mu.Lock()
	defer m.usage.mu.Unlock()
	m.usage.totals = totals
}

// HasResources reports whether an account owns anything but identities, so that it cannot be deleted.
func (v View) HasResources(account string) bool { return v.state.hasResources(account) }

func (s *state) hasResources(account string) bool {
	return s.usageOf(account, usage.Definitions).Count > s.identities.Usage().OfClass(account, usage.Definitions).Count
}

// findAddedResources names a kind of definition that exists in the first added service that has any.
// The name is part of a replicated error: of a service's kinds, it is the first in alphabetical order.
func (s *state) findAddedResources() (plural string, found bool) {
	for _, service := range s.services[builtinCount:] {
		for item := range service.Usage().Items() {
			if item.Kind.Class == usage.Definitions && item.Count > 0 {
				return item.Kind.Name, true
			}
		}
	}
	return "", false
}
