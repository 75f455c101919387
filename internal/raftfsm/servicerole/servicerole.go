// Package servicerole decides what a service may do as an IAM role: a rule or schedule that delivers to its target, or
// Lambda acting for a function. A decision and its cost depend only on the arguments, so apply can use them.
package servicerole

import (
	"strconv"
	"strings"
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
	maxCacheSize = 8 << 20 // bytes of policies, beyond which the cache is cleared
	bytesPerStep = 1024    // sets the steps charged for parsing policies
)

type role struct {
	revision  uint64
	partition arns.Partition
	size      int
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
	parsed := &role{r.Revision, a.Scope.Partition, len(r.Trust), policy.RoleResource(a.Scope.Partition, r), policy.RoleIn(a.Scope.Partition, a.Identities, r)}
	for _, p := range a.Identities.PoliciesOfRole(r) {
		parsed.size += len(p.Document)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.size += parsed.size; c.roles == nil || c.size > maxCacheSize {
		c.roles, c.size = map[string]*role{}, parsed.size
	}
	c.roles[r.ID] = parsed
	return parsed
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
	result := Result{Steps: r.size / bytesPerStep}
	for _, arn := range trustedSources(a.SourceARN) {
		decision, steps := r.trust.DecideService("sts:AssumeRole", arn, a.Now)
		result.Steps += steps
		if decision == policy.Allow {
			return r.identity.InSession(source.Service), result
		} else if decision == policy.Deny {
			break
		}
	}
	result.Denial = "the role " + a.RoleARN + " does not trust " + source.Service + "." + arns.Default.Domain()
	return nil, result
}

// trustedSources returns the values of aws:SourceArn to try. For a schedule, AWS supplies its group, but policies that
// name the schedule are common.
func trustedSources(arn string) []string {
	prefix, groupAndName, isSchedule := strings.Cut(arn, ":schedule/")
	if !isSchedule {
		return []string{arn}
	}
	group, _, _ := strings.Cut(groupAndName, "/")
	return []string{prefix + ":schedule-group/" + group, arn}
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
