package verdicts

import (
	"hash/maphash"
	"slices"
	"sync/atomic"

	"holdfast.internal/policy"
)

// The bounds of a Cache.
const (
	slots        = 8192
	maxFactBytes = 1024 // of one verdict
)

var seed = maphash.MakeSeed()

// Cache is policy.Decide with a memory. It knows callers and resources by their addresses, so they
// must never change; nor must the values of facts. The zero value is ready. It is safe for
// concurrent use and takes no lock: a verdict replaces whichever had its slot.
type Cache struct {
	slots [slots]atomic.Pointer[remembered]
}

// subject is a query without its facts.
type subject struct {
	caller   *policy.Identity
	resource *policy.Resource
	action   string
	entitled bool
}

// remembered holds for every query of its subject that agrees in the facts that were read.
type remembered struct {
	subject subject
	read    []fact
	verdict policy.Verdict
}

type fact struct {
	key    string
	values []string
}

// Decide answers as policy.Decide does. The query needs Facts.
func (c *Cache) Decide(q policy.Query) policy.Verdict {
	s := subject{q.Caller, q.Resource, q.Action, q.Entitled}
	slot := &c.slots[maphash.Comparable(seed, s)%slots]
	differs := func(f fact) bool { return !slices.Equal(f.values, q.Facts.Values(f.key)) }
	if r := slot.Load(); r != nil && r.subject == s && !slices.ContainsFunc(r.read, differs) {
		return r.verdict
	}
	asked := &recorder{facts: q.Facts}
	q.Facts = asked
	v := policy.Decide(q)
	if asked.size <= maxFactBytes {
		slot.Store(&remembered{s, asked.read, v})
	}
	return v
}

// recorder notes which facts are read.
type recorder struct {
	facts policy.Facts
	read  []fact
	size  int
}

func (r *recorder) Values(key string) []string {
	const header = 16 // of a string
	values := r.facts.Values(key)
	r.read = append(r.read, fact{key, values})
	r.size += header + len(key)
	for _, value := range values {
		r.size += header + len(value)
	}
	return values
}
