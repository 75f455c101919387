package policy

import (
	"fmt"
	"slices"
	"strings"

	"holdfast.internal/internal/pure/unicode15"
)

// Legacy is the document as releases before state version 5 evaluated it:
//
//   - condition values count as they were written, without values.go;
//   - a variable without a value makes an Allow fail and a Deny apply;
//   - requests lack aws:ViaAWSService, and deliveries lack the keys of isDeliveryKey too;
//   - Resource.LegacyARN takes the place of the ARN;
//   - deliveries have no budget.
//
// A policy that was stored before that version is evaluated so until it is set again.
func (d *Document) Legacy() *Document {
	if d == nil {
		return nil
	}
	legacy := *d
	legacy.legacy = true
	return &legacy
}

// ParseStored reads the policy of a queue or topic. One that is malformed is nil, which allows nothing.
func ParseStored(text string, legacy bool) *Document {
	d, _ := Parse(text)
	if legacy {
		return d.Legacy()
	}
	return d
}

// Change is a way in which a legacy policy may decide differently once it is set again.
type Change struct {
	Text    string
	MayDeny bool // what it allows now; otherwise it can only allow more
}

// Use says what a policy is evaluated for, beside requests about queues and topics.
type Use struct {
	Deliveries bool // it is the policy of a queue
	// Actions that have no resource of their own, with the ARN that they are evaluated against
	// in place of *. Only identity policies have a say in them.
	AccountActions []Request
}

// Changes compares the legacy semantics of the document with the current ones. It looks at the
// text alone, so it may report a change that no actual request would see.
func (d *Document) Changes(use Use) (changes []Change) {
	for i := range d.statements() {
		s := &d.Statements[i]
		c := comparison{Statement: s, delivers: use.Deliveries && s.mayCoverDeliveries(), report: func(mayDeny bool, text string) {
			change := Change{fmt.Sprintf("statement %d: %s", i+1, text), mayDeny}
			if !slices.Contains(changes, change) {
				changes = append(changes, change)
			}
		}}
		for j := range s.Conditions {
			c.condition(&s.Conditions[j])
		}
		if d.variables {
			c.variables()
		}
		c.accountActions(use.AccountActions)
	}
	return changes
}

// comparison finds the changes of one statement.
type comparison struct {
	*Statement
	delivers bool
	report   func(mayDeny bool, text string)
}

func (s *Statement) mayCoverDeliveries() bool {
	r := deliveryRequest("")
	return s.isAbout(&r)
}

func (c comparison) isNewKey(key string) bool {
	return unicode15.EqualFold(key, viaService) || c.delivers && isDeliveryKey(key)
}

func (c comparison) condition(condition *Condition) {
	for i, value := range condition.Values {
		if value != condition.canonical[i] {
			c.report(c.Deny != condition.negated || condition.test == nil, "the value "+quote(value)+" starts to count")
		}
	}
	if c.isNewKey(condition.Key) {
		c.report(c.Deny != condition.holdsWithoutKey(condition.Values), "the key "+quote(condition.Key)+" gets a value")
	}
}

// variables reports those that get a value, and those whose lack of one has another effect.
func (c comparison) variables() {
	// In a resource policy, an unresolved variable used to decide the whole statement.
	whole := len(c.Principals) > 0
	same := c.Deny == c.NotResource && (!whole || !c.Deny && len(c.Resources) == 1)
	c.variablesOf(c.Resources, same)
	for i := range c.Conditions {
		k := &c.Conditions[i]
		same = len(k.Values) == 1 && k.test != nil && k.negated == c.Deny && k.holdsWithoutKey(nil) == c.Deny &&
			(!whole || !c.Deny || len(c.Conditions) == 1)
		c.variablesOf(k.Values, same)
	}
}

// keysOfUsers have a value in every request that an identity policy decides.
var keysOfUsers = []string{"aws:username", "aws:userid", "aws:PrincipalAccount", "aws:PrincipalArn", "aws:PrincipalType"}

func (c comparison) variablesOf(texts []string, sameIfUnresolved bool) {
	for _, text := range texts {
		for _, v := range variablesIn(text) {
			switch {
			case c.isNewKey(v.key):
				c.report(v.hasDefault, "the key "+quote(v.key)+" gets a value")
			case !sameIfUnresolved && !v.hasDefault && (len(c.Principals) > 0 || !containsFold(keysOfUsers, v.key)):
				c.report(false, quote(text)+" matches nothing while its variable has no value")
			}
		}
	}
}

func (c comparison) accountActions(requests []Request) {
	before := slices.ContainsFunc(c.Resources, func(pattern string) bool { return like(new(budget), "*", pattern) })
	for _, r := range requests {
		after := slices.ContainsFunc(c.Resources, func(pattern string) bool { return mayMatchAccount(r.Resource, pattern) })
		if c.coversAction(&r) && before != after {
			c.report(before == (c.Deny == c.NotResource), r.Action+" is evaluated against "+r.Resource+" instead of *")
			return
		}
	}
}

// mayMatchAccount reports whether some values of a pattern's variables make it match the ARN of an AccountResource.
func mayMatchAccount(arn, pattern string) bool {
	if prefix, _, found := strings.Cut(pattern, "${"); found && strings.Count(prefix, ":") < arnParts-1 {
		return like(new(budget), arn, prefix+"*") // before the name, a variable may stand for anything
	}
	// The ARN names nothing, so a variable in the name matches only if it is empty or takes its default.
	var empty Context
	for _, v := range variablesIn(pattern) {
		if !containsFold(keysOfUsers, v.key) && empty.Values(v.key) == nil {
			empty = append(empty, ContextValue{Key: v.key})
		}
	}
	return slices.ContainsFunc([]Context{empty, nil}, func(context Context) bool {
		r := Request{Context: context}
		resolved, known := r.resolve(pattern, true)
		return known && like(&r.budget, arn, resolved)
	})
}
