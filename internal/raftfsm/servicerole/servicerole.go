// Package servicerole decides what a service may do as an IAM role: a rule or schedule that delivers to its target, or
// Lambda acting for a function. A decision and its cost depend only on the arguments, so apply can use them.
package servicerole

import (
	"bytes"
	"encoding/json"
	"strconv"
	"sync"
	"time"

	"holdfast.internal/iam"
	"holdfast.internal/internal/pure/arns"
	"holdfast.internal/policy"
)

// Assumption is a service assuming a role on behalf of one of its resources.
type Assumption struct {
	RoleARN string
	// SourceARN is the rule, schedule or function. Its service is the principal that the role must trust.
	SourceARN string

	Identities *iam.State
	Scope      arns.Scope
	Now        iam.Time
}

// Result is the outcome of a decision.
type Result struct {
	Denial   string // why the action is denied, without any user's data other than ARNs; empty if it is allowed
	Explicit bool   // a Deny statement denies the action
	Steps    int    // the cost to charge to a log entry, which is the same whether or not the role was cached
}

// Cache holds parsed roles. The zero value is ready to use, and safe for concurrent use.
type Cache struct {
	mu    sync.Mutex
	roles map[string]*role // by ID
	size  int              // total size of the policies in roles
}

const (
	maxCacheSize   = 8 << 20 // bytes of policies, which is three times what one role can have
	evictionSample = 256
	bytesPerStep   = 1024 // sets the steps charged for parsing policies
)

type role struct {
	revision  uint64
	partition arns.Partition
	size      int // bytes of its policies, excluding the white space that parsing discards
	steps     int // the cost of parsing
	trust     *policy.Resource
	identity  *policy.Identity
}

func (c *Cache) parse(a *Assumption, r *iam.Role) *role {
	c.mu.Lock()
	known := c.roles[r.ID]
	c.mu.Unlock()
	if known != nil && known.revision == r.Revision && known.partition == a.Scope.Partition {
		return known
	}
	parsed := &role{
		revision: r.Revision, partition: a.Scope.Partition,
		trust: policy.RoleResource(a.Scope.Partition, r), identity: policy.RoleIn(a.Scope.Partition, a.Identities, r),
	}
	var compact bytes.Buffer
	raw := 0
	for _, p := range append(a.Identities.PoliciesOfRole(r), &iam.Policy{Document: r.Trust}) {
		raw += len(p.Document)
		_ = json.Compact(&compact, []byte(p.Document)) // nothing is kept of an invalid policy
	}
	parsed.size, parsed.steps = compact.Len(), raw/bytesPerStep
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.roles == nil {
		c.roles = map[string]*role{}
	}
	c.remove(r.ID)
	for c.size+parsed.size > maxCacheSize && len(c.roles) > 0 {
		c.remove(c.largest())
	}
	c.roles[r.ID], c.size = parsed, c.size+parsed.size
	return parsed
}

// largest returns the ID of the largest of some arbitrary roles, so that large roles mostly displace each other.
func (c *Cache) largest() (id string) {
	seen := 0
	for other, r := range c.roles {
		if id == "" || r.size > c.roles[id].size {
			id = other
		}
		if seen++; seen == evictionSample {
			break
		}
	}
	return id
}

func (c *Cache) remove(id string) {
	if r := c.roles[id]; r != nil {
		c.size -= r.size
		delete(c.roles, id)
	}
}

// Assume decides whether the role exists in the source's account, and trusts the service.
func (c *Cache) Assume(a Assumption) Result {
	_, result := c.assume(&a)
	return result
}

func (c *Cache) assume(a *Assumption) (*policy.Identity, Result) {
	source, _ := arns.Parse(a.SourceARN)
	stored := a.Identities.RoleByARN(a.RoleARN)
	if stored == nil || stored.Account != source.Account {
		return nil, Result{Denial: "the role " + a.RoleARN + " does not exist"}
	}
	r := c.parse(a, stored)
	decision, steps := r.trust.DecideService("sts:AssumeRole", a.SourceARN, a.Now)
	result := Result{Steps: r.steps + steps}
	if decision == policy.Allow {
		return r.identity.InSession(source.Service), result
	}
	result.Denial = "the role " + a.RoleARN + " does not trust " + source.Service + "." + arns.Default.Domain()
	return nil, result
}

// Decide assumes the role, and authorizes the actions on a resource as it would those of a user. facts, which may be
// nil, supplies the condition keys of the actions.
func (c *Cache) Decide(a Assumption, resource *policy.Resource, facts policy.Facts, actions ...string) Result {
	caller, result := c.assume(&a)
	for i := 0; i < len(actions) && result.Denial == ""; i++ {
		v, steps := policy.DecideCounting(policy.Query{Caller: caller, Action: actions[i], Resource: resource, Facts: Facts{a.Scope.Region, a.Now, facts}})
		if result.Steps += steps; !v.Allowed() {
			result.Denial = "the role " + a.RoleARN + " is not authorized to perform " + actions[i] + v.Why(actions[i])
			result.Explicit = v.Reason == policy.IdentityDeny || v.Reason == policy.ResourceDeny || v.OverLimit
		}
	}
	return result
}

// Facts are the condition keys of a call within the broker, which is secure and has no aws:SourceIp.
type Facts struct {
	Region string
	Now    iam.Time
	Other  policy.Facts // may be nil
}

// Values implements policy.Facts.
func (f Facts) Values(key string) []string {
	switch at := time.UnixMilli(int64(f.Now)).UTC(); key {
	case "aws:securetransport":
		return []string{"true"}
	case "aws:requestedregion":
		return []string{f.Region}
	case "aws:currenttime", "aws:tokenissuetime":
		return []string{at.Format(time.RFC3339)}
	case "aws:epochtime":
		return []string{strconv.FormatInt(at.Unix(), 10)}
	}
	if f.Other == nil {
		return nil
	}
	return f.Other.Values(key)
}
