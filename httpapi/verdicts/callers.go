package verdicts

import (
	"sync"
	"sync/atomic"

	"holdfast.internal/iam"
	"holdfast.internal/policy"
)

// maxCallers is how many identities Callers keeps before it begins anew.
const maxCallers = 16_384

// Callers gives the same Identity for a caller as long as that has not changed. The zero value is
// ready, and safe for concurrent use.
type Callers struct {
	known sync.Map // of user or account id, *revised
	count atomic.Int64
}

type revised struct {
	identity *policy.Identity
	revision uint64
}

// User answers as policy.User does.
func (c *Callers) User(state *iam.State, u *iam.User) *policy.Identity {
	return c.find(u.ID, u.Revision, func() *policy.Identity { return policy.User(state, u) })
}

// Root answers as policy.Root does.
func (c *Callers) Root(account string) *policy.Identity {
	return c.find(account, 0, func() *policy.Identity { return policy.Root(account) })
}

func (c *Callers) find(id string, revision uint64, build func() *policy.Identity) *policy.Identity {
	known, ok := c.known.Load(id)
	if ok && known.(*revised).revision == revision {
		return known.(*revised).identity
	}
	if !ok && c.count.Add(1)%maxCallers == 0 {
		c.known.Clear()
	}
	identity := build()
	c.known.Store(identity.ID, &revised{identity, revision})
	return identity
}
