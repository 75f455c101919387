package raftfsm

import (
	"iter"
	"sync"

	"holdfast.internal/internal/pure/usage"
)

// Usage yields the resource usage of each account, service by service.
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

// UsageOf returns an account's usage of one class of resources, summed over all services.
func (v View) UsageOf(account string, class usage.Class) usage.Amount {
	return v.state.usageOf(account, class)
}

func (s *state) usageOf(account string, class usage.Class) (sum usage.Amount) {
	for _, service := range s.services {
		sum = sum.Plus(service.Usage().OfClass(account, class))
	}
	return sum
}

// totalUsage is the sum of all services' usage ledgers after the last batch. It can be read while a batch is applied.
type totalUsage struct {
	mu     sync.Mutex
	totals usage.Totals
}

// Usage returns the total usage of all accounts. It does not wait for apply.
func (m *Machine) Usage() usage.Totals {
	m.usage.mu.Lock()
	defer m.usage.mu.Unlock()
	return m.usage.totals
}

// publishUsage updates the totals that Usage returns. The caller must hold the lock or have exclusive access to m.
func (m *Machine) publishUsage() {
	var totals usage.Totals
	for _, s := range m.state.services {
		totals = totals.Plus(s.Usage().Total())
	}
	m.usage.mu.Lock()
	defer m.usage.mu.Unlock()
	m.usage.totals = totals
}

// HasResources reports whether an account owns anything other than identities, which prevents its deletion.
func (v View) HasResources(account string) bool { return v.state.hasResources(account) }

func (s *state) hasResources(account string) bool {
	return s.usageOf(account, usage.Definitions).Count > s.identities.Usage().OfClass(account, usage.Definitions).Count
}

// findAddedResources returns the name of a kind of resource that exists in a service other than SQS, SNS and IAM. The
// name goes into a replicated error, so the choice is deterministic: the alphabetically first kind of the first such
// service.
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
