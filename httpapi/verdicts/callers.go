package verdicts

import (
	"sync"
	"sync/atomic"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// maxCallers is how many identities Callers holds before it clears its cache.
const maxCallers = 16_384

// Callers returns the same *policy.Identity for a caller until that caller changes. The zero value is ready to use and
// safe for concurrent use.
type Callers struct {
	known sync.Map // maps a user ID or account ID to *revised
	count atomic.Int64
}

type revised struct {
	identity *policy.Identity
	version  version
}

// version holds everything that a cached identity depends on, apart from its ID.
type version struct {
	partition arns.Partition
	revision  uint64
}

// UserIn is a cached policy.UserIn.
func (c *Callers) UserIn(p arns.Partition, state *iam.State, u *iam.User) *policy.Identity {
	return c.find(u.ID, version{p, u.Revision}, func() *policy.Identity { return policy.UserIn(p, state, u) })
}

// RootIn is a cached policy.RootIn.
func (c *Callers) RootIn(p arns.Partition, account string) *policy.Identity {
	return c.find(account, version{partition: p}, func() *policy.Identity { return policy.RootIn(p, account) })
}

// User calls UserIn with the default partition, "aws".
func (c *Callers) User(state *iam.State, u *iam.User) *policy.Identity {
	return c.UserIn(arns.Default, state, u)
}

// Root calls RootIn with the default partition, "aws".
func (c *Callers) Root(account string) *policy.Identity { return c.RootIn(arns.Default, account) }

func (c *Callers) find(id string, v version, build func() *policy.Identity) *policy.Identity {
	known, ok := c.known.Load(id)
	if ok && known.(*revised).version == v {
		return known.(*revised).identity
	}
	if !ok && c.count.Add(1)%maxCallers == 0 {
		c.known.Clear()
	}
	identity := build()
	c.known.Store(identity.ID, &revised{identity, v})
	return identity
}
