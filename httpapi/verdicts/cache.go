package verdicts

import (
	"hash/maphash"
	"slices"
	"sync/atomic"

	"holdfast.internal/policy"
)

// The size limits of a Cache.
const (
	slots        = 8192
	maxFactBytes = 1024 // a verdict that depends on more bytes of facts is not cached
)

var seed = maphash.MakeSeed()

// Cache memoizes policy.Decide. It identifies callers and resources by pointer, so they must be immutable, as must the
// values of facts. The zero value is ready to use. It is lock-free and safe for concurrent use: a new verdict simply
// overwrites the previous one in its slot.
type Cache struct {
	slots [slots]atomic.Pointer[remembered]
}

// subject is the cache key: a policy.Query without its facts (condition key values).
type subject struct {
	caller   *policy.Identity
	resource *policy.Resource
	action   string
	entitled bool
}

// remembered is a cached verdict. It applies to any query with the same subject and the same values for the facts that
// the evaluation read.
type remembered struct {
	subject subject
	read    []fact
	verdict policy.Verdict
}

type fact struct {
	key    string
	values []string
}

// Decide returns the same verdict as policy.Decide. q.Facts must not be nil.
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

// recorder wraps policy.Facts and records which facts an evaluation reads.
type recorder struct {
	facts policy.Facts
	read  []fact
	size  int
}

func (r *recorder) Values(key string) []string {
	const header = 16 // size of a string header in bytes
	values := r.facts.Values(key)
	r.read = append(r.read, fact{key, values})
	r.size += header + len(key)
	for _, value := range values {
		r.size += header + len(value)
	}
	return values
}
